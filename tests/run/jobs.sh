# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of tests/run.sh: the jobs for this machine. --help and --list show the comment after each name.

# Every job belongs to one group.
group_required() { # the six jobs that every change must pass, as .ci/run does
    echo quick programs released sanitizers threads style
}

group_shortcuts() { # parts of the job quick
    echo core
}

group_interop() { # real Tailscale, Kubernetes, Consul, proxies, earlier releases and generated API clients
    echo servers consul openapi
}

group_stress() { # long seed sweeps, fuzzing and model checking
    echo sweep fuzz porcupine model
}

group_seeded_bugs() { # mutation testing: the tests fail when the library is broken on purpose
    echo mutations-1 mutations-2 mutations-3 promises
}

group_packaging() { # installation, vcpkg, Conan, the tutorial, and builds without CMake
    echo packages demo without-cmake headers benchmarks
}

group_toolchains() { # the oldest and newest compilers and libraries, and more sanitizer builds
    echo debian compilers newest asan asan-simulations asan-programs clang-programs
}

group_platforms() { # Windows, macOS, FreeBSD, musl, arm64 and s390x, cross-compiled or emulated
    echo windows arm64 s390x musl mixed macos freebsd msvc native
}

job_quick() { # unit tests of every layer, real nodes on loopback, and the simulator's scenarios
    install_basics
    configure test-gcc
    test_while_building unit determinism simulations
}

job_core() { # the unit tests of discovery and gossip, without Asio or any optional product
    install_basics
    configure test-gcc
    build peerkit_unit_gossip peerkit_unit_discovery
    run_tests peerkit_unit_gossip peerkit_unit_discovery
}

job_programs() { # the programs and examples as real processes, the manual's commands, and compiler messages
    install_for_integration
    configure test-gcc
    build_tests program_parts compiler short_sweep integration
    run_tests program_parts compiler short_sweep
    run_tests integration
    check "the demonstration" bash examples/demo.sh --example "$tree/examples/composed_node"
    check "the demonstration with daemons" bash examples/demo.sh --node "$tree/examples/peerkit-node"
    compile_each_file examples/programs # as a default build does
}

job_released() { # the stored data of every release, and what the manuals since 0.4 show
    install_basics git iproute2 util-linux
    configure test-gcc
    build_and_test released versions
}

job_sanitizers() { # unit tests and fuzz corpora with clang's address and undefined behaviour sanitizers
    configure_clang
    build_and_test unit program_parts determinism corpora
}

job_threads() { # the layers that run threads, with the thread sanitizer, and with g++ 12 if it is installed
    install_basics
    # These layers have the coroutines, which must keep avoiding the bugs of the oldest supported g++.
    configure test-tsan "-DCMAKE_CXX_COMPILER=$(command -v g++-12 || command -v g++)"
    build_and_test net store
}

job_style() { # formatting, linters, the rules of the layers, and the manual's links and examples
    install_basics git clang-format-19 clang-tidy-19 doxygen python3-venv libbenchmark-dev libnats-dev libboost-dev
    use_python_libraries "$build_root/tools" jsonschema pyyaml
    configure test-gcc
    run_tests lint manual
    local tool
    for tool in clang-format ruff mypy actionlint clang-tidy; do
        check $tool bash tests/lint/tools.sh $tool "$build_root/tools"
    done
}

job_packages() { # the installed package, FetchContent, vcpkg, Conan and the tutorial
    install_basics ccache git pkg-config make openssl python3-venv iproute2 util-linux procps curl libboost-dev
    configure test-gcc
    tests_per_core=1 build_and_test package tutorial
}

job_servers() { # real Tailscale, Kubernetes, DNS clients and containers, and the long integration tests; needs Go
    install_for_integration mmdebstrap podman runc netavark aardvark-dns iptables zsh fish
    command -v node >/dev/null || install_packages nodejs
    [ "${CI:-}" != true ] || install_packages nginx-light haproxy # Debian starts them, so only a build server gets them
    configure test-gcc
    build_tests servers
    check "building Tailscale" bash tests/integration/tailscale/build.sh "$tree/tailscale"
    tests_per_core=1 run_tests servers
}

job_consul() { # nodes that find each other through a real Consul; needs Go
    install_basics iproute2 util-linux
    configure test-gcc
    build_tests consul
    check "building Consul" bash tests/integration/consul/build.sh "$tree/consul"
    run_tests consul
}

job_openapi() { # Go clients generated from both OpenAPI files call every operation of the real servers; needs Go
    install_basics iproute2 util-linux python3-venv
    use_python_libraries "$build_root/tools" jsonschema pyyaml
    command -v java >/dev/null || install_packages default-jre-headless
    configure test-gcc
    build_tests openapi
    check "generating the clients" bash tests/integration/openapi/build.sh "$tree/openapi"
    run_tests openapi
}

job_porcupine() { # Porcupine checks the map histories of real processes; needs root and Go
    install_basics iproute2 util-linux
    configure test-gcc
    build_tests porcupine
    check "building the history checker" bash tests/integration/porcupine/build.sh "$tree/porcupine"
    run_tests porcupine
}

job_model() { # Spin checks the ownership rules of partitioned maps, and finds the losses under those of 0.2 and 0.3
    install_packages spin gcc libc6-dev
    check "the ownership model" bash tests/model/check.sh
}

job_fuzz() { # 20 seconds of new inputs for each fuzz target
    configure_clang
    tests_per_core=1 build_and_test fuzzing
}

job_sweep() { # a release build: 2,000 node-hours of random faults, and the long form of each scenario
    install_basics
    configure test-release
    tests_per_core=1 build_and_test sweep determinism canaries
}

