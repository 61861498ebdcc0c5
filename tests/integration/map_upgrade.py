#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A cluster with data is upgraded from the real peerkit-node of release 0.2, one node at a time.
"""Needs PEERKIT_EXAMPLES_DIR, and builds the old daemon in release_0_2/ of PEERKIT_BUILD_DIR if PEERKIT_FULL=1."""
import concurrent.futures
import functools
import itertools
import json
import os
import urllib.request

from harness import skipping
from map_operations import KEYS, OperationsCase
from replaced_nodes import INSIDE, PATIENCE, PROGRAM, Node, main
from two_releases import BUILD, build_release

OLD = BUILD.parent / "release_0_2/peerkit-node"


class Upgrade(OperationsCase):
    def start_old(self, stored):
        for number in range(4):
            node = Node(self.scratch, number)
            node.command[0] = OLD
            node.command += ["--map", "flags,sessions=2"]
            node.command += ["--state-dir", self.scratch / f"state{number}"] if stored else []
            self.nodes.append(node)
            node.start()
            self.addCleanup(node.kill)
            self.until(node.alive, "it runs")
        self.settle(*range(4))

    def upgrade_in_turn(self, stored):
        self.start_old(stored)
        written = set()
        for number in range(4):
            keys = [f"{number}{key}" for key in KEYS]
            self.fill("flags", keys=keys)
            self.fill("sessions", keys=keys)
            written.update(keys)
            self.nodes[number].command[0] = PROGRAM
            self.restart(number)
            self.settle(*range(4))  # the old nodes do not report their rebalancing to the new ones
            for node in range(4):
                self.assertEqual([self.keys("flags", node), self.keys("sessions", node)], [written] * 2)
        self.assertEqual([self.maps(node)["sessions"]["replication"]["lost"] for node in range(4)], [0] * 4)

    def test_a_backup_asks_for_the_upgrade_to_finish(self):
        self.start_old(stored=False)
        self.nodes[0].command[0] = PROGRAM
        self.restart(0)
        self.assertIn("upgrade it first", self.call("backup", "sessions", self.scratch / "backup", status=1))
        self.assertIn("0 keys", self.call("backup", "flags", self.scratch / "backup"))

    def test_old_and_new_nodes_exchange_topics_in_order(self):
        self.start_old(stored=False)
        for number in 0, 1:
            self.nodes[number].command[0] = PROGRAM
            self.restart(number)
        self.settle(*range(4))
        payloads = [f"{number} " + "x" * (number * 997 % 30_000) for number in range(300)]

        def receive(node, topic, subscribed):
            with urllib.request.urlopen(f"http://127.0.0.1:{node.api}/topics?prefix={topic}", timeout=PATIENCE) as lines:
                messages = (json.loads(line)["payload"] for line in lines if line.strip())
                subscribed.append(next(messages))
                return list(itertools.islice(filter("ping".__ne__, messages), len(payloads)))

        for publisher in 0, 3:
            topic, subscribed = f"from{publisher}", []
            publish = functools.partial(self.request, "POST", f"/topics/{topic}", node=publisher)
            with concurrent.futures.ThreadPoolExecutor(4) as pool:
                readers = [pool.submit(receive, node, topic, subscribed) for node in self.nodes]
                self.until(lambda publish=publish, ready=subscribed: publish(b"ping") and len(ready) == 4, "all subscribe")
                self.assertEqual({publish(payload.encode())[0] for payload in payloads}, {200})
                self.assertEqual([reader.result(PATIENCE) == payloads for reader in readers], [True] * 4)

    def test_in_memory(self):
        self.upgrade_in_turn(stored=False)

    def test_with_directories(self):
        self.upgrade_in_turn(stored=True)

    def test_files_of_crashed_old_nodes_open_whole(self):
        self.start_old(stored=True)
        self.fill("sessions")
        for node in self.nodes:
            node.kill()
            node.command[0] = PROGRAM
        for node in self.nodes:
            node.start()
            self.until(node.alive, "it runs")
        self.settle(*range(4))
        self.assertEqual(self.keys("sessions"), set(KEYS))


if __name__ == "__main__":
    if INSIDE not in os.environ and PROGRAM.exists() and not OLD.exists():
        if os.environ.get("PEERKIT_FULL") != "1":
            skipping.skip(f"{OLD} was not built: set PEERKIT_FULL=1")
        build_release("202b56ec", OLD.parent)
    main()
