#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Tests the schedule and the accounting of the benchmark with flaky members.
import math
import pathlib
import statistics
import sys
import unittest

BENCH = pathlib.Path(__file__).resolve().parents[2] / "bench"
sys.path[:0] = [str(BENCH), str(BENCH / "compare")]

import blackouts  # noqa: E402
import figures  # noqa: E402
import flaky  # noqa: E402
from blackouts import FLAKY, Fault, Report, Schedule  # noqa: E402

PLAN = Schedule([Fault(2, 10, 1), Fault(3, 20, 4), Fault(2, 30, 5), Fault(2, 80, 6)], 130, [])


def count(*reports: tuple[float, int, int]) -> dict[str, int]:
    return blackouts.count_deaths(PLAN, [Report(*report) for report in reports])


class Schedules(unittest.TestCase):
    def test_the_seed_determines_the_schedule(self) -> None:
        self.assertEqual(blackouts.schedule(1, 300, 12), blackouts.schedule(1, 300, 12))
        self.assertNotEqual(blackouts.schedule(1, 300, 12), blackouts.schedule(2, 300, 12))

    def test_lengths_are_log_normal_and_capped(self) -> None:
        lengths = [outage.length for outage in blackouts.schedule(0, 20_000, 0).outages]
        self.assertAlmostEqual(statistics.median(lengths), 1.5, delta=0.1)
        self.assertAlmostEqual(statistics.stdev(map(math.log, lengths)), 1, delta=0.05)
        self.assertEqual(max(lengths), 20)

    def test_a_member_has_time_to_rejoin_before_its_next_fault(self) -> None:
        plan = blackouts.schedule(0, 3000, 12)
        for host in FLAKY:
            outages = [outage for outage in plan.outages if outage.host == host]
            next_faults = [later.start for later in outages[1:]] + [plan.failures[0].start]
            for outage, following in zip(outages, next_faults, strict=True):
                self.assertGreater(following - outage.start - outage.length, 30 if outage.length > 4 else 10)

    def test_stable_and_flaky_members_fail_once_each(self) -> None:
        hosts = {failure.host for failure in blackouts.schedule(0, 300, 12).failures}
        self.assertEqual((len(hosts), len(hosts & set(FLAKY))), (12, 4))


class Attribution(unittest.TestCase):
    def test_an_outage_counts_once_however_often_it_is_reported(self) -> None:
        self.assertEqual(count((34, 1, 2), (49, 9, 2))["all.declared_dead"], 1)
        self.assertEqual(count((34, 1, 2), (84, 1, 2), (34, 1, 3))["all.declared_dead"], 3)

    def test_a_death_long_after_the_outage_is_counted_separately(self) -> None:
        counts = count((49, 1, 2), (60, 9, 2), (40, 1, 3))
        self.assertEqual((counts["all.declared_dead"], counts["late_deaths.count"]), (1, 1))

    def test_flaky_observers_and_reports_outside_the_outages_do_not_count(self) -> None:
        self.assertEqual(count((34, 3, 2), (5, 1, 2), (131, 1, 2))["all.declared_dead"], 0)

    def test_only_each_members_first_long_outage_is_set_aside(self) -> None:
        counts = count((12, 1, 2), (24, 1, 3), (34, 1, 2), (84, 1, 2))
        self.assertEqual((counts["all.declared_dead"], counts["all.trials"]), (4, 4))
        self.assertEqual((counts["without_first_long.declared_dead"], counts["without_first_long.trials"]), (2, 2))

    def test_deaths_of_healthy_members_are_counted_by_kind_of_observer(self) -> None:
        counts = count((34, 2, 9), (35, 2, 10), (36, 1, 9), (36, 2, 3), (-1, 1, 9), (131, 1, 9))
        self.assertEqual((counts["healthy_dead_at_flaky.count"], counts["healthy_dead_at_healthy.count"]), (2, 1))

    def test_detection_ends_with_the_last_observer(self) -> None:
        failure = Fault(2, 100, math.inf)
        reports = [Report(50, 10, 2), Report(103, 1, 2), Report(105, 9, 2), Report(106, 10, 3)]
        self.assertEqual(blackouts.detection_s(failure, frozenset({1, 9}), reports, 30), 5)
        self.assertIsNone(blackouts.detection_s(failure, frozenset({1, 9}), reports, 4))
        self.assertIsNone(blackouts.detection_s(failure, frozenset({1, 10}), reports, 30))


class Results(unittest.TestCase):
    def test_the_tables_show_the_clusters_pooled(self) -> None:
        counts = {**count((34, 1, 2)), "not_rejoined.count": 1}
        pooled = flaky.pooled([flaky.Outcome(counts, [3, 4], [9]), flaky.Outcome(counts, [5], [9])])
        results = {f"compare.peerkit.flaky.{key}": value for key, value in pooled.items()}
        labels = [group[0].label for name in ("outages", "side-effects", "detection")
                  for group in figures.bars(figures.COMPARISONS[f"flaky-{name}"], results).values()]
        self.assertEqual(labels, ["2 of 8", "0 of 4", "0", "0", "4 (3 to 5; n=3)", "9 (9 to 9; n=2)"])

    def test_a_ratio_is_ours_by_theirs_and_needs_a_divisor(self) -> None:
        ours, theirs = (f"compare.{name}.flaky.all.declared_dead" for name in ("peerkit", "memberlist"))
        self.assertEqual(flaky.ratios({ours: 0, theirs: 4}), {"flaky.deaths.vs_memberlist": 0})
        self.assertEqual(flaky.ratios({ours: 1, theirs: 0}), {})


if __name__ == "__main__":
    unittest.main()
