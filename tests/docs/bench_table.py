#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Tests how benchmark results are summarised, judged against thresholds and published.
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

BENCH = pathlib.Path(__file__).resolve().parents[2] / "bench"
sys.path[:0] = [str(BENCH), str(BENCH / "compare")]

import figures  # noqa: E402
import run  # noqa: E402
from samples import summarise  # noqa: E402

KEY = "example.ratio"
THRESHOLDS = f"{KEY} <= 1\nexample.ns <= 200 optional scaled\nexample.rate >= 50 optional\n"
MET, MISSED = {KEY: 0.8}, {KEY: 1.2, "example.rate": 40, "example.ns": 100}
MISSED_LIST = f"\nMissed thresholds:\n  {KEY}: 1.2 (threshold <= 1)\n  example.rate: 40 (threshold >= 50)\n"


def rounds(median: float, first_quartile: float, third_quartile: float, count: int) -> dict[str, float]:
    return {KEY: median, f"{KEY}.q1": first_quartile, f"{KEY}.q3": third_quartile, f"{KEY}.rounds": count}


def copy_scripts(root: pathlib.Path) -> None:
    (root / "bench").mkdir()
    for name in ("run.sh", "table.py"):
        shutil.copy(BENCH / name, root / "bench")
    (root / "bench/bars.txt").write_text(THRESHOLDS)


def table(measurements: dict[str, float], *options: str) -> subprocess.CompletedProcess[str]:
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        copy_scripts(root)
        (root / "measurements.json").write_text(json.dumps(measurements))
        return subprocess.run([sys.executable, "bench/table.py", *options, "measurements.json"], cwd=root,
                              capture_output=True, text=True, check=False)


def verdict(median: float, first_quartile: float, third_quartile: float, count: int) -> str:
    lines = table(rounds(median, first_quartile, third_quartile, count)).stdout.splitlines()
    return next(line for line in lines if line.startswith(KEY)).split("<= 1")[1].strip()


class Verdicts(unittest.TestCase):
    def test_rounds_on_the_good_side_meet_the_threshold(self) -> None:
        self.assertEqual(verdict(0.8, 0.7, 0.9, 11), "met")

    def test_rounds_on_the_other_side_do_not(self) -> None:
        self.assertEqual(verdict(1.2, 1.1, 1.3, 11), "not met")

    def test_few_rounds_on_both_sides_are_too_noisy(self) -> None:
        self.assertEqual(verdict(0.95, 0.8, 1.1, 11), "too noisy")

    def test_many_such_rounds_decide(self) -> None:
        self.assertEqual(verdict(0.95, 0.8, 1.1, 400), "met")

    def test_a_wide_spread_far_from_the_threshold_is_no_noise(self) -> None:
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
    def test_a_miss_fails_only_with_check(self) -> None:
        self.assertEqual((table(MISSED).returncode, table(MISSED, "--check").returncode), (0, 1))

    def test_the_output_ends_with_the_misses(self) -> None:
        for options in ([], ["--check"]):
            self.assertEqual(table(MISSED, *options).stdout[-len(MISSED_LIST):], MISSED_LIST)

    def test_met_and_noisy_results_pass_the_check(self) -> None:
        for measurements in (MET, {KEY: 1}, rounds(1.05, 0.8, 1.2, 11)):
            result = table(measurements, "--check")
            self.assertEqual(result.returncode, 0)
            self.assertNotIn("Missed", result.stdout)

    def test_a_missing_measurement_fails_without_check(self) -> None:
        self.assertEqual(table({}).returncode, 1)

    def test_cpu_thresholds_scale_with_the_machine(self) -> None:
        fast = {**MET, "example.ns": 300}
        slow = {**fast, "machine.verifies_per_s": 15_000}
        self.assertEqual((table(fast, "--check").returncode, table(slow, "--check").returncode), (1, 0))


@unittest.skipUnless(sys.platform == "linux", "bench/run.sh needs GNU tools")
class Suite(unittest.TestCase):
    """Runs bench/run.sh in a tree where the build tools and the benchmarks are stubs."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        copy_scripts(self.root)
        for path in ("bin/cmake", "tests/run/tools.sh", "bench/compare/run.py", "bench/compare/mass_start.py",
                     "bench/compile_cost.py", "bench/links/run.py"):
            self.stub(path)
        for name in ("bench/bench_accuracy", "bench/bench_detection", "bench/bench_interfaces",
                     "bench/link_nats", "bench/link_zenoh",
                     "compare/compare-memberlist", "compare/foca/release/compare-foca",
                     "compare/chitchat/release/compare-chitchat"):
            self.stub(f"build/bench/{name}")
        self.stub("bin/dpkg-query", "echo installed")
        self.stub("bin/id", "echo 0")
        self.stub("bench/describe.py", """echo '{"about.run": "stub"}'""")
        self.stub("bench/figures.py", 'cp "$2" published.json')

    def stub(self, name: str, command: str = "") -> None:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"#!/bin/sh\n{command}\n")
        path.chmod(0o755)

    def run_suite(self, measurements: dict[str, float], *options: str) -> subprocess.CompletedProcess[str]:
        self.stub("build/bench/bench/bench_stress", f"echo '{json.dumps(measurements)}' >\"$PEERKIT_MEASURES\"")
        return subprocess.run(["bash", self.root / "bench/run.sh", *options], capture_output=True, text=True,
                              env={"PATH": f"{self.root}/bin:{os.environ['PATH']}"}, check=False)

    def published(self) -> object:
        path = self.root / "published.json"
        return json.loads(path.read_text()) if path.exists() else None

    def test_a_miss_fails_only_with_check(self) -> None:
        self.assertEqual(self.run_suite(MISSED).returncode, 0)
        self.assertEqual(self.run_suite(MET, "--check").returncode, 0)
        self.assertEqual(self.run_suite(MISSED, "--quick", "--check").returncode, 1)
        self.assertIsNone(self.published())

    def test_a_miss_is_still_published(self) -> None:
        result = self.run_suite(MISSED, "--publish", "--check")
        self.assertEqual((result.returncode, result.stdout[-len(MISSED_LIST):]), (1, MISSED_LIST))
        self.assertEqual(self.published(), {"about.run": "stub", **MISSED})

    def test_a_failed_run_is_published_only_once_it_is_resumed(self) -> None:
        self.stub("bench/links/run.py", "exit 1")
        self.assertEqual((self.run_suite(MET, "--publish").returncode, self.published()), (1, None))
        self.stub("bench/links/run.py", """echo '{"example.rate": 60}' >"$PEERKIT_MEASURES" """)
        self.assertEqual(self.run_suite(MISSED, "--publish", "--resume").returncode, 0)
        self.assertEqual(self.published(), {"about.run": "stub", **MET, "example.rate": 60})

    def test_a_full_run_does_not_resume_a_quick_one(self) -> None:
        self.run_suite(MET, "--quick")
        self.assertEqual(self.run_suite(MISSED, "--resume", "--check").returncode, 1)

    def test_a_missing_competitor_stops_publishing_before_the_benchmarks(self) -> None:
        (self.root / "build/bench/bench/link_zenoh").unlink()
        result = self.run_suite(MET, "--publish")
        self.assertEqual(result.returncode, 1)
        self.assertIn("link_zenoh", result.stderr)
        self.assertNotIn("====", result.stdout)


if __name__ == "__main__":
    unittest.main()
