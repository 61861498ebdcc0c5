# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What tests of running nodes share: a folder, a network key, nodes that end with the test, and waiting.
"""For unittest."""
import pathlib
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable

from replaced_nodes import BASE, PATIENCE, PROGRAM, Node


class NodeCase(unittest.TestCase):
    """Its nodes are members of one network, because each knows the ports of the first three."""

    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        self.scratch = pathlib.Path(scratch.name)
        self.nodes: list[Node] = []
        subprocess.run([PROGRAM, "psk", self.scratch / "net.psk"], check=True, capture_output=True, timeout=PATIENCE)

    def start(self, number: int, *flags: str | pathlib.Path, name: str = "") -> Node:
        """A node that answers."""
        node = Node(self.scratch, number, name)
        node.command += flags
        return self.launch(node)

    def start_at(self, number: int, bind: str, address: str, *flags: str | pathlib.Path) -> Node:
        """Starts a node that its peers reach at `address`. It has the default timing profile, which tolerates slow links
        and busy machines better than the one that `start` uses."""
        node = Node(self.scratch, number)
        node.command = [
            PROGRAM, "--name", f"n{number}", "--network-key-file", self.scratch / "net.psk",
            "--bind", bind, "--advertise", address, "--dial-only", address, "--port", BASE + number,
            "--api-bind", "127.0.0.1", "--api-port", node.api,
            "--discover", "static", "--peers", ",".join(f"{address}:{BASE + seed}" for seed in range(4)), *flags]
        return self.launch(node)

    def launch(self, node: Node) -> Node:
        self.nodes.append(node)
        node.start()
        self.addCleanup(node.kill)
        self.until(lambda: node.alive() or self.assertIsNone(node.process.poll(), node.log.read_text()), "it runs")
        return node

    def call(self, *words: str | pathlib.Path, node: int = 0) -> subprocess.CompletedProcess[str]:
        """Runs a command that asks the API of a node."""
        command = [PROGRAM, *words, "--api", f"127.0.0.1:{self.nodes[node].api}"]
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE)

    def until(self, condition: Callable[[], object], what: str = "see the test") -> None:
        deadline = time.monotonic() + PATIENCE
        while not condition():
            if time.monotonic() > deadline:
                self.fail(f"not so in {PATIENCE} s: {what}\n{self.explain()}" + "\n".join(n.log.read_text() for n in self.nodes))
            time.sleep(0.05)

    def explain(self) -> str:
        """What else a failure prints."""
        return ""
