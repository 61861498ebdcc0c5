#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Programs of several platforms form one cluster.
"""usage: mixed_cluster.py PLATFORM...    in with_wine.sh; see programs.py for its variables"""
import sys
import time
import unittest
import urllib.request

from programs import PlatformCase, states

PLATFORMS = ["native", *sys.argv[1:]]
PEERS = "127.0.0.1:9000"


class MixedCluster(PlatformCase):
    def setUp(self):
        super().setUp()
        self.call("native", "peerkit-node", "psk", self.key)

    def test_hello_of_each_platform_sees_all_others_and_notices_a_crash(self):
        self.start("native", "peerkit-node", *self.node_flags(0))
        key = self.key.read_text().split()[-1]
        members = [self.start(one, "hello", key, 9001 + i, PEERS) for i, one in enumerate(PLATFORMS)]
        for member in members:
            self.until(lambda m=member: f": {len(members) + 1} alive" in m.said(), "each sees all")
        members.pop().kill()
        for member in members:
            self.until(lambda m=member: "\ndead " in m.said(), "each notices the crash")

    def test_a_value_that_one_platform_stores_is_read_on_the_others(self):
        caches = [self.start(one, "cache", self.key, 9000 + i, PEERS) for i, one in enumerate(PLATFORMS)]

        def ask(cache, line):
            before = cache.said().count("\n")
            cache.stdin.write(line.encode() + b"\n")
            self.until(lambda: cache.said().count("\n") > before, "an answer")
            return cache.said().splitlines()[-1]

        for cache in caches:
            self.until(lambda c=cache: ask(caches[0], "set probe x") == "ok" and ask(c, "get probe") == "x", "joined")
        time.sleep(2)
        # The largest needs a connection.
        for size in (1, 900, 50_000):
            for i, cache in enumerate(caches):
                value = f"{i}\u00e4" + "v" * size
                self.assertEqual(ask(cache, f"set key{i}-{size} {value}"), "ok")
                self.assertEqual([ask(one, f"get key{i}-{size}") for one in caches], [value] * len(caches))

    @unittest.skipUnless("windows" in PLATFORMS, "only Windows has all examples")
    def test_the_other_examples_work_between_linux_and_windows(self):
        players = [self.start(one, "lobby", self.key, 9000 + i, PEERS, one) for i, one in enumerate(("native", "windows"))]
        for player in players:
            player.stdin.write(b"blue\n")
        for player in players:
            self.until(lambda p=player: any(len(line.split()) == 3 for line in p.said().splitlines()), "both in a room")

        self.start("windows", "job_queue", self.key, 9010, "", "work")
        jobs = self.start("native", "job_queue", self.key, 9011, "127.0.0.1:9010")
        jobs.stdin.write(b"1000\n")
        jobs.stdin.close()
        self.until(lambda: "1000: 168" in jobs.said(), "the job is done")

        def take(port):
            try:
                return urllib.request.urlopen(f"http://127.0.0.1:{port}/take?key=a", timeout=10).status
            except OSError as failure:
                return getattr(failure, "code", None)

        for i, one in enumerate(("native", "windows")):
            self.start(one, "rate_limiter", self.key, 9020 + i, "127.0.0.1:9020", 9120 + i)
        for status in (200, 429):
            self.until(lambda s=status: take(9121) == s, f"the limiter answers {status}")

    @unittest.skipUnless("windows" in PLATFORMS, "only Windows has peerkit-node")
    def test_nodes_of_linux_and_windows_find_each_other_by_multicast(self):
        for number, one in enumerate(("native", "windows")):
            self.start(one, "peerkit-node", *self.node_flags(number), "--discover", "mdns")
        for port in (9100, 9101):
            self.until(lambda p=port: states(p) == {"n0": "alive", "n1": "alive"}, "each sees the other")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
