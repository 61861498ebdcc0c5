# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compares how stable an application's member list stays beside a gray failure.
"""The experiments of Rapid (Suresh et al., USENIX ATC 2018): one member receives nothing for 20 s in every 40 s, or loses
80% of its inbound or outbound packets. A healthy node's list is sampled every second. With peerkit that is the list of
stable members; memberlist has only one list."""
import itertools
import pathlib
import time
from collections.abc import Mapping
from functools import partial

from cluster import Library, Nodes, address
from failures import Figures, Scenario, can_inject_faults, run_concurrently
from network import Network

SIZE = 32
FLIP_FLOP_S = 20
QUICK_S, FULL_S = 20, 600


def watch(fault: str, network: Network, nodes: Nodes, seconds: float) -> Figures:
    observer, *healthy, faulty = nodes.ids
    started, listed, healthy_missing = time.monotonic(), [True], 0
    for second in range(int(seconds)):
        if fault == "flip_flop":
            network.set_loss("daddr", address(SIZE), 0 if second // FLIP_FLOP_S % 2 else 100)
        elif second == 0:
            network.set_loss("daddr" if fault == "ingress" else "saddr", address(SIZE), 80)
        time.sleep(max(0, started + second + 1 - time.monotonic()))
        listed.append(observer in nodes.listed_by(faulty))
        healthy_missing += sum(observer not in nodes.listed_by(member) for member in healthy)
    return {
        "changes": sum(before != after for before, after in itertools.pairwise(listed)),
        "last_listed_s": max(second for second, is_listed in enumerate(listed) if is_listed),
        "healthy_missing": healthy_missing,
    }


def compare(programs: Mapping[str, pathlib.Path], seconds: float) -> Figures:
    """Returns no figures if this system cannot inject faults."""
    if not can_inject_faults():
        return {}
    scenarios = {f"{name}.rapid.{fault}":
                 Scenario(Library(str(program), ("stable",) if name == "peerkit" else ()), SIZE, partial(watch, fault))
                 for name, program in programs.items() for fault in ("flip_flop", "ingress", "egress")}
    return {**run_concurrently("rapid", scenarios, seconds), "compare.rapid.seconds": seconds}
