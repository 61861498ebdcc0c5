# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Finds what a page of the manual tells its readers to do. tests/docs/commands.py describes the marks in pages.
import dataclasses
import re
import textwrap
from collections.abc import Iterator


@dataclasses.dataclass
class Step:
    """One thing a reader does."""

    order: str  # of TERMINAL
    line: int
    text: str
    name: str = ""  # of the file
    prints: "str | None" = None


@dataclasses.dataclass
class Section:
    page: str
    first: int
    last: int = 0
    steps: "list[Step]" = dataclasses.field(default_factory=list)


class Wrong(Exception):
    """A block does not do what the page says."""

    def __init__(self, page: str, line: int, what: str) -> None:
        super().__init__(f"{page}:{line}: {what}")


def read_page(page: str, text: str) -> "Iterator[Section]":
    """The sections that have commands."""
    section = Section(page, 1)
    lines = text.splitlines()
    marker = ""
    before: "Step | None" = None  # the block just above, if it is one of commands
    i = 0
    while i < len(lines):
        line, number = lines[i], i + 1
        i += 1
        if fence := re.match(r"(\s*)```(\S*)", line):
            begin = i
            while i < len(lines) and lines[i].strip() != "```":
                i += 1
            block = textwrap.dedent("\n".join(lines[begin:i])) + "\n"
            i += 1
            before = add_block(section, number, fence[2], block, marker, before)
            marker = ""
        elif line.startswith("<!-- given"):
            begin = i
            while lines[i] != "-->":
                i += 1
            section.steps.append(Step("run", number, "\n".join(lines[begin:i]) + "\n"))
            i += 1
        elif comment := re.fullmatch(r"\s*<!-- (keeps running|file: \S+) -->", line):
            marker = comment[1]
        elif marker and line.strip():
            raise Wrong(page, number, f"'{marker}' stands above no block")
        elif line.startswith("## "):
            section.last = number - 1
            yield section
            section, before = Section(page, number), None
    section.last = len(lines)
    yield section


def add_block(section: Section, line: int, language: str, text: str, marker: str, before: "Step | None") -> "Step | None":
    if marker.startswith("file: "):
        section.steps.append(Step("file", line, text, marker.removeprefix("file: ")))
        return None
    if language == "sh":
        step = Step("aside" if marker else "run", line, text)
        section.steps.append(step)
        return step
    if language in ("bash", "shell", "zsh") or re.search(r"^\s*\$ ", text, re.M):
        raise Wrong(section.page, line, "write commands into a block of ```sh, without '$', and what they print into ```text")
    if language in ("text", "console") and before:
        before.prints = text
    return None


def check_files(section: Section) -> None:
    """What a reader writes has a use: else a script could be saved and never run."""
    for i, step in enumerate(section.steps):
        user = "cmake " if step.name == "CMakeLists.txt" or step.name.endswith((".cpp", ".hpp")) else step.name
        if step.order == "file" and not any(user in later.text for later in section.steps[i + 1 :]):
            raise Wrong(section.page, step.line, f"no later block of this section uses {step.name}")
