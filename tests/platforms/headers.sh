#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compiles every header and examples/hello.cpp for another system, without warnings. Nothing is linked or run.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: tests/platforms/headers.sh FOLDER TARGET
       tests/platforms/headers.sh FOLDER macos TREE
       tests/platforms/headers.sh FOLDER msvc STL [SOURCE...]

TARGET is a target of Zig's clang, such as x86_64-freebsd. That compiler has the headers of many systems; it is installed
from PyPI into FOLDER, in the version of tests/requirements.txt. The headers of the dependencies are Debian's.

macos also checks every source file that the build tree TREE would compile, with its flags, JOBS at a time. Configure TREE
for Ninja and g++. This uses an older Zig, whose libc++ lacks what that of macOS 15 lacks, such as from_chars for double.

msvc compiles for Microsoft's target and with Microsoft's standard library; with SOURCE, those files instead of the headers.
STL is a checkout of the repository microsoft/STL, which supports one version of clang at a time: its commit 2a62bf7b fits.
The headers of Windows are MinGW's, and tests/platforms/msvc stands in for those of Visual Studio. This finds what that
library rejects, not what the front end of MSVC rejects.
USAGE
    exit 2
}

case ${2:-}:$# in
    msvc:2 | macos:2 | :*) usage >&2 ;;
    macos:3) tree=$(realpath "$3") zig_version=0.14.1 ;;
    msvc:*) library=$(realpath -m "$3")/stl/inc ;;
    *:2) ;;
    *) usage >&2 ;;
esac
folder=$(realpath -m "$1") target=$2
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. tests/run/pypi.sh
use_zig "$folder" "${zig_version:-}"

# The rest of /usr/include belongs to this system.
dependencies=$folder/include-$target
mkdir -p "$dependencies/openssl"
ln -sf /usr/include/{asio,doctest,sodium,sodium.h,simdjson.h,tl,lz4.h,sqlite3.h,yaml.h,ares*.h} "$dependencies"
ln -sf /usr/include/openssl/* /usr/include/*/openssl/* "$dependencies/openssl"

source=$folder/$target.cpp
(cd include && find peerkit -name '*.hpp' ! -name src.hpp | sort | sed 's/.*/#include <&>/') >"$source"
cat examples/hello.cpp >>"$source"
flags=(-std=c++20 -Wall -Wextra -Wconversion -Wshadow -Werror -I include -isystem "$dependencies" -DASIO_STANDALONE
    -DASIO_HAS_CO_AWAIT -DASIO_HAS_STD_COROUTINE)

if [ "$target" = macos ]; then
    # `zig c++` would set these paths and macros, but it cannot skip code generation.
    # CMake passes no standard to a g++ whose default is C++20 or later.
    compiler=("$zig/zig" clang --target=arm64-apple-macos15 -std=c++20 -fsyntax-only -nostdinc -isystem "$dependencies"
        "-isystem$zig/lib/"{libcxx/include,libcxxabi/include,include,libc/include/any-macos-any}
        -D_LIBCPP_{ABI_VERSION=1,ABI_NAMESPACE=__1,PSTL_BACKEND_SERIAL,HARDENING_MODE=_LIBCPP_HARDENING_MODE_NONE}
        -DASIO_HAS_CO_AWAIT -DASIO_HAS_STD_COROUTINE)
    "${compiler[@]}" "${flags[@]}" "$source"
    only_gcc='-f\S+|--param=\S+|-Wno-subobject-linkage'
    ninja -C "$tree" -t commands all | grep -e ' -c ' |
        sed -E "s/^\S+ //; s/ -MD .* -c / /; s/ ($only_gcc)//g" >"$folder/macos-arguments"
    xargs -L 1 -P "${JOBS:-1}" "${compiler[@]}" <"$folder/macos-arguments"
    echo "$(wc -l <"$folder/macos-arguments") translation units compile"
    exit
fi

if [ "$target" != msvc ]; then
    "$zig/zig" c++ -target "$target" -O0 -g0 -fno-sanitize=all "${flags[@]}" -c "$source" -o "$folder/$target.o"
    exit
fi

[ -f "$library/yvals_core.h" ] || { echo "$3 is not a checkout of microsoft/STL: it has no stl/inc/yvals_core.h" >&2; exit 2; }
rm "$dependencies/ares_build.h"
shift 3
"$zig/zig" clang --target=x86_64-pc-windows-msvc -fms-compatibility-version=19.51 -fgnuc-version=12 -fsyntax-only -nostdinc \
    -isystem "$library" -isystem tests/platforms/msvc -isystem "$zig/lib/include" -isystem "$zig/lib/libc/include/any-windows-any" \
    -include first.h -D_UCRT -DNOMINMAX -D_WIN32_WINNT=0x0A00 "${flags[@]}" -ferror-limit=0 "${@:-$source}"
