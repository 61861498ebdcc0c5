#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds and runs every benchmark, from an empty machine to one table of measures and bars.
set -uo pipefail

usage() {
    cat <<'USAGE'
usage: bench/run.sh [--quick] [--json FILE [--describe]]

  --quick      every key in about five minutes on two cores (after the build); without it the long scenarios run too
  --json FILE  write the measures as one flat JSON object, key to number
  --describe   add texts about the machine and the run to FILE, with keys that begin with "about."

What is missing is installed by apt when this runs as root or sudo asks for no password. A bar that is not met is no
failure; a program that fails or a measure that is missing is one. The bars are in bench/bars.txt.
Zenoh is installed from conda-forge into the build tree if micromamba is available.

Environment: JOBS is the number of compilers at a time (all cores). PEERKIT_BUILD_ROOT is where the build tree goes
(build/). CXX is the compiler (g++).
USAGE
}

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
jobs=${JOBS:-$(nproc)}
mode=full
json=
describe=
while [ $# -gt 0 ]; do
    case $1 in
        --quick) mode=quick ;;
        --describe) describe=yes ;;
        --json)
            [ $# -ge 2 ] || { usage >&2; exit 2; }
            json=$(realpath -m "$2")
            shift
            ;;
        -h | --help) usage; exit 0 ;;
        *) usage >&2; exit 2 ;;
    esac
    shift
done
if [ -n "$describe" ] && [ -z "$json" ]; then
    echo "bench/run.sh: --describe needs --json FILE" >&2
    exit 2
fi
cd "$root" || exit 1
export CXX=${CXX:-g++}
build=${PEERKIT_BUILD_ROOT:-$root/build}/bench

# Debian only: elsewhere what is missing is named by CMake.
install_missing() {
    command -v dpkg-query >/dev/null || return 0
    local package missing=()
    for package in g++ cmake ninja-build pkg-config python3 libbenchmark-dev nlohmann-json3-dev libexpected-dev \
        libsodium-dev libsimdjson-dev libasio-dev libc-ares-dev liblz4-dev libssl-dev libsqlite3-dev dnsmasq-base \
        libgrpc++-dev libprotobuf-dev protobuf-compiler-grpc openssl iproute2 nftables nats-server libnats-dev \
        redis-server; do
        dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
    done
    [ ${#missing[@]} -eq 0 ] && return 0
    local as_root=()
    if [ "$(id -u)" -ne 0 ]; then
        if ! sudo -n true 2>/dev/null; then
            echo "missing, and neither root nor sudo to install it. Run: sudo apt-get install ${missing[*]}" >&2
            return 1
        fi
        as_root=(sudo -n)
    fi
    "${as_root[@]}" apt-get update &&
        "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${missing[@]}"
}

# Debian has no Zenoh. Without it, bench/links/run.py skips that comparison.
zenoh_config=$build/libzenohc/lib/cmake/zenohc
install_zenoh() {
    . tests/run/tools.sh
    [ -d "$zenoh_config" ] || from_conda "$build" libzenohc || echo "cannot install libzenohc with micromamba"
}

configure_and_build() {
    cmake -S "$root" -B "$build" -G Ninja -DCMAKE_BUILD_TYPE=Release -DPEERKIT_BUILD_BENCH=ON \
        -DPEERKIT_BUILD_TESTS=OFF -DPEERKIT_BUILD_EXAMPLES=OFF "-Dzenohc_DIR=$zenoh_config" &&
        cmake --build "$build" --target peerkit_bench -j "$jobs" &&
        compare --only-build
}

# memberlist, foca and chitchat, where there is Go or cargo; without them it only says so.
compare() {
    local depth=()
    [ "$mode" = quick ] && depth=(--quick)
    bench/compare/run.py --live "$build/bench/bench_live" --build "$build/compare" "${depth[@]}" "$@"
}

log=$build-build.log
mkdir -p "$(dirname "$build")" || exit 1
echo "building (log: $log)"
if ! { install_missing && install_zenoh && configure_and_build; } >"$log" 2>&1; then
    tail -n 60 "$log" >&2
    echo "FAILED: the benchmarks were not built" >&2
    exit 1
fi

started=$SECONDS
failures=0
results=$build/measures
rm -rf "$results"
mkdir -p "$results"

# run <name> <command...>: its measures go to <name>.json.
run() {
    local name=$1 before=$SECONDS failed=0
    shift
    printf '\n==== %s\n' "$name"
    if ! PEERKIT_MEASURES=$results/$name.json "$@" 2>"$results/$name.err"; then
        tail -n 40 "$results/$name.err" >&2
        echo "FAILED: $name" >&2
        failures=$((failures + 1))
        failed=1
    fi
    grep '^measure:' "$results/$name.err" >&2
    printf -- '---- %s took %d s\n' "$name" $((SECONDS - before))
    return "$failed"
}

# The same for programs whose figures are of virtual time: they do not mind that the other core is busy.
run_together() {
    local name job started=()
    for name; do
        run "$name" "$build/bench/bench_$name" >"$results/$name.out" 2>&1 &
        started+=($!)
    done
    for job in "${started[@]}"; do wait "$job" || failures=$((failures + 1)); done
    for name; do cat "$results/$name.out"; done
}

micro=()
links=()
table=()
if [ "$mode" = quick ]; then
    export PEERKIT_BENCH_QUICK=1
    micro=(--benchmark_min_time=0.05)
    links=(--quick)
    table=(--quick)
fi
if [ -n "$describe" ]; then
    bench/describe.py "$mode" >"$build/about.json" || exit 1
    table+=(--about "$build/about.json")
fi
run_together accuracy detection
for source in bench/micro/*.cpp bench/scenario/*.cpp; do
    [ -f "$source" ] || continue
    name=$(basename "$source" .cpp)
    [ -e "$results/$name.out" ] && continue # ran above
    case $source in
        bench/micro/*) run "$name" "$build/bench/bench_$name" "${micro[@]}" ;;
        # Worlds larger than the caches: large pages, where the C library is asked for them.
        */sim_speed.cpp | */full_view.cpp)
            GLIBC_TUNABLES=glibc.malloc.hugetlb=1 run "$name" "$build/bench/bench_$name"
            ;;
        *) run "$name" "$build/bench/bench_$name" ;;
    esac
done
run links bench/links/run.py --programs "$build/bench" "${links[@]}"
run compare compare --dispatch "$results/dispatch.json"
[ "$mode" = quick ] || run compile_cost bench/compile_cost.py --json "$results/compile_cost.json"

printf '\n==== measures (%s, %d s)\n' "$mode" $((SECONDS - started))
shopt -s nullglob
bench/table.py "${table[@]}" ${json:+--json "$json"} "$results"/*.json || failures=$((failures + 1))
[ "$failures" -eq 0 ]
