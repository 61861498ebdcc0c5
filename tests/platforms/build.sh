#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds programs and tests for another platform, in FOLDER/PLATFORM. ctest runs the tests there in an emulator,
# those of Windows within with_wine.sh.
set -euo pipefail

usage() {
    echo "usage: tests/platforms/build.sh FOLDER windows|arm64|s390x" >&2
    exit 2
}
[ $# -eq 2 ] || usage
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
folder=$(realpath -m "$1") platform=$2

case $platform in
    windows) system=Windows prefix=x86_64-w64-mingw32 suffix=-posix emulator=wine ;;
    arm64) system=Linux prefix=aarch64-linux-gnu suffix= emulator=qemu-aarch64 ;;
    s390x) system=Linux prefix=s390x-linux-gnu suffix= emulator=qemu-s390x ;;
    *) usage ;;
esac

bash "$here/sources.sh" "$folder/sources"
tools=(-DCMAKE_EXE_LINKER_FLAGS=-static)
if [ "$platform" = windows ]; then
    # Without optimisation, the ar and ld of MinGW need minutes for what those of LLVM do in a second. g++ ignores -fuse-ld.
    printf '*linker:\nld.lld-14\n' >"$folder/lld.specs"
    tools=("-DCMAKE_EXE_LINKER_FLAGS=-static -fno-use-linker-plugin -specs=$folder/lld.specs"
        -DCMAKE_AR=/usr/bin/llvm-ar-14 -DCMAKE_RANLIB=/usr/bin/llvm-ranlib-14)
    tools+=(-DCMAKE_CXX_FLAGS=-fabi-compat-version=2) # libstdc++ refers to an old name of a template, which lld would drop
fi
cmake -S "$here" -B "$folder/$platform" -G Ninja "-DSOURCES=$folder/sources" -DCMAKE_SYSTEM_NAME=$system \
    "-DCMAKE_C_COMPILER=$prefix-gcc$suffix" "-DCMAKE_CXX_COMPILER=$prefix-g++$suffix" \
    -DCMAKE_C_COMPILER_LAUNCHER=ccache -DCMAKE_CXX_COMPILER_LAUNCHER=ccache "${tools[@]}" \
    "-DCMAKE_FIND_ROOT_PATH=/usr/$prefix" -DCMAKE_FIND_ROOT_PATH_MODE_{INCLUDE,LIBRARY,PACKAGE}=ONLY \
    "-DCMAKE_CROSSCOMPILING_EMULATOR=$emulator"
cmake --build "$folder/$platform" -j "${JOBS:-$(nproc)}" -- -k 0
