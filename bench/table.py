#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compares the measurements of several benchmark programs with their thresholds.
"""Prints a table of measurements and thresholds, followed by the missed thresholds.

usage: bench/table.py [--quick] [--check] [--json FILE [--about TEXTS]] MEASUREMENTS...

Each MEASUREMENTS file is a flat JSON object of numbers. The table shows each key's value, the interquartile range of
its rounds, its threshold from bench/bars.txt and a verdict. The verdict is "too noisy" if the rounds vary so much that
their true median could lie on either side of the threshold.

  --quick        do not expect the keys that bench/bars.txt marks "long"
  --check        also exit with 1 if a threshold is missed; "too noisy" does not count as a miss
  --json FILE    write all measurements to FILE, as one flat object
  --about TEXTS  start FILE with the strings in the JSON object TEXTS

The exit status is 1 if a key is measured twice or is not a number, or if an expected key is missing. Keys marked
"optional" are never expected.
"""

import argparse
import json
import math
import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
BARS = ROOT / "bench/bars.txt"
REFERENCE_VERIFIES = 30_000  # per second, on the machine for which the "scaled" thresholds are written


def read_thresholds(quick, slowness):
    """Yields each key, its direction, its threshold (scaled by `slowness` if so marked) and whether it is expected."""
    for number, line in enumerate(BARS.read_text().splitlines(), 1):
        words = line.split("#", 1)[0].split()
        if not words:
            continue
        marks = set()
        while len(words) > 3 and words[3] in ("long", "optional", "scaled"):
            marks.add(words.pop(3))
        if len(words) not in (3, 4) or words[1] not in ("<=", ">="):
            sys.exit(f"{BARS}:{number}: not 'key <= number [long] [optional] [scaled] [file]'")
        try:
            threshold = float(words[2]) * (slowness if "scaled" in marks else 1)
        except ValueError:
            sys.exit(f"{BARS}:{number}: {words[2]} is not a number")
        exists = len(words) == 3 or (ROOT / words[3]).exists()
        yield words[0], words[1], threshold, exists and "optional" not in marks and not ("long" in marks and quick)


def shown(value):
    if value == 0 or (float(value).is_integer() and abs(value) < 1e7):
        return str(int(value))
    return f"{value:.4g}" if abs(value) < 1e4 else f"{value:.0f}"


def interquartile_range(measured, key):
    return f"{measured[key + '.q1']:.3g} to {measured[key + '.q3']:.3g}" if key + ".rounds" in measured else ""


def verdict(measured, key, direction, threshold):
    value = measured[key]
    if key + ".rounds" in measured:
        # The median is this close to the true one in 95 of 100 runs (McGill, Tukey and Larsen 1978).
        doubt = 1.58 * (measured[key + ".q3"] - measured[key + ".q1"]) / math.sqrt(measured[key + ".rounds"])
        if abs(value - threshold) < doubt and measured[key + ".q1"] <= threshold <= measured[key + ".q3"]:
            return "too noisy"
    return "met" if (value <= threshold if direction == "<=" else value >= threshold) else "not met"


def slowness_of(measured):
    return REFERENCE_VERIFIES / measured.get("machine.verifies_per_s", REFERENCE_VERIFIES)


def main():
    options = argparse.ArgumentParser(usage=argparse.SUPPRESS, description=__doc__,
                                      formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("--quick", action="store_true", help=argparse.SUPPRESS)
    options.add_argument("--check", action="store_true", help=argparse.SUPPRESS)
    options.add_argument("--json", help=argparse.SUPPRESS)
    options.add_argument("--about", type=pathlib.Path, help=argparse.SUPPRESS)
    options.add_argument("measurements", nargs="*", type=pathlib.Path, help=argparse.SUPPRESS)
    chosen = options.parse_args()

    measured, faults = {}, []
    for path in chosen.measurements:
        for key, value in json.loads(path.read_text()).items():
            if key in measured:
                faults.append(f"{key} is measured twice, the second time in {path.name}")
            if isinstance(value, bool) or not isinstance(value, (int, float)) or not math.isfinite(value):
                faults.append(f"{key} in {path.name} is not a number")
            else:
                measured[key] = value

    rows = []
    slowness = slowness_of(measured)
    thresholds = list(read_thresholds(chosen.quick, slowness))
    for key, direction, threshold, expected in thresholds:
        limit = f"{direction} {shown(threshold)}"
        if key in measured:
            rows.append((key, shown(measured[key]), interquartile_range(measured, key), limit,
                         verdict(measured, key, direction, threshold)))
        elif expected:
            faults.append(f"{key} was not measured")
            rows.append((key, "-", "", limit, "MISSING"))
    judged = {key for key, *_ in thresholds}
    rows += [(key, shown(value), interquartile_range(measured, key), "-", "") for key, value in sorted(measured.items())
             if key not in judged and not key.endswith((".q1", ".q3", ".rounds"))]

    heading = ("key", "measurement", "interquartile range", "threshold", "")
    widths = [max(len(row[i]) for row in [heading, *rows]) for i in range(4)]
    for row in [heading, *rows]:
        print(f"{row[0]:{widths[0]}}  {row[1]:>{widths[1]}}  {row[2]:>{widths[2]}}  {row[3]:>{widths[3]}}  {row[4]}".rstrip())
    verdicts = [row[-1] for row in rows]
    print(f"\nCPU time thresholds are scaled by {slowness:.2f} for this machine; see {BARS.relative_to(ROOT)}")
    print(f"{verdicts.count('met')} of {len(judged & measured.keys())} thresholds met", flush=True)
    if "too noisy" in verdicts:
        print(f"{verdicts.count('too noisy')} too noisy to judge; run again on an idle machine", flush=True)

    if chosen.json:
        about = json.loads(chosen.about.read_text()) if chosen.about else {}
        pathlib.Path(chosen.json).write_text(json.dumps({**about, **dict(sorted(measured.items()))}, indent=2) + "\n")
    for fault in faults:
        print(f"FAILED: {fault}", file=sys.stderr)
    missed = [row for row in rows if row[-1] == "not met"]
    if missed:
        print("\nMissed thresholds:")
    for key, value, _, limit, _ in missed:
        print(f"  {key}: {value} (threshold {limit})")
    return 1 if faults or (chosen.check and missed) else 0


if __name__ == "__main__":
    sys.exit(main())
