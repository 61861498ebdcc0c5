#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds programs and tests for another platform, in FOLDER/PLATFORM. ctest runs the tests there in an emulator,
# those of Windows within with_wine.sh. Of the programs, --quick builds only hello and peerkit-node.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
if [ $# -ne 3 ] || [[ ! "$2 $3" =~ ^(windows|arm64|s390x|musl)\ --(quick|full)$ ]]; then
    echo "usage: tests/platforms/build.sh FOLDER windows|arm64|s390x|musl --quick|--full" >&2
    exit 2
fi
folder=$(realpath -m "$1") platform=$2 targets=(all)
[ "$3" = --full ] && targets+=(more)

bash "$here/sources.sh" "$folder/sources"
launcher=ccache
if [ "$platform" = musl ]; then
    . "$here/../run/pypi.sh"
    use_zig "$folder"
    PATH=$PATH:$zig launcher= # it has a cache of its own
fi
cmake -S "$here" -B "$folder/$platform" -G Ninja "-DSOURCES=$folder/sources" \
    --toolchain "$here/../../cmake/toolchains/$platform.cmake" -DCMAKE_{C,CXX}_COMPILER_LAUNCHER=$launcher
cmake --build "$folder/$platform" -j "${JOBS:-$(nproc)}" --target "${targets[@]}" -- -k 0
