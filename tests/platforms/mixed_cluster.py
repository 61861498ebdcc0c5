#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Programs of several platforms form one cluster.
"""usage: mixed_cluster.py PLATFORM...    in with_wine.sh or own_loopback.sh; see programs.py for its variables"""
import secrets
import sys
import unittest
import urllib.request

from programs import PlatformCase, get

PLATFORMS = ["native", *sys.argv[1:]]
COMPLETE = [one for one in PLATFORMS if one != "s390x"]  # that one has only hello and cache
PEERS = "127.0.0.1:9000"


def alive(api_port):
    return sum(one["state"] == "alive" for one in (get(api_port, "/members") or {"members": []})["members"])


class MixedCluster(PlatformCase):
    def setUp(self):
        super().setUp()
        self.call("native", "peerkit-node", "psk", self.key)


class Nodes(MixedCluster):
    def test_hello_and_the_node_of_each_platform_see_all_others_and_hello_notices_a_crash(self):
        for number, one in enumerate(COMPLETE):
            self.start(one, "peerkit-node", *self.node_flags(number), "--peers", PEERS)
        members = [self.start(one, "hello", self.key, 9010 + i, PEERS) for i, one in enumerate(PLATFORMS)]
        everybody = len(COMPLETE) + len(PLATFORMS)
        for member in members:
            self.until(lambda m=member: f": {everybody} alive" in m.said(), "each hello sees all")
        for number in range(len(COMPLETE)):
            self.until(lambda n=number: alive(9100 + n) == everybody, "each peerkit-node sees all")
        members.pop().kill()
        for member in members:
            self.until(lambda m=member: "\ndead " in m.said(), "each notices the crash")

    def test_nodes_find_each_other_by_multicast(self):
        able = [one for one in COMPLETE if one != "arm64"]  # QEMU 7.2 does not pass IP_MULTICAST_IF on
        for number, one in enumerate(able):
            self.start(one, "peerkit-node", *self.node_flags(number), "--discover", "mdns")
        for number in range(len(able)):
            self.until(lambda n=number: alive(9100 + n) == len(able), "each sees the others")


class Examples(MixedCluster):
    def test_a_value_that_one_platform_stores_is_read_on_the_others(self):
        caches = [self.start(one, "cache", self.key, 9000 + i, PEERS) for i, one in enumerate(PLATFORMS)]

        def ask(cache, line):
            before = cache.said().count("\n")
            cache.stdin.write(line.encode() + b"\n")
            self.until(lambda: cache.said().count("\n") > before, "an answer")
            return cache.said().splitlines()[-1]

        def shares_a_value(writer):
            key = secrets.token_hex(8)
            return ask(writer, f"set {key} x") == "ok" and all(ask(one, f"get {key}") == "x" for one in caches)

        # The program does not print its members. With many keys, each member is the owner of some.
        self.until(lambda: all(map(shares_a_value, caches * 20)), "all share their values")
        # The largest needs a connection.
        for size in (1, 900, 50_000):
            for i, cache in enumerate(caches):
                value = f"{i}\u00e4" + "v" * size
                self.assertEqual(ask(cache, f"set key{i}-{size} {value}"), "ok")
                self.assertEqual([ask(one, f"get key{i}-{size}") for one in caches], [value] * len(caches))

    def test_players_of_all_platforms_meet_in_one_room(self):
        players = [self.start(one, "lobby", self.key, 9000 + i, PEERS, one) for i, one in enumerate(COMPLETE)]
        for player in players:
            player.stdin.write(b"blue\n")
        for player in players:
            self.until(lambda p=player: any(set(COMPLETE) <= set(line.split()) for line in p.said().splitlines()), "all in a room")

    def test_each_platform_does_a_job_for_the_next(self):
        for i, (worker, client) in enumerate(zip(COMPLETE, COMPLETE[1:] + COMPLETE[:1], strict=True)):
            self.start(worker, "job_queue", self.key, 9000 + i, "", "work")
            jobs = self.start(client, "job_queue", self.key, 9010 + i, f"127.0.0.1:{9000 + i}")
            jobs.stdin.write(b"1000\n")
            jobs.stdin.close()
            self.until(lambda j=jobs: "1000: 168" in j.said(), f"{worker} has done the job of {client}")

    def test_the_rate_limiters_of_all_platforms_refuse_a_key_that_is_used_too_often(self):
        def take(port):
            try:
                return urllib.request.urlopen(f"http://127.0.0.1:{port}/take?key={port}", timeout=10).status
            except OSError as failure:
                return getattr(failure, "code", None)

        for i, one in enumerate(COMPLETE):
            self.start(one, "rate_limiter", self.key, 9000 + i, PEERS, 9100 + i)
        for i, one in enumerate(COMPLETE):
            for status in (200, 429):
                self.until(lambda p=9100 + i, s=status: any(take(p) == s for _ in range(30)), f"the limiter of {one} answers {status}")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
