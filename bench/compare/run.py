#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Puts peerkit beside memberlist and foca: the same scenarios on this machine, in turns.
"""Builds what can be built of bench/compare/ and prints figures side by side.

usage: bench/compare/run.py --live BENCH_LIVE [--dispatch MEASUREMENTS] [--build DIR] [--quick] [--only-build]
       bench/compare/run.py --live BENCH_LIVE --faults failures|flaky|rapid|shared_state [--build DIR] [--quick]

BENCH_LIVE is peerkit's program. MEASUREMENTS is the output of bench_dispatch, with its time per message. Without Go or
cargo, or without their modules, that side is left out and said so. Ratios are theirs divided by ours: above 1 peerkit is
better. The measurements go to the file that PEERKIT_MEASURES names, as those of the other benchmarks: the ratios,
and each library's own figures, such as compare.memberlist.join128.all_see_all_s.

--faults runs the scenarios of the module with that name instead. They need root and nft, or are skipped. The
programs report a timeout as null, and no figure is derived from one.

Each library has its own defaults for a local network. peerkit and memberlist encrypt every packet; peerkit also checks a
signature for each member, and carries records of 150 bytes, memberlist 107 bytes a member. foca leaves encryption to its
user, and carries an address and a counter, 10 bytes a member.
"""

import argparse
import json
import os
import pathlib
import shutil
import subprocess
import sys

import failures
import flaky
import rapid
import shared_state
from samples import summarise

HERE = pathlib.Path(__file__).resolve().parent
LONGEST_RUN_S = 900
FAILURE_PHASE_S = (10, 165)  # quick, long


def tool(name, *places):
    return shutil.which(name) or next((p for p in map(os.path.expanduser, places) if os.access(p, os.X_OK)), None)


