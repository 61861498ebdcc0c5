#!/bin/sh
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# run.sh [INCLUDE]: compiles and runs these programs without CMake, as the manual describes. Honours CXX and CXXFLAGS.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
include=$(cd "${1:-$here/../../../../include}" && pwd)
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
cd "$out"

compile() {
    # shellcheck disable=SC2086
    ${CXX:-g++} -std=c++20 -DASIO_STANDALONE -DPEERKIT_COMPILED -I "$include" ${CXXFLAGS:--O0} "$@"
}

echo '#include <peerkit/src.hpp>' >peerkit.cpp
compile -c peerkit.cpp "$include"/peerkit/src/simnet*.cpp
for source in "$here"/*.cpp; do
    echo "== $(basename "$source")"
    compile "$source" ./*.o -o program -lsodium -lsimdjson -pthread
    timeout 600 ./program
done
