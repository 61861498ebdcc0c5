#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs jobs one after the other, from an empty machine to one line that sums them up. tests/run/jobs.sh has the jobs.
set -uo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root" || exit 1

# Prints the name of each job and the comment behind it.
list_jobs() {
    sed -n 's/^job_\([a-z0-9_]*\)() { # /\1 /p' tests/run/jobs.sh tests/run/platforms.sh |
        while read -r name text; do printf '  %-16s %s\n' "${name//_/-}" "$text"; done
}

usage() {
    cat <<USAGE
usage: tests/run.sh [--quick|--full] [--format] [JOB...]

Without a JOB it runs the job quick, or with --full all jobs, which takes hours. --format adds the job style.

$(list_jobs)

These names stand for jobs, too: gcc (quick, programs, released), clang (sanitizers), tsan (threads), mutations (its
three parts), and platforms (windows, macos). With --full, the names gcc, clang, asan and platforms also run the longer jobs
of their kind.

On Debian, a job installs the packages that it needs when this runs as root or sudo asks for no password.

Environment: CI=true makes a skipped test a failure. JOBS is the number of cores to use (all). PEERKIT_BUILD_ROOT is
where the build trees go (build/). CLANGXX names a clang++ (clang++-14, else the newest found).
USAGE
}

# jobs_named <name>: prints the jobs for which a name stands.
jobs_named() {
    case $mode:$1 in
        quick:gcc) echo quick programs released ;;
        full:gcc) echo quick programs released packages servers consul porcupine model headers without-cmake sweep benchmarks ;;
        full:asan) echo asan asan-simulations asan-programs ;;
        quick:platforms) echo windows macos ;;
        full:platforms) echo windows arm64 s390x musl mixed macos freebsd msvc ;;
        quick:clang) echo sanitizers ;;
        full:clang) echo sanitizers clang-programs ;;
        *:tsan) echo threads ;;
        *:mutations) echo mutations-1 mutations-2 mutations-3 ;;
        *) grep -x -F -e "$1" <<<"$all_jobs" ;;
    esac
}

all_jobs=$(list_jobs | awk '{ print $1 }')
mode=quick wanted='' added=''
for argument in "$@"; do
    case $argument in
        --quick | --full) mode=${argument#--} ;;
        --format) added=style ;;
        -h | --help) usage; exit 0 ;;
    esac
done
for argument in "$@"; do
    case $argument in --quick | --full | --format) continue ;; esac
    if ! wanted+=" $(jobs_named "$argument")"; then
        echo "tests/run.sh: \"$argument\" is not a job or a flag; --help lists them" >&2
        exit 2
    fi
done
if [ -z "$wanted" ]; then
    wanted=quick
    [ "$mode" = full ] && wanted=$all_jobs
fi

build_root=${PEERKIT_BUILD_ROOT:-build}
mkdir -p "$build_root" && build_root=$(cd "$build_root" && pwd) || exit 1
export JOBS=${JOBS:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)}
# Where there is ccache, another clone finds what was compiled before, and what is new is not preprocessed twice.
export CCACHE_BASEDIR=${CCACHE_BASEDIR:-$root} CCACHE_NOHASHDIR=${CCACHE_NOHASHDIR:-1} CCACHE_DEPEND=${CCACHE_DEPEND:-1}
# ccache hashes the content of this file, so its path need not count.
export CCACHE_IGNOREOPTIONS=${CCACHE_IGNOREOPTIONS:--fsanitize-blacklist=*}

. tests/run/tools.sh
. tests/run/pypi.sh
. tests/run/steps.sh
. tests/run/jobs.sh
. tests/run/platforms.sh

results=$(mktemp) || exit 1
trap 'rm -f "$results"' EXIT
trap 'exit 130' INT
times=''
for job in $(printf '%s\n' $wanted $added | awk '!seen[$0]++'); do
    printf '\n==== %s\n' "$job"
    SECONDS=0
    # Within an `if` or before `||`, bash would ignore -e.
    (set -e; "job_${job//-/_}")
    [ $? -eq 0 ] || record failed "the job stopped at an error"
    times+=$(printf '\n%3d:%02d  %s' $((SECONDS / 60)) $((SECONDS % 60)) "$job")
done

echo "$times"
grep -v '^passed' "$results"
echo "$(count passed) passed, $(count failed) failed, $(count skipped) skipped"
[ "$(count failed)" -eq 0 ]
