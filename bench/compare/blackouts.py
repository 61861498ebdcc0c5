# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Schedules the faults of the flaky phase and attributes reported deaths to them, without any I/O.
"""Members are identified by host number, and times are seconds since the start of the schedule."""
import math
import random
from collections.abc import Sequence
from typing import NamedTuple, Optional

SIZE = 32
FLAKY = range(2, 8)  # host 1 is the seed
HEALTHY = frozenset(range(1, SIZE + 1)) - frozenset(FLAKY)
MEDIAN_S, SIGMA, LONGEST_S = 1.5, 1.0, 20.0
LONG_S = 3
WATCH_S = 15  # exceeds peerkit's longest suspicion timeout
FAILURE_INTERVAL_S = 7


class Fault(NamedTuple):
    host: int
    start: float
    length: float  # infinite for a failure


class Report(NamedTuple):
    """`observer` reported `subject` dead."""

    time: float
    observer: int
    subject: int


class Schedule(NamedTuple):
    """Both lists are in order of time. The failures begin after `outages_end`."""

    outages: list[Fault]
    outages_end: float
    failures: list[Fault]


def recovery_s(length: float) -> float:
    """The least time from the end of an outage to the member's next fault.

    It covers late verdicts. After an outage long enough for default memberlist to declare a death, it also covers the
    30 s between push/pulls, which the member may need to rejoin."""
    return min(10 + 5 * length, 45)


def schedule(seed: int, seconds: float, failures: int) -> Schedule:
    """Outages begin during the first `seconds`. Then `failures` members fail for good, every third one flaky."""
    rng = random.Random(seed)
    outages, end = [], seconds
    for host in FLAKY:
        start = rng.uniform(0, min(20, seconds))
        while start < seconds:
            length = min(rng.lognormvariate(math.log(MEDIAN_S), SIGMA), LONGEST_S)
            outages.append(Fault(host, start, length))
            start += length + recovery_s(length) + rng.uniform(0, 5)
        end = max(end, start)
    # The jitter randomises the phase of the probe period.
    victims = [Fault(FLAKY[i // 3] if i % 3 == 1 else SIZE - i, end + i * FAILURE_INTERVAL_S + rng.random(), math.inf)
               for i in range(failures)]
    return Schedule(sorted(outages, key=lambda outage: outage.start), end, victims)


def count_deaths(plan: Schedule, reports: Sequence[Report]) -> dict[str, int]:
    """A death belongs to the subject's latest outage. Each outage counts once, however many members report it.

    A death more than WATCH_S after the outage is counted separately, since another member's outage may have caused it."""
    reports = [report for report in reports if 0 <= report.time < plan.outages_end]
    fatal: set[Fault] = set()
    late: set[Fault] = set()
    for report in reports:
        earlier = [outage for outage in plan.outages if outage.host == report.subject and outage.start <= report.time]
        if earlier and report.observer in HEALTHY:
            latest = earlier[-1]
            (fatal if report.time <= latest.start + latest.length + WATCH_S else late).add(latest)
    first_long = set({outage.host: outage for outage in reversed(plan.outages) if outage.length >= LONG_S}.values())
    accusers = [report.observer for report in reports if report.subject in HEALTHY]
    return {
        "all.trials": len(plan.outages),
        "all.declared_dead": len(fatal),
        "without_first_long.trials": len(plan.outages) - len(first_long),
        "without_first_long.declared_dead": len(fatal - first_long),
        "late_deaths.count": len(late - fatal),
        "healthy_dead_at_healthy.count": sum(observer in HEALTHY for observer in accusers),
        "healthy_dead_at_flaky.count": sum(observer in FLAKY for observer in accusers),
    }


def survivors(plan: Schedule) -> frozenset[int]:
    """The healthy members that never fail."""
    return HEALTHY - {failure.host for failure in plan.failures}


def detection_s(failure: Fault, observers: frozenset[int], reports: Sequence[Report], timeout: float) -> Optional[float]:
    """The time until the last of `observers` reported the failure, or None if that exceeds `timeout`."""
    slowest = max(min((report.time - failure.start for report in reports
                       if (report.observer, report.subject) == (observer, failure.host) and report.time >= failure.start),
                      default=math.inf) for observer in observers)
    return slowest if slowest <= timeout else None
