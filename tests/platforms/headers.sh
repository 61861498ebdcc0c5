#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compiles every header and examples/hello.cpp for another system, without warnings. Nothing is linked or run.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: tests/platforms/headers.sh FOLDER TARGET

TARGET is a target of Zig's clang, such as aarch64-macos. That compiler has the headers of many systems; it is installed
from PyPI into FOLDER, in the version of tests/requirements.txt. The headers of the dependencies are Debian's.
USAGE
}

[ $# -eq 2 ] || { usage >&2; exit 2; }
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
folder=$1 target=$2

pinned=$(grep '^ziglang==' tests/requirements.txt)
python=$folder/$pinned/bin/python
if ! "$python" -m ziglang version >/dev/null 2>&1; then
    python3 -m venv --clear "$folder/$pinned"
    "$python" -m pip install --quiet --disable-pip-version-check "$pinned"
fi

# The rest of /usr/include belongs to this system.
dependencies=$folder/include
mkdir -p "$dependencies/openssl"
ln -sf /usr/include/{asio,sodium,sodium.h,simdjson.h,tl,lz4.h,sqlite3.h,ares*.h} "$dependencies"
ln -sf /usr/include/openssl/* /usr/include/*/openssl/* "$dependencies/openssl"

# The macro CMSG_NXTHDR of musl compares numbers of different signs.
tolerated=()
[[ $target == *-musl ]] && tolerated=(-Wno-sign-compare)

source=$folder/$target.cpp
(cd include && find peerkit -name '*.hpp' ! -path '*/impl/*' ! -name src.hpp | sort | sed 's/.*/#include <&>/') >"$source"
cat examples/hello.cpp >>"$source"
ZIG_GLOBAL_CACHE_DIR=$folder/cache ZIG_LOCAL_CACHE_DIR=$folder/cache "$python" -m ziglang c++ -target "$target" -std=c++20 \
    -O0 -g0 -fno-sanitize=all -Wall -Wextra -Wconversion -Wshadow -Werror "${tolerated[@]}" -I include -isystem "$dependencies" \
    -DASIO_STANDALONE -DASIO_HAS_CO_AWAIT -DASIO_HAS_STD_COROUTINE -c "$source" -o "$folder/$target.o"
