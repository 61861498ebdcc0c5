#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds and runs every benchmark, and compares the measurements with their thresholds.
set -uo pipefail

usage() {
    cat <<'USAGE'
usage: bench/run.sh [--quick | --publish] [--check] [--resume] [--json FILE [--describe]]

  --quick      run shorter versions of the benchmarks, and skip the long ones; a full run can take three hours
  --publish    after a full run, update bench/results.json, the performance page and the README's figures;
               needs root, Go, cargo and micromamba
  --check      exit with 1 if a threshold in bench/bars.txt is missed; "too noisy" does not count as a miss
  --resume     continue a failed or interrupted run, keeping the results of the benchmarks that succeeded
  --json FILE  write the measurements to FILE, as one flat JSON object
  --describe   add a description of the machine and the run to FILE, under keys that begin with "about."

The output ends with the missed thresholds. With or without --check, the exit status is 1 if a benchmark fails or an
expected measurement is missing.

Missing packages are installed with apt, given root or sudo without a password. Zenoh is installed from conda-forge
into the build tree if micromamba is available.

Environment: JOBS is the number of parallel compilers (default: all cores), PEERKIT_BUILD_ROOT the location of the
build tree (build/), and CXX the compiler (g++).
USAGE
}

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
jobs=${JOBS:-$(nproc)}
mode=full
json=
describe=
publish=
resume=
check=()
while [ $# -gt 0 ]; do
    case $1 in
        --quick) mode=quick ;;
        --publish) publish=yes ;;
        --check) check=(--check) ;;
        --resume) resume=yes ;;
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
if [ -n "$publish" ] && [ "$mode" = quick ]; then
    echo "bench/run.sh: --publish needs a full run; remove --quick" >&2
    exit 2
fi
if [ -n "$publish" ] && [ "$(id -u)" -ne 0 ]; then
    echo "bench/run.sh: --publish needs root, to create network namespaces" >&2
    exit 2
fi
cd "$root" || exit 1
export CXX=${CXX:-g++}
build=${PEERKIT_BUILD_ROOT:-$root/build}/bench

# Debian only: elsewhere, CMake reports what is missing.
install_missing() {
    command -v dpkg-query >/dev/null || return 0
    local package missing=()
    for package in g++ cmake ninja-build pkg-config python3 libbenchmark-dev nlohmann-json3-dev libexpected-dev \
        libsodium-dev libsimdjson-dev libasio-dev libc-ares-dev liblz4-dev libssl-dev libsqlite3-dev libyaml-dev dnsmasq-base \
        libgrpc++-dev libprotobuf-dev protobuf-compiler-grpc openssl iproute2 nftables nats-server libnats-dev \
        redis-server; do
        dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
    done
    [ ${#missing[@]} -eq 0 ] && return 0
    local as_root=()
    if [ "$(id -u)" -ne 0 ]; then
        if ! sudo -n true 2>/dev/null; then
            echo "cannot install the missing packages without root. Run: sudo apt-get install ${missing[*]}" >&2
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
        -DPEERKIT_BUILD_TESTS=OFF -DPEERKIT_BUILD_EXAMPLES=OFF -DPEERKIT_BUILD_PROGRAMS=ON \
        "-Dzenohc_DIR=$zenoh_config" &&
        cmake --build "$build" --target peerkit_bench -j "$jobs" &&
        compare --only-build
}

# memberlist, foca and chitchat, each of which is skipped if Go or cargo is missing.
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

# Other runs skip a competitor that is missing, but the page needs them all. Say so now, not hours later.
if [ -n "$publish" ]; then
    for program in bench/link_{nats,zenoh} compare/{compare-memberlist,foca/release/compare-foca} \
        compare/chitchat/release/compare-chitchat; do
        [ -x "$build/$program" ] && continue
        echo "FAILED: --publish needs ${program##*/}, which was not built; see $log" >&2
        exit 1
    done
fi

started=$SECONDS
failures=0
results=$build/measures
[ -n "$resume" ] && [ -e "$results/$mode.run" ] || rm -rf "$results"
mkdir -p "$results"
touch "$results/$mode.run"

# run <name> <command...>: its measurements go to <name>.json.
run() {
    local name=$1 before=$SECONDS failed=0
    shift
    printf '\n==== %s\n' "$name"
    if [ -e "$results/$name.done" ]; then
        echo "keeping the earlier results"
        return 0
    fi
    rm -f "$results/$name.json"
    if ! PEERKIT_MEASURES=$results/$name.json "$@" 2>"$results/$name.err"; then
        tail -n 40 "$results/$name.err" >&2
        echo "FAILED: $name" >&2
        failures=$((failures + 1))
        failed=1
    fi
    grep '^measure:' "$results/$name.err" >&2
    printf -- '---- %s took %d s\n' "$name" $((SECONDS - before))
    [ "$failed" -eq 0 ] && touch "$results/$name.done"
    return "$failed"
}

# Runs simulations concurrently. Their results are in virtual time, so sharing the CPU does not affect them.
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
bench/describe.py "$mode" >"$build/about.json" || exit 1
[ -n "$describe" ] && table+=(--about "$build/about.json")
run_together accuracy detection stress
for source in bench/micro/*.cpp bench/scenario/*.cpp; do
    [ -f "$source" ] || continue
    name=$(basename "$source" .cpp)
    [ -e "$results/$name.out" ] && continue # ran above
    case $source in
        bench/micro/*) run "$name" "$build/bench/bench_$name" "${micro[@]}" ;;
        # These simulations outgrow the CPU caches, so they use huge pages.
        */sim_speed.cpp | */full_view.cpp)
            GLIBC_TUNABLES=glibc.malloc.hugetlb=1 run "$name" "$build/bench/bench_$name"
            ;;
        *) run "$name" "$build/bench/bench_$name" ;;
    esac
done
run interfaces "$build/bench/bench_interfaces"
run links bench/links/run.py --programs "$build/bench" "${links[@]}"
run compare compare --dispatch "$results/dispatch.json"
if [ "$mode" = full ]; then
    run failures compare --faults failures
    run flaky compare --faults flaky
    run rapid compare --faults rapid
    run shared_state compare --faults shared_state
    run mass_start bench/compare/mass_start.py --node "$build/examples/peerkit-node" \
        --stress "$build/bench/bench_stress"
    run compile_cost bench/compile_cost.py --json "$results/compile_cost.json"
fi
shopt -s nullglob

# A missed threshold is published like any other result, but an incomplete run is not.
if [ -n "$publish" ]; then
    printf '\n==== publishing\n'
    if [ "$failures" -eq 0 ] &&
        bench/table.py --about "$build/about.json" --json "$build/results.json" "$results"/*.json >/dev/null &&
        bench/figures.py --results "$build/results.json"; then
        echo "updated bench/results.json and the files generated from it"
    else
        echo "FAILED: nothing was published; add --resume to repeat only the benchmarks that failed" >&2
        failures=$((failures + 1))
    fi
fi

printf '\n==== measurements (%s, %d s)\n' "$mode" $((SECONDS - started))
bench/table.py "${table[@]}" "${check[@]}" ${json:+--json "$json"} "$results"/*.json || failures=$((failures + 1))
[ "$failures" -eq 0 ]
