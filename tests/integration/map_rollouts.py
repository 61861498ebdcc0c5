#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Five loaded daemons go through 20 rollouts, scaling from 5 to 8 to 3, and a restore.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built.

Each key has one writer, which stores increasing versions. A read must therefore return a version between the last one
acknowledged before it began and the last one sent before it ended. No call may fail."""
import collections
import concurrent.futures
import contextlib
import http.client
import json
import os
import random
import threading
import time

from map_operations import OperationsCase
from porcupine import link
from replaced_nodes import INSIDE, main

KEYS = int(os.environ.get("PEERKIT_ROLLOUT_KEYS", "100000"))
ROLLOUTS = int(os.environ.get("PEERKIT_ROLLOUTS", "20"))
FLAGS = ("--map", "sessions=2")
CLIENTS = 4


class Balancer:
    """Sends each call to a random node in its pool, and lets a node's calls finish before it is taken out."""

    def __init__(self):
        self.changed = threading.Condition()
        self.pool, self.in_flight, self.idle = set(), collections.Counter(), collections.defaultdict(list)

    def add(self, port):
        with self.changed:
            self.pool.add(port)

    def remove(self, port):
        with self.changed:
            self.pool.remove(port)
            self.changed.wait_for(lambda: self.in_flight[port] == 0)
            for connection in self.idle.pop(port, []):
                connection.close()

    def call(self, method, path, body=None):
        with self.changed:
            port = random.choice(sorted(self.pool))
            self.in_flight[port] += 1
            idle = self.idle[port]
            connection = idle.pop(0) if idle else http.client.HTTPConnection("127.0.0.1", port, timeout=30)
        try:
            connection.request(method, "/maps/sessions" + path, body)
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            with self.changed:
                idle.append(connection)
                self.in_flight[port] -= 1
                self.changed.notify_all()


class Rollouts(OperationsCase):
    key_count, rollouts, loaders = KEYS, ROLLOUTS, CLIENTS

    def setUp(self):
        super().setUp()
        self.balancer = Balancer()
        self.sent, self.acknowledged = [0] * self.key_count, [0] * self.key_count
        self.anomalies, self.calls = [], [0] * CLIENTS

    def write(self, key):
        self.sent[key] += 1
        status, body = self.balancer.call("PUT", f"/k{key}", f"{self.sent[key]:0100}")
        if status == 200:
            self.acknowledged[key] = self.sent[key]
        else:
            self.anomalies.append(f"writing k{key}: {status} {body}")

    def read(self, key):
        oldest = self.acknowledged[key]
        status, body = self.balancer.call("GET", f"/k{key}")
        if status != 200 or not oldest <= int(body) <= self.sent[key]:
            self.anomalies.append(f"reading k{key} at version {oldest}: {status} {body}")

    @contextlib.contextmanager
    def load(self):
        stopped = threading.Event()

        def run(client):
            while not stopped.wait(0.01):
                key = random.randrange(client, self.key_count, CLIENTS)
                self.write(key)
                self.read(key)
                self.read(random.randrange(self.key_count))
                self.calls[client] += 3

        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            clients = [pool.submit(run, client) for client in range(CLIENTS)]
            try:
                yield
            finally:
                stopped.set()
            for client in clients:
                client.result()

    def check_all(self, oldest, newest):
        versions, after = {}, ""
        while page := json.loads(self.balancer.call("GET", f"?limit=1000{after}")[1])["values"]:
            versions.update((item["key"], int(item["value"])) for item in page)
            after = f"&after={page[-1]['key']}"
        self.assertEqual(len(versions), self.key_count)
        self.assertEqual([key for key in range(self.key_count) if not oldest[key] <= versions[f"k{key}"] <= newest[key]], [])

    def join(self, *numbers):
        for number in numbers:
            self.start(number, *FLAGS)
        for number in numbers:
            self.until(lambda number=number: self.is_ready(number), "a new node is ready")
            self.balancer.add(self.nodes[number].api)

    def test_no_call_fails_and_no_read_is_stale(self):
        self.join(*range(5))
        with concurrent.futures.ThreadPoolExecutor(self.loaders) as pool:
            list(pool.map(self.write, range(self.key_count)))
        for node in self.nodes:  # close the loaders' connections before the node times them out
            self.balancer.remove(node.api)
            self.balancer.add(node.api)
        backup = self.scratch / "backup"
        with self.load():
            for rollout in range(self.rollouts):
                began = time.monotonic()
                for number in range(5):
                    self.balancer.remove(self.nodes[number].api)
                    self.restart(number)
                    self.assertNotIn("has lost", self.nodes[number].log.read_text())
                    self.balancer.add(self.nodes[number].api)
                print(f"rollout {rollout + 1}: {time.monotonic() - began:.0f} s", flush=True)
                self.assertEqual(self.anomalies, [])
            self.join(5, 6, 7)

            before_backup = list(self.acknowledged)
            with concurrent.futures.ThreadPoolExecutor(6) as pool:
                backing_up = pool.submit(self.call, "backup", "sessions", backup)
                list(pool.map(lambda number: self.call("drain", node=number), range(3, 8)))
                backing_up.result()
            after_backup = list(self.sent)
            for number in range(3, 8):
                self.balancer.remove(self.nodes[number].api)
                self.assertEqual(self.stop(number), 0)
        print(f"{sum(self.calls)} calls under load")
        self.assertEqual(self.anomalies, [])
        self.check_all(self.acknowledged, self.sent)

        for node in self.nodes[:3]:
            self.balancer.remove(node.api)
            node.kill()
        self.nodes.clear()
        self.join(*range(4))
        self.call("restore", "sessions", backup)
        self.check_all(before_backup, after_backup)
        for node in self.nodes:
            self.balancer.remove(node.api)


class DistantRollouts(Rollouts):
    """The same at 100 ms RTT, and at a tenth of the size."""

    key_count, rollouts, loaders = KEYS // 10, max(ROLLOUTS // 10, 1), 64

    def setUp(self):
        if INSIDE not in os.environ or not os.access(link.DEVICE, os.R_OK | os.W_OK):
            self.skipTest(f"this needs a network namespace and {link.DEVICE}")
        self.addCleanup(link.Link(rtt_seconds=0.1).close)
        super().setUp()

    def start(self, number, *flags):
        return self.start_at(number, link.LOCAL, link.REMOTE, *flags)


if __name__ == "__main__":
    main()
