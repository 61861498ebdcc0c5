#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# `force-leave --prune` removes a member from every daemon's member list.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node."""

import urllib.request

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, main


class Pruning(NodeCase):
    def read(self, node: int, path: str) -> str:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.nodes[node].api}{path}", timeout=PATIENCE) as response:
            return str(response.read().decode())

    def count_nodes_with(self, text: str, path: str = "/members?departed=yes") -> int:
        return sum(text in self.read(node, path) for node in (0, 1))

    def test_pruned_members_and_their_entries_disappear_from_every_node(self) -> None:
        self.start(0)
        self.start(1)
        crashing, leaving = self.start(2, name="crashing"), self.start(3, name="leaving")
        self.until(lambda: all(len(node.alive()) == 4 for node in self.nodes), "all four have joined")
        put = urllib.request.Request(f"http://127.0.0.1:{crashing.api}/entries/shard", data=b"7", method="PUT")
        urllib.request.urlopen(put, timeout=PATIENCE).close()
        self.until(lambda: self.count_nodes_with("shard", "/entries") == 2, "the entry has spread")

        crashing.kill()
        leaving.process.terminate()
        self.until(lambda: self.count_nodes_with('"crashing"', "/members?state=dead") == 2, "one member is dead")
        self.until(lambda: self.count_nodes_with('"leaving"', "/members?state=left") == 2, "the other has left")
        self.assertEqual([self.count_nodes_with("shard", path) for path in ("/entries", "/entries?departed=yes")], [0, 2])
        for name in ("crashing", "leaving"):
            self.assertIn("is being removed", self.call("force-leave", "--prune", name).stdout)

        self.until(lambda: self.count_nodes_with('"leaving"') == 0, "the member that left is gone")
        self.until(lambda: self.count_nodes_with('"crashing"') == 0, "the dead member is gone")
        self.assertEqual(self.count_nodes_with("shard", "/entries?departed=yes"), 0)


if __name__ == "__main__":
    main()
