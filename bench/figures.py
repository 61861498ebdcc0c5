#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Generates the performance page, its charts and the README's figures from the stored results.
"""usage: bench/figures.py [--check]

Reads bench/results.json (from bench/run.sh), bench/membership.json (from bench/compare/run.py --membership) and
bench/mass_start.json (from bench/compare/mass_start.py).
With --check it changes nothing, and exits with 1 if a generated file is out of date.

In bench/performance.md.in, {KEY} is a result, {KEY/1000} a thousandth of it, and {membership.KEY} and
{mass_start.KEY} results of the other two runs. {table.NAME} and {derived.NAME} are computed here, and no figure combines
runs."""
import json
import pathlib
import re
import sys
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple, Union

from chart import Bar, bar_chart
from table import judged, unmeasured

ROOT = pathlib.Path(__file__).resolve().parent.parent
PLACEHOLDER = re.compile(r"\{([\w.-]+)(?:/(\d+))?\}")
README_FIGURES = re.compile(r"(?<=<!-- figures -->\n).*?(?=<!-- end of figures -->)", re.DOTALL)
HEADLINES = {  # the README's rows; "*" stands for the library
    "Time until all 128 nodes know of a silent failure, median": "{compare.*.silent128.median} s",
    "False positives among 32 nodes in {compare.peerkit.loss30.node_hours} node-hours, at 10% packet loss":
        "{compare.*.loss10.false_positives}",
    "The same at 30% packet loss": "{compare.*.loss30.false_positives}",
    "The same at 50% packet loss": "{compare.*.loss50.false_positives}",
    "Five-second outages mistaken for a failure": "{compare.*.outage5.declared_dead} of {compare.*.outage5.trials}",
}
LIBRARIES = {
    "peerkit": ("peerkit", "#0072b2"),
    "memberlist": ("memberlist", "#d55e00"),
    "memberlist_tuned": ("tuned memberlist", "#e69f00"),
    "foca": ("foca", "#009e73"),
}
Figures = dict[str, float]
Cell = tuple[float, str]  # the length of a bar, and the text for both the table and the chart


def rounded(value: float) -> str:
    """Returns a count exactly, and anything else to three significant digits, without an exponent."""
    if isinstance(value, int) and value < 100_000:
        return f"{value:,}"
    return f"{float(f'{value:.3g}'):,f}".rstrip("0").rstrip(".")


def timing(figures: Figures) -> Cell:
    count, timeouts = figures["samples"], figures["timeouts"]
    if "median" not in figures:
        return 0, f"{timeouts} of {count} timed out"
    if timeouts:
        spread = f"min {rounded(figures['min'])}; {timeouts} of {count} timed out"
    else:
        spread = f"{rounded(figures['min'])} to {rounded(figures['max'])}; n={count}"
    return figures["median"], f"{rounded(figures['median'])} ({spread})"


def false_positives(figures: Figures) -> Cell:
    count = figures["false_positives"]
    return count, f"{rounded(count)} ({rounded(figures['missing_percent'])}% missing)" if count else "0"


def outages(figures: Figures) -> Cell:
    return figures["declared_dead"], f"{figures['declared_dead']} of {figures['trials']}"


def total(figures: Figures) -> Cell:
    return figures["count"], rounded(figures["count"])


class Comparison(NamedTuple):
    title: str
    cell: Callable[[Figures], Cell]
    rows: dict[str, str]  # heading to scenario
    has_chart: bool = True


COMPARISONS = {
    "detection": Comparison("Seconds until every node has detected a failure", timing, {
        f"{heading}, {size} nodes": f"{fault}{size}"
        for fault, heading in (("silent", "Silent failure"), ("killed", "Killed process")) for size in (32, 128)}),
    "false-positives": Comparison("False positives among 32 healthy nodes", false_positives, {
        f"{percent}% packet loss": f"loss{percent}" for percent in (10, 30, 50)}),
    "outages": Comparison("Trials in which the node was declared dead", outages, {
        f"{seconds} s outage": f"outage{seconds}" for seconds in (2, 5)}, has_chart=False),
    "flaky-outages": Comparison("Outages after which the member was declared dead", outages, {
        "All outages": "flaky.all",
        "Without each member's first outage of 3 s or more": "flaky.without_first_long"}, has_chart=False),
    "flaky-side-effects": Comparison("Side effects", total, {
        "Healthy members reported dead by healthy members": "flaky.healthy_dead_at_healthy",
        "Healthy members reported dead by flaky members": "flaky.healthy_dead_at_flaky",
        "Outages followed only by a later death": "flaky.late_deaths",
        "Outages that began before the member had rejoined": "flaky.not_rejoined"}, has_chart=False),
    "flaky-detection": Comparison("Seconds to detect a silent failure", timing, {
        "Stable member": "flaky.detect_stable", "Flaky member": "flaky.detect_flaky"}, has_chart=False),
    "join": Comparison("Seconds until every member list is complete", timing, {
        f"{size} nodes": f"join{size}.all_see_all_s" for size in (32, 128, 256)}),
    "partial-join": Comparison("Seconds until the lists are 99% complete", timing, {
        f"{size} nodes": f"join{size}.most_pairs_s" for size in (32, 128, 256)}, has_chart=False),
    "broadcast": Comparison("Broadcast", timing, {
        "Milliseconds to the last delivery": "broadcast128.latency_ms"}, has_chart=False),
}


