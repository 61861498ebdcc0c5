#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Gets the newest releases of peerkit's dependencies from Debian's unstable suite; nothing is installed on this machine.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: tests/newest.sh FOLDER
       tests/newest.sh --run FOLDER COMMAND...

Afterwards FOLDER/usr holds the headers of all dependencies, and the library of simdjson, which also runs on Debian 12.
--run makes a root directory of that suite in FOLDER, with all dependencies, g++, CMake and Ninja installed, runs COMMAND in
it and removes it. COMMAND finds the working directory at its usual path, but cannot write to it. This needs root and
mmdebstrap.
The packages come from the mirror that this machine's apt uses, with apt's own checks. The sources of apt stay as they are.
PEERKIT_NEWEST_SUITE names another suite than sid.
USAGE
}

run=no
if [ "${1:-}" = --run ]; then
    run=yes
    shift
fi
if [ $# -eq 0 ] || { [ $run = no ] && [ $# -ne 1 ]; } || { [ $run = yes ] && [ $# -eq 1 ]; }; then
    usage >&2
    exit 2
fi
mkdir -p "$1"
folder=$(cd "$1" && pwd)
suite=${PEERKIT_NEWEST_SUITE:-sid}

. "$(dirname "${BASH_SOURCE[0]}")/run/debian.sh"
source=$(debian_source deb "$suite")
packages=(
    libasio-dev libsodium-dev libsimdjson-dev libc-ares-dev liblz4-dev libsqlite3-dev libexpected-dev
    doctest-dev
)

if [ $run = yes ]; then
    shift
    if ! unshare --mount true || ! command -v mmdebstrap >/dev/null; then
        echo "--run needs root, permission to mount, and mmdebstrap (Debian: apt install mmdebstrap)" >&2
        exit 1
    fi
    # Everything is mounted in a namespace that ends with its processes, so there is nothing to unmount.
    root=$(mktemp -d "$folder/root.XXXXXX")
    trap 'rm -rf --one-file-system "$root"' EXIT
    chmod 755 "$root"
    # mmdebstrap does not read how this machine's apt reaches its mirror: by which proxy, and whether lists may be old.
    mapfile -t settings < <(apt-config dump | sed -n -E 's/^(Acquire::(https?|Check-).*);$/--aptopt=\1/p')
    packages+=(g++ cmake ninja-build pkg-config python3 libssl-dev)
    unshare --mount mmdebstrap --variant=apt --dpkgopt=force-unsafe-io "${settings[@]}" \
        "--include=$(IFS=,; echo "${packages[*]}")" "$suite" "$root" "$source"
    unshare --mount --pid --fork --kill-child sh -euc '
        root=$1 here=$2
        shift 2
        mkdir -p "$root$here"
        mount --bind "$here" "$root$here"
        mount -o remount,bind,ro "$root$here"
        mount --rbind /dev "$root/dev"
        mount -t proc proc "$root/proc"
        exec chroot "$root" env -i -C "$here" PATH=/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 "$@"
    ' sh "$root" "$PWD" "$@"
    exit
fi

use_own_apt "$folder/apt" deb "$suite"

# The library's package is named after its version.
mapfile -t -O ${#packages[@]} packages < <(
    apt-cache "${own_apt[@]}" depends libsimdjson-dev | sed -n 's/^ *Depends: \(libsimdjson[0-9]*\)$/\1/p'
)
rm -rf "$folder/usr" "$folder/packages"
mkdir "$folder/packages"
(cd "$folder/packages" && apt-get "${own_apt[@]}" download "${packages[@]}")
for package in "$folder"/packages/*.deb; do
    dpkg-deb --extract "$package" "$folder"
    dpkg-deb --show "$package"
done

# The shared simdjson only runs with the libstdc++ of g++ 13 or later: std::ios_base_library_init is there to demand it and
# is never called. Programs link the static one instead, without that demand, through a text that ld reads as a script.
static=$(find "$folder/usr/lib" -name libsimdjson_static.a)
shared=$(find "$folder/usr/lib" -type f -name 'libsimdjson.so.*')
echo "INPUT(\"$static\") _ZSt21ios_base_library_initv = 0;" >"$shared"
