#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A cluster of processes is upgraded from the first release that may share a cluster with this one, and goes back.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it, and the peerkit-node of the commit that
tests/versions/first_commit.txt names, in release_0_4/ of PEERKIT_BUILD_DIR; with PEERKIT_FULL=1 it is built there. Exits with 77 if
one of them, or the history with that commit, is not there."""
import json
import os
import pathlib
import subprocess
import tarfile
import tempfile
import time
import unittest
import urllib.request

from harness import skipping
from replaced_nodes import INSIDE, PATIENCE, PROGRAM, Node, main

SOURCE = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(os.environ.get("PEERKIT_BUILD_DIR", "build/gcc-debug")).resolve() / "release_0_4"
OLD = BUILD / "peerkit-node"


def build_release(program: pathlib.Path = OLD, target: str = "peerkit_node") -> None:
    """Builds a program of the old release unless it exists. Skips the test unless PEERKIT_FULL=1 allows that."""
    if program.exists():
        return
    if os.environ.get("PEERKIT_FULL") != "1":
        skipping.skip(f"{program} was not built: set PEERKIT_FULL=1")
    commit = (SOURCE / "tests/versions/first_commit.txt").read_text().strip()
    BUILD.mkdir(parents=True, exist_ok=True)
    archive = BUILD / "source.tar"
    taken = subprocess.run(["git", "-C", SOURCE, "archive", "-o", archive, commit], capture_output=True, text=True)
    if taken.returncode:
        skipping.skip(f"the history of this tree lacks commit {commit}: {taken.stderr.strip()}")
    with tarfile.open(archive) as files:
        files.extractall(BUILD / "source")
    options = ["-DCMAKE_BUILD_TYPE=None", "-DPEERKIT_BUILD_TESTS=OFF", "-DPEERKIT_BUILD_EXAMPLES=ON"]
    subprocess.run(["cmake", "-S", BUILD / "source", "-B", BUILD / "build", *options], check=True)
    subprocess.run(["cmake", "--build", BUILD / "build", "--target", target, "-j", "2"], check=True)
    (BUILD / "build/examples" / program.name).rename(program)


class TwoReleases(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        where = pathlib.Path(scratch.name)
        subprocess.run([PROGRAM, "psk", where / "net.psk"], check=True, capture_output=True, timeout=PATIENCE)
        self.nodes = [Node(where, number) for number in range(4)]
        for node in self.nodes:
            node.command += ["--state-dir", where / f"state{node.number}"]
            self.addCleanup(node.kill)

    def until(self, condition, what: str) -> None:
        deadline = time.monotonic() + PATIENCE
        while not condition():
            if time.monotonic() > deadline:
                self.fail(f"not so in {PATIENCE} s: {what}\n" + "\n".join(n.log.read_text() for n in self.nodes))
            time.sleep(0.1)

    def start(self, node: Node, program: pathlib.Path) -> None:
        node.command[0] = program
        node.start()

    def meet(self) -> None:
        self.until(lambda: all(n.listens() for n in self.nodes), "all nodes listen")
        everybody = {n.id for n in self.nodes}
        self.until(lambda: all(n.alive() == everybody for n in self.nodes), "all nodes see the same four alive")

    def put(self, node: Node, value: str) -> None:
        url = f"http://127.0.0.1:{node.api}/entries/round"
        with urllib.request.urlopen(urllib.request.Request(url, value.encode(), method="PUT"), timeout=10):
            pass

    def spread(self, node: Node, value: str) -> None:
        self.put(node, value)
        self.until(lambda: all(value in self.entries(n) for n in self.nodes), "all nodes hold the new entry")

    def entries(self, node: Node) -> str:
        with urllib.request.urlopen(f"http://127.0.0.1:{node.api}/entries", timeout=10) as got:
            return json.dumps(json.load(got))

    def test_a_cluster_is_upgraded_one_node_after_the_other_and_goes_back(self) -> None:
        for node in self.nodes:
            self.start(node, OLD)
        self.meet()
        ids = [node.id for node in self.nodes]
        for program in (PROGRAM, OLD):
            for number, node in enumerate(self.nodes):
                node.process.terminate()
                self.assertEqual(node.process.wait(timeout=PATIENCE), 0)
                self.start(node, program)
                self.meet()
                self.spread(node, f"{program.parent.name}-{number}")
        self.assertEqual([node.id for node in self.nodes], ids)

    def test_each_release_finds_a_killed_node_of_the_other(self) -> None:
        for node, program in zip(self.nodes, (OLD, PROGRAM, OLD, PROGRAM), strict=True):
            self.start(node, program)
        self.meet()
        while len(self.nodes) > 2:
            killed = self.nodes.pop()
            killed.process.kill()
            rest = {n.id for n in self.nodes}
            self.until(lambda rest=rest: all(n.alive() == rest for n in self.nodes), "the killed node is found")


if __name__ == "__main__":
    if INSIDE not in os.environ and PROGRAM.exists():
        build_release()
    main()
