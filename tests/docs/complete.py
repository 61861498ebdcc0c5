#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The manual has every command, flag, event, error, tunable, strategy, metric and route of the code, and no other.
"""usage: complete.py [--fix]

Tables between `<!-- table: NAME -->` and `<!-- end of table -->` are generated from the code, and --fix regenerates them. In the
tables listed in DESCRIBED, the last column is edited in the page: --fix preserves it, and an empty cell fails the check. The table
`routes` is edited entirely in the page, and only compared with the code.

A new error gets a row that needs advice, unless facts.py lists it in INTERNAL_ERRORS or SELF_EXPLANATORY_ERRORS.

Needs PEERKIT_EXAMPLES_DIR with the programs; exits with 77 if they were not built."""
import functools
import os
import pathlib
import re
import sys
from collections.abc import Callable, Iterator

import facts

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
from harness import skipping  # noqa: E402

ROOT = facts.ROOT
FOLDER = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")).resolve()
PROGRAMS = [FOLDER / name for name in ("peerkit-node", "peerkit-registry", "peerkit-discover")]
TABLE = re.compile(r"(<!-- table: ([\w -]+) -->\n)(.*?)(<!-- end of table -->)", re.DOTALL)

# The page in docs/reference/ and the columns of each table, and what gives its lines.
TABLES: "dict[str, tuple[str, tuple[str, ...], Callable[[], list[str]]]]" = {
    "events": ("events", ("Event", "Printed as", "Description"), facts.events),
    "errors": ("errors", (), facts.errors),
    "tunables": ("tunables", (), facts.tunables),
    "node_config": ("tunables", ("Field", "Description"), facts.node_config),
    "strategies": ("strategies", ("Strategy", "Key", "Description"), lambda: facts.strategies(FOLDER / "peerkit-discover")),
    "metrics": ("metrics", ("Metric", "Description"), facts.metrics),
    "registry routes": ("http", ("Request", "Description"), facts.registry_routes),
    "common flags": ("flags", (), lambda: facts.common_flags(PROGRAMS)),
    "command flags": ("flags", ("Command", "Flag", "Description"), lambda: facts.command_flags(FOLDER / "peerkit-node")),
    **{
        program.name: ("flags", ("Flag", "Description"), functools.partial(facts.flags, program, PROGRAMS)) for program in PROGRAMS
    },
}
DESCRIBED = {"events", "errors", "tunables", "node_config"}
COMMON_FLAGS = {"--api", "--token-file", "--strict", "--help"}  # commands.md describes these above its table


def page_text(name: str) -> str:
    return (ROOT / f"docs/reference/{name}.md").read_text()


def cells(row: str) -> "list[str]":
    return [cell.strip() for cell in re.split(r"(?<!\\)\|", row)[1:-1]]


def keyed_lines(lines: "list[str]") -> "Iterator[tuple[str, str]]":
    """Pairs each line with a key, which is empty unless it is a data row. Error names repeat, so keys include the heading."""
    heading = ""
    for line in lines:
        if line.startswith("## "):
            heading = f" in {line[3:]}"
        yield (cells(line)[0] + heading if line.startswith("| `") else ""), line


def descriptions(text: str) -> "dict[str, str]":
    return {key: cells(line)[-1] for key, line in keyed_lines(text.splitlines()) if key}


def table(name: str, current: str) -> str:
    """Generates a table, carrying over the descriptions from its current text."""
    _, columns, generate = TABLES[name]
    head = facts.head(*columns) if columns else []
    lines = generate()
    if name in DESCRIBED:
        written = descriptions(current)
        lines = [f"{line} {written.get(key, '')} |" if key else line for key, line in keyed_lines(lines)]
    return "\n".join(["", *head, *lines, "", ""])


