#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs a command with the newest compiler and libraries, from Debian's unstable suite; nothing is installed on this machine.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: tests/newest.sh FOLDER COMMAND...

Makes a root directory of that suite in FOLDER, with all dependencies, g++, CMake and Ninja installed, runs COMMAND in it
and removes it. COMMAND finds the working directory at its usual path, but cannot write to it. This needs root and
mmdebstrap.
The packages come from the mirror that this machine's apt uses, with apt's own checks. The sources of apt stay as they are.
PEERKIT_NEWEST_SUITE names another suite than sid.
USAGE
}

[ $# -ge 2 ] || { usage >&2; exit 2; }
mkdir -p "$1"
folder=$(cd "$1" && pwd)
suite=${PEERKIT_NEWEST_SUITE:-sid}

. "$(dirname "${BASH_SOURCE[0]}")/run/debian.sh"
source=$(debian_source deb "$suite")
packages=(
    libasio-dev libsodium-dev libsimdjson-dev libc-ares-dev liblz4-dev libsqlite3-dev libyaml-dev libexpected-dev
    libssl-dev doctest-dev g++ cmake ninja-build python3
)

shift
if ! unshare --mount true || ! command -v mmdebstrap >/dev/null; then
    echo "this needs root, permission to mount, and mmdebstrap (Debian: apt install mmdebstrap)" >&2
    exit 1
fi
# Everything is mounted in a namespace that ends with its processes, so there is nothing to unmount.
root=$(mktemp -d "$folder/root.XXXXXX")
trap 'rm -rf --one-file-system "$root"' EXIT
chmod 755 "$root"
# mmdebstrap does not read how this machine's apt reaches its mirror: by which proxy, and whether lists may be old.
mapfile -t settings < <(apt-config dump | sed -n -E 's/^(Acquire::(https?|Check-).*);$/--aptopt=\1/p')
unshare --mount mmdebstrap --variant=apt --dpkgopt=force-unsafe-io "${settings[@]}" \
    "--include=$(IFS=,; echo "${packages[*]}")" "$suite" "$root" "$source"
unshare --mount --pid --fork --kill-child sh -euc '
    root=$1 here=$2
    shift 2
    mount --bind "$root" "$root" # tests mount small disks, and can only do so if their root is a mount point
    mkdir -p "$root$here"
    mount --bind "$here" "$root$here"
    mount -o remount,bind,ro "$root$here"
    mount --rbind /dev "$root/dev"
    mount -t proc proc "$root/proc"
    exec chroot "$root" env -i -C "$here" PATH=/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 "$@"
' sh "$root" "$PWD" "$@"
