# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compares failure detectors: detection time, false positives under packet loss, and tolerance of short outages.
"""The same code injects the faults and judges the events for every library. The scenarios mostly wait for timers, so
they run concurrently, each in its own network namespace."""
import itertools
import os
import pathlib
import random
import statistics
import subprocess
import threading
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from typing import NamedTuple

from cluster import Library, Nodes, address
from network import Network
from samples import summarise

Figures = dict[str, float]
DETECTION_SIZES = (32, 128)
DETECTION_TIMEOUT_S = 30
ACCURACY_SIZE = 32
LOSS_PERCENTS = (10, 30, 50)
OUTAGES_S = (2, 5)
OUTAGE_WATCH_S = 8
MAX_CPU_PERCENT = 70


class Scenario(NamedTuple):
    library: Library
    size: int
    measure: Callable[[Network, Nodes, float], Figures]  # the last argument is the duration in seconds


def detection(library: Library, silent: bool, network: Network, nodes: Nodes, seconds: float) -> Figures:
    """Repeatedly adds a node in its own process, kills it, and times how long the last survivor takes to report it."""
    deadline, size = time.monotonic() + seconds, len(nodes.ids) + 1
    times = []
    for host in range(size, 255):
        if time.monotonic() > deadline:
            break
        with closing(Nodes(library, size, host, 1)) as victim:
            joined = nodes.wait_for_join(victim.ids[0], 5)
            time.sleep(random.uniform(3, 4))  # lets gossip settle, and randomises the phase of the probe period
            if silent:
                network.isolate(address(host))
            failed_at = time.time()
        detected_at = nodes.wait_for_death(victim.ids[0], DETECTION_TIMEOUT_S)
        if joined:  # a node that never learnt of the victim cannot report it
            times.append(None if detected_at is None else detected_at - failed_at)
    return summarise(times)


def packet_loss(percent: int, network: Network, nodes: Nodes, seconds: float) -> Figures:
    """No node fails, so every reported death is a false positive."""
    network.drop_randomly(percent)
    started, earlier_deaths = time.monotonic(), len(nodes.deaths)
    missing = []
    while time.monotonic() - started < seconds:
        time.sleep(0.1)
        missing.append(nodes.missing_share())
    return {
        "false_positives": len(nodes.deaths) - earlier_deaths,
        "node_hours": len(nodes.ids) * (time.monotonic() - started) / 3600,
        "missing_percent": 100 * statistics.mean(missing),
        **network.verify_loss(percent),
    }


def outage(length_s: int, network: Network, nodes: Nodes, seconds: float) -> Figures:
    """Disconnects one node after another, and counts the trials in which any other node reports it dead."""
    deadline = time.monotonic() + seconds
    declared = []
    for host, victim in itertools.cycle(enumerate(nodes.ids, 1)):
        if time.monotonic() > deadline or not nodes.wait_for_convergence(deadline - time.monotonic()):
            break
        earlier_deaths = len(nodes.deaths)
        network.isolate(address(host))
        time.sleep(length_s)
        network.reconnect(address(host))
        time.sleep(OUTAGE_WATCH_S + random.random())
        declared.append(any(death.subject == victim for death in nodes.deaths[earlier_deaths:]))
    return {"trials": len(declared), "declared_dead": sum(declared)}


def start_cluster(library: Library, size: int) -> Nodes:
    # Gossip can miss a node during a mass join, and starting again is quicker than waiting for the repair.
    for _ in range(5):
        nodes = Nodes(library, size, 1, size)
        if nodes.wait_for_convergence(20):
            return nodes
        nodes.close()
    raise RuntimeError(f"{size} nodes of {library.program} did not converge")


def idle_seconds() -> float:
    """The machine's idle time since boot, averaged over its cores."""
    return float(pathlib.Path("/proc/uptime").read_text().split()[1]) / (os.cpu_count() or 1)


def run_concurrently(phase: str, scenarios: Mapping[str, Scenario], seconds: float) -> Figures:
    # Joins are CPU-bound, so clusters start one at a time and measuring waits for the last.
    starting, ready = threading.Lock(), threading.Barrier(len(scenarios) + 1)

    def run(scenario: Scenario) -> Figures:
        try:
            network = Network()
            with starting:
                nodes = start_cluster(scenario.library, scenario.size)
                print(".", end="", flush=True)
            time.sleep(10)
        finally:
            ready.wait()
        with closing(nodes):
            return scenario.measure(network, nodes, seconds)

    print(f"\n{phase}: {len(scenarios)} clusters for {seconds:g} s", flush=True)
    with ThreadPoolExecutor(len(scenarios)) as pool:
        futures = {key: pool.submit(run, scenario) for key, scenario in scenarios.items()}
        ready.wait()
        print(" started", flush=True)
        idle_before = idle_seconds()
        time.sleep(seconds)
        results = {phase: {"cpu_percent": 100 * (1 - (idle_seconds() - idle_before) / seconds)}}
        results.update({key: future.result() for key, future in futures.items()})
    for key, figures in results.items():
        print(f"{key:34}" + ", ".join(f"{name} {value:.4g}" for name, value in figures.items()), flush=True)
    if results[phase]["cpu_percent"] > MAX_CPU_PERCENT:
        print(f"WARNING: CPU utilisation exceeded {MAX_CPU_PERCENT}%. Starved nodes detect failures late and report "
              "false positives, so repeat the run on an idle or larger machine before publishing it.")
    return {f"compare.{key}.{name}": value for key, figures in results.items() for name, value in figures.items()}


def can_inject_faults() -> bool:
    try:
        with ThreadPoolExecutor(1) as pool:
            pool.submit(lambda: Network().verify_silence()).result()
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"skipping the failure scenarios, which need root, ip and nft: {error}")
        return False
    return True


def configurations(programs: Mapping[str, pathlib.Path]) -> dict[str, Library]:
    libraries = {name: Library(str(program)) for name, program in programs.items()}
    if "memberlist" in programs:
        libraries["memberlist_tuned"] = Library(str(programs["memberlist"]), ("1",))
    return libraries


def compare(programs: Mapping[str, pathlib.Path], seconds: float) -> Figures:
    """Runs three phases of `seconds` each. Returns no figures if this system cannot inject faults."""
    if not can_inject_faults():
        return {}
    phases: dict[str, dict[str, Scenario]] = {"silent": {}, "killed": {}, "loss": {}}
    for name, library in configurations(programs).items():
        for fault, size in itertools.product(("silent", "killed"), DETECTION_SIZES):
            measure = partial(detection, library, fault == "silent")
            phases[fault][f"{name}.{fault}{size}"] = Scenario(library, size - 1, measure)
        if name == "foca":  # it rejoins under a new identity after a false positive, which the events do not track
            continue
        for percent in LOSS_PERCENTS:
            phases["loss"][f"{name}.loss{percent}"] = Scenario(library, ACCURACY_SIZE, partial(packet_loss, percent))
        for length_s in OUTAGES_S:  # cheap enough to share a phase
            phases["killed"][f"{name}.outage{length_s}"] = Scenario(library, ACCURACY_SIZE, partial(outage, length_s))
    return {key: value for phase, scenarios in phases.items()
            for key, value in run_concurrently(phase, scenarios, seconds).items()}
