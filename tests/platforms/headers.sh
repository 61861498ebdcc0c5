#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compiles every header and examples/hello.cpp for another system, without warnings. Nothing is linked or run.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: tests/platforms/headers.sh FOLDER TARGET
       tests/platforms/headers.sh FOLDER msvc STL [SOURCE...]

TARGET is a target of Zig's clang, such as aarch64-macos. That compiler has the headers of many systems; it is installed
from PyPI into FOLDER, in the version of tests/requirements.txt. The headers of the dependencies are Debian's.

msvc compiles for Microsoft's target and with Microsoft's standard library; with SOURCE, those files instead of the headers.
STL is a checkout of the repository microsoft/STL, which supports one version of clang at a time: its commit 2a62bf7b fits.
The headers of Windows are MinGW's, and tests/platforms/msvc stands in for those of Visual Studio. This finds what that
library rejects, not what the front end of MSVC rejects.
USAGE
    exit 2
}

case ${2:-}:$# in
    msvc:2 | :*) usage >&2 ;;
    msvc:*) library=$(realpath -m "$3")/stl/inc ;;
    *:2) ;;
    *) usage >&2 ;;
esac
folder=$(realpath -m "$1") target=$2
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. tests/run/pypi.sh
use_zig "$folder"

# The rest of /usr/include belongs to this system.
dependencies=$folder/include-$target
mkdir -p "$dependencies/openssl"
ln -sf /usr/include/{asio,sodium,sodium.h,simdjson.h,tl,lz4.h,sqlite3.h,ares*.h} "$dependencies"
ln -sf /usr/include/openssl/* /usr/include/*/openssl/* "$dependencies/openssl"

source=$folder/$target.cpp
(cd include && find peerkit -name '*.hpp' ! -path '*/impl/*' ! -name src.hpp | sort | sed 's/.*/#include <&>/') >"$source"
cat examples/hello.cpp >>"$source"
flags=(-std=c++20 -Wall -Wextra -Wconversion -Wshadow -Werror -I include -isystem "$dependencies" -DASIO_STANDALONE
    -DASIO_HAS_CO_AWAIT -DASIO_HAS_STD_COROUTINE)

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
