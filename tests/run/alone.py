#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Checks that each source file below some folders compiles by itself, as it does after a change. The builds of
# tests/run.sh compile many at a time, where a missing #include may go unnoticed.
"""usage: alone.py BUILD_TREE JOBS FOLDER...

BUILD_TREE is configured with CMAKE_EXPORT_COMPILE_COMMANDS and without batches. Nothing is written to it."""
import concurrent.futures
import json
import pathlib
import re
import shutil
import subprocess
import sys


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
    sources = {entry["file"]: entry for entry in entries if entry["file"].startswith(folders)}
    refused = 0
    with concurrent.futures.ThreadPoolExecutor(int(sys.argv[2])) as pool:
        for text in pool.map(complaint, sources.values()):
            refused += bool(text)
            print(text, end="")
    print(f"{len(sources) - refused} of {len(sources)} source files compile by themselves")
    return 1 if refused or not sources else 0


if __name__ == "__main__":
    sys.exit(main())
