#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Prints a hash of the inputs of each check that a quick run repeats only if they changed.
"""usage: inputs.py

Prints lines with the name of a check and a hash. The checks are tsan, newest, package, fuzz/TARGET for each fuzz target,
and full for all steps of a full run."""
import functools
import hashlib
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
INCLUDE = ROOT / "include"
HEADER = re.compile(r'^\s*#\s*include\s*[<"]([^>"]+)[>"]', re.MULTILINE)
DEPENDENCY = re.compile(r"^\s*#\s*include\s*<(simdjson|asio|sodium|ares|lz4|openssl|sqlite3|tl/)", re.MULTILINE)


def files(*patterns: str) -> "set[pathlib.Path]":
    return {path for pattern in patterns for path in ROOT.glob(pattern) if path.is_file()}


@functools.lru_cache(maxsize=None)
def included(path: pathlib.Path) -> "frozenset[pathlib.Path]":
    """The files of this repository that a file includes, and those with the bodies of what they declare."""
    found = set()
    for name in HEADER.findall(path.read_text(errors="replace")):
        header = next((at / name for at in (INCLUDE, ROOT / "tests", path.parent) if (at / name).is_file()), None)
        if header:
            body = re.sub(r"(/detail)?/([^/]+)\.hpp$", r"/impl/\2.ipp", str(header))
            found |= {header, *(one for one in [pathlib.Path(body)] if one.is_file())}
    return frozenset(found)


def with_all_included(path: pathlib.Path) -> "set[pathlib.Path]":
    found, waiting = {path}, [path]
    while waiting:
        new = included(waiting.pop()) - found
        found |= new
        waiting += new
    return found


def checks() -> "dict[str, set[pathlib.Path]]":
    library = files("include/**/*.?pp")
    # package.install compares the list of headers, and always runs.
    cmake = files("CMakeLists.txt", "cmake/**/*") - files("cmake/peerkitHeaders.cmake")
    found = {
        # The other layers have no threads.
        "tsan": files("include/peerkit/net/**/*.?pp", "include/peerkit/sys/*", "tests/unit/net/**/*.cpp"),
        "newest": {path for path in library if DEPENDENCY.search(path.read_text())} | files("tests/newest.sh", "tests/run/debian.sh"),
        "package": cmake | files("conanfile.py", "vcpkg.json", "README.md", "test_package/*", "tests/package/**/*")
        | files("tests/requirements.txt", "docs/tutorial.md", "include/peerkit/src/*", "include/peerkit/detail/config.hpp"),
    }
    folders = ("include", "tests", "examples", "bench", "cmake", "test_package")
    found["full"] = files("CMake*", *(f"{folder}/**/*" for folder in folders))
    for path in files("tests/fuzz/*.cpp") - files("tests/fuzz/replay_main.cpp"):
        found[f"fuzz/{path.stem}"] = with_all_included(path)
    return found


def digest(paths: "set[pathlib.Path]") -> str:
    whole = hashlib.sha256()
    for path in sorted(paths):
        whole.update(f"{path.relative_to(ROOT)} {hashlib.sha256(path.read_bytes()).hexdigest()}\n".encode())
    return whole.hexdigest()


if len(sys.argv) != 1:
    sys.exit(__doc__)
for name, paths in sorted(checks().items()):
    print(name, digest(paths))
