#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The manual has every flag, event, error, tunable, strategy, metric and route of the code, and no other.
"""usage: complete.py [--fix]

Tables between `<!-- table: NAME -->` and `<!-- end of table -->` are made from the code; --fix writes them anew. The table `routes`
is written by hand and compared. Needs PEERKIT_EXAMPLES_DIR with the programs; exits with 77 if they were not built."""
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
    "events": ("events", ("Event", "Printed as", "When"), facts.events),
    "errors": ("errors", (), facts.errors),
    "tunables": ("tunables", ("Field", "Meaning", "`lan`", "`wan`", "`local`"), facts.tunables),
    "node_config": ("tunables", ("Field", "Meaning"), facts.node_config),
    "strategies": ("strategies", ("Strategy", "Key", "Meaning"), lambda: facts.strategies(FOLDER / "peerkit-discover")),
    "metrics": ("metrics", ("Metric", "Meaning"), facts.metrics),
    "registry routes": ("http", ("Request", "Use"), facts.registry_routes),
    **{
        program.name: ("flags", ("Flag", "Variable", "Meaning"), functools.partial(facts.flags, program)) for program in PROGRAMS
    },
}


def page_text(name: str) -> str:
    return (ROOT / f"docs/reference/{name}.md").read_text()


def table(name: str) -> str:
    _, columns, lines = TABLES[name]
    head = [facts.row(*columns), "|" + "---|" * len(columns)] if columns else []
    return "\n".join(["", *head, *lines(), "", ""])


def check_tables() -> "Iterator[str]":
    for name, (page, _, _) in TABLES.items():
        found = [one[3] for one in TABLE.finditer(page_text(page)) if one[2] == name]
        if found != [table(name)]:
            yield f"docs/reference/{page}.md: the table '{name}' is not what the code says; run tests/docs/complete.py --fix"


def fix_tables() -> None:
    for page in sorted({page for page, _, _ in TABLES.values()}):
        text = TABLE.sub(lambda one: one[1] + (table(one[2]) if one[2] in TABLES else one[3]) + one[4], page_text(page))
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
    problems = [*check_tables(), *check_routes(page_text("http")), *check_names()]
    print(*problems, sep="\n", end="\n" if problems else "")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
