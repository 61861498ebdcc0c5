#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Checks that each file below some folders compiles by itself, as it does after a change. The builds of
# tests/run.sh compile many at a time, where a missing #include may go unnoticed.
"""usage: alone.py BUILD_TREE JOBS FOLDER...

BUILD_TREE is configured with CMAKE_EXPORT_COMPILE_COMMANDS and without batches. Nothing is written to it.
A library header is compiled separately unless one of the checked source files already includes it first."""
import concurrent.futures
import json
import pathlib
import re
import shlex
import shutil
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/lint"))

import tree  # noqa: E402


def header_entry(header: str, entries: "list[dict[str, str]]") -> "dict[str, str]":
    """A command for this header alone. It borrows the flags of the node's test, whose program has every dependency."""
    model = next(entry for entry in entries if entry["file"].endswith("/tests/unit/net/node.cpp"))
    path = str(ROOT / "include" / header)
    compiler = model["command"].rpartition(" -c ")[0]
    return {**model, "file": path, "command": f"{compiler} -c -include {shlex.quote(path)} -x c++ /dev/null"}


def uncovered_headers(sources: "list[str]") -> "list[str]":
    """The headers that no source includes first. .ipp files and src.hpp hold only the bodies of other headers."""
    covered = {next(tree.includes(pathlib.Path(source)), (0, "", ""))[2] for source in sources} | {"peerkit/src.hpp"}
    return [header for header in tree.headers(ROOT) if header not in covered and header.endswith(".hpp")]


def complaint(entry: "dict[str, str]") -> str:
    """What the compiler says of one file; empty if it accepts the file."""
    command = re.sub(r" -o \S+ -c ", " -fsyntax-only ", entry["command"])
    if "-fsyntax-only" not in command:
        return f"{entry['file']}: unexpected command {entry['command']}\n"
    if shutil.which("ccache"):
        command = f"ccache {command}"
    done = subprocess.run(command, shell=True, cwd=entry["directory"], capture_output=True, text=True)
    return done.stderr if done.returncode else ""


def main() -> int:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    entries = json.loads((pathlib.Path(sys.argv[1]) / "compile_commands.json").read_text())
    folders = tuple(f"{pathlib.Path(folder).resolve()}/" for folder in sys.argv[3:])
    # The library's own source files are never batched, so every build already compiles them separately.
    entries = [entry for entry in entries if not entry["file"].startswith(f"{ROOT}/include/")]
    sources = {entry["file"]: entry for entry in entries if entry["file"].startswith(folders)}
    for header in uncovered_headers(list(sources)):
        if str(ROOT / "include" / header).startswith(folders):
            sources[header] = header_entry(header, entries)
    refused = 0
    with concurrent.futures.ThreadPoolExecutor(int(sys.argv[2])) as pool:
        for text in pool.map(complaint, sources.values()):
            refused += bool(text)
            print(text, end="")
    print(f"{len(sources) - refused} of {len(sources)} files compile by themselves")
    return 1 if refused or not sources else 0


if __name__ == "__main__":
    sys.exit(main())
