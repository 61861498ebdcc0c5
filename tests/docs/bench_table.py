#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Tests how benchmark results are summarised, judged against thresholds and published.
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

BENCH = pathlib.Path(__file__).resolve().parents[2] / "bench"
sys.path[:0] = [str(BENCH), str(BENCH / "compare")]

import figures  # noqa: E402
import run  # noqa: E402
from samples import summarise  # noqa: E402

TABLE = BENCH / "table.py"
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


class Timeouts(unittest.TestCase):
    def test_a_timeout_raises_the_median_but_is_not_a_maximum(self) -> None:
        self.assertEqual(figures.timing(summarise([1, None, 3])), (3, "3 (min 1; 1 of 3 timed out)"))

    def test_there_is_no_median_if_half_the_samples_time_out(self) -> None:
        self.assertEqual(figures.timing(summarise([1, None])), (0, "1 of 2 timed out"))

    def test_a_join_that_times_out_has_no_time_or_cost(self) -> None:
        summary = run.summary([{"all_see_all_s": None, "cpu_ms_per_node": 9, "bytes_per_node": 9}])
        self.assertEqual(summary, {"all_see_all_s.samples": 1, "all_see_all_s.timeouts": 1})


class MissedThresholds(unittest.TestCase):
    def test_each_run_is_scaled_by_its_own_machine(self) -> None:
        result = {"dispatch.ping.ns_10k": 300}  # its threshold is <= 200, scaled
        text = figures.missed_thresholds({"fast": result, "slow": {**result, "machine.verifies_per_s": 15_000}})
        self.assertIn("| fast | not met |", text)
        self.assertNotIn("| slow |", text)


if __name__ == "__main__":
    unittest.main()
