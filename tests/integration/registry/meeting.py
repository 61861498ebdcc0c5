# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What the tests of foreign registries share: programs that run, peerkit-node among them, and patience.
"""Not a test itself: the others import it."""
import contextlib
import json
import os
import pathlib
import signal
import socket
import subprocess
import threading
import time
import urllib.request

NODE = (pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")) / "peerkit-node").resolve()
PATIENCE = 60  # seconds, for the slowest of machines


def until(condition, what, *programs):
    deadline = time.monotonic() + PATIENCE
    while True:
        with contextlib.suppress(OSError):
            found = condition()
            if found:
                return found
        if time.monotonic() > deadline:
            printed = "\n".join("\n".join(p.lines[-40:]) for p in programs)
            raise AssertionError(f"not so in {PATIENCE} s: {what}\n{printed}")
        time.sleep(0.05)


def free_ports(count):
    with contextlib.ExitStack() as held:
        sockets = [held.enter_context(socket.socket()) for _ in range(count)]
        for one in sockets:
            one.bind(("127.0.0.1", 0))
        return [one.getsockname()[1] for one in sockets]


class Program:
    """A process, and what it printed on both streams."""

    def __init__(self, *words, **more):
        clean = {k: v for k, v in os.environ.items() if not k.startswith(("PEERKIT_", "ETCD_"))}
        self.process = subprocess.Popen(
            [str(w) for w in words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, errors="replace", env=clean, **more)
        self.lines = []
        self.thread = threading.Thread(target=self._read)
        self.thread.start()

    def _read(self):
        with self.process.stdout as stream:
            for line in stream:
                self.lines.append(line.rstrip("\n"))

    def end(self, how=signal.SIGTERM):
        if self.process.poll() is None:
            self.process.send_signal(how)
        try:
            self.process.wait(PATIENCE)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        self.thread.join()
        return self.process.returncode


class Way:
    """A way to a server on loopback that can be cut off: then connections break, and new ones are refused."""

    def __init__(self, port, server):
        self.port, self.server = port, server
        self.open()

    def open(self):
        self.sockets = [socket.create_server(("127.0.0.1", self.port))]
        threading.Thread(target=self._accept, args=(self.sockets,), daemon=True).start()

    def cut(self):
        for one in self.sockets:
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)
            one.close()

    def _accept(self, sockets):
        with contextlib.suppress(OSError):
            while True:
                client = sockets[0].accept()[0]
                server = socket.create_connection(("127.0.0.1", self.server))
                sockets += [client, server]
                for pair in ((client, server), (server, client)):
                    threading.Thread(target=self._carry, args=pair, daemon=True).start()

    @staticmethod
    def _carry(source, target):
        with contextlib.suppress(OSError):
            while some := source.recv(65536):
                target.sendall(some)
            target.shutdown(socket.SHUT_WR)


class Node(Program):
    def __init__(self, name, *find):
        self.api = free_ports(1)[0]
        self.name = name
        super().__init__(
            NODE, "run", "--name", name, "--bind", "127.0.0.1", "--port", "0", "--api-port", self.api, "--open-network",
            "--profile", "local", *find)

    def discovery_runs(self):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.api}/metrics", timeout=10) as got:
            return sum(int(line.split()[-1]) for line in got if line.startswith(b"peerkit_node_discovery_runs_total"))

    def alive(self):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.api}/members", timeout=10) as got:
            members = json.load(got)
        rows = members["members"] if isinstance(members, dict) else members
        return sorted(row["name"] for row in rows if row["state"] == "alive")
