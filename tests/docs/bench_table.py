#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Tests what bench/table.py says about a measure and its bar.
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

TABLE = pathlib.Path(__file__).resolve().parents[2] / "bench/table.py"
KEY = "request.busy.vs_tcp"  # its bar is <= 1


def verdict(median: float, first_quartile: float, third_quartile: float, rounds: int) -> str:
    measures = {KEY: median, f"{KEY}.q1": first_quartile, f"{KEY}.q3": third_quartile, f"{KEY}.rounds": rounds}
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "measures.json")
        path.write_text(json.dumps(measures))
        table = subprocess.run([sys.executable, "-B", TABLE, path], capture_output=True, text=True, check=False).stdout
    return next(line for line in table.splitlines() if line.startswith(KEY)).split("<= 1")[1].strip()


class Verdicts(unittest.TestCase):
    def test_rounds_on_the_good_side_meet_the_bar(self) -> None:
        self.assertEqual(verdict(0.8, 0.7, 0.9, 11), "met")

    def test_rounds_on_the_other_side_do_not(self) -> None:
        self.assertEqual(verdict(1.2, 1.1, 1.3, 11), "not met")

    def test_few_rounds_on_both_sides_are_too_noisy(self) -> None:
        self.assertEqual(verdict(0.95, 0.8, 1.1, 11), "too noisy")

    def test_many_such_rounds_decide(self) -> None:
        self.assertEqual(verdict(0.95, 0.8, 1.1, 400), "met")

    def test_a_wide_spread_far_from_the_bar_is_no_noise(self) -> None:
        self.assertEqual(verdict(1.2, 1.1, 9, 5), "not met")


if __name__ == "__main__":
    unittest.main()
