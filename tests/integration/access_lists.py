#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Three nodes whose files of allowed and banned nodes change while they run.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built. Runs in a network
namespace of its own where it may make one."""
import pathlib
import subprocess
import tempfile
import time
import unittest
import urllib.request

from replaced_nodes import PATIENCE, PROGRAM, Node, main


class ThreeNodes(unittest.TestCase):
    """Nodes with identities of their own; not started yet."""

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        self.where = pathlib.Path(scratch.name)
        subprocess.run([PROGRAM, "psk", self.where / "net.psk"], check=True, capture_output=True, timeout=PATIENCE)
        self.nodes = [Node(self.where, number) for number in range(3)]
        self.ids = []
        for node in self.nodes:
            key = self.where / f"{node.number}.key"
            made = subprocess.run([PROGRAM, "keygen", key], check=True, capture_output=True, text=True, timeout=PATIENCE)
            self.ids.append(made.stdout.strip())
            node.command += ["--identity-file", key]

    def start(self):
        for node in self.nodes:
            node.start()
            self.addCleanup(node.kill)

    def until(self, condition, what):
        deadline = time.monotonic() + PATIENCE
        while not condition():
            if time.monotonic() > deadline:
                self.fail(f"not so in {PATIENCE} s: {what}\n" + "\n".join(n.log.read_text() for n in self.nodes))
            time.sleep(0.1)

    def sees(self, *expected):
        """Each node sees these nodes alive, and no others."""
        wanted = [{self.ids[i] for i in one} for one in expected]
        return all(node.listens() for node in self.nodes) and [node.alive() for node in self.nodes] == wanted

    def status(self, number):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.nodes[number].api}/health", timeout=PATIENCE) as response:
            return response.read().decode()

    def replace(self, name, *lines):
        """In one go, as docs/security.md advises."""
        new = self.where / "new"
        new.write_text("".join(f"{line}\n" for line in lines))
        new.rename(self.where / name)


class AccessLists(ThreeNodes):
    def test_a_node_that_is_taken_off_the_list_is_dropped_and_comes_back_when_it_is_listed_again(self):
        self.replace("allow", "# all", *self.ids)
        for node in self.nodes[:2]:
            node.command += ["--allow-file", self.where / "allow"]
        self.start()
        self.until(lambda: self.sees({0, 1, 2}, {0, 1, 2}, {0, 1, 2}), "all see all")
        self.replace("allow", "n2", self.ids[0], self.ids[1] + "  # stays")
        self.until(lambda: self.sees({0, 1}, {0, 1}, {2}), "node 2 is alone, despite the typo")
        self.assertIn('allow:1: "n2": write one node id', self.nodes[0].log.read_text())
        self.assertIn("the list admits 2 ids", self.status(0))

        (self.where / "allow").unlink()
        self.until(lambda: self.sees({0}, {1}, {2}), "a missing list admits nobody")
        self.assertIn("allow: No such file or directory", self.status(0))

        self.replace("allow", *self.ids)
        self.until(lambda: self.sees({0, 1, 2}, {0, 1, 2}, {0, 1, 2}), "all see all again, without a restart")
        self.assertNotIn("the list admits", self.status(0))

    def test_a_node_on_the_deny_list_is_dropped_by_those_that_have_the_list(self):
        self.replace("deny")
        self.nodes[0].command += ["--deny-file", self.where / "deny"]
        self.start()
        self.until(lambda: self.sees({0, 1, 2}, {0, 1, 2}, {0, 1, 2}), "all see all")
        self.replace("deny", "typo", self.ids[2])
        self.until(lambda: self.nodes[0].alive() == {self.ids[0], self.ids[1]}, "node 0 drops node 2")
        self.until(lambda: "(not admitted" in self.nodes[0].log.read_text(), "the line is logged")
        self.assertIn(self.ids[2], self.nodes[1].alive())
        (self.where / "deny").unlink()
        self.until(lambda: "No such file or directory; until it is fixed, the list denies 1 id" in self.status(0), "the ban stays")

    def test_a_list_that_cannot_be_used_ends_the_program_with_a_sentence(self):
        (self.where / "allow").write_text("# nobody\n")
        command = [PROGRAM, "run", "--network-key-file", self.where / "net.psk", "--allow-file", self.where / "allow"]
        ended = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(ended.returncode, 2)
        self.assertIn("--allow-file: ", ended.stderr)
        self.assertIn("the allow list is empty, so no node could join", ended.stderr)


if __name__ == "__main__":
    main()
