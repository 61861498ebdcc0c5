# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Finds the intervals in which the running nodes agree on membership, by polling their metrics.
"""Event counters reveal a suspicion that begins and ends between two polls."""
import http.client
import json
import time
import urllib.request
from typing import Optional

from porcupine.history import Interval
from porcupine.workload import MAP
from replaced_nodes import PATIENCE, Node

SIZES = ('peerkit_node_members{state="alive"}', f'peerkit_node_map_holders{{map="{MAP}"}}')
EVENTS = [f'peerkit_node_events_total{{kind="{kind}"}}' for kind in ("up", "suspected", "dead", "left")]


def _get(node: Node, path: str) -> str:
    with urllib.request.urlopen(f"http://127.0.0.1:{node.api}{path}", timeout=PATIENCE) as response:
        return str(response.read(), "utf-8")


def _metrics(node: Node) -> dict[str, str]:
    return dict(line.rsplit(" ", 1) for line in _get(node, "/metrics").splitlines() if line.startswith("peerkit"))


def has_synced(node: Node) -> bool:
    return all(status["ready"] and status["lag"] == 0 for status in json.loads(_get(node, "/health"))["maps"])


class Membership:
    def __init__(self) -> None:
        self.agreed: list[Interval] = []
        self._events: Optional[list[str]] = None

    def poll(self, running: list[Node]) -> bool:
        """Returns whether the nodes have agreed since the previous poll."""
        start = time.monotonic_ns()
        previous, self._events = self._events, None
        try:
            samples = [_metrics(node) for node in running]
        except (OSError, http.client.HTTPException):
            return False
        if any(int(sample[name]) != len(running) for sample in samples for name in SIZES):
            return False
        self._events = [sample[name] for sample in samples for name in EVENTS]
        if self._events == previous:
            self.agreed[-1] = (self.agreed[-1][0], start)
            return True
        now = time.monotonic_ns()
        self.agreed.append((now, now))
        return False
