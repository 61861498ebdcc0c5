#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The seeded bugs of tests/mutations.txt fit the sources: tests/mutate.py needs minutes to say so.
"""Checks that the text each mutation replaces is in its file, once."""
import re
import sys

import tree

FILE = "tests/mutations.txt"
PROMISES = "tests/sim/broken_promises.txt"
RULES = {"stale": "the text that a mutation replaces is there exactly once, white space apart"}


def squeezed(text):
    return re.sub(r"\s+", "", text)


def read(root, file=FILE):
    """Name, header below include/peerkit, the text that is there and what takes its place."""
    blocks = re.split(r"^\[(.*)\]$", (root / file).read_text(), flags=re.M)[1:]
    for name, body in zip(blocks[::2], blocks[1::2]):
        old, new = (" ".join(line.strip() for line in re.findall(rf"^{sign}(.*)$", body, re.M)) for sign in ("-", r"\+"))
        yield name, re.search(r"^file (.*)$", body, re.M)[1].strip(), old, new


def check(root):
    for file in (FILE, PROMISES):
        for name, path, old, _ in read(root, file) if (root / file).is_file() else ():
            header = root / "include/peerkit" / path
            count = squeezed(header.read_text()).count(squeezed(old)) if header.is_file() else 0
            if count != 1:
                yield tree.Finding("stale", file, 1, f"{name}: its text is {count} times in {path}")


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
