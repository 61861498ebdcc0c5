#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The repository can be checked out on Windows and macOS.
"""Checks the path of every file that git tracks or would track, including those in tests/released."""
import pathlib
import re
import sys
import unicodedata
from collections.abc import Iterator

import tree

MAX_PATH_BYTES = 120

RULES = {
    "reserved": "no name that Windows reserves, such as NUL or COM1, in any case or with any extension",
    "character": 'names are UTF-8, without control characters or any of < > : " \\ | ? *',
    "ending": "no name ends with a dot or a space",
    "collision": "no two paths differ only in case or Unicode normalisation",
    "length": f"a path has at most {MAX_PATH_BYTES} bytes: Windows allows 259 characters, including the checkout's own path",
}
PATTERNS = {
    # GIT~1 is the short name of .git.
    "reserved": re.compile(r"(?i)^(?:(?:aux|con|conin\$|conout\$|nul|prn|(?:com|lpt)[0-9\xb9\xb2\xb3]) *(?:\.|$)|git~1$)"),
    "character": re.compile(r'[<>:"\\|?*\x00-\x1f\udc80-\udcff]'),  # surrogates stand for invalid UTF-8
    "ending": re.compile(r"[. ]\Z"),
}


def check(root: pathlib.Path) -> Iterator[tree.Finding]:
    files = [path.relative_to(root) for path in tree.tracked(root)]
    spellings: dict[str, str] = {}
    for path in sorted({entry for file in files for entry in (file, *file.parents)}):
        text = path.as_posix()
        escaped = text.encode("unicode_escape").decode()
        for rule, pattern in PATTERNS.items():
            if match := pattern.search(path.name):
                yield tree.Finding(rule, escaped, 1, f"{match[0]!a} is not portable")
        if (size := len(bytes(path))) > MAX_PATH_BYTES:
            yield tree.Finding("length", escaped, 1, f"has {size} bytes")
        first = spellings.setdefault(unicodedata.normalize("NFD", text).casefold(), escaped)
        if first != escaped:
            yield tree.Finding("collision", escaped, 1, f"collides with {first}")


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
