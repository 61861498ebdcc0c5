#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Listings, watches and subscriptions with large maps and slow clients.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built. PEERKIT_FULL=1
adds a million keys under a memory limit, and a rollout at 100 ms RTT."""
import concurrent.futures
import http.client
import itertools
import json
import os
import pathlib
import resource
import socket
import time

from harness.api_case import ApiCase
from porcupine import link
from replaced_nodes import INSIDE, main

MARKER = {"synced": True}


def until_marker(lines):
    return itertools.takewhile(lambda line: line != MARKER, lines)


class Maps:
    """The same cases for both kinds of map."""

    def start_map(self, nodes=1):
        for number in range(nodes):
            self.start_at(number, "127.0.0.1", "127.0.0.1", "--store", "memory", "--new-cluster", "--map", self.flag)
        self.settle(*range(nodes))

    def fill(self, count, value):
        keys = [f"{number:07}" for number in range(count)]
        self.send_all("PUT", [f"/maps/m/{key}" for key in keys], value)
        return keys

    def limit_memory(self, spare_mib):
        process = pathlib.Path(f"/proc/{self.nodes[0].process.pid}")
        if "libasan" in (process / "maps").read_text():
            return  # its quarantine keeps freed memory
        limit = (int((process / "status").read_text().split("VmData:")[1].split()[0]) << 10) + (spare_mib << 20)
        resource.prlimit(self.nodes[0].process.pid, resource.RLIMIT_DATA, (limit, limit))

    def test_responses_can_be_larger_than_the_free_memory(self):
        self.start_map()
        keys = self.fill(100, bytes(60_000))  # 36 MB as JSON
        self.limit_memory(16)
        waiting = self.stream("GET", "/maps/m?watch=yes&snapshot=yes")
        self.assertEqual([entry["key"] for entry in self.api("GET", "/maps/m?limit=99")["values"]], keys[:99])
        self.assertEqual([line["key"] for line in until_marker(waiting)], keys)

    def test_a_watcher_that_pauses_during_writes_ends_with_the_current_state(self):
        self.start_map(2)
        keys = self.fill(2_000, b"o" * 2_000)
        lines = self.stream("GET", "/maps/m?watch=yes&snapshot=yes")
        self.send_all("PUT", [f"/maps/m/{key}" for key in keys[::4]], b"new")
        self.send_all("DELETE", [f"/maps/m/{key}" for key in keys[1::4]], b"")
        time.sleep(6)  # longer than the timeout for ordinary responses
        expected = {key: ("new", None, "o" * 2_000, "o" * 2_000)[index % 4] for index, key in enumerate(keys)}
        state = dict.fromkeys(keys) | {line["key"]: line.get("value") for line in until_marker(lines)}
        self.assertTrue(all(state[key] for key in keys[2::4]), "the marker follows all existing keys")
        while state != expected:
            line = next(lines)
            state[line["key"]] = line.get("value")

    def test_a_client_that_half_closes_like_socat_gets_the_whole_listing(self):
        self.start_map()
        self.fill(20, b"v" * 60_000)
        with socket.create_connection(("127.0.0.1", self.nodes[0].api)) as client, client.makefile("rb") as response:
            client.sendall(b"GET /maps/m HTTP/1.0\r\nHost: localhost\r\n\r\n")
            client.shutdown(socket.SHUT_WR)
            self.assertEqual(len(json.loads(response.read().partition(b"\r\n\r\n")[2])["values"]), 20)

    def test_an_empty_snapshot_is_just_the_marker(self):
        self.start(0, "--store", "memory", "--new-cluster", "--map", self.flag)
        self.assertEqual(next(self.stream("GET", "/maps/m?watch=yes&snapshot=yes")), MARKER)

    def test_a_listing_that_is_cut_off_does_not_look_complete(self):
        self.start_map()
        self.fill(100, bytes(60_000))
        response = self.open("GET", "/maps/m")
        self.nodes[0].process.terminate()
        self.nodes[0].process.wait()
        self.assertRaises((http.client.IncompleteRead, ConnectionError), response.read)

    if os.environ.get("PEERKIT_FULL") == "1":

        def test_a_snapshot_is_complete_during_a_rollout_at_100_ms_rtt(self):
            if INSIDE not in os.environ or not os.access(link.DEVICE, os.R_OK | os.W_OK):
                self.skipTest(f"this needs a network namespace and {link.DEVICE}")
            self.addCleanup(link.Link(rtt_seconds=0.1).close)
            self.start_at(0, link.LOCAL, link.REMOTE, "--store", "memory", "--new-cluster", "--map", self.flag)
            self.nodes[0].command.remove("--new-cluster")
            keys = self.fill(20_000, b"v" * 100)
            for number in (1, 2):
                self.start_at(number, link.LOCAL, link.REMOTE, "--store", "memory", "--map", self.flag)
            lines = self.stream("GET", "/maps/m?watch=yes&snapshot=yes", node=2)
            for node in self.nodes[:2]:
                self.settle(0, 1, 2)
                node.process.terminate()
                self.assertEqual(node.process.wait(), 0)
                node.start()
                self.until(node.alive)
            self.assertTrue(sorted(line["key"] for line in until_marker(lines)) == keys)
            self.settle(0, 1, 2)
            self.assertTrue(self.call("list", "m", node=1).split() == keys)

        def test_a_million_keys_are_listed_and_watched_under_a_memory_limit(self):
            self.start_map()
            keys = self.fill(1_000_000, b"v" * 100)
            self.limit_memory(16 + self.watcher_mib)
            self.assertTrue([entry["key"] for entry in json.load(self.open("GET", "/maps/m?limit=2000000"))["values"]] == keys)
            self.assertTrue([line["key"] for line in until_marker(self.stream("GET", "/maps/m?watch=yes&snapshot=yes"))] == keys)


class Partitioned(Maps, ApiCase):
    flag, watcher_mib = "m=1", 100  # its watchers remember each key

    def test_a_listing_is_cut_off_when_a_partition_becomes_unavailable(self):
        for number in range(2):
            self.start_at(number, "127.0.0.1", "127.0.0.1", "--store", "memory", "--map", self.flag, "--map-fail-on-loss")
        self.settle(0, 1)
        self.fill(100, bytes(60_000))
        response = self.open("GET", "/maps/m")
        self.nodes[1].kill()
        self.assertRaises(http.client.IncompleteRead, response.read)


class Replicated(Maps, ApiCase):
    flag, watcher_mib = "m", 0

    def test_only_a_snapshot_has_the_existing_keys_and_counters(self):
        self.start_map()
        self.send_all("POST", [f"/counters/m/{name}" for name in ("a", "a", "ab", "b", "a-gone")], b"")
        self.api("DELETE", "/counters/m/a-gone")
        self.api("PUT", "/maps/m/a", "old")
        self.assertEqual(list(until_marker(self.stream("GET", "/maps/m?watch=yes&snapshot=yes&prefix=a"))),
                         [{"key": "a", "value": "old"}, {"key": "a", "count": 2}, {"key": "ab", "count": 1}])
        changes = self.stream("GET", "/maps/m?watch=yes")
        self.api("PUT", "/maps/m/z", "new")
        self.assertEqual(next(changes), {"key": "z", "value": "new"})

    def test_watchers_are_disconnected_when_their_queues_exceed_the_budget(self):
        self.start_map()
        stalled = [self.open("GET", "/maps/m?watch=yes") for _ in range(20)]
        bystander = self.stream("GET", "/maps/m?watch=yes&prefix=z")
        self.send_all("PUT", [f"/maps/m/{number:01000}" for number in range(3_000)] + ["/maps/m/z"], b"")
        self.assertEqual(next(bystander)["key"], "z")

        def is_complete(response):
            try:
                return any(b'"z"' in line for line in response)
            except http.client.IncompleteRead:
                return False

        self.assertEqual({is_complete(response) for response in stalled}, {True, False})


class Topics(ApiCase):
    def setUp(self):
        super().setUp()
        self.start(0)
        self.pool = concurrent.futures.ThreadPoolExecutor()
        self.addCleanup(self.pool.shutdown, wait=False)
        self.topics = [f"t/{number}" for number in range(300)]

    def publish(self):
        return self.pool.submit(self.send_all, "POST", [f"/topics/{topic}" for topic in self.topics], b"x" * 50_000)

    def test_a_slow_subscriber_slows_the_publisher_and_loses_nothing(self):
        lines = self.stream("GET", "/topics")
        published = self.publish()
        for topic in self.topics:
            self.assertEqual(next(lines).get("topic"), topic)
            time.sleep(0.02)
        published.result()

    def test_a_subscriber_that_pauses_loses_nothing(self):
        lines = self.stream("GET", "/topics?prefix=t/")
        published = self.publish()
        time.sleep(3.5)
        self.assertEqual([next(lines).get("topic") for _ in self.topics], self.topics)
        published.result()
        stats, = self.api("GET", "/topic-stats")["prefixes"]
        self.assertEqual([stats[name] for name in ("prefix", "subscribers", "published", "received", "lost")], ["t/", 1, 300, 300, 0])


if __name__ == "__main__":
    main()
