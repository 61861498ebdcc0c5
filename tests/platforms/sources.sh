#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Gets Debian's sources of the dependencies, to build them for other platforms. Nothing is installed.
set -euo pipefail

[ $# -eq 1 ] || { echo "usage: tests/platforms/sources.sh FOLDER" >&2; exit 2; }
. "$(dirname "${BASH_SOURCE[0]}")/../run/debian.sh"
[ -f "$1/complete" ] && [ -d "$1/libyaml" ] && exit 0
mkdir -p "$1"
cd "$1"

use_own_apt "$PWD/apt" deb-src "$(this_release)"
for name in libsodium simdjson lz4 c-ares sqlite3 libyaml; do
    apt-get "${own_apt[@]}" source --download-only --only-source "$name"
    rm -rf "$name"
    dpkg-source --no-check --no-copy --extract "$name"_*.dsc "$name" # apt has checked it
done
make -C sqlite3 -f Makefile.linux-gcc TOP=. sqlite3.c
touch complete
