# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of tests/run.sh: its steps, each as run_<name>.

# configure <preset> <extra arguments...>
configure() {
    local preset=$1
    shift
    # Line numbers are all a failing test needs; full debug information costs a tenth of the build.
    local extra=(-DPEERKIT_TEST_QUICK=OFF)
    [ "$mode" = quick ] && extra=(-DPEERKIT_TEST_QUICK=ON)
    case $preset in gcc-debug | clang-debug) extra+=(-DCMAKE_CXX_FLAGS_DEBUG=-g1) ;; esac
    # No sanitizer prints a stack there.
    [ "$mode $preset" = "quick gcc-debug" ] && extra+=(-DCMAKE_CXX_FLAGS_DEBUG=-g0)
    # Many files at a time take half as long.
    step "$preset: configure" cmake --preset "$preset" -B "$build_root/$preset" -DPEERKIT_TEST_BATCHES=ON \
        -DCMAKE_UNITY_BUILD=ON -DCMAKE_UNITY_BUILD_BATCH_SIZE=12 "${extra[@]}" "$@"
}

# build <preset> <targets...>
build() {
    local preset=$1
    shift
    step "$preset: build${*:+ $*}" cmake --build "$build_root/$preset" -j "$jobs" ${@:+--target "$@"} -- -k 0
}

# The integration tests mostly wait, so twice as many run at a time. They get a build tree of their own, because ctest writes
# to it.
begin_integration() {
    local tree=$build_root/integration
    mkdir -p "$tree"
    echo "subdirs(\"$build_root/gcc-debug\")" >"$tree/CTestTestfile.cmake"
    begin_tests integration "$tree" -j "$((2 * jobs))" -L '^integration$'
}

run_gcc() {
    heading "g++: the library, programs and simulations; lints, packages and integration tests"
    # The unit tests and the fuzz corpora are the clang step's; with --full, g++ compiles the unit tests for the asan step.
    local everything=OFF
    [ "$mode" = full ] && everything=ON
    configure gcc-debug -DPEERKIT_TEST_EVERYTHING=$everything -DPEERKIT_FUZZ_REPLAY=OFF "-DPEERKIT_TESTS=$simulations" || return
    build gcc-debug examples/all peerkit_integration && begin_integration
    build gcc-debug || return
    if is_due package; then
        run_ctest gcc-debug "$build_root/gcc-debug" -LE '^integration$' && note_pass package
    else
        begin_tests gcc-debug "$build_root/gcc-debug" -LE '^(integration|package_more)$'
    fi
    [ "$mode" = full ] || return 0

    step "programs of earlier releases, with the headers alone" sh tests/released/programs/run.sh
    step "the library compiled by hand" bash tests/by_hand.sh "$build_root/by_hand"
    # Every unit test includes its header first, so this also says that each header compiles by itself.
    step "each file by itself: configure" cmake --preset gcc-debug -B "$build_root/alone" -DCMAKE_EXPORT_COMPILE_COMMANDS=ON &&
        step "each file by itself" python3 -B tests/run/alone.py "$build_root/alone" "$jobs"
    heading "g++, release: benchmarks built, simulations run"
    configure gcc-release "-DPEERKIT_TESTS=$simulations" && build gcc-release &&
        run_ctest gcc-release "$build_root/gcc-release" -L '^sim$'
}
simulations='/tests/(sim|unit/sim|versions)/|/trust/dishonest_helper'

run_clang() {
    heading "clang, with address and undefined behaviour sanitizers: unit tests, programs of earlier releases, fuzz corpora"
    # The same trace on both compilers stands for the other simulations.
    local targets=(peerkit_unit_pure peerkit_unit_net peerkit_sim_tests peerkit_released peerkit_fuzz peerkit_every_header)
    local labels='^(pure|net|sim|released|fuzz)$'
    if [ "$mode" = full ]; then
        targets=(all)
        labels='^(pure|net|sim|odr|fuzz|compile_fail)$'
    fi
    configure_clang || return
    build clang-debug "${targets[@]}" && begin_tests clang-debug "$build_root/clang-debug" -L "$labels"
}

