# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Concurrent HTTP clients that record their calls to one map.
"""The clients contend for a sliding window of keys. A key that has left the window is only read, so no later write can
mask the loss of its value."""
import concurrent.futures
import contextlib
import http.client
import itertools
import random
import threading
import time

from porcupine.history import MISSING, Call
from replaced_nodes import PATIENCE, Node

MAP = "checked"
CLIENTS_PER_NODE = 2
ACTIVE_KEYS = 3
CALLS_PER_KEY = 20
BURST_PERIOD = 0.05  # seconds


class Client:
    """Makes one call at a time over a persistent connection, and never retries."""

    def __init__(self, number: int, node: Node, write_query: str = "") -> None:
        self.number, self.node, self.write_query = number, node, write_query
        self.connection = http.client.HTTPConnection("127.0.0.1", node.api, timeout=PATIENCE)

    def close(self) -> None:
        self.connection.close()

    def call(self, kind: str, key: str, value: str = MISSING) -> Call:
        method = {"get": "GET", "set": "PUT", "erase": "DELETE"}[kind]
        query = "" if kind == "get" else self.write_query
        error = ""
        start = time.monotonic_ns()
        try:
            self.connection.request(method, f"/maps/{MAP}/{key}{query}", value.encode() or None)
            response = self.connection.getresponse()
            body = response.read().decode()
            if kind == "get" and response.status == 200:
                assert body != MISSING, f"{key} has an empty value, which nobody wrote"
                value = body
            elif response.status != (404 if kind == "get" else 200):
                error = f"{response.status} {body}"
        except (OSError, http.client.HTTPException) as failure:
            error = repr(failure)
            self.close()
        return Call(self.number, self.node.number, kind, key, value, start, time.monotonic_ns(), error)


class Workload:
    def __init__(self, write_query: str) -> None:
        self.calls: list[Call] = []
        self._write_query = write_query
        self._sequence = itertools.count()
        self._stopping = threading.Event()
        self._pool = concurrent.futures.ThreadPoolExecutor(32)
        self._clients: list[concurrent.futures.Future[None]] = []

    def add_clients(self, node: Node) -> None:
        for _ in range(CLIENTS_PER_NODE):
            self._clients.append(self._pool.submit(self._run, Client(len(self._clients), node, self._write_query)))

    def stop(self) -> None:
        """Waits for the calls in flight, and raises any client's exception."""
        self._stopping.set()
        self._pool.shutdown()
        for client in self._clients:
            client.result()

    def overwrite_uncontended_key(self, node: Node) -> None:
        """Ensures that the history has a write whose loss no concurrent write could explain."""
        with contextlib.closing(Client(len(self._clients) + node.number, node, self._write_query)) as client:
            self.calls += [client.call("set", "uncontended", value) for value in ("first", "second")]

    def read_all(self, nodes: list[Node]) -> list[Call]:
        """Reads every key on each node, without recording the calls."""
        keys = sorted({call.key for call in self.calls})

        def read(node: Node) -> list[Call]:
            with contextlib.closing(Client(len(self._clients) + node.number, node)) as client:
                return [client.call("get", key) for key in keys]

        with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
            return list(itertools.chain.from_iterable(pool.map(read, nodes)))

    def _run(self, client: Client) -> None:
        with contextlib.closing(client):
            while not self._stopping.is_set() and client.node.process.poll() is None:
                sequence = next(self._sequence)
                kind = random.choices(["get", "set", "erase"], [6, 3, 1])[0]
                key = sequence // CALLS_PER_KEY + random.randrange(ACTIVE_KEYS)
                if kind == "get" and random.random() < 0.2:
                    key = random.randint(0, key)
                call = client.call(kind, f"k{key}", f"v{sequence}" if kind == "set" else MISSING)
                self.calls.append(call)
                if call.error:
                    self._stopping.wait(1)  # each indeterminate write multiplies the checker's search space
                elif random.random() < 0.25:
                    # Waking all clients together makes calls overlap without saturating the CPU.
                    time.sleep(-time.monotonic() % BURST_PERIOD)