job_mutations_1() { # the unit tests notice each seeded bug of tests/mutations.txt: the first third
    notice_seeded_bugs 1
}

job_mutations_2() { # the second third
    notice_seeded_bugs 2
}

job_mutations_3() { # the last third
    notice_seeded_bugs 3
}

job_promises() { # the checker of histories notices a seeded bug for each promise
    install_basics
    configure test-gcc
    check "seeded bugs against promises" python3 -B tests/break_promises.py --jobs "$JOBS" "$tree"
}

job_debian() { # the jobs quick and released with Debian's own g++, CMake and Python, even if newer ones are the default
    check "Debian's tools" env PATH=/usr/sbin:/usr/bin:/sbin:/bin "PEERKIT_BUILD_ROOT=$build_root/debian" \
        tests/run.sh quick released
}

job_newest() { # unit tests with the newest compiler and libraries, those of Debian unstable; needs root
    if ! command -v apt-get >/dev/null || ! unshare --mount true; then
        skip_job "this job needs apt-get, root and permission to mount"
    fi
    install_packages mmdebstrap
    check "the newest releases" bash tests/newest.sh "$build_root/newest" env "CI=${CI:-}" bash -euc '
        cmake --preset test-gcc -B /tmp/build
        cmake --build /tmp/build -j "$1" --target tests_{all_headers,discovery,registry,store,net} -- -k 0
        ctest --test-dir /tmp/build -j "$1" -L "^(all_headers|discovery|registry|store|net)$" \
            --output-on-failure --no-tests=error' bash "$JOBS"
}

job_compilers() { # no warning from C++20 to C++26 and at each level of optimisation; also the newest g++, clang and CMake
    local newest
    install_basics libboost-dev
    compile_without_warning g++ 20 -O1 -DASIO_NO_DEPRECATED
    compile_without_warning g++ 23 -O3
    compile_without_warning g++ 20 -Os
    compile_without_warning g++ 20 -Og
    newest=$(from_conda "$build_root/compilers" cmake gxx clangxx libboost-devel asio libsodium simdjson cpp-expected c-ares \
        lz4-c openssl libsqlite yaml) || skip_job "there is no micromamba to download the newest compilers"
    export PATH=$newest/bin:$PATH CMAKE_PREFIX_PATH=$newest
    compile_without_warning g++ 26 -O2 -DASIO_NO_DEPRECATED
    compile_without_warning clang++ 26 -O2
}

job_asan() { # unit tests with the sanitizers of g++, which also find a use after scope
    install_basics
    configure test-asan
    build_and_test unit
}

job_asan_simulations() { # the simulator's scenarios with the same sanitizers
    install_basics
    configure test-asan
    build_and_test determinism simulations
}

job_asan_programs() { # integration tests and compatibility tests with the same sanitizers
    install_for_integration
    configure test-asan
    build_and_test program_parts integration released
}

job_clang_programs() { # clang with its sanitizers: the C++ of release 0.4, all headers, and compiler messages
    configure_clang
    build_and_test released all_headers compiler
}

job_headers() { # each file compiles by itself, all headers link together, and the pure layers need no exceptions
    install_basics
    configure test-gcc
    build_and_test all_headers corpora
    compile_each_file include tests examples
}

job_without_cmake() { # the library and an example of release 0.4, compiled by hand
    install_basics
    configure test-gcc
    tests_per_core=1 run_tests without_cmake
}

job_benchmarks() { # the benchmarks compile; bench/run.sh runs them
    install_basics libbenchmark-dev nlohmann-json3-dev
    configure test-release -DPEERKIT_BUILD_BENCH=ON
    check "building the benchmarks" build peerkit_bench
}

job_demo() { # examples/demo.sh, with its own build
    check "the demonstration" bash examples/demo.sh
}

# run_one_test <file below tests/>: uses the build tree of the job quick, so that the library is compiled only once.
run_one_test() {
    local name=${1%.*}
    name=${name//\//.}
    [[ $1 != *.cpp || $1 == integration/* ]] || name+=.alone
    install_basics
    if [[ $1 == integration/*.py ]]; then
        install_packages python3-venv
        use_python_libraries "$build_root/tools" jsonschema pyyaml requests
    fi
    configure test-gcc "-DPEERKIT_ONE_TEST=$name"
    if ! ctest --test-dir "$tree" -N -L '^one$' | grep -q 'Total Tests: 1$'; then
        record failed "tests/$1 has no quick test of its own; run its job (see --list)"
        return
    fi
    build_and_test one
}

# compile_without_warning <compiler> <standard> <flags...>
compile_without_warning() {
    tree=$build_root/compilers/$1-$2$3
    cmake -S tests/package/warnings -B "$tree" -G Ninja --log-level=WARNING -Werror=dev -Werror=deprecated \
        "-DCMAKE_CXX_COMPILER=$1" "-DCMAKE_CXX_STANDARD=$2" "-DCMAKE_CXX_FLAGS=${*:3}"
    check "$1 $("$1" -dumpversion), C++$2, ${*:3}" build all
}

# compile_each_file <folders...>
compile_each_file() {
    configure_in alone gcc-debug
    check "each file by itself" python3 -B tests/run/alone.py "$tree" "$JOBS" "$@"
}

notice_seeded_bugs() {
    install_basics
    configure test-gcc
    check "seeded bugs" python3 -B tests/mutate.py --jobs "$JOBS" --part "$1" 3 "$tree"
}

configure_clang() {
    local compiler
    install_basics clang-14 libclang-rt-14-dev
    compiler=$(find_clang) || skip_job "there is no clang++"
    configure test-clang "-DCMAKE_CXX_COMPILER=$compiler"
}