def check_tables() -> "Iterator[str]":
    for name, (page, _, _) in TABLES.items():
        found = [one[3] for one in TABLE.finditer(page_text(page)) if one[2] == name]
        if len(found) != 1 or found[0] != table(name, found[0]):
            yield f"docs/reference/{page}.md: the table '{name}' is not what the code says; run tests/docs/complete.py --fix"
        elif name in DESCRIBED:
            for key, description in descriptions(found[0]).items():
                if description in ("", "-"):
                    yield f"docs/reference/{page}.md: fill in the last column for {key}"


def fix_tables() -> None:
    for page in sorted({page for page, _, _ in TABLES.values()}):
        text = TABLE.sub(lambda one: one[1] + (table(one[2], one[3]) if one[2] in TABLES else one[3]) + one[4], page_text(page))
        if text != page_text(page):
            (ROOT / f"docs/reference/{page}.md").write_text(text)


def check_routes(page: str) -> "Iterator[str]":
    """Compares what a table written by hand has in its first column, such as `PUT`, `DELETE /entries/KEY`."""
    lines = next((one[3].splitlines() for one in TABLE.finditer(page) if one[2] == "routes"), [])
    written = set()
    for line in lines[2:]:
        methods: "list[str]" = []
        for word in re.findall(r"[^`, |]+", line.split("|")[1] if "|" in line else ""):
            if word.startswith("/"):
                written |= {f"{method} {re.sub('[A-Z][A-Z:/]*$', '', word)}" for method in methods}
            else:
                methods.append(word)
    for route in sorted(written ^ set(facts.routes())):
        yield f"docs/reference/http.md: {route} " + ("is not answered by a node" if route in written else "is missing")


def check_commands(page: str) -> "Iterator[str]":
    """The table of commands has every command in `peerkit-node --help`, with its arguments and flags."""
    rows = [cells(line) for line in page.partition("\n## Exit statuses")[0].splitlines() if line.startswith("| `")]
    written = {row[0].strip("`").split()[0]: row for row in rows}
    helps = facts.help_pages(FOLDER / "peerkit-node")
    flags = {name: set(re.findall(r"^  (--[\w-]+)", text, re.M)) - COMMON_FLAGS for name, text in helps.items()}
    for name in sorted(written.keys() ^ helps.keys()):
        yield f"docs/reference/commands.md: the command {name} " + ("does not exist" if name in written else "is missing")
    for name in sorted((written.keys() & helps.keys()) - {"run"}):
        syntax, flag_cell = written[name][:2]
        usage = helps[name].partition("peerkit-node ")[2].partition(" [FLAG...]")[0].replace(" [HOST[:PORT]]", "")
        if syntax.strip("`").replace("\\|", "|") != usage:
            yield f"docs/reference/commands.md: write `{usage}` instead of {syntax}"
        listed = set(re.findall(r"--[\w-]+", flag_cell))
        implied = flags["run"] & flags[name] if "the node's" in flag_cell else set()
        for flag in sorted((listed | implied) ^ flags[name]):
            yield f"docs/reference/commands.md: {name} " + ("does not accept" if flag in listed else "also accepts") + f" {flag}"


def check_names() -> "Iterator[str]":
    """Flags and metrics that the text names exist, and the text on the registry names all its metrics."""
    known = facts.flag_names(PROGRAMS)
    metrics = "".join(facts.metrics())
    for path in [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]:
        text = path.read_text()
        named = {*re.findall(r"`(--[a-z][a-z-]*)", text)} - known
        named |= {metric for metric in re.findall(r"`(peerkit_node_\w+)", text) if metric not in metrics}
        yield from (f"{path.relative_to(ROOT)}: {name} does not exist" for name in sorted(named))
    for name in sorted(facts.registry_metrics()):
        if not re.search(rf"`{name}(_total)?[`{{]", page_text("metrics")):
            yield f"docs/reference/metrics.md: the metric {name} is missing"


def main() -> int:
    skipping.skip_unless_built(*PROGRAMS)
    if sys.argv[1:] == ["--fix"]:
        fix_tables()
    problems = [*check_tables(), *check_routes(page_text("http")), *check_commands(page_text("commands")), *check_names()]
    print(*problems, sep="\n", end="\n" if problems else "")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
