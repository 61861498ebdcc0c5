# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of tests/run.sh: the jobs for other platforms. --list shows the comment after each name.

job_windows() { # MinGW and Wine: unit tests, programs, a cluster with this machine's programs, and packages
    test_in_emulator windows
    check "programs" "${within[@]}" python3 -B tests/platforms/windows_programs.py
}

job_arm64() { # QEMU: unit tests, a cluster with this machine's programs, and packages
    test_in_emulator arm64
}

job_s390x() { # the same on a big-endian processor
    test_in_emulator s390x
}

job_musl() { # the same with musl and libc++
    test_in_emulator musl
}

job_mixed() { # the programs of these four platforms in one cluster
    build_for_platforms programs windows arm64 s390x musl
    check "one cluster" "${within[@]}" python3 -B tests/platforms/mixed_cluster.py windows arm64 s390x musl
}

job_macos() { # all headers, and the programs and tests of the job native, compile for macOS 15
    install_basics python3-venv
    tree=$platforms/macos
    cmake -S tests/platforms -B "$tree" -G Ninja --log-level=WARNING -DCMAKE_CXX_COMPILER=g++ -DCMAKE_CXX_COMPILER_LAUNCHER=
    check "headers, programs and tests" env "JOBS=$JOBS" bash tests/platforms/headers.sh "$platforms" macos "$tree"
}

job_freebsd() { # all headers compile for FreeBSD
    compile_headers x86_64-freebsd
}

job_msvc() { # all headers compile with Microsoft's standard library, whose checkout PEERKIT_MSVC_STL names
    [ -n "${PEERKIT_MSVC_STL:-}" ] || skip_job "PEERKIT_MSVC_STL does not name a checkout of microsoft/STL"
    compile_headers msvc "$PEERKIT_MSVC_STL"
}

job_native() { # the portable unit tests with this system's own compiler, for a real macOS or Windows
    install_basics
    tree=$build_root/native
    cmake -S tests/platforms -B "$tree" -G Ninja
    build all
    run_tests portable
}

platforms=$build_root/platforms

compile_headers() {
    install_basics python3-venv
    check "all headers" bash tests/platforms/headers.sh "$platforms" "$@"
}

# build_for_platforms <target> <platforms...>: also builds this machine's programs, and sets `within`.
build_for_platforms() {
    local target=$1 platform launcher network=(sh tests/integration/harness/own_loopback.sh)
    shift
    if ! command -v apt-get >/dev/null || ! unshare --net true; then
        skip_job "this job needs Debian's packages, and permission to make a network namespace"
    fi
    install_basics ccache dpkg-dev tcl make iproute2 python3-venv git
    bash tests/platforms/sources.sh "$platforms/sources"
    configure test-gcc
    build peerkit_examples
    export PEERKIT_PLATFORMS_DIR=$platforms PEERKIT_EXAMPLES_DIR=$tree/examples

    for platform in "$@"; do
        launcher=ccache
        case $platform in
            windows)
                # Without the preloader, one program in some thousands does not start: Linux has put its heap at an
                # address that Wine needs.
                install_packages g++-mingw-w64-x86-64-posix wine wine64 wine64-preloader lld-14 llvm-14
                network=(sh tests/platforms/with_wine.sh "$platforms/wine")
                ;;
            arm64) install_packages g++-aarch64-linux-gnu qemu-user ;;
            s390x) install_packages g++-s390x-linux-gnu qemu-user ;;
            musl)
                use_zig "$platforms"
                PATH=$PATH:$zig
                launcher='' # Zig has a cache of its own
                ;;
        esac
        tree=$platforms/$platform
        cmake -S tests/platforms -B "$tree" -G Ninja "-DSOURCES=$platforms/sources" \
            --toolchain "$root/cmake/toolchains/$platform.cmake" -DCMAKE_{C,CXX}_COMPILER_LAUNCHER=$launcher
        build "$target"
    done
    within=("${network[@]}")
}

test_in_emulator() {
    local conan vcpkg
    build_for_platforms all "$1"
    install_packages zip unzip # for the binary cache of vcpkg
    conan=$(from_pypi "$platforms" conan)
    if [ -z "${VCPKG_ROOT:-}" ] && vcpkg=$(from_conda "$platforms" vcpkg); then
        # With that environment in PATH, CMake would find its OpenSSL, which is for this machine.
        mkdir -p "$platforms/bin"
        ln -sf "$vcpkg/bin/vcpkg" "$platforms/bin"
        export VCPKG_ROOT=$vcpkg/share/vcpkg PATH=$PATH:$platforms/bin
    fi
    tests_per_core=1 run_tests portable
    check "one cluster" "${within[@]}" python3 -B tests/platforms/mixed_cluster.py "$1"
    PEERKIT_CONAN=$conan/bin/conan check "preset and packages" "${within[@]}" python3 -B tests/platforms/packages.py "$1"
}
