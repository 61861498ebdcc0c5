#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs jobs one after the other, from an empty machine to one line that sums them up. tests/run/jobs.sh has the jobs.
set -uo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root" || exit 1

build_root=${PEERKIT_BUILD_ROOT:-build}
mkdir -p "$build_root" && build_root=$(cd "$build_root" && pwd) || exit 1

. tests/run/tools.sh
. tests/run/pypi.sh
. tests/run/steps.sh
. tests/run/jobs.sh
. tests/run/platforms.sh

# defined job|group: prints the name of each one and the comment after it.
defined() {
    sed -n "s/^$1_\([a-z0-9_]*\)() { # /\1 /p" tests/run/jobs.sh tests/run/platforms.sh |
        while read -r name text; do printf '  %-16s %s\n' "${name//_/-}" "$text"; done
}

describe_jobs_of() {
    local job
    for job in $("group_${1//-/_}"); do grep "^  $job " <<<"$jobs"; done
}

usage() {
    cat <<USAGE
usage: tests/run.sh                  the job quick
       tests/run.sh FILE...          the test in each file, such as tests/unit/wire/record.cpp
       tests/run.sh JOB|GROUP...     these jobs, in order
       tests/run.sh --list           lists the jobs of every group
       tests/run.sh --full           every job, which takes many hours

Required jobs:
$(describe_jobs_of required)

Groups:
$groups

On Debian, a job installs the packages that it needs when this runs as root or sudo asks for no password.

Environment: CI=true makes a skipped test a failure. JOBS is the number of cores to use (all). PEERKIT_BUILD_ROOT is
where the build trees go (build/). CLANGXX names a clang++ (clang++-14, else the newest found).
USAGE
}

list_groups() {
    local group text
    while read -r group text; do printf '%s: %s\n%s\n\n' "$group" "$text" "$(describe_jobs_of "$group")"; done <<<"$groups"
}

# jobs_named <name>: prints the jobs for which a name stands.
jobs_named() {
    case $1 in
        tests/*.cpp | tests/*.py) [ -f "$1" ] && echo "$1" ;;
        mutations) echo mutations-1 mutations-2 mutations-3 ;;
        *) if declare -F "group_${1//-/_}" >/dev/null; then "group_${1//-/_}"; else grep -x -F -e "$1" <<<"$all_jobs"; fi ;;
    esac
}

jobs=$(defined job)
groups=$(defined group)
all_jobs=$(awk '{ print $1 }' <<<"$jobs")
mode=quick wanted='' added=''
for argument in "$@"; do
    case $argument in
        --quick | --full) mode=${argument#--} ;;
        --format) added=style ;;
        --list) list_groups; exit 0 ;;
        -h | --help) usage; exit 0 ;;
    esac
done
for argument in "$@"; do
    case $argument in
        --quick | --full | --format) continue ;;
        *.cpp | *.py) argument=$(cd "$OLDPWD" && realpath -m --relative-to="$root" "$argument") ;;
    esac
    if ! wanted+=" $(jobs_named "$argument")"; then
        echo "tests/run.sh: \"$argument\" is not a job, a group, a test file or a flag; see --help" >&2
        exit 2
    fi
done
if [ -z "$wanted" ]; then
    wanted=quick
    [ "$mode" = full ] && wanted=$all_jobs
fi

export JOBS=${JOBS:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)}
# Where there is ccache, another clone finds what was compiled before, and what is new is not preprocessed twice.
export CCACHE_BASEDIR=${CCACHE_BASEDIR:-$root} CCACHE_NOHASHDIR=${CCACHE_NOHASHDIR:-1} CCACHE_DEPEND=${CCACHE_DEPEND:-1}
# ccache hashes the content of this file, so its path need not count.
export CCACHE_IGNOREOPTIONS=${CCACHE_IGNOREOPTIONS:--fsanitize-blacklist=*}

results=$(mktemp) || exit 1
trap 'rm -f "$results"' EXIT
trap 'exit 130' INT
times=''
for job in $(printf '%s\n' $wanted $added | awk '!seen[$0]++'); do
    printf '\n==== %s\n' "$job"
    SECONDS=0
    if [[ $job == tests/* ]]; then step=(run_one_test "${job#tests/}"); else step=("job_${job//-/_}"); fi
    # Within an `if` or before `||`, bash would ignore -e.
    (set -e; "${step[@]}")
    [ $? -eq 0 ] || record failed "the job stopped at an error"
    times+=$(printf '\n%3d:%02d  %s' $((SECONDS / 60)) $((SECONDS % 60)) "$job")
done

echo "$times"
grep -v '^passed' "$results"
echo "$(count passed) passed, $(count failed) failed, $(count skipped) skipped"
[ "$(count failed)" -eq 0 ]
