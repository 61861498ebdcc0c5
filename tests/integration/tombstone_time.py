#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# `--tombstone-time` sets when a daemon forgets the members that died or left.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node."""

from harness.node_case import NodeCase
from replaced_nodes import main


class TombstoneTime(NodeCase):
    def knows(self, node, name):
        return name in self.call("members", "--departed", node=node).stdout

    def test_departed_members_are_forgotten_only_by_the_node_with_a_short_tombstone_time(self):
        self.start(0, "--gossip-interval", "3", "--tombstone-time", "30s")
        self.start(1)
        crashing, leaving = self.start(2, name="crashing"), self.start(3, name="leaving")
        self.until(lambda: all(len(node.alive()) == 4 for node in self.nodes), "all four have joined")

        crashing.kill()
        leaving.process.terminate()
        self.until(lambda: len(self.nodes[0].alive()) == 2, "both have departed")
        self.assertTrue(self.knows(0, "crashing") and self.knows(0, "leaving"))

        self.until(lambda: not self.knows(0, "crashing") and not self.knows(0, "leaving"), "both are forgotten")
        self.assertTrue(self.knows(0, "n1"))
        self.assertTrue(self.knows(1, "crashing") and self.knows(1, "leaving"))


if __name__ == "__main__":
    main()
