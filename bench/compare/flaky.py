# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compares tolerance of flaky members and detection time in the same clusters, with the same settings.
"""Each library runs several clusters, and the nth cluster of every library follows the same schedule (blackouts.py)."""
import math
import pathlib
import time
from collections.abc import Mapping, Sequence
from functools import partial
from typing import NamedTuple, Optional

import blackouts
from blackouts import FLAKY, HEALTHY, Report, Schedule
from cluster import Nodes, address, wait_until
from failures import DETECTION_TIMEOUT_S, Figures, Scenario, can_inject_faults, configurations, run_concurrently
from network import Network
from samples import summarise


class Effort(NamedTuple):
    clusters: int  # per library
    seconds: float  # during which outages begin
    failures: int  # per cluster


QUICK, FULL = Effort(1, 15, 2), Effort(4, 330, 12)
RATIOS = {  # keys of bench/bars.txt: peerkit's figure divided by another library's
    "flaky.deaths.vs_memberlist": ("all.declared_dead", "memberlist"),
    "flaky.detect_stable.vs_tuned": ("detect_stable.median", "memberlist_tuned"),
}


class Outcome(NamedTuple):
    counts: dict[str, int]
    stable_s: list[Optional[float]]
    flaky_s: list[Optional[float]]


def follow(plan: Schedule, outcomes: list[Outcome], network: Network, nodes: Nodes, _seconds: float) -> Figures:
    """Injects the faults of `plan` and appends the result to `outcomes`. Returns how late the latest step was."""
    hosts = {node: host for host, node in enumerate(nodes.ids, 1)}
    survivors = blackouts.survivors(plan)

    def listed_by(host: int) -> set[int]:
        return {hosts[node] for node in nodes.listed_by(nodes.ids[host - 1])}

    steps = [(fault.start, True, fault) for fault in plan.outages + plan.failures]
    steps += [(outage.start + outage.length, False, outage) for outage in plan.outages]
    origin, lag, not_rejoined, failures = time.time(), 0.0, 0, []
    for due, begins, fault in sorted(steps):
        time.sleep(max(0, origin + due - time.time()))
        (network.isolate if begins else network.reconnect)(address(fault.host))
        now = time.time() - origin
        lag = max(lag, now - due)
        if begins and math.isfinite(fault.length):
            not_rejoined += not listed_by(fault.host) >= HEALTHY
        elif begins and listed_by(fault.host) >= survivors:  # a node that does not list the victim cannot report it
            failures.append(fault._replace(start=now))
    wait_until(lambda: not any(listed_by(failure.host) & survivors for failure in failures), DETECTION_TIMEOUT_S)

    reports = [Report(death.time - origin, hosts[death.observer], hosts[death.subject]) for death in nodes.deaths]
    outcome = Outcome({**blackouts.count_deaths(plan, reports), "not_rejoined.count": not_rejoined}, [], [])
    for failure in failures:
        samples = outcome.flaky_s if failure.host in FLAKY else outcome.stable_s
        samples.append(blackouts.detection_s(failure, survivors, reports, DETECTION_TIMEOUT_S))
    outcomes.append(outcome)
    return {"max_lag_s": lag}


def pooled(outcomes: Sequence[Outcome]) -> Figures:
    figures: Figures = {name: sum(outcome.counts[name] for outcome in outcomes) for name in outcomes[0].counts}
    for kind, samples in (("stable", [sample for outcome in outcomes for sample in outcome.stable_s]),
                          ("flaky", [sample for outcome in outcomes for sample in outcome.flaky_s])):
        figures.update({f"detect_{kind}.{name}": value for name, value in summarise(samples).items()})
    return figures


def ratios(figures: Figures) -> Figures:
    """Omits a ratio if either figure is absent or the divisor is zero."""
    pairs = {key: (figures.get(f"compare.peerkit.flaky.{name}"), figures.get(f"compare.{other}.flaky.{name}"))
             for key, (name, other) in RATIOS.items()}
    return {key: ours / theirs for key, (ours, theirs) in pairs.items() if ours is not None and theirs}


def compare(programs: Mapping[str, pathlib.Path], effort: Effort) -> Figures:
    """Returns no figures if this system cannot inject faults."""
    if not can_inject_faults():
        return {}
    # foca rejoins under a new identity after a false positive, which the events do not track.
    libraries = {name: library for name, library in configurations(programs).items() if name != "foca"}
    plans = [blackouts.schedule(seed, effort.seconds, effort.failures) for seed in range(effort.clusters)]
    outcomes: dict[str, list[Outcome]] = {name: [] for name in libraries}
    scenarios = {f"{name}.flaky{seed}": Scenario(library, blackouts.SIZE, partial(follow, plan, outcomes[name]))
                 for name, library in libraries.items() for seed, plan in enumerate(plans)}
    load = run_concurrently("flaky", scenarios, math.ceil(max(plan.failures[-1].start for plan in plans)))
    figures = {f"compare.{name}.flaky.{key}": value for name in libraries for key, value in pooled(outcomes[name]).items()}
    figures.update(ratios(figures))
    figures["compare.flaky.cpu_percent"] = load["compare.flaky.cpu_percent"]
    figures["compare.flaky.max_lag_s"] = max(load[f"compare.{key}.max_lag_s"] for key in scenarios)
    figures["compare.flaky.clusters"], figures["compare.flaky.seconds"] = effort.clusters, effort.seconds
    for key, value in figures.items():
        print(f"{key:68}{value:.4g}", flush=True)
    return figures
