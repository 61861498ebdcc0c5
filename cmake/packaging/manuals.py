#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Writes the man pages and shell completion of a program from its --help, so that they match the program.
"""Writes man pages and completion for bash, zsh and fish below a directory such as /usr/share."""
import argparse
import gzip
import pathlib

import completion
from help_text import read_program
from man_pages import man_pages

PROGRAMS = ("peerkit-node", "peerkit-registry", "peerkit-discover")


def write(path: pathlib.Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(gzip.compress(text.encode(), mtime=0) if path.suffix == ".gz" else text.encode())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=pathlib.Path)
    parser.add_argument("directory", type=pathlib.Path)
    given = parser.parse_args()
    program = read_program(given.program.resolve())
    for title, text in man_pages(program, [name for name in PROGRAMS if name != program.name]).items():
        write(given.directory / f"man/man1/{title}.1.gz", text)
    write(given.directory / f"bash-completion/completions/{program.name}", completion.bash(program))
    write(given.directory / f"zsh/vendor-completions/_{program.name}", completion.zsh(program))
    write(given.directory / f"fish/vendor_completions.d/{program.name}.fish", completion.fish(program))


if __name__ == "__main__":
    main()
