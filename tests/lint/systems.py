#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Only the layer sys knows on which operating system it runs.
"""Checks that the headers outside include/peerkit/sys use nothing that differs between operating systems."""
import pathlib
import re
import sys
from collections.abc import Iterator

import tree

# It takes the `stat` of POSIX. It is below sys, which uses it.
EXEMPT = {"peerkit/core/detail/file_access.hpp", "peerkit/core/detail/file_access.ipp"}
LIBRARIES = r"peerkit/|asio/|openssl/|sodium|simdjson\.h|ares\.h|lz4\.h|sqlite3\.h|yaml\.h"

RULES = {
    "header": "headers of the system, and those of Asio for one system, are included only in sys/",
    "condition": "only sys/ asks for the operating system or its C library with #if",
    "call": "only sys/ calls functions of the system, and uses classes of Asio that exist on one system",
}
PATTERNS = {
    "header": re.compile(rf"#\s*include\s*<(?:asio/(?:posix|local|windows)/.*|(?!{LIBRARIES}).*\.h)>"),
    "condition": re.compile(r"#\s*(?:if|ifdef|ifndef|elif)\b.*\b(?:_WIN(?:32|64)|__(?:linux|unix|APPLE|\w+BSD|GLIBC)__)\b"),
    "call": re.compile(
        r"(?<![\w>)])::(?!ares_|sqlite3_|sodium_|crypto_|new\b|operator\b)[a-z]\w*(?=\()|\basio::(?:posix|local|windows)::"
    ),
}


def check(root: pathlib.Path) -> Iterator[tree.Finding]:
    for header in tree.headers(root):
        if header.startswith("peerkit/sys/") or header in EXEMPT:
            continue
        for number, line in enumerate(tree.code(root / "include" / header).splitlines(), 1):
            for rule, pattern in PATTERNS.items():
                if match := pattern.search(line):
                    yield tree.Finding(rule, "include/" + header, number, f"'{match[0]}' belongs into sys/")


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
