# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of tests/run.sh: the step for other platforms.

run_platforms() {
    heading "other systems: headers compiled; tests and one cluster in emulators"
    local folder=$build_root/platforms compiled=(aarch64-macos) compiling=() target
    [ "$mode" = full ] && compiled+=(x86_64-freebsd)
    step "platforms: Zig" from_pypi "$folder" ziglang || return
    # One file each, so they take what the emulators leave of the processor.
    for target in "${compiled[@]}"; do
        nice bash tests/platforms/headers.sh "$folder" "$target" >"$folder/$target.log" 2>&1 &
        compiling+=($!)
    done
    run_in_emulators
    for target in "${!compiled[@]}"; do
        step "compiles for ${compiled[target]}" wait_and_show "${compiling[target]}" "$folder/${compiled[target]}.log"
    done
    if [ -n "${PEERKIT_MSVC_STL:-}" ]; then
        step "compiles with Microsoft's standard library" bash tests/platforms/headers.sh "$folder" msvc "$PEERKIT_MSVC_STL"
    elif [ "$mode" = full ]; then
        skip "Microsoft's standard library: PEERKIT_MSVC_STL names no checkout of it"
    fi
}

# wait_and_show <process> <its log>
wait_and_show() {
    wait "$1" || { cat "$2"; return 1; }
}

run_in_emulators() {
    local target built=() emulated=(windows) packages=(g++-mingw-w64-x86-64-posix wine wine64 lld-14 llvm-14 tcl make)
    # Without it, one program in some thousands does not start: Linux has put its heap at an address that Wine needs.
    packages+=(wine64-preloader)
    if [ "$mode" = full ]; then
        emulated+=(arm64 s390x musl)
        packages+=(g++-aarch64-linux-gnu g++-s390x-linux-gnu qemu-user)
    fi
    if ! unshare --net true 2>/dev/null || ! command -v apt-get >/dev/null; then
        skip "platforms: the emulators need Debian's packages, and permission to make a network namespace"
        return
    fi
    step "platforms: tools" install_packages "${packages[@]}" || return
    for target in "${emulated[@]}"; do
        step "$target: build" bash tests/platforms/build.sh "$folder" "$target" "--$mode" && built+=("$target")
    done
    [ ${#built[@]} -gt 0 ] || return

    finish_all_tests
    heading "other systems: tests"
    { [ -f "$build_root/gcc-debug/build.ninja" ] || configure gcc-debug; } && build gcc-debug examples/all
    local within=(env "PEERKIT_PLATFORMS_DIR=$folder" "PEERKIT_EXAMPLES_DIR=$build_root/gcc-debug/examples"
        sh tests/platforms/with_wine.sh "$folder/wine")
    for target in "${built[@]}"; do
        step "$target: unit tests" "${within[@]}" ctest --test-dir "$folder/$target" -j "$jobs" --output-on-failure
    done
    step "one cluster with ${built[*]}" "${within[@]}" python3 -B tests/platforms/mixed_cluster.py "--$mode" "${built[@]}"
    [ "$mode" = full ] || return 0
    step "windows: programs" "${within[@]}" python3 -B tests/platforms/windows_programs.py
    [ -n "${VCPKG_ROOT:-}" ] || skip "the vcpkg port for ${built[*]}: VCPKG_ROOT is not set"
    step "presets and packages for ${built[*]}" check_platform_packages
}

check_platform_packages() (
    local zig conan
    use_zig "$folder" && conan=$(from_pypi "$folder" conan)/bin/conan || return
    PATH=$PATH:$zig PEERKIT_CONAN=$conan "${within[@]}" python3 -B tests/platforms/packages.py "${built[@]}"
)
