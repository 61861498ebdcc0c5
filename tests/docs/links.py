#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Links between pages lead somewhere, and README.md leads to every page.
"""Checks README.md, SECURITY.md and docs/, and every other file that names one of the pages."""
import re
import sys
from pathlib import Path
from typing import Iterator
from urllib.parse import unquote

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "lint"))

import tree  # noqa: E402

RULES = {
    "file": "a link names a file of this repository, relative to the page, or a complete URL",
    "heading": "a link to #heading names a heading of that page: in lower case, hyphens for blanks, no punctuation",
    "page": "a comment or message names a page that exists",
    "step": 'a message that says \'see upgrade step "Title"\' names a row of the table in the upgrade notes',
    "unreached": "every page can be reached from README.md by links",
}
LINK = re.compile(r"\]\(\s*<?([^)\s>]+)>?[^)]*\)|^ {0,3}\[[^\]]+\]:\s*(\S+)|\b(?:href|src)=\"([^\"]+)\"", re.MULTILINE)
MENTION = re.compile(r"(?<![\w./-])docs/[\w./-]+\.md\b")
STEP = re.compile(r'upgrade step \\"([^"\\]+)\\"')


def pages(root: Path) -> list[Path]:
    above = [root / "README.md", root / "SECURITY.md"]
    return [path for path in above if path.exists()] + sorted((root / "docs").rglob("*.md"))


def prose(text: str) -> str:
    """A page without its code; line numbers stay true."""
    code = re.compile(r"^ *(```+|~~~+).*?^ *\1 *$|(?<!`)(`+)(?!`)(?:(?!\n\n).)+?(?<!`)\2(?!`)", re.DOTALL | re.MULTILINE)
    return code.sub(lambda found: "`code`" + "\n" * found[0].count("\n"), text)


def anchors(text: str) -> set[str]:
    """What GitHub calls the headings of a page."""
    text = re.sub(r"^ *(```+|~~~+).*?^ *\1 *$", "", text, flags=re.DOTALL | re.MULTILINE)
    found = set(re.findall(r"<a (?:id|name)=\"([^\"]+)\"", text))
    for heading in re.findall(r"^#{1,6} +(.*?)(?: +#+)? *$", text, re.MULTILINE):
        shown = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading)  # a link shows its text
        name = re.sub(r"[^\w\- ]", "", shown.lower()).replace(" ", "-")
        same = 0
        while (one := f"{name}-{same}" if same else name) in found:
            same += 1
        found.add(one)
    return found


def links(text: str) -> Iterator[tuple[int, str]]:
    """(line, target) of every link that is no URL."""
    text = prose(text)
    for found in LINK.finditer(text):
        target = found[1] or found[2] or found[3]
        if not re.match(r"[a-z][a-z0-9+.-]*:", target):
            yield text.count("\n", 0, found.start()) + 1, unquote(target)


def check(root: Path) -> Iterator[tree.Finding]:
    texts = {path.resolve(): path.read_text(encoding="utf-8") for path in pages(root)}
    leads: dict[Path, set[Path]] = {}
    for path, text in texts.items():
        shown = path.relative_to(root.resolve()).as_posix()
        for line, link in links(text):
            name, _, heading = link.partition("#")
            target = (path.parent / name).resolve() if name else path
            leads.setdefault(path, set()).add(target)
            if not target.exists():
                yield tree.Finding("file", shown, line, f"{name} does not exist")
            elif heading and target in texts and heading not in anchors(texts[target]):
                yield tree.Finding("heading", shown, line, f"{name or 'this page'} has no heading #{heading}")
    reached, ahead = set(), [root.resolve() / "README.md"]
    while ahead:
        page = ahead.pop()
        if page not in reached:
            reached.add(page)
            ahead += leads.get(page, ())
    for path in texts.keys() - reached:
        yield tree.Finding("unreached", path.relative_to(root.resolve()).as_posix(), 1, "no page links to it")
    notes = texts.get((root / "docs/reference/upgrade.md").resolve(), "")
    table = notes.partition("\n| Step |")[2].partition("\n\n")[0]
    steps = re.findall(r"^\| \[?([\w +]+)[]|]", table.replace(" |", "|"), re.MULTILINE)
    for path in tree.committed(root):
        if path.resolve() not in texts and path.name != "selftest.py":
            for number, line in enumerate(path.read_text(encoding="utf-8", errors="replace").splitlines(), 1):
                for name in MENTION.findall(line):
                    if not (root / name).exists():
                        yield tree.Finding("page", path.relative_to(root).as_posix(), number, f"{name} does not exist")
                for step in set(STEP.findall(line)).difference(steps):
                    yield tree.Finding("step", path.relative_to(root).as_posix(), number, f'there is no step "{step}"')


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
