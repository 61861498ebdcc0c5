#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Generates the performance page, its charts and the README's figures from the stored results.
"""Generates the performance page, its charts and the README's figures from bench/results.json.

In bench/performance.md.in, {KEY} is a result and {KEY/1000} a thousandth of it. {table.NAME} and {derived.NAME} are
computed here."""
import argparse
import json
import math
import pathlib
import re
import sys
import textwrap
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple, Union

from chart import Bar, bar_chart

ROOT = pathlib.Path(__file__).resolve().parent.parent
RESULTS = "bench/results.json"
PLACEHOLDER = re.compile(r"\{([\w.-]+)(?:/(\d+))?\}")
UNBREAKABLE = re.compile(r"\[.*?\]|`.*?`")  # link texts and inline code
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
    "flaky-side-effects": Comparison("Healthy members reported dead", total, {
        "By healthy members": "flaky.healthy_dead_at_healthy",
        "By flaky members": "flaky.healthy_dead_at_flaky"}, has_chart=False),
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
            for group, figures in zip(groups.values(), column, strict=True):
                group.append(Bar(name, colour, *(comparison.cell(figures) if figures else (0, "not measured"))))
    return groups


def markdown_table(headings: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    return "\n".join(f"| {' | '.join(row)} |" for row in [headings, ["---"] * len(headings), *rows])


def derived(results: Figures) -> Figures:
    verify_ms, stall_ms = 1000 / results["machine.verifies_per_s"], results["map.join.stall_ms"]
    return {
        "verify_us": 1000 * verify_ms,
        "join_stall_ms": results["node.longest_stall.vs_verify"] * verify_ms,
        "map_stall_ms": results["map.stall.vs_verify"] * verify_ms,
        "handoff_stall_ms": results["map.handoff.stall_vs_join"] * stall_ms,
        "close_stall_ms": results["map.close.stall_vs_join"] * stall_ms,
        "first_build_s": results["compile.first_build"] * results["compile.echo_s.O0"],
        "faults_cpu_percent": math.ceil(max(results[f"compare.{phase}.cpu_percent"]
                                            for phase in ("silent", "killed", "loss", "flaky"))),
        **{f"loss50_packets.{name}": sum(results[f"compare.{name}.loss50.{kind}_seen"] for kind in ("udp", "tcp"))
           for name in ("peerkit", "memberlist")},
    }


def wrapped(page: str) -> str:
    """Wraps the paragraphs again, because the figures differ in length from their placeholders."""
    def wrap(block: str) -> str:
        if block.startswith(("#", "|", "```", "- ")):
            return block
        protected = UNBREAKABLE.sub(lambda found: found[0].replace(" ", "\0"), block)
        return textwrap.fill(protected, 120, break_long_words=False, break_on_hyphens=False).replace("\0", " ")

    return "\n\n".join(map(wrap, page.rstrip("\n").split("\n\n"))) + "\n"


def fill(template: str, results: Mapping[str, Union[str, float]]) -> str:
    def figure(found: re.Match[str]) -> str:
        value = results[found[1]]
        return value if isinstance(value, str) else rounded(value / int(found[2]) if found[2] else value)

    return PLACEHOLDER.sub(figure, template)


def generated_files(results: Figures) -> dict[str, str]:
    """Returns the text that each file should have."""
    rows = [[heading, *(cell.replace("*", library) for library in ("peerkit", "memberlist", "memberlist_tuned"))]
            for heading, cell in HEADLINES.items()]
    table = markdown_table(("On loopback", "peerkit", "memberlist", "memberlist, `SuspicionMult=1`"), rows)
    headline = f"\n{fill(table, results)}\n\n"
    readme, count = README_FIGURES.subn(headline, (ROOT / "README.md").read_text())
    if count != 1:
        sys.exit("README.md needs the lines <!-- figures --> and <!-- end of figures -->, once each")
    files = {"README.md": readme}
    values: dict[str, Union[str, float]] = {**results}
    values.update({f"derived.{name}": value for name, value in derived(results).items()})
    for name, comparison in COMPARISONS.items():
        groups = bars(comparison, results)
        values[f"table.{name}"] = markdown_table(
            [comparison.title, *(bar.name for bar in next(iter(groups.values())))],
            [[heading, *(bar.label for bar in group)] for heading, group in groups.items()])
        if comparison.has_chart:
            files[f"docs/images/{name}.svg"] = bar_chart(f"{comparison.title} (lower is better)", groups)
    files["docs/internals/performance.md"] = wrapped(fill((ROOT / "bench/performance.md.in").read_text(), values))
    return files


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="change nothing, and exit with 1 if a file is out of date")
    parser.add_argument("--results", type=pathlib.Path, default=ROOT / RESULTS, metavar="FILE",
                        help=f"use these results, and copy them to {RESULTS}; nothing is written if one is missing")
    options = parser.parse_args()
    results = options.results.read_text()
    try:
        files = {RESULTS: results, **generated_files(json.loads(results))}
    except KeyError as key:
        sys.exit(f"{options.results} lacks {key}; the page needs a complete run of bench/run.sh --publish")
    for name, text in files.items():
        path = ROOT / name
        if path.exists() and path.read_text() == text:
            continue
        if options.check:
            sys.exit(f"{name} is not what bench/figures.py writes; change the template, and run that script")
        path.write_text(text)


if __name__ == "__main__":
    main()
