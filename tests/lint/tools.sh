#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs a formatter or a linter. The files in older_files.txt are exempt from ruff, mypy and clang-tidy.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: tests/lint/tools.sh clang-format|ruff|mypy|actionlint|clang-tidy FOLDER

ruff and mypy are installed from PyPI into FOLDER, in the versions of tests/requirements.txt. mypy checks what is no test.
actionlint comes from conda-forge unless it is in PATH.
JOBS is the number of checks at a time (all cores).
USAGE
}

[ $# -eq 2 ] || { usage >&2; exit 2; }
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
tool=$1 folder=$2
. tests/run/pypi.sh
. tests/run/tools.sh

files() {
    python3 -B tests/lint/new_files.py "$@"
}

case $tool in
    clang-format)
        PYTHONPATH=tests/lint python3 -B -c 'import pathlib, tree; print(*tree.sources(pathlib.Path(".")), sep="\n")' |
            xargs -d '\n' -n 100 -P "${JOBS:-$(nproc)}" clang-format-19 --dry-run --Werror
        ;;
    actionlint)
        program=$(command -v actionlint) || program=$(from_conda "$folder" actionlint)/bin/actionlint ||
            exec python3 -B tests/integration/harness/skipping.py "there is no actionlint, and no micromamba to install it"
        "$program" .github/workflows/*.yml
        ;;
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
        files c++ | bash tests/lint/tidy.sh "$folder/tidy"
        ;;
    *) usage >&2; exit 2 ;;
esac
