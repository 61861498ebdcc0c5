#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Each header can be the first that a program includes, also where the bodies are not compiled apart.
"""Follows the includes of each header as the preprocessor does, with the bodies in *.ipp.

Most tests compile the bodies apart, so they do not notice a body that is read before a header that it needs."""

import pathlib
import sys
from collections.abc import Iterator
from typing import NamedTuple

import tree

RULES = {"cycle": "no body is read while a header that it includes has not come to its declarations yet"}


class Include(NamedTuple):
    line: int
    name: str
    follows_declarations: bool


def includes_of(path: pathlib.Path) -> list[Include]:
    lines = path.read_text().splitlines()
    end = max((number for number, text in enumerate(lines, 1) if text == "PEERKIT_END_NAMESPACE"), default=0)
    return [Include(line, name, line > end) for line, _, name in tree.includes(path)]


def cycles(file: str, files: dict[str, list[Include]], read: set[str], waiting: set[str]) -> Iterator[tuple[str, Include]]:
    """`waiting` are the files whose declarations are still to come."""
    read.add(file)
    for include in files.get(file, []):
        if include.name in waiting and file.endswith(".ipp") and include.name.endswith(".hpp"):
            yield file, include
        if include.name not in read:
            yield from cycles(include.name, files, read, waiting if include.follows_declarations else waiting | {file})


def check(root: pathlib.Path) -> Iterator[tree.Finding]:
    files = {name: includes_of(root / "include" / name) for name in tree.headers(root)}
    for first in files:
        if first.endswith(".hpp"):
            for body, include in cycles(first, files, set(), set()):
                text = f"is read before <{include.name}> in a program that begins with <{first}>"
                yield tree.Finding("cycle", "include/" + body, include.line, text)


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
