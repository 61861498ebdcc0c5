#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A cluster with data is upgraded from the real peerkit-node of release 0.4, live and after a full stop, and rolled back.
"""Needs PEERKIT_EXAMPLES_DIR, and builds the old daemon in release_0_4/ of PEERKIT_BUILD_DIR if PEERKIT_FULL=1."""
import collections
import concurrent.futures
import functools
import http.client
import itertools
import json
import os
import random
import subprocess
import threading
import urllib.request

from map_operations import KEYS, OperationsCase
from replaced_nodes import INSIDE, PATIENCE, PROGRAM, Node, main
from two_releases import OLD, build_release


class Upgrade(OperationsCase):
    def start_old(self, stored, count=4):
        for number in range(count):
            node = Node(self.scratch, number)
            node.command[0] = OLD
            node.command += ["--map", "flags,sessions=2"]
            node.command += ["--state-dir", self.scratch / f"state{number}of{count}"] if stored else []
            self.nodes.append(node)
            node.start()
            self.addCleanup(node.kill)
            self.until(node.alive, "it runs")
        self.settle(*range(count))

    def upgrade_in_turn(self, stored):
        for count in 2, 5:
            self.start_old(stored, count)
            self.roll_out()
            while self.nodes:
                self.nodes.pop().kill()

    def test_a_backup_works_during_the_upgrade(self):
        self.start_old(stored=False)
        self.nodes[0].command[0] = PROGRAM
        self.restart(0)
        self.settle(*range(4))
        self.assertIn("0 keys", self.call("backup", "sessions", self.scratch / "backup"))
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

    def write(self, name, node):
        """Adds, overwrites and erases keys, with TTLs, and increments a counter. Every write must be acknowledged."""
        values, step = self.acknowledged[name], f"step{self.increments[name]}"
        erased = sorted(values)[::10]
        changes = {f"{step}-{key}": step for key in KEYS[:20]} | dict.fromkeys(KEYS[:20], step)
        for key in erased:
            self.assertEqual(self.request("DELETE", f"/maps/{name}/{key}", node=node)[0], 200)
            del values[key]
        for key, value in changes.items():
            self.assertEqual(self.request("PUT", f"/maps/{name}/{key}?ttl=3600", value.encode(), node=node)[0], 200)
        values.update(changes)
        self.assertEqual(self.request("POST", f"/counters/{name}/writes", node=node)[0], 200)
        self.increments[name] += 1

    def check_acknowledged(self):
        for node, (name, values) in itertools.product(range(len(self.nodes)), self.acknowledged.items()):
            listing, counter, expiry = (
                json.loads(self.request("GET", path, node=node)[1])
                for path in (f"/maps/{name}?limit=1000", f"/counters/{name}/writes", f"/ttl/{name}/k0"))
            self.assertEqual({item["key"]: item["value"] for item in listing["values"]}, values, name)
            self.assertEqual(counter["count"], self.increments[name], name)
            self.assertGreater(expiry["ttl"], 0, name)
            self.assertEqual(self.maps(node)[name].get("replication", {}).get("lost", 0), 0, name)

    def roll_to(self, program, version):
        for number, node in enumerate(self.nodes):
            for name in self.acknowledged:
                self.write(name, number)
            self.assertEqual(self.stop(number), 0, node.log.read_text())
            for name in "flags", "sessions":
                self.write(name, number - 1)
            node.command[0] = program
            node.start()
            self.wait_for_maps()
            self.check_acknowledged()
        members = json.loads(self.request("GET", "/members")[1])["members"]
        self.assertEqual({member["version"] for member in members}, {version})

    def test_a_rolling_restart_returns_to_the_old_release_with_every_acknowledged_write(self):
        current = subprocess.run([PROGRAM, "--version"], capture_output=True, text=True, check=True).stdout.strip()
        # With --map-keep-on-stop, it can get a node's share of `single` only from the file that this release wrote.
        for mode in "memory", "handoff", "keep":
            with self.subTest(mode):
                self.acknowledged = {name: {} for name in ("flags", "sessions", "single")}
                self.increments = collections.Counter()
                for number in range(4):
                    node = Node(self.scratch, number)
                    node.command[0] = OLD
                    node.command += ["--map", "flags,sessions=3,single=1"]
                    node.command += ["--state-dir", self.scratch / f"{mode}{number}"] if mode != "memory" else []
                    node.command += ["--map-keep-on-stop"] if mode == "keep" else []
                    self.launch(node)
                self.wait_for_maps()
                self.roll_to(PROGRAM, current)
                self.roll_to(OLD, "peerkit-node 0.4.0")
                self.assertEqual(list(self.scratch.rglob("*quarantined*")), [])
            while self.nodes:
                self.nodes.pop().kill()

    def try_request(self, method, path, body, node):
        """Returns no status if the node is restarting."""
        try:
            return self.request(method, path, body, node=node)
        except (OSError, http.client.HTTPException):
            return None, b""

    def keep_writing(self, name, client, has_ended):
        """Writes new keys through random nodes, and returns the acknowledged ones. Each holds its own name."""
        rng, acknowledged = random.Random(client), []
        for number in itertools.count():
            if has_ended.wait(0.002):
                return acknowledged
            key = f"{client}-{number}"
            if self.try_request("PUT", f"/maps/{name}/{key}", key.encode(), rng.randrange(4))[0] == 200:
                acknowledged.append(key)
            if name == "sessions" and acknowledged:  # a read of a replicated map may be stale
                key = rng.choice(acknowledged)
                response = self.try_request("GET", f"/maps/{name}/{key}", None, rng.randrange(4))
                self.assertTrue(response == (200, key.encode()) or response[0] in (None, 503), (key, response))

    def test_the_upgrade_notes_lose_no_write_of_clients_that_never_pause(self):
        self.start_old(stored=True)
        self.wait_for_maps()
        has_ended = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            writers = [(name, pool.submit(self.keep_writing, name, client, has_ended))
                       for client, name in enumerate(["flags", "sessions"] * 2)]
            try:
                for node in self.nodes:
                    subprocess.run([PROGRAM, *map(str, node.command[1:]), "--check"], capture_output=True, check=True)
                for program, (number, node) in itertools.product((PROGRAM, OLD), enumerate(self.nodes)):
                    node.command[0] = program
                    self.restart(number)
                    self.wait_for_maps()
            finally:
                has_ended.set()
        for (name, writer), node in itertools.product(writers, range(4)):
            expected = {(key, key) for key in writer.result()}
            self.assertGreater(len(expected), 100)
            self.until(lambda name=name, node=node, expected=expected: expected <= self.items(name, node),
                       f"node {node} has every acknowledged key of {name}")

    def items(self, name, node):
        listing = json.loads(self.request("GET", f"/maps/{name}?limit=1000000", node=node)[1])
        return {(item["key"], item["value"]) for item in listing["values"]}

    def test_the_upgrade_steps_can_be_taken_beforehand(self):
        steps = ["--store", "memory", "--map-fail-on-loss", "--api-bind", "127.0.0.1", "--strict"]
        for number in range(3):
            node = Node(self.scratch, number)
            node.command[0] = OLD
            node.command += ["--map", "flags,sessions=2", *steps]
            self.launch(node)
        self.wait_for_maps()
        self.fill("sessions")
        for number, node in enumerate(self.nodes):
            node.command[0] = PROGRAM
            self.restart(number)
            self.wait_for_maps()
            for other in range(3):
                self.assertEqual(self.keys("sessions", other), set(KEYS))
                self.assertIn(b'options_differ{map="sessions"} 0', self.request("GET", "/metrics", node=other)[1])

    def test_one_upgraded_node_keeps_lost_keys_from_reading_as_missing(self):
        for number in range(3):
            node = Node(self.scratch, number)
            node.command[0] = OLD if number else PROGRAM
            node.command += ["--map", "sessions=1"]
            self.launch(node)
        self.wait_for_maps()
        self.fill("sessions")
        self.nodes[2].kill()
        self.until(lambda: all(self.maps(node)["sessions"]["holders"] == 2 for node in (0, 1)), "the replica is dead")
        for node in 0, 1:
            with concurrent.futures.ThreadPoolExecutor(len(KEYS)) as pool:
                reads = pool.map(lambda key, node=node: self.request("GET", f"/maps/sessions/{key}", node=node)[0], KEYS)
                self.assertEqual(set(reads), {200, 503})
        self.call("accept-loss", "sessions")
        self.until(lambda: self.request("GET", "/maps/sessions", node=1)[0] == 200, "the map continues")


if __name__ == "__main__":
    if INSIDE not in os.environ and PROGRAM.exists():
        build_release()
    main()
