#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compiles the library without CMake, as docs/reference/cpp.md says, and programs against it that then have to run.
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: tests/by_hand.sh FOLDER" >&2; exit 2; }
cd "$(dirname "${BASH_SOURCE[0]}")/.."
mkdir -p "$1"
echo '#include <peerkit/src.hpp>' >"$1/peerkit.cpp"
# Users who turn warnings into errors can compile it, too.
compile() { "${CXX:-g++}" -std=c++20 -Wall -Wextra -Werror -I include -DPEERKIT_COMPILED "$@"; }
compile -c "$1/peerkit.cpp" -o "$1/peerkit.o"
compile examples/simulate_job_queue.cpp include/peerkit/src/simnet*.cpp "$1/peerkit.o" -o "$1/simulate" -lsodium -lsimdjson
"$1/simulate"
compile examples/hello.cpp "$1/peerkit.o" -o "$1/hello" -lsodium -lsimdjson
status=0
"$1/hello" no-key 0 "" 2>"$1/said" || status=$?
[ "$status" -eq 1 ] && grep -q . "$1/said"
