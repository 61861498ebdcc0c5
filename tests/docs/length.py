#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The pages for users stay short enough to be read.
"""Counts the words of README.md and docs/*.md, as `wc -w` does. The folders below docs/ do not count."""
import sys
from pathlib import Path
from typing import Iterator

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "lint"))

import tree  # noqa: E402

MOST_WORDS = 14_000
RULES = {"length": "shorten a page, or move what few users need to docs/reference/ or docs/internals/"}


def check(root: Path) -> Iterator[tree.Finding]:
    pages = [root / "README.md", *sorted((root / "docs").glob("*.md"))]
    words = {page.name: len(page.read_text(encoding="utf-8").split()) for page in pages}
    total = sum(words.values())
    if total > MOST_WORDS:
        each = ", ".join(f"{name} {count:,}" for name, count in words.items())
        text = f"the pages for users have {total:,} words; the limit is {MOST_WORDS:,} ({each})"
        yield tree.Finding("length", "README.md", 1, text)


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
