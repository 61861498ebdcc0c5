#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A history checker may excuse only what the manual allows.
"""Checks comments under tests/ of the form // Manual (docs/data.md): "exact sentence".

The quotation may continue on further // lines, and ends with the first line that ends in a quotation mark. Whitespace is
ignored."""
import re
import sys
from pathlib import Path
from typing import Iterator

import tree

RULES = {
    "form": 'an exemption cites the manual as // Manual (docs/data.md): "exact sentence"',
    "quote": "the sentence that an exemption quotes is on that page of the manual",
}
START = re.compile(r"//+ *Manual \(")
CITATION = re.compile(r'(docs/[\w/.-]+\.md)\):(?:\s*//+)? *"(\S(?:.|\n[ \t]*//)*?)"[ \t]*$', re.MULTILINE)


def check(root: Path) -> Iterator[tree.Finding]:
    for source in tree.committed(root):
        name = source.relative_to(root).as_posix()
        if not name.startswith("tests/") or source.suffix not in (".hpp", ".cpp", ".go"):
            continue
        text = source.read_text(encoding="utf-8")
        for start in START.finditer(text):
            line = text.count("\n", 0, start.start()) + 1
            citation = CITATION.match(text, start.end())
            if not citation:
                yield tree.Finding("form", name, line, "cannot parse the citation")
                continue
            page = root / citation[1]
            sentence = re.sub(r"\n\s*//+", "", citation[2])
            if not page.is_file() or "".join(sentence.split()) not in "".join(page.read_text(encoding="utf-8").split()):
                yield tree.Finding("quote", name, line, f'{citation[1]} does not say "{sentence}"')


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
