#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A member that has restarted with a new identity is no problem, wherever one looks.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import json
import urllib.request
from typing import Any

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, main


class RestartedMember(NodeCase):
    def text(self, path: str) -> str:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.nodes[0].api}{path}", timeout=PATIENCE) as response:
            return response.read().decode()

    def get(self, path: str) -> Any:
        return json.loads(self.text(path))

    def test_a_dead_member_stops_being_a_problem_when_another_takes_its_name_and_address(self) -> None:
        first, second = self.start(0), self.start(1, "--service", "api=80")
        self.until(lambda: second.listens() and len(first.alive()) == 2)
        second.kill()
        self.until(lambda: self.get("/health")["counts"]["dead"] == 1)
        self.assertIn("has been dead", self.call("status", "--format", "text").stdout)
        cursor = self.get("/changes")["cursor"]

        second.start()
        self.until(lambda: second.listens() and second.id in first.alive())
        self.assertEqual(self.get("/health")["counts"], {"alive": 2, "suspect": 0, "dead": 0, "left": 0, "replaced": 1})
        self.assertNotIn("dead", self.call("status", "--format", "text").stdout)
        self.assertEqual([s["id"] for s in self.get("/services")["services"]], [second.id])
        changes = self.get(f"/changes?since={cursor}")
        self.assertEqual({m["id"]: m["replaced_by"] for m in changes["members"] if "replaced_by" in m},
                         {second.former[0]: second.id})
        self.assertEqual([s["id"] for s in changes["services"]], [second.id])
        metrics = self.text("/metrics")
        self.assertIn('peerkit_node_members{state="dead"} 0', metrics)
        self.assertNotIn("peerkit_node_member_state{", metrics)
        self.assertIn("Not shown: 1 replaced.", self.call("members").stderr)
        self.assertIn("has been alive", self.call("explain", "n1").stdout)
        self.assertIn("has been dead", self.call("explain", second.former[0][:8].upper()).stdout)
        self.assertIn("at least four digits", self.call("explain", second.id[:3]).stderr)


if __name__ == "__main__":
    main()
