#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Nodes that are killed and started again at the same ports without their keys: only the last ones are members.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built. Runs in a network
namespace of its own where it may make one."""
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from harness import skipping
from harness.storage import with_storage

PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")) / "peerkit-node"
INSIDE = "PEERKIT_REPLACED_INSIDE"
PATIENCE = 60  # seconds, for the slowest of sanitizers
COUNT = 16
BASE = 9000 if INSIDE in os.environ else 20000 + os.getpid() % 500 * 40


class Node:
    """A process at port BASE + number. It has no state directory, so it makes a new key at every start."""

    def __init__(self, scratch, number, name=None):
        self.number, self.log = number, scratch / f"n{number}.log"
        self.process, self.id, self.former = None, None, []
        self.api = BASE + COUNT + number
        self.command = [PROGRAM, "--bind", "127.0.0.1", "--port", BASE + number, "--api-port", self.api]
        self.command += ["--name", name or f"n{number}", "--profile", "local", "--network-key-file", scratch / "net.psk"]
        self.command += ["--peers", ",".join(f"127.0.0.1:{BASE + seed}" for seed in range(3))]

    def start(self):
        clean = {name: value for name, value in os.environ.items() if not name.startswith(("PEERKIT_", "TS_"))}
        with self.log.open("w") as log:
            command = with_storage(self.command)
            self.process = subprocess.Popen(command, env=clean, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.id = None

    def kill(self):
        self.process.kill()
        self.process.wait(timeout=PATIENCE)
        self.former.append(self.id)

    def listens(self):
        said = re.search(r"node \S+ ([0-9a-f]{64}) listens on", self.log.read_text())
        self.id = said and said[1]
        return self.id is not None

    def alive(self):
        """The ids of all members that this node sees alive, itself included."""
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.api}/members", timeout=10) as got:
                return {m["id"] for m in json.load(got)["members"] if m["state"] == "alive"}
        except (urllib.error.URLError, ConnectionError):
            return set()


class ReplacedNodes(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        where = pathlib.Path(scratch.name)
        subprocess.run([PROGRAM, "psk", where / "net.psk"], check=True, capture_output=True, timeout=PATIENCE)
        self.nodes = [Node(where, number) for number in range(COUNT)]
        for node in self.nodes:
            node.start()
            self.addCleanup(node.kill)
        self.meet()

    def until(self, condition, what):
        deadline = time.monotonic() + PATIENCE
        while not condition():
            if time.monotonic() > deadline:
                seen = "\n".join(f"n{n.number} sees {len(n.alive())} alive" for n in self.nodes)
                self.fail(f"not so in {PATIENCE} s: {what}\n{seen}\n{self.nodes[0].log.read_text()}")
            time.sleep(0.1)

    def running(self):
        return {node.id for node in self.nodes}

    def meet(self):
        self.until(lambda: all(n.listens() for n in self.nodes), "all nodes listen")
        self.until(lambda: all(self.running() <= n.alive() for n in self.nodes), "all nodes see all that run")

    def test_sixteen_nodes_that_are_replaced_three_times_leave_sixteen_alive(self):
        for at_once in (COUNT, COUNT // 2, 1):  # all, in halves, one after the other
            for first in range(0, COUNT, at_once):
                batch = self.nodes[first : first + at_once]
                for node in batch:
                    node.kill()
                for node in batch:
                    node.start()
                self.meet()  # before the next ones go: those that stay have to remember the former nodes
        self.assertEqual(len({i for n in self.nodes for i in n.former} | self.running()), 4 * COUNT, "every key is new")
        self.until(lambda: all(n.alive() == self.running() for n in self.nodes), "only the nodes that run are alive")


def own_network():
    """Runs this file again where no other process has ports, if that is possible here."""
    ready = "ip link set lo up"
    if subprocess.run(["unshare", "--net", "sh", "-c", ready], capture_output=True, check=False).returncode == 0:
        command = f'{ready} && exec "$0" -B "$@"'
        os.environ[INSIDE] = "1"
        os.execvp("unshare", ["unshare", "--net", "sh", "-c", command, sys.executable, *sys.argv])


def main():
    skipping.skip_unless_built(PROGRAM)
    if INSIDE not in os.environ:
        own_network()
    skipping.main(verbosity=2)


if __name__ == "__main__":
    main()
