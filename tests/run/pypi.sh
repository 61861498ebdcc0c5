# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of the test scripts: installs tools from PyPI, each into an environment of its own.

# from_pypi <folder> <package> [<version>]: prints the environment. The default version is that of tests/requirements.txt.
from_pypi() {
    local pinned environment
    pinned=$(grep "^$2==" "$(dirname "${BASH_SOURCE[0]}")/../requirements.txt") || return
    [ -z "${3:-}" ] || pinned=$2==$3
    environment=$1/${pinned/==/-}
    if [ ! -f "$environment/complete" ]; then
        python3 -m venv --clear "$environment" >&2 &&
            "$environment/bin/pip" install --quiet --disable-pip-version-check "$pinned" >&2 &&
            touch "$environment/complete" || return
    fi
    echo "$environment"
}

# use_zig <folder> [<version>]: sets zig to the folder of Zig's clang, which has the headers and C libraries of many systems.
use_zig() {
    local environment
    environment=$(from_pypi "$1" ziglang "${2:-}") &&
        zig=$("$environment/bin/python" -c 'import ziglang; print(*ziglang.__path__)') || return
    export ZIG_GLOBAL_CACHE_DIR=$1/cache ZIG_LOCAL_CACHE_DIR=$1/cache
}
