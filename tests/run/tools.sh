# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of tests/run.sh: finds or installs compilers, libraries and tools.

# install_basics <more packages...>: what every build of the tests needs.
install_basics() {
    install_packages g++ cmake ninja-build python3 doctest-dev libasio-dev libsodium-dev libsimdjson-dev libexpected-dev \
        libc-ares-dev liblz4-dev libssl-dev libsqlite3-dev libyaml-dev "$@"
}

# install_for_integration <more packages...>
install_for_integration() {
    # Debian starts some of these servers when it installs them, so only a build server gets them. Other machines run the
    # tests of the servers that they have, and skip the rest.
    if [ "${CI:-}" = true ]; then
        set -- dnsmasq-base knot avahi-daemon avahi-utils dbus etcd-server prometheus chromium-driver systemd "$@"
    fi
    install_basics git pkg-config make iproute2 util-linux nftables procps curl jq openssl bind9-dnsutils dpkg-dev file man-db \
        python3-venv "$@"
    use_python_libraries "$build_root/tools" jsonschema pyyaml requests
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
    echo "installing: ${missing[*]}"
    local as_root=()
    if [ "$(id -u)" -ne 0 ]; then
        if ! sudo -n true 2>/dev/null; then
            echo "missing, and neither root nor sudo to install it. Run: sudo apt-get install ${missing[*]}"
            return 1
        fi
        as_root=(sudo -n)
    fi
    "${as_root[@]}" apt-get update -qq
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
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

# from_conda <folder> <package> <more packages...>: installs a tool that Debian lacks from conda-forge, and prints its environment.
from_conda() {
    command -v micromamba >/dev/null || return
    if [ ! -x "$1/$2/bin/$2" ]; then
        micromamba create --quiet --yes --prefix "$1/$2" --channel conda-forge "${@:2}" >&2 || return
    fi
    echo "$1/$2"
}
