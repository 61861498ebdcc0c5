#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Checks new files with ruff, mypy or clang-tidy; files listed in older_files.txt are exempt.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: tests/lint/tools.sh ruff|mypy|clang-tidy FOLDER

ruff and mypy are installed from PyPI into FOLDER, in the versions of tests/requirements.txt. mypy checks what is no test.
clang-tidy 19 checks headers and programs that changed in the latest 30 commits; PEERKIT_LINT_SINCE names another one.
JOBS is the number of checks at a time (all cores).
USAGE
}

[ $# -eq 2 ] || { usage >&2; exit 2; }
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
tool=$1 folder=$2
. tests/run/pypi.sh

files() {
    python3 -B tests/lint/new_files.py "$@"
}

case $tool in
    ruff)
        program=$(from_pypi "$folder" ruff)/bin/ruff
        files python | xargs -r -d '\n' "$program" check --no-cache --
        ;;
    mypy)
        program=$(from_pypi "$folder" mypy)/bin/mypy
        files annotated | MYPYPATH=tests/lint xargs -r -d '\n' "$program" --strict --follow-imports=silent \
            --cache-dir=/dev/null --untyped-calls-exclude=tree --
        ;;
    clang-tidy)
        since=${PEERKIT_LINT_SINCE:-$(git rev-list --max-count=30 HEAD | tail -n 1)}
        # Nearly all of the time goes to Asio and the standard library: headers are checked together, and so is each program.
        declare -A groups=()
        for file in $(files c++ --since "$since"); do
            case $file in
                *.hpp | *.ipp) groups[headers]+=" $file" ;;
                examples/*/*.cpp) groups[$(dirname "$file")]+=" $file" ;;
                *) groups[$file]+=" $file" ;;
            esac
        done
        mkdir -p "$folder/tidy"
        for group in "${!groups[@]}"; do
            together=$folder/tidy/${group//\//-}.cpp
            {
                # A program needs only the declarations of the library.
                [ "$group" = headers ] || printf '#define PEERKIT_%s\n' COMPILED LINKED
                printf "#include \"$PWD/%s\"\n" ${groups[$group]}
            } >"$together"
            printf '%s\0%s\0' "$together" "/($(sed 's/^ //; s/[.]/[.]/g; s/ /|/g' <<<"${groups[$group]}"))\$"
        done | xargs -r -0 -n 2 -P "${JOBS:-$(nproc)}" sh -c 'clang-tidy-19 --quiet --config-file=.clang-tidy \
            --header-filter="$2" "$1" -- -std=c++20 -I include -I examples -I bench \
            -DASIO_STANDALONE -DASIO_HAS_CO_AWAIT -DASIO_HAS_STD_COROUTINE' clang-tidy
        ;;
    *) usage >&2; exit 2 ;;
esac
