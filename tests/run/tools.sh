# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of tests/run.sh: finds or installs compilers and libraries, and checks the formatting.

install_tools() {
    local packages=(
        g++ clang-14 libclang-rt-14-dev cmake ninja-build ccache pkg-config git python3 python3-venv
        libasio-dev libsodium-dev libsimdjson-dev libc-ares-dev liblz4-dev libexpected-dev doctest-dev
        libssl-dev libsqlite3-dev iproute2 util-linux nftables python3-jsonschema python3-yaml doxygen
        dpkg-dev file man-db procps bind9-dnsutils
    )
    # Servers and a browser that the integration tests start and stop. Elsewhere than on a build server, installing them
    # would leave servers running: machines that have them run those tests, others skip them.
    if [ "${CI:-}" = true ]; then
        packages+=(dnsmasq-base knot avahi-daemon avahi-utils dbus etcd-server prometheus chromium-driver)
    fi
    if [ "$mode" = full ]; then
        packages+=(libbenchmark-dev nlohmann-json3-dev mmdebstrap podman runc netavark aardvark-dns iptables curl)
        packages+=(zsh fish) # for the completion in the Debian package
        packages+=(libcli11-dev libcpp-httplib-dev) # the programs of earlier releases need them
    fi
    if [ "$format" = yes ]; then
        packages+=(clang-format-19 clang-tidy-19)
    fi
    install_packages "${packages[@]}"
}

# install_packages <names of Debian...>
install_packages() {
    local packages=("$@")
    if ! command -v dpkg-query >/dev/null; then
        echo "not a Debian system: taking compilers and libraries as they are (Debian calls them: ${packages[*]})"
        return 0
    fi
    local missing=() package
    for package in "${packages[@]}"; do
        if [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" != installed ]; then
            missing+=("$package")
        fi
    done
    if [ ${#missing[@]} -eq 0 ]; then
        return 0
    fi
    local as_root=()
    if [ "$(id -u)" -ne 0 ]; then
        if ! sudo -n true 2>/dev/null; then
            echo "missing, and neither root nor sudo to install it. Run: sudo apt-get install ${missing[*]}"
            return 1
        fi
        as_root=(sudo -n)
    fi
    "${as_root[@]}" apt-get update
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${missing[@]}"
}

find_clang() {
    local candidate
    for candidate in ${CLANGXX:-} clang++-14 clang++-19 clang++-18 clang++-17 clang++-16 clang++-15 clang++; do
        if command -v "$candidate" >/dev/null; then
            echo "$candidate"
            return 0
        fi
    done
    return 1
}

check_format() {
    heading "formatting and linters"
    all_formatted() {
        python3 -B -c 'import pathlib, sys; sys.path.insert(0, "tests/lint"); import tree
print(*tree.sources(pathlib.Path(".")), sep="\0", end="\0")' | xargs -0 clang-format-19 --dry-run --Werror
    }
    step "formatting" all_formatted
    local tool
    for tool in ruff mypy clang-tidy; do
        step "new files: $tool" bash tests/lint/tools.sh "$tool" "$build_root/tools"
    done
}
