# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Formats the help of a program as man pages.
import re
from collections.abc import Iterator

from help_text import Page, Program


def escaped(text: str) -> str:
    """Text that roff prints unchanged, so that a reader can copy it into a shell."""
    signs = {"\\": r"\e", "-": r"\-", "'": r"\(aq", "`": r"\(ga", '"': r"\(dq", "~": r"\(ti", "^": r"\(ha"}
    return re.sub(r"^\.", r"\\&.", text.translate(str.maketrans(signs)))


def reference(name: str) -> str:
    return rf"\fB{escaped(name)}\fR(1)"


def options(page: Page) -> Iterator[str]:
    if page.settings:
        yield ".SH OPTIONS"
    heading = ""
    for one in page.settings:
        if one.heading and one.heading != heading:
            yield f'.SS "{escaped(one.heading)}"'
        heading = one.heading
        yield ".TP"
        yield rf"\fB{escaped(one.name)}\fR" + (rf" \fI{escaped(one.value)}\fR" if one.value else "")
        yield escaped(one.help)
        if one.remark:
            yield from (".br", escaped(f"({one.remark})"))


def notes(page: Page) -> Iterator[str]:
    if page.notes:
        yield ".SH NOTES"
    for paragraph in page.notes:
        yield ".PP"
        for line in paragraph.splitlines():
            # Indented lines are examples.
            yield from (".IP", escaped(line.strip())) if line.startswith(" ") else (escaped(line),)


def commands(program: Program) -> Iterator[str]:
    if program.groups:
        yield ".SH COMMANDS"
        yield f"Each command has its own page, such as {reference(f'{program.name}-{[*program.commands][-1]}')}."
    for group, names in program.groups.items():
        yield f'.SS "{escaped(group)}"'
        for name in names:
            yield from (".TP", rf"\fB{escaped(name)}\fR", escaped(program.commands[name].purpose))


def man_page(program: Program, title: str, page: Page, others: list[str]) -> str:
    summary = re.split(r";|: see |\.(?: |$)", page.purpose.removeprefix(f"{program.name} "))[0]
    lines = [f'.TH {escaped(title.upper())} 1 "" "peerkit {program.version}" "peerkit manual"', ".nh", ".ad l"]
    lines += [".SH NAME", rf"{escaped(title)} \- {escaped(summary)}"]
    lines += [".SH SYNOPSIS", "\n.br\n".join(map(escaped, page.usage)), ".SH DESCRIPTION", escaped(page.purpose)]
    if page is program.page:
        lines += commands(program)
    lines += [*options(page), *notes(page), '.SH "SEE ALSO"', ", ".join(map(reference, others))]
    return "\n".join(lines) + "\n"


def man_pages(program: Program, others: list[str]) -> dict[str, str]:
    """The text of each page by its title: one for the program, which refers to `others`, and one for each command."""
    pages = {program.name: man_page(program, program.name, program.page, others)}
    for name, page in program.commands.items():
        title = f"{program.name}-{name}"
        pages[title] = man_page(program, title, page, [program.name])
    return pages