configure_clang() {
    local compiler tests= examples=ON flags=
    compiler=$(find_clang) || { fail "there is no clang++"; return 1; }
    if [ "$mode" = quick ]; then
        tests='/tests/(unit/([^s]|store|sys)|concepts|examples|released|trust/[^d]|sim/determinism)'
        examples=OFF
        # A fifth of the compile time went into checks within tests and the headers of the system. Assertions of the standard library
        # find the same misuse there. (ccache does not know the newer name of the flag.)
        flags="-fsanitize-blacklist=$root/tests/run/system_headers.txt -D_GLIBCXX_ASSERTIONS"
        flags+=" -fno-sanitize-address-use-after-scope" # a sixth
    fi
    configure clang-debug "-DCMAKE_CXX_COMPILER=$compiler" -DPEERKIT_SANITIZE=address,undefined "-DCMAKE_CXX_FLAGS=$flags" \
        -DPEERKIT_BUILD_EXAMPLES=$examples "-DPEERKIT_TESTS=$tests"
}

run_asan() {
    heading "g++ with address and undefined behaviour sanitizers"
    configure asan-ubsan -DPEERKIT_TESTS= "-DCMAKE_CXX_FLAGS_DEBUG=-O0 -g1" && build asan-ubsan &&
        run_ctest asan-ubsan "$build_root/asan-ubsan" -L '^(pure|net|sim|odr|fuzz|integration)$'
}

run_tsan() {
    is_due tsan || return
    heading "g++ with the thread sanitizer: what runs threads"
    local extra=(-DPEERKIT_TESTS=)
    [ "$mode" = full ] || extra=("-DCMAKE_CXX_FLAGS_DEBUG=-O0 -g1" "-DPEERKIT_TESTS=/unit/net/(detail/)?(system_resolver|cares_resolver|node_runtime|node_thread|discovery_driver|http_client)")
    configure tsan "${extra[@]}" && build tsan peerkit_unit_net && run_ctest tsan "$build_root/tsan" -L '^net$' &&
        note_pass tsan
}

# fuzz_one <target> <seconds>: new inputs are kept in the build tree, crashes are printed with their path.
fuzz_one() {
    local target=$1 seconds=$2 work=$build_root/fuzz/$1
    local seeds=$root/tests/fuzz/corpus/$target dictionary=$root/tests/fuzz/$target.dict
    mkdir -p "$work/corpus" "$work/crashes"
    local arguments=(-max_total_time="$seconds" -timeout=10 -rss_limit_mb=2048 -artifact_prefix="$work/crashes/")
    if [ -f "$dictionary" ]; then
        arguments+=("-dict=$dictionary")
    fi
    # What was freed is kept apart for the length of some inputs; 256 MiB of it would go through the cache all the time.
    ASAN_OPTIONS=quarantine_size_mb=4 timeout $((seconds + 120)) \
        "$build_root/clang-debug/tests/fuzz/peerkit_fuzz" --fuzz "$target" "${arguments[@]}" "$work/corpus" "$seeds"
}

