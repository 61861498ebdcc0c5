#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A daemon reports overload and impaired members; `--max-load-factor` and `--max-flap-penalty` limit its adaptation.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node."""

import re
import signal
import time
import urllib.request

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, Node, main


def metrics(node: Node) -> str:
    with urllib.request.urlopen(f"http://127.0.0.1:{node.api}/metrics", timeout=PATIENCE) as response:
        return str(response.read().decode())


def metric(node: Node, name: str) -> int:
    return int(metrics(node).partition(f"\npeerkit_node_{name} ")[2].split()[0])


def stall(node: Node, seconds: float, then_run: float = 0.1) -> None:
    node.process.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    node.process.send_signal(signal.SIGCONT)
    time.sleep(then_run)


class AdaptiveTiming(NodeCase):
    def start_cluster(self, size: int, *flags: str) -> None:
        for number in range(size):
            self.start(number, *flags)
        self.meet()

    def meet(self) -> None:
        self.until(lambda: all(len(node.alive()) == len(self.nodes) for node in self.nodes), "all nodes are alive")

    def status(self) -> str:
        return self.call("status", "--format", "text").stdout

    def test_status_and_metrics_report_overload_while_it_lasts(self) -> None:
        self.start_cluster(2)
        node = self.nodes[0]

        def reports_overload() -> bool:
            # A node is saturated only if it has no time to run the timers that are due soon after it resumes.
            for then_run in (0.005, 0.01, 0.03):
                stall(node, 1, then_run)
            return metric(node, "load_factor") > 1 and "is overloaded and has stretched its timers" in self.status()

        self.until(reports_overload, "the node reports its overload")
        self.until(lambda: metric(node, "load_factor") == 1 and "overloaded" not in self.status(), "it has recovered")

    def test_a_healthy_node_names_a_stalling_member_and_keeps_its_own_timing(self) -> None:
        self.start_cluster(3)

        def names_the_member() -> bool:
            stall(self.nodes[2], 0.8)
            time.sleep(0.5)
            return re.search(r"n2 at \S+ keeps stalling", self.status()) is not None

        self.until(names_the_member, "status names the stalling member")
        self.assertRegex(metrics(self.nodes[0]), r'member_impaired\{member="n2",id="\w+",reason="stalling"\} 1')
        self.assertIn('"impairment":"stalling"', self.call("members", "--format", "json").stdout.replace(" ", ""))
        self.until(lambda: "n2 is stalling" in self.nodes[0].log.read_text(), "the log names the impairment")
        stable = self.call("members", "--stable").stdout
        self.assertEqual(re.findall(r"^n\d", stable, re.MULTILINE), ["n0", "n1"])
        self.assertEqual(metric(self.nodes[0], "load_factor"), 1)

    def test_the_timing_of_release_0_3_never_stretches(self) -> None:
        self.start_cluster(2, "--max-flap-penalty", "0", "--max-load-factor", "1")
        node = self.nodes[0]
        for _ in range(4):
            stall(node, 1)
            self.assertEqual(metric(node, "load_factor"), 1)
        self.assertGreaterEqual(metric(node, "late_timers_total"), 2)

    def test_a_higher_flap_penalty_gives_a_flapping_member_longer_than_the_profile_does(self) -> None:
        self.start_cluster(3, "--max-flap-penalty", "60", "--max-load-factor", "1")
        flapping = self.nodes[2]
        for _ in range(5):
            stall(flapping, 3)
            self.meet()
        flapping.process.send_signal(signal.SIGSTOP)  # a closed port would cancel the penalty
        self.addCleanup(flapping.process.send_signal, signal.SIGCONT)
        time.sleep(10)  # the local profile allows a penalty of 6 s
        self.assertNotIn("n2", self.call("members", "--state", "dead").stdout)


if __name__ == "__main__":
    main()
