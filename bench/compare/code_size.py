#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compares the size of four examples with the size of the same programs written with memberlist.
"""Builds the programs of bench/compare/memberlist/examples and prints their size, compared with peerkit's examples.

Lines are counted without blank lines and comments. Bytes are counted without comments and without any white space, so
indentation and line breaks do not matter. A Go program is the files that its build tag selects: its own file and the
shared files that it needs. Neither library is counted.

To run the tests of peerkit's examples against the Go programs:

  ADVERTISE_ADDR=127.0.0.1 PEERKIT_EXAMPLES_DIR=build/compare/examples python3 tests/integration/cluster_examples.py

The Go programs are kept short, so they differ from the examples in these details:

- They contact the listed peers only at the start, so they do not join again after a long partition.
- They ask a suspected owner first until it is declared dead, because memberlist does not report suspicion.
- Each message uses its own TCP connection, so two copies of one key may arrive in the wrong order.
- In the cache, an unknown command or an empty line times out.
- Error texts differ, and an input line has at most 64 KiB.
- In the lobby, the name of a room has 1 to 512 bytes, and a player that leaves prints the rooms once more.
"""

import argparse
import pathlib
import re
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
THEIRS = HERE / "memberlist/examples"
PROGRAMS = ("cache", "lobby", "job_queue", "rate_limiter")
# Literals are matched too, because they may contain the characters that start a comment.
LITERAL_OR_COMMENT = re.compile(r"""("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])+'|`[^`]*`)|//[^\n]*|/\*.*?\*/""", re.DOTALL)
IMPORTS = re.compile(r"^(?:#include .*|package \w+|import \([^)]*\)|import .*)$", re.MULTILINE)


def size(files: list[pathlib.Path], imports: bool) -> tuple[int, int]:
    """Returns the lines and the bytes of code, with or without the #include, package and import lines."""
    code = "\n".join(LITERAL_OR_COMMENT.sub(r"\1", file.read_text(encoding="utf-8")) for file in files)
    if not imports:
        code = IMPORTS.sub("", code)
    return sum(1 for line in code.splitlines() if line.strip()), len("".join(code.split()).encode())


def build(go: str, name: str, folder: pathlib.Path) -> list[pathlib.Path]:
    """Builds one Go program into a folder and returns its source files."""
    subprocess.run([go, "build", "-tags", name, "-o", str(folder / name), "."], cwd=THEIRS, check=True)
    listed = subprocess.check_output([go, "list", "-tags", name, "-f", '{{join .GoFiles " "}}'], cwd=THEIRS, text=True)
    return [THEIRS / file for file in listed.split()]


def print_table(title: str, sources: dict[str, list[pathlib.Path]], imports: bool) -> None:
    print(f"{title}\n{'':14}{'lines':>29}{'bytes':>29}\n{'':14}" + f"{'peerkit':>10}{'memberlist':>12}{'ratio':>7}" * 2)
    for name, files in sources.items():
        pairs = zip(size([ROOT / f"examples/{name}.cpp"], imports), size(files, imports))
        print(f"{name:14}" + "".join(f"{ours:10}{theirs:12}{theirs / ours:7.2f}" for ours, theirs in pairs))
    print()


def main() -> int:
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("--build", type=pathlib.Path, default=ROOT / "build/compare/examples", metavar="DIR",
                         help="the folder for the Go programs (build/compare/examples)")
    folder = options.parse_args().build.resolve()
    go = shutil.which("go") or shutil.which("/usr/local/go/bin/go")
    if go is None:
        sys.exit("go was not found: install Go, or add its folder to PATH")
    try:
        sources = {name: build(go, name, folder) for name in PROGRAMS}
    except subprocess.CalledProcessError as failure:
        sys.exit(f"{' '.join(failure.cmd)}: failed with exit status {failure.returncode}")

    print_table("Whole programs", sources, imports=True)
    print_table("Without #include, package and import lines", sources, imports=False)
    print("The ratio is memberlist divided by peerkit: above 1, peerkit's program is shorter.\n\nLines of each Go file")
    for name, files in sources.items():
        print(f"{name:14}" + ", ".join(f"{file.name} {size([file], imports=True)[0]}" for file in files))
    return 0


if __name__ == "__main__":
    sys.exit(main())
