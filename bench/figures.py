#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Writes the measured figures of the manual, all from one run of the benchmarks.
"""usage: bench/figures.py [--check]

Reads bench/results.json, which `bench/run.sh --json bench/results.json --describe` writes. Makes
docs/internals/performance.md from bench/performance.md.in, and the headline figures of README.md.
With --check it changes nothing, and exits with 1 if a page differs.

In the template, {KEY} stands for a result, and {KEY/1000} for a thousandth of it."""
import json
import pathlib
import re
import sys
from collections.abc import Mapping
from typing import Union

ROOT = pathlib.Path(__file__).resolve().parent.parent
PLACEHOLDER = re.compile(r"\{([\w.-]+)(?:/(\d+))?\}")
HEADLINE = (
    "all others know after **{compare.peerkit.detect128.all_s} s**. "
    "With HashiCorp's memberlist that takes {compare.memberlist.detect128.all_s} s"
)
Results = Mapping[str, Union[str, float]]


def rounded(value: float) -> str:
    """Returns three significant digits, without an exponent."""
    return f"{float(f'{value:.3g}'):,f}".rstrip("0").rstrip(".")


def fill(template: str, results: Results) -> str:
    def figure(found: re.Match[str]) -> str:
        if found[1] not in results:
            sys.exit(f"bench/results.json lacks {found[1]}; it needs a full run as root, with Go and cargo")
        value = results[found[1]]
        return value if isinstance(value, str) else rounded(value / int(found[2] or 1))

    return PLACEHOLDER.sub(figure, template)


def pages(results: Results) -> dict[str, str]:
    """Returns the text that each page should have."""
    readme, headlines = re.subn(r"all others know after .*", fill(HEADLINE, results), (ROOT / "README.md").read_text())
    if headlines != 1:
        sys.exit('README.md needs one line with "all others know after"')
    performance = fill((ROOT / "bench/performance.md.in").read_text(), results)
    return {"README.md": readme, "docs/internals/performance.md": performance}


def main(only_check: bool) -> None:
    for name, text in pages(json.loads((ROOT / "bench/results.json").read_text())).items():
        if not only_check:
            (ROOT / name).write_text(text)
        elif (ROOT / name).read_text() != text:
            sys.exit(f"{name} is not what bench/figures.py writes; change the template, and run that script")


if __name__ == "__main__":
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit(__doc__)
    main(only_check=bool(sys.argv[1:]))