def bars(comparison: Comparison, results: Figures) -> dict[str, list[Bar]]:
    groups: dict[str, list[Bar]] = {heading: [] for heading in comparison.rows}
    for library, (name, colour) in LIBRARIES.items():
        prefixes = [f"compare.{library}.{scenario}." for scenario in comparison.rows.values()]
        column = [{key.removeprefix(prefix): value for key, value in results.items() if key.startswith(prefix)}
                  for prefix in prefixes]
        if any(column):
            for group, figures in zip(groups.values(), column):
                group.append(Bar(name, colour, *(comparison.cell(figures) if figures else (0, "not measured"))))
    return groups


def markdown_table(headings: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    return "\n".join(f"| {' | '.join(row)} |" for row in [headings, ["---"] * len(headings), *rows])


def missed_thresholds(runs: Mapping[str, Figures]) -> str:
    rows = [(f"`{key}`", value, f"`{threshold}`", run, verdict)
            for run, results in runs.items() for key, value, threshold, verdict in judged(results)]
    measured = {key for results in runs.values() for key in results}
    rows += [(f"`{key}`", "-", f"`{threshold}`", "-", "no result") for key, threshold in unmeasured(measured)]
    verdicts = [row[-1] for row in rows]
    return (f"Of {len(rows)} thresholds, {verdicts.count('met')} are met. The table lists the others.\n\n"
            + markdown_table(("Key", "Result", "Threshold", "Run", "Verdict"),
                             [row for row in rows if row[-1] != "met"]))


def fill(template: str, results: Mapping[str, Union[str, float]]) -> str:
    def figure(found: re.Match[str]) -> str:
        if found[1] not in results:
            sys.exit(f"the results lack {found[1]}; they need a full run as root, with Go and cargo")
        value = results[found[1]]
        return value if isinstance(value, str) else rounded(value / int(found[2]) if found[2] else value)

    return PLACEHOLDER.sub(figure, template)


def generated_files(suite: Figures, membership: Figures, mass_start: Figures) -> dict[str, str]:
    """Returns the text that each file should have."""
    rows = [[heading, *(cell.replace("*", library) for library in ("peerkit", "memberlist", "memberlist_tuned"))]
            for heading, cell in HEADLINES.items()]
    table = markdown_table(("On loopback", "peerkit", "memberlist", "memberlist, `SuspicionMult=1`"), rows)
    headline = f"\n{fill(table, membership)}\n\n"
    readme, count = README_FIGURES.subn(headline, (ROOT / "README.md").read_text())
    if count != 1:
        sys.exit("README.md needs the lines <!-- figures --> and <!-- end of figures -->, once each")
    files = {"README.md": readme}
    suite_only = {key: value for key, value in suite.items() if key not in membership}
    values: dict[str, Union[str, float]] = {
        **suite,
        **{f"membership.{key}": value for key, value in membership.items()},
        **{f"mass_start.{key}": value for key, value in mass_start.items()},
        "derived.verify_us": 1e6 / suite["machine.verifies_per_s"],
        "derived.first_build_s": suite["compile.first_build"] * suite["compile.echo_s.O0"],
        "table.thresholds": missed_thresholds({"suite": suite_only, "membership": membership}),
    }
    for name, comparison in COMPARISONS.items():
        groups = bars(comparison, membership)
        values[f"table.{name}"] = markdown_table(
            [comparison.title, *(bar.name for bar in next(iter(groups.values())))],
            [[heading, *(bar.label for bar in group)] for heading, group in groups.items()])
        if comparison.has_chart:
            files[f"docs/images/{name}.svg"] = bar_chart(f"{comparison.title} (lower is better)", groups)
    files["docs/internals/performance.md"] = fill((ROOT / "bench/performance.md.in").read_text(), values)
    return files


def main(only_check: bool) -> None:
    runs = (json.loads((ROOT / f"bench/{name}.json").read_text()) for name in ("results", "membership", "mass_start"))
    for name, text in generated_files(*runs).items():
        path = ROOT / name
        if not only_check:
            path.write_text(text)
        elif not path.exists() or path.read_text() != text:
            sys.exit(f"{name} is not what bench/figures.py writes; change the template, and run that script")


if __name__ == "__main__":
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit(__doc__)
    main(only_check=bool(sys.argv[1:]))
