#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds and tests everything, from an empty machine to one line that sums it up.
set -uo pipefail

usage() {
    cat <<'USAGE'
usage: tests/run.sh [--quick|--full] [--format] [step...]

  --quick   what a change needs (the default). Unit tests run with clang and its sanitizers, g++ compiles the programs and the
            simulations. The steps tsan and newest, most tests of packages, and three seconds of fuzzing for each
            fuzz target run only if their inputs changed since an earlier run in the same build folder. The summary names
            what was left to --full
  --full    everything: all tests with both compilers and their sanitizers, each file also compiled by itself; 20 seconds for
            each fuzz target; seeded bugs that the tests must notice; the benchmarks built; and two tailscaled built from source
            that nodes find each other through (needs a recent Go). As root also networks of containers, and the tests of c-ares
            and OpenSSL with their newest releases, in a root directory of Debian's unstable suite. It takes hours. Run again,
            it leaves out the steps that have passed with the same sources in the same build folder
  --format  also check the formatting with clang-format 19, and new files with ruff, mypy and clang-tidy 19 (always under
            CI=true)

Steps, in this order:
  gcc       g++: the library, every header, programs and simulations; lints, packages, and integration tests
  clang     clang with the address and undefined behaviour sanitizers: unit tests, programs of earlier releases, fuzz corpora
  asan      the same sanitizers of g++ (only with --full, or if named)
  tsan      the thread sanitizer: the tests of what runs threads
  fuzz      clang: new inputs for the fuzz targets
  newest    the newest releases of the dependencies
  platforms every header compiled for macOS; unit tests of Windows under Wine, and its hello and peerkit-node in one cluster
            with those of this machine. With --full also the other programs of Windows, FreeBSD's headers, musl, arm64 and s390x,
            and the presets and packages for them
  mutations the tests notice each seeded bug (only with --full, or if named)
  demo      the demonstration
Without a step all run; a step that is named runs whether its inputs changed or not.
What is missing is installed by apt when this runs as root or sudo asks for no password.

Environment: CI=true makes a skipped test a failure. JOBS is the number of compilers and tests at a time (all cores).
PEERKIT_BUILD_ROOT is where the build trees go (build/). CLANGXX names a clang++ (clang++-14, else the newest found).
PEERKIT_MSVC_STL names a checkout of microsoft/STL to compile the headers with, and VCPKG_ROOT a vcpkg to install the port with;
without them, --full counts these two checks as skipped.
USAGE
}

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root" || exit 1
build_root=${PEERKIT_BUILD_ROOT:-$root/build}
jobs=${JOBS:-$(nproc)}
mode=quick
format=no
[ "${CI:-}" = true ] && format=yes
named=()
for argument in "$@"; do
    case $argument in
        --quick) mode=quick ;;
        --full) mode=full ;;
        --format) format=yes ;;
        -h | --help) usage; exit 0 ;;
        gcc | clang | asan | tsan | fuzz | newest | platforms | mutations | demo) named+=("$argument") ;;
        *) usage >&2; exit 2 ;;
    esac
done
steps=("${named[@]}")
if [ ${#steps[@]} -eq 0 ]; then
    steps=(gcc clang tsan fuzz newest platforms demo)
    [ "$mode" = full ] && steps=(gcc clang asan tsan fuzz newest platforms mutations demo)
fi
mkdir -p "$build_root/results"
rm -f "$build_root"/results/*.xml
# Another clone, or the same one moved, finds what was compiled before.
export CCACHE_BASEDIR=${CCACHE_BASEDIR:-$root} CCACHE_NOHASHDIR=${CCACHE_NOHASHDIR:-1}
# What is compiled anew is not preprocessed before.
export CCACHE_DEPEND=${CCACHE_DEPEND:-1}
# ccache hashes the content of this file, so its path need not count.
export CCACHE_IGNOREOPTIONS=${CCACHE_IGNOREOPTIONS:--fsanitize-blacklist=*}

. tests/run/report.sh
. tests/run/changes.sh
. tests/run/tools.sh
. tests/run/pypi.sh
. tests/run/steps.sh
. tests/run/platforms.sh

heading "tools"
if ! step "tools" install_tools; then
    echo "0 passed, 1 failed, 0 skipped"
    exit 1
fi
read_inputs
for name in "${steps[@]}"; do
    run_step "$name"
done
[ "$format" = yes ] && check_format
finish_all_tests
summary
