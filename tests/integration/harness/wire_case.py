# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A fixture for tests in which the Python client talks to real nodes.
import contextlib
import http.client
import json
import os
import pathlib
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from node_program import PATIENCE, Running

from .wire_client.client import HOST, Client
from .wire_client.credentials import Credentials


def eventually(condition, description):
    """Returns the first true result. Network errors count as false, because handshakes time out on a busy machine."""
    deadline, last_error = time.monotonic() + PATIENCE, None
    while time.monotonic() < deadline:
        try:
            if outcome := condition():
                return outcome
        except OSError as error:
            last_error = error
        time.sleep(0.2)
    raise AssertionError(f"timed out waiting until {description}") from last_error


class Node(Running):
    """Echoes queries with the topic "echo", and appends those and all delivered messages to a file."""

    def __init__(self, key_file, flags, peer):
        self._journal = key_file.with_suffix(".journal")
        self._journal.touch()
        tee = f"/usr/bin/tee -a {self._journal}"
        flags += ("--network-key-file", key_file) if key_file.read_text() else ("--open-network",)
        flags += ("--on-query", f"echo={tee}", "--on-event", f"message={tee}")
        flags += ("--peers", f"{HOST}:{peer.listen}") if peer else ("--discover", "none")
        super().__init__("--name", key_file.stem, *flags, profile="lan")
        self.short_id = bytes.fromhex(self.id)[:8]

    def http(self, method, path, body=None, headers=None):
        """Returns the body, or b"" for an error status."""
        with contextlib.closing(http.client.HTTPConnection(HOST, self.api, timeout=PATIENCE)) as connection:
            connection.request(method, path, body, headers or {})
            response = connection.getresponse()
            content = response.read()
            return content if response.status < 300 else b""

    def put(self, path, value):
        eventually(lambda: self.http("PUT", path, value), f"{path} is written")

    def handled(self):
        return self._journal.read_bytes()

    def state_of(self, client):
        members = json.loads(self.http("GET", "/members?departed=yes"))["members"]
        return next((member["state"] for member in members if member["id"] == client.record.id.hex()), None)


class Network(contextlib.ExitStack):
    """Owns a directory, and the nodes and clients that it starts."""

    def __init__(self):
        super().__init__()
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")))
        self.keys = [os.urandom(32)]

    def write(self, name, *values):
        """Atomically replaces a file of keys or ids."""
        staged = self.directory / "staged"
        staged.write_text("".join(value.hex() + "\n" for value in values))
        staged.chmod(0o600)
        return staged.rename(self.directory / name)

    def node(self, name, *flags, peer=None):
        node = Node(self.write(f"{name}.key", *self.keys), flags, peer)
        self.callback(node.close)
        return node

    def client(self, **options):
        return self.enter_context(contextlib.closing(Client(Credentials(list(self.keys), **options))))


def dial(client, node):
    return eventually(lambda: client.dial(node.listen), "a stream opens")


def splice(relay, first, second):
    """Both ends of a stream that a node relays between two clients."""
    with ThreadPoolExecutor() as pool:
        far_end = pool.submit(second.dial_through, relay.short_id, first.record.short_id)
        return [first.dial_through(relay.short_id, second.record.short_id), far_end.result()]


def discover(group, node):
    """Waits until the client has the node's token for a map or for the topics."""
    eventually(
        lambda: group.client.exchange(node.listen) or node.short_id in group.participants(),
        f"{node.name} announces {group.topic}",
    )
    return group


class WireCase(unittest.TestCase):
    def setUp(self):
        self.network = Network()
        self.addCleanup(self.network.close)

    def member(self, node, **options):
        """A client that has joined the node, and its datagram path there."""
        client = self.network.client(**options)
        return client, client.join(node.listen)
