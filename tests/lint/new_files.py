#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Lists the files that ruff, mypy and clang-tidy check: those that are not in older_files.txt.
"""usage: new_files.py python|annotated|c++

python     every new script
annotated  new scripts that need annotations: all but tests, the lints included
c++        new C++ files, tests too. Not those that only include others, and not the tests that only compile for Windows

A file that was moved keeps its exemption: one that is not listed is taken for a listed one of the same name that is gone.
So do bodies, in impl/NAME.ipp, of a header NAME.hpp that is listed."""
import argparse
import pathlib
import re

import tree

ROOT = pathlib.Path(__file__).resolve().parents[2]
SUFFIXES = {"python": {".py"}, "annotated": {".py"}, "c++": {".cpp", ".hpp", ".ipp", ".h"}}
ONLY_INCLUDES = ("include/peerkit/src/", "include/peerkit/src.hpp", "tests/odr/every_header.cpp")
ONLY_WINDOWS = ("tests/unit/sys/windows/", "tests/platforms/msvc/", "tests/platforms/child.cpp")


def new_files(paths: list[str], older: set[str]) -> list[str]:
    moved = {pathlib.PurePosixPath(path).name for path in older - set(paths)}
    bodies = {re.sub(r"/([^/]+)\.hpp$", r"/impl/\1.ipp", path) for path in older}

    def is_older(path: str) -> bool:
        without_subject = re.sub(r"/impl/[a-z]+/", "/impl/", path)
        return path in older or without_subject in bodies or pathlib.PurePosixPath(path).name in moved

    return [path for path in paths if not is_older(path)]


def wanted(path: str, kind: str) -> bool:
    if pathlib.PurePosixPath(path).suffix not in SUFFIXES[kind]:
        return False
    if path.startswith(("tests/released/", *ONLY_INCLUDES, *ONLY_WINDOWS)):
        return False
    return kind != "annotated" or not path.startswith("tests/") or path.startswith("tests/lint/")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("kind", choices=SUFFIXES)
    given = parser.parse_args()
    lines = (ROOT / "tests/lint/older_files.txt").read_text().splitlines()
    older = {line for line in lines if not line.startswith("#")}
    paths = [path.relative_to(ROOT).as_posix() for path in tree.committed(ROOT)]
    found = [path for path in new_files(paths, older) if wanted(path, given.kind)]
    print(*found, sep="\n", end="\n" if found else "")


if __name__ == "__main__":
    main()
