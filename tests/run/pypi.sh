# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of the test scripts: installs tools and libraries from PyPI, each into an environment of its own.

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

# use_python_libraries <folder> <packages...>: lets python3 import them. Debian's packages would serve only its own Python.
use_python_libraries() {
    local folder package environment
    folder=$1/$(python3 -c 'import sys; print(sys.implementation.cache_tag)')
    for package in "${@:2}"; do
        environment=$(from_pypi "$folder" "$package") || return
        PYTHONPATH=$(echo "$environment"/lib/python*/site-packages)${PYTHONPATH:+:$PYTHONPATH}
    done
    export PYTHONPATH
}

# use_zig <folder> [<version>]: sets zig to the folder of Zig's clang, which has the headers and C libraries of many systems.
use_zig() {
    local environment
    environment=$(from_pypi "$1" ziglang "${2:-}") &&
        zig=$("$environment/bin/python" -c 'import ziglang; print(*ziglang.__path__)') || return
    export ZIG_GLOBAL_CACHE_DIR=$1/cache ZIG_LOCAL_CACHE_DIR=$1/cache
}