def build(name, command, where, environment):
    """Runs a build; says what went wrong and returns False if it fails."""
    try:
        done = subprocess.run(command, cwd=where, env={**os.environ, **environment}, text=True, timeout=600,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    except subprocess.TimeoutExpired:
        print(f"{name} is left out, its build does not end")
        return False
    if done.returncode != 0:
        print(f"{name} is left out, it does not build here:\n" + "\n".join(done.stdout.splitlines()[-8:]))
    return done.returncode == 0


def programs(target, crates):
    """Yields the name and program of every library that builds."""
    go = tool("go", "/usr/local/go/bin/go")
    if go is None:
        print("memberlist is left out: no Go")
    elif build("memberlist", [go, "build", "-o", target / "compare-memberlist", "."], HERE / "memberlist", {}):
        yield "memberlist", target / "compare-memberlist"
    cargo = tool("cargo", "~/.cargo/bin/cargo")
    for name in crates:
        if cargo is None:
            print(f"{name} is left out: no cargo")
        elif build(name, [cargo, "build", "--release", "--locked", "--quiet"], HERE / name,
                   {"CARGO_TARGET_DIR": str(target / name), "RUSTC": tool("rustc", "~/.cargo/bin/rustc") or "rustc"}):
            yield name, target / name / f"release/compare-{name}"


def figures(program, *words):
    """The last line of what a program prints, which is JSON."""
    words = [str(word) for word in words]
    done = subprocess.run([str(program), *words], stdout=subprocess.PIPE, text=True, timeout=LONGEST_RUN_S, check=True)
    return json.loads(done.stdout.splitlines()[-1])


def in_turns(libraries, words, count):
    """Runs a scenario `count` times with each library, and returns the figures of those that finished all runs.

    Another library can overload a small machine. It is then left out of this scenario. A failure of peerkit is raised.
    """
    taken = {name: [] for name in libraries}
    for _ in range(count):
        for name in list(taken):
            try:
                taken[name].append(figures(libraries[name], *words))
            except subprocess.SubprocessError as problem:
                if name == "peerkit":
                    raise
                print(f"{name} is left out of this scenario: {problem}", flush=True)
                del taken[name]
    return {name: summary(runs) for name, runs in taken.items()}


def summary(taken):
    """The median of every figure over some runs; for times that can time out, also their range and counts."""
    merged = {}
    for key, first in taken[0].items():
        samples = [run[key] for run in taken]
        statistics = summarise(sum(samples, []) if isinstance(first, list) else samples)
        if "median" in statistics:
            merged[key] = statistics["median"]
        if key in ("all_see_all_s", "most_pairs_s", "latency_ms"):
            merged.update({f"{key}.{name}": value for name, value in statistics.items()})
    if merged.get("all_see_all_s.timeouts"):  # these would grow with the length of the timeout
        del merged["cpu_ms_per_node"], merged["bytes_per_node"]
    return merged


# Title, words of the program, runs (quick, long), which figures and what they are called in keys.
SCENARIOS = [
    ("join 32", ("join", 32, 60), (1, 5), {"all_see_all_s": "join32", "most_pairs_s": None, "cpu_ms_per_node": None}),
    ("join 128", ("join", 128, 45), (1, 3),
     {"all_see_all_s": "join128", "most_pairs_s": None, "cpu_ms_per_node": None}),
    ("join 256", ("join", 256, 45), (0, 3),
     {"all_see_all_s": "join256", "most_pairs_s": "join256.most", "cpu_ms_per_node": "join256.cpu",
      "bytes_per_node": None}),
    ("broadcast, 128", ("broadcast", 128, 30), (0, 1),
     {"latency_ms": "broadcast128", "latency_ms.max": None, "missed": None}),
    ("idle, 128", ("idle", 128, 20), (0, 1),
     {"cpu_ms_per_s": "idle128.cpu", "bytes_per_s": "idle128.bytes", "datagrams_per_s": None}),
]
# Keys of bench/bars.txt, which are ours divided by theirs.
AGAINST_MEMBERLIST = {"join.vs_memberlist": "join256", "node.cpu.vs_memberlist": "idle128.cpu",
                      "broadcast.cpu.vs_memberlist": "bursts32.cpu"}
MICRO = {"ping_ns": ("dispatch.sealed_ping.ns", "ping"), "stale_update_ns": ("dispatch.stale_update.ns_10k", "stale_update"),
         "new_member_ns": ("dispatch.new_member.ns", "new_member")}


def write_measurements(measured):
    if path := os.environ.get("PEERKIT_MEASURES"):
        pathlib.Path(path).write_text(json.dumps(measured) + "\n")


def main():
    options = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    options.add_argument("--live", required=True, type=pathlib.Path)
    options.add_argument("--dispatch", type=pathlib.Path)
    options.add_argument("--build", type=pathlib.Path, default=HERE.parent.parent / "build/compare")
    options.add_argument("--faults", choices=("failures", "flaky", "rapid", "shared_state"))
    options.add_argument("--quick", action="store_true")
    options.add_argument("--only-build", action="store_true")
    chosen = options.parse_args()
    chosen.build.mkdir(parents=True, exist_ok=True)
    crates = {"failures": ["foca"], None: ["foca", "chitchat"]}.get(chosen.faults, [])
    others = dict(programs(chosen.build.resolve(), crates))
    if chosen.only_build:
        return 0
    if chosen.faults:
        libraries = {"peerkit": chosen.live.resolve(), **others}
        if chosen.faults == "flaky":
            write_measurements(flaky.compare(libraries, flaky.QUICK if chosen.quick else flaky.FULL))
        elif chosen.faults == "rapid":
            write_measurements(rapid.compare(libraries, rapid.QUICK_S if chosen.quick else rapid.FULL_S))
        elif chosen.faults == "shared_state":
            write_measurements(shared_state.compare(libraries, shared_state.QUICK if chosen.quick else shared_state.FULL))
        else:
            write_measurements(failures.compare(libraries, FAILURE_PHASE_S[not chosen.quick]))
        return 0
    chitchat = others.pop("chitchat", None)  # only maps are compared with it

    print("peerkit and memberlist encrypted, foca not; defaults of each for a local network\n")
    names = ["peerkit", *others]
    print(f"{'':34}" + "".join(f"{name:>14}" for name in names))
    measured = {}

    def row(title, scenario, figure, values, key):
        measured.update({f"compare.{name}.{scenario}.{figure}": value for name, value in values.items()})
        print(f"{title:34}" + "".join(f"{format(values[n], '.4g') if n in values else '-':>14}" for n in names),
              flush=True)
        for name in others:
            if key and name in values and values.get("peerkit"):
                measured[f"compare.{name}.{key}.ratio"] = values[name] / values["peerkit"]

    for title, words, runs, wanted in SCENARIOS:
        count = runs[0] if chosen.quick else runs[1]
        if count == 0 or not others:
            continue
        if chosen.quick and words[0] == "join":
            words = (*words[:2], 15)  # timeout in seconds
        taken = in_turns({"peerkit": chosen.live.resolve(), **others}, words, count)
        scenario = f"{words[0]}{words[1]}"
        for figure, key in wanted.items():
            row(f"{title}: {figure}", scenario, figure, {n: f[figure] for n, f in taken.items() if figure in f}, key)
            for name, found in taken.items():
                measured.update({f"compare.{name}.{scenario}.{k}": v for k, v in found.items() if k.startswith(f"{figure}.")})
                if timeouts := found.get(f"{figure}.timeouts"):
                    print(f"  {name}: {timeouts} of {found[f'{figure}.samples']} timed out")
    if others and chosen.dispatch and chosen.dispatch.exists():
        ours = json.loads(chosen.dispatch.read_text())
        taken = {name: figures(program, "micro") for name, program in others.items()}
        for figure, (measure, key) in MICRO.items():
            values = {name: f[figure] for name, f in taken.items()}
            if measure in ours:
                values["peerkit"] = ours[measure]
            row(f"10,000 members: {figure}", "micro", figure, values, key)

    if "memberlist" in others:
        pair = {"peerkit": chosen.live.resolve(), "memberlist": others["memberlist"]}
        taken = in_turns(pair, ("bursts", 32, 200), 1 if chosen.quick else 5)
        for figure, key in {"cpu_us": "bursts32.cpu", "missed": None}.items():
            row(f"bursts, 32: {figure}", "bursts32", figure, {n: f[figure] for n, f in taken.items()}, key)

    if chitchat:
        maps = {"peerkit": chosen.live.resolve().with_name("bench_replicated_map"), "chitchat": chitchat}
        times = {name: f["converge_s"] for name, f in in_turns(maps, ("--only", "converge"), 1 if chosen.quick else 5).items()}
        print(f"\n100,000 writes until 5 nodes have all, seconds: {times}")
        measured.update({f"compare.{name}.converge.s": seconds for name, seconds in times.items()})
        if "chitchat" in times:
            measured["map.converge.vs_chitchat"] = times["peerkit"] / times["chitchat"]

    for key, ratio in AGAINST_MEMBERLIST.items():
        if theirs_by_ours := measured.get(f"compare.memberlist.{ratio}.ratio"):
            measured[key] = 1 / theirs_by_ours
    write_measurements(measured)
    return 0


if __name__ == "__main__":
    sys.exit(main())