run_fuzz() {
    local seconds=3 target targets=() running log
    [ "$mode" = full ] && seconds=20
    for target in $(cd tests/fuzz && ls -- *.cpp | sed -n 's/\.cpp$//p' | grep -v '^replay_main$'); do
        is_due "fuzz/$target" && targets+=("$target")
    done
    [ ${#targets[@]} -gt 0 ] || return
    finish_tests clang-debug
    heading "clang: fuzzing, $seconds seconds for each of ${#targets[@]} targets"
    configure_clang && build clang-debug peerkit_fuzz || return
    # As many at a time as there are jobs, each by itself on its core.
    local -A process=()
    while [ ${#targets[@]} -gt 0 ]; do
        running=("${targets[@]:0:jobs}")
        targets=("${targets[@]:jobs}")
        for target in "${running[@]}"; do
            fuzz_one "$target" "$seconds" >"$build_root/results/fuzz-$target.log" 2>&1 &
            process[$target]=$!
        done
        for target in "${running[@]}"; do
            log=$build_root/results/fuzz-$target.log
            if wait "${process[$target]}"; then
                pass "fuzz: $target, $(sed -n 's/^Done \([0-9]*\) runs.*/\1 inputs/p' "$log")"
                note_pass "fuzz/$target"
            else
                tail -n 60 "$log"
                fail "fuzz: $target (whole log: $log)"
            fi
        done
    done
}

run_newest() {
    is_due newest || return
    heading "the newest releases of the dependencies: every header compiled, JSON tests run"
    check_newest && note_pass newest
}

check_newest() {
    local folder=$build_root/newest/root tree=$build_root/newest/build
    if ! command -v apt-get >/dev/null; then
        skip "newest: there is no apt-get to fetch the releases with"
        return 1
    fi
    step "newest: packages" bash tests/newest.sh "$folder" || return
    # The tests of the headers that call simdjson. Only its library is new; that of the others is the installed one.
    local json
    json=$(grep -rlE '^#include <(simdjson|peerkit/registry/detail/json_reply)\.h' include/peerkit |
        sed -E 's,^include/peerkit/,,; s,/impl/,/(detail/)?,; s,\.[hi]pp$,,' | sort -u | paste -sd '|')
    step "newest: configure" cmake --preset gcc-debug -B "$tree" -DPEERKIT_TEST_BATCHES=ON \
        "-DPEERKIT_TESTS=/unit/($json)\\.cpp" "-DCMAKE_CXX_FLAGS_DEBUG=-O0 -isystem $folder/usr/include" \
        -DPEERKIT_BUILD_EXAMPLES=OFF \
        "-Dsimdjson_DIR=$(dirname "$(find "$folder/usr/lib" -name simdjson-config.cmake)")" || return
    step "newest: every header" cmake --build "$tree" -j "$jobs" --target peerkit_every_header -- -k 0 &&
        step "newest: build" cmake --build "$tree" -j "$jobs" --target peerkit_unit_pure -- -k 0 &&
        run_ctest newest "$tree" -L '^pure$' || return
    [ "$mode" = full ] || return 0
    # The newest libraries of c-ares and OpenSSL need a newer C library than this machine may have.
    if ! unshare --mount true 2>/dev/null || ! command -v mmdebstrap >/dev/null; then
        skip "newest: tests of c-ares and OpenSSL: they need root, permission to mount, and mmdebstrap"
        return 1
    fi
    step "newest: tests of c-ares and OpenSSL" bash tests/newest.sh --run "$build_root/newest" bash -euc '
        cmake --preset gcc-debug -B /tmp/build -DPEERKIT_TEST_BATCHES=ON -DPEERKIT_BUILD_EXAMPLES=OFF \
            "-DPEERKIT_TESTS=/unit/net/(detail/)?(cares|http_client)" -DCMAKE_CXX_FLAGS_DEBUG=-O0 -DCMAKE_CXX_SCAN_FOR_MODULES=OFF
        cmake --build /tmp/build -j "$1" --target peerkit_unit_net -- -k 0
        ctest --test-dir /tmp/build -j "$1" -L "^net$" --output-on-failure --no-tests=error' bash "$jobs"
}

run_mutations() {
    heading "seeded bugs"
    step "every seeded bug is noticed" python3 -B tests/mutate.py --jobs "$jobs" "$build_root/mutations"
}

run_demo() {
    finish_tests integration
    heading "the demonstration"
    local program=$build_root/gcc-debug/examples/peerkit-node arguments=()
    # A full run also builds the program as the demonstration does from an empty machine.
    [ "$mode" = quick ] && [ -x "$program" ] && arguments=(--node "$program")
    export CMAKE_ARGUMENTS="-DCMAKE_CXX_COMPILER=g++ -DCMAKE_BUILD_TYPE=Debug -DCMAKE_CXX_FLAGS_DEBUG=-g1 -DPEERKIT_WERROR=ON"
    if step "examples/demo.sh" timeout 600 bash examples/demo.sh "${arguments[@]}"; then
        tail -n 30 "$build_root/results/examples-demo-sh.log"
    fi
}
