#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Starts many daemons at once, and compares the result with the simulator's CPU model.
"""Needs root and an idle machine. The daemons run in a private network namespace and join through one seed.
The results are written as flat JSON to $PEERKIT_MEASURES."""
import argparse
import http.client
import json
import os
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

from network import Network

TIMEOUT_S = 300
ALIVE = re.compile(r'^peerkit_node_members\{.*state="alive".*\} (\d+)$', re.MULTILINE)
DEATHS = re.compile(r'^peerkit_node_events_total\{.*kind="dead".*\} (\d+)$', re.MULTILINE)


class Result(NamedTuple):
    s: float  # until every node lists all others as alive
    cpu_s: float
    false_deaths: float


def address(node: int) -> str:
    return f"127.1.{node // 250}.{node % 250 + 1}"


def metric(node: int, pattern: re.Pattern[str]) -> int:
    """Returns 0 if the node does not answer or has no such sample."""
    connection = http.client.HTTPConnection(address(node), 8000, timeout=30)
    try:
        connection.request("GET", "/metrics")
        found = pattern.search(connection.getresponse().read().decode())
        return int(found[1]) if found else 0
    except (OSError, http.client.HTTPException):
        return 0
    finally:
        connection.close()


def cpu_seconds(pid: int) -> float:
    return sum(int(path.read_text().split()[0]) for path in pathlib.Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e9


def wait_for_members(node: int, count: int, deadline: float) -> None:
    while metric(node, ALIVE) != count:
        if time.monotonic() > deadline:
            sys.exit(f"node {node} does not list {count} members after {TIMEOUT_S} s")
        time.sleep(0.1)


def run_daemons(program: pathlib.Path, key: pathlib.Path, count: int) -> Result:
    """The CPU time leaves out the start of each process, which the model does not cover."""
    processes: list[subprocess.Popen[bytes]] = []

    def start(node: int) -> None:
        flags = ["--name", f"n{node}", "--bind", address(node), "--peers", address(0), "--network-key-file", str(key)]
        flags += ["--api-bind", address(node)]
        processes.append(subprocess.Popen([program, *flags], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))

    try:
        start(0)
        wait_for_members(0, 1, time.monotonic() + TIMEOUT_S)
        startup_s, began = cpu_seconds(processes[0].pid), time.monotonic()
        for node in range(1, count):
            start(node)
        for node in range(count):
            wait_for_members(node, count, began + TIMEOUT_S)
        elapsed = time.monotonic() - began
        cpu_s = sum(cpu_seconds(process.pid) - startup_s for process in processes)
        return Result(elapsed, cpu_s, sum(metric(node, DEATHS) for node in range(count)))
    finally:
        for process in processes:
            process.kill()
        for process in processes:
            process.wait()


def run_model(program: pathlib.Path, measures: pathlib.Path, count: int, cores: int, seed: int) -> Result:
    flags = f"--what mass_start --trials 1 --seed {seed} --nodes {count} --millicores {1000 * cores}".split()
    subprocess.run([program, *flags], env={**os.environ, "PEERKIT_MEASURES": str(measures)}, check=True,
                   capture_output=True)
    figures = json.loads(measures.read_text())
    return Result(*(figures[f"sim.stress.mass_start.{field}"] for field in Result._fields))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--node", required=True, type=pathlib.Path, help="a release build of peerkit-node")
    parser.add_argument("--stress", required=True, type=pathlib.Path, help="bench_stress")
    parser.add_argument("--sizes", type=int, nargs="+", default=[50, 100, 200, 500])
    parser.add_argument("--runs", type=int, default=3, help="runs per size; the median is reported")
    options = parser.parse_args()
    try:
        Network()
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"skipping the mass start, which needs root, ip and nft: {error}")
        return
    cores = len(os.sched_getaffinity(0))
    figures: dict[str, float] = {"cores": cores, "runs": options.runs}
    with tempfile.TemporaryDirectory() as folder:
        key, measures = pathlib.Path(folder, "key"), pathlib.Path(folder, "measures.json")
        key.touch(0o600)
        key.write_bytes(subprocess.check_output([options.node, "psk"]))
        for count in options.sizes:
            real = [run_daemons(options.node, key, count) for _ in range(options.runs)]
            model = [run_model(options.stress, measures, count, cores, seed + 1) for seed in range(options.runs)]
            for kind, results in (("real", real), ("model", model)):
                for field, values in zip(Result._fields, zip(*results, strict=True), strict=True):
                    name = f"{kind}{count}.{field}"
                    figures[name] = round(statistics.median(values), 2)
                    print(f"{name:24}{figures[name]:<10}from {min(values):.4g} to {max(values):.4g}", flush=True)
    if path := os.environ.get("PEERKIT_MEASURES"):
        pathlib.Path(path).write_text(json.dumps({f"mass_start.{key}": value for key, value in figures.items()}) + "\n")


if __name__ == "__main__":
    main()
