#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Pages and public comments use the words of the field.
"""Checks README.md, SECURITY.md, docs/ and the public comments of headers, but no code: what is in backticks passes."""
import re
import sys
from pathlib import Path
from typing import Iterator

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "lint"))

import links  # noqa: E402
import tree  # noqa: E402

RULES = {"word": "use the words of the field, so that readers with another mother tongue understand them the first time"}
WORDS = {
    r"nobody|whoever": 'name the actor, as in "a member that", "no node"',
    r"goodbyes?": 'write "leave message", "leaves"',
    r"told": 'write "notified", "reported", "sent"',
    r"buried": 'write "declared dead"',
    r"strangers?": 'write "unauthenticated sender", "unknown node"',
    r"weather": 'write "network faults"',
    r"(?<!end of )(?<!battery )life(?!(?: |-)?(?:cycle|span|time))": 'write "run", "session": between start and stop',
}
WORD = re.compile("|".join(rf"\b({word})\b" for word in WORDS), re.IGNORECASE)


def comments(text: str) -> str:
    """The public comments of a header and its second line, which the reference shows too; line numbers stay true."""
    private = re.compile(
        r"^( *)private:$.*?^\1(?:\};|public:)|^namespace detail \{$.*?^\} // namespace detail", re.DOTALL | re.MULTILINE
    )
    lines = private.sub(lambda found: "\n" * found[0].count("\n"), text).split("\n")
    shown = [line if number == 1 else "".join(re.findall(r"///.*", line)) for number, line in enumerate(lines)]
    code = re.compile(r"@(code|verbatim)\b.*?@end\1|@t?param(?:\[\w+\])? +\w+", re.DOTALL)
    return code.sub(lambda found: "\n" * found[0].count("\n"), "\n".join(shown))


def texts(root: Path) -> Iterator[tuple[str, str]]:
    for path in links.pages(root):
        yield path.relative_to(root).as_posix(), path.read_text(encoding="utf-8")
    for name in tree.headers(root):
        if not {"detail", "impl", "sys"} & set(name.split("/")):
            yield f"include/{name}", comments((root / "include" / name).read_text(encoding="utf-8"))


def check(root: Path) -> Iterator[tree.Finding]:
    for path, text in texts(root):
        for number, line in enumerate(links.prose(text).split("\n"), 1):
            for found in WORD.finditer(line):
                advice = list(WORDS.values())[(found.lastindex or 1) - 1]
                yield tree.Finding("word", path, number, f'"{found[0]}": {advice}')


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
