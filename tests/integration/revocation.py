#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Three nodes, of which one loses its identity: `peerkit-node revoke`.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built. Runs in a network
namespace of its own where it may make one."""
import os
import shutil
import subprocess

from access_lists import ThreeNodes
from replaced_nodes import BASE, PATIENCE, PROGRAM, Node, main


class Revocation(ThreeNodes):
    def setUp(self):
        super().setUp()
        self.replace("allow", *self.ids)
        for node in self.nodes:
            node.command += ["--allow-file", self.where / "allow", "--state-dir", self.where / f"state{node.number}"]
        self.start()
        self.until(lambda: self.sees({0, 1, 2}, {0, 1, 2}, {0, 1, 2}), "all see all")

    def revoke(self, *more):
        command = [PROGRAM, "revoke", "--identity-file", self.where / "2.key", "--bind", "127.0.0.1"]
        command += ["--network-key-file", self.where / "net.psk", "--peers", f"127.0.0.1:{BASE}", *more]
        clean = {name: value for name, value in os.environ.items() if not name.startswith("PEERKIT_")}
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False, env=clean)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.until(lambda: self.nodes[0].alive() == set(self.ids[:2]) == self.nodes[1].alive(), "the others drop it")

    def test_the_node_with_a_revoked_identity_ends_and_cannot_join_again(self):
        self.revoke()
        for _ in range(2):
            self.assertEqual(self.nodes[2].process.wait(timeout=PATIENCE), 4)
            self.assertIn("this node's identity was revoked", self.nodes[2].log.read_text())
            self.nodes[2].start()

    def test_a_revocation_survives_a_restart_of_all_members(self):
        self.revoke()
        self.nodes[2].process.wait(timeout=PATIENCE)
        shutil.rmtree(self.where / "state2")
        for node in self.nodes[:2]:
            node.process.terminate()
            node.process.wait(timeout=PATIENCE)
        self.start()
        self.assertEqual(self.nodes[2].process.wait(timeout=PATIENCE), 4)

    def test_a_successor_joins_although_only_the_old_identity_is_listed(self):
        successor = Node(self.where, 3)
        made = subprocess.run(
            [PROGRAM, "keygen", self.where / "3.key"], check=True, capture_output=True, text=True, timeout=PATIENCE
        )
        successor.command += ["--identity-file", self.where / "3.key"]
        self.revoke("--successor", made.stdout.strip())
        successor.start()
        self.addCleanup(successor.kill)
        everybody = {*self.ids[:2], made.stdout.strip()}
        self.until(lambda: all(n.alive() == everybody for n in (*self.nodes[:2], successor)), "the successor is a member")


if __name__ == "__main__":
    main()
