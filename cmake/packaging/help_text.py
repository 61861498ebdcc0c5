# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Reads the commands and flags of a program from its --help, as examples/programs/settings/command_line.cpp prints it.
import pathlib
import re
import subprocess
from dataclasses import dataclass, field

# "  --port PORT (default: 9000; variable: PEERKIT_PORT)" or "  FILE", and its help on the lines below.
SETTING = re.compile(r"^  (\S+)(?: (?!\()(.+?))?(?: \((.*)\))?\n((?: {8}.*\n)+)", re.M)
# "  Watch       status, info, members" on the first page. A long list continues on the next line.
GROUP = re.compile(r"^  ([A-Z][A-Za-z ]*?) +([a-z][a-z0-9-]*(?:,\s+[a-z][a-z0-9-]*)*)$", re.M)


@dataclass
class Setting:
    name: str  # "--port", or "FILE" for an argument without a flag
    value: str  # "PORT" or "text|json"; empty if the flag takes no value
    remark: str  # "default: 9000; variable: PEERKIT_PORT"
    help: str
    heading: str

    @property
    def is_flag(self) -> bool:
        return self.name.startswith("--")

    @property
    def choices(self) -> list[str]:
        return self.value.split("|") if re.fullmatch(r"[a-z0-9_-]+(\|[a-z0-9_-]+)+", self.value) else []

    @property
    def takes_directory(self) -> bool:
        return self.value == "DIRECTORY"

    @property
    def takes_file(self) -> bool:
        return re.match(r"(FILE|PATH|PROGRAM)\b", self.value if self.is_flag else self.name) is not None


@dataclass
class Page:
    """What one --help prints."""

    usage: list[str]
    purpose: str
    settings: list[Setting] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)  # paragraphs

    @property
    def flags(self) -> list[Setting]:
        return [one for one in self.settings if one.is_flag] + [Setting("--help", "", "", "Print the help", "")]

    @property
    def takes_file(self) -> bool:
        return any(one.takes_file for one in self.settings if not one.is_flag)


@dataclass
class Program:
    name: str
    version: str
    page: Page  # without a command
    groups: dict[str, list[str]] = field(default_factory=dict)  # names of commands, as the first page lists them
    commands: dict[str, Page] = field(default_factory=dict)


def first_clause(text: str) -> str:
    return re.split(r";|: | \(|\.(?: |$)", text)[0]


def read_page(text: str) -> Page:
    usage, purpose, *rest = text.strip("\n").split("\n\n")
    page = Page(usage.splitlines(), " ".join(purpose.split()))
    for paragraph in rest:
        found = SETTING.findall(paragraph + "\n")
        if not found:
            page.notes.append(paragraph)
        heading = "" if paragraph.startswith(" ") else paragraph.splitlines()[0].removesuffix(":")
        for name, value, remark, lines in found:
            page.settings.append(Setting(name, value, remark, " ".join(lines.split()), heading))
    return page


def read_program(path: pathlib.Path) -> Program:
    """Runs the program once for each command. Raises ValueError if the help has an unknown format."""

    def printed(*words: str) -> str:
        return subprocess.run([path, *words], stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout

    name, version = printed("--version").split()[:2]
    first = printed("--help")
    if f"{name} COMMAND" not in first:
        program = Program(name, version, read_page(first))
    else:
        groups = {group: re.split(r",\s+", names) for group, names in GROUP.findall(first)}
        default = re.search(rf"{name} ([a-z-]+) --help", first)
        if not groups or not default:
            raise ValueError(f"{name} --help lists no commands in the format that {__file__} reads")
        names = [default[1], *(one for group in groups.values() for one in group)]
        commands = {one: read_page(printed(one, "--help")) for one in names}
        purpose, usage = first.split("\n\n")[:2]
        lines = [re.split(r"  +", line.strip())[0] for line in usage.splitlines()]
        page = Page(lines, " ".join(purpose.split()), commands[default[1]].settings, commands[default[1]].notes)
        program = Program(name, version, page, groups, commands)
    if not program.page.settings:
        raise ValueError(f"{name} --help lists no flags in the format that {__file__} reads")
    return program
