#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Real nodes join a peer while some of their discovery sources are down or hang.
"""Needs root, and composed_node, peerkit-node and peerkit-registry in PEERKIT_EXAMPLES_DIR. Runs in its own network and
mount namespaces, where the system resolver asks a mock name server."""
import contextlib
import http.server
import itertools
import json
import os
import pathlib
import socket
import socketserver
import struct
import subprocess
import sys
import tempfile
import threading
import time
import unittest

from harness import skipping
from registry.processes import EXAMPLES, REGISTRY, Registry, environment, until

EXAMPLE, NODE = (EXAMPLES / "composed_node").resolve(), (EXAMPLES / "peerkit-node").resolve()
ADDRESS = "100.64.0.1"  # on the loopback interface
REGISTRIES = {"up": "127.0.0.1:8000", "down": "127.0.0.1:8001", "hanging": "127.0.0.1:8002"}
NAME_SERVERS = {"up": "127.0.0.1:53", "down": "127.0.0.1:5301", "hanging": "127.0.0.1:5302"}  # of the example
SOURCES = ("static", "tailscale", "dns", "registry")
PORTS = itertools.count(10000, 10)  # never reused, or the peer could find a new node at an old address
EXAMPLE_HOSTS = itertools.count(1)  # likewise; the example expects its peers on its own port


class NameServer(socketserver.BaseRequestHandler):
    """Resolves up.test and tw-node01.example.org, ignores hanging.test and refuses all other names."""

    def handle(self):
        query, server = self.request
        question = query[12:query.index(0, 12) + 5]
        if question.startswith(b"\x07hanging"):
            return
        known = question.startswith((b"\x02up", b"\x09tw-node01"))
        answer = b""
        if known and question.endswith(b"\0\1\0\1"):  # type A, class IN
            answer = struct.pack("!HHHIH", 0xC00C, 1, 1, 60, 4) + socket.inet_aton(ADDRESS)
        header = query[:2] + struct.pack("!5H", 0x8180 if known else 0x8185, 1, bool(answer), 0, 0)
        server.sendto(header + question + answer, self.client_address)


class Tailscaled(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        peer = {"DNSName": "peer.tail.test.", "TailscaleIPs": [ADDRESS], "Online": True, "Tags": ["tag:db"]}
        body = json.dumps({"BackendState": "Running", "Peer": {"peer": peer}}).encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))


class Process(contextlib.AbstractContextManager):
    def __init__(self, *command):
        self.output = pathlib.Path(f"{next(PORTS)}.log")
        with self.output.open("w") as output:
            self.process = subprocess.Popen(list(map(str, command)), env=environment(), stdin=subprocess.DEVNULL,
                                            stdout=output, stderr=output)

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    @property
    def log(self):
        return self.output.read_text().splitlines()

    def printed(self, *words):
        return any(all(word in line for word in words) for line in self.log)

    def wait_for(self, *words):
        until(lambda: self.printed(*words), f"{self.process.args} prints {words}", self)


def daemon(name, port, strategy, site="london"):
    return Process(NODE, "--name", name, "--bind", ADDRESS, "--port", port, "--api-bind", ADDRESS, "--api-port", port + 1,
                   "--network-key-file", "net.key", "--label", f"site={site}", "--format", "json", "--strategy", strategy)


def example(peers, tailscale, dns):
    host = next(EXAMPLE_HOSTS)
    return Process(EXAMPLE, f"example{host}", f"100.64.1.{host}", 9000, "net.key", f"./{tailscale}.sock", NAME_SERVERS[dns],
                   peers)


def as_text(source, state):
    """A hanging source outlasts the test's patience, so a node that waits for it fails without a stopwatch."""
    return {
        "static": f"static peers={state}.test port=9000 resolve_timeout=10m",
        "tailscale": f"tailscale sockets=./{state}.sock port=9000" + (" tries=100" if state == "hanging" else ""),
        "dns": f"dns_name names={state}.test port=9000 query_timeout=10m",
        "registry": f"registry servers={REGISTRIES[state]} announced=no enroll=no request_timeout=10m",
    }[source]


class ComposedDiscovery(unittest.TestCase):
    @classmethod
    def serve(cls, server):
        cls.resources.enter_context(server)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cls.resources.callback(server.shutdown)

    @classmethod
    def setUpClass(cls):
        cls.resources = contextlib.ExitStack()
        cls.addClassCleanup(cls.resources.close)
        keep = cls.resources.enter_context
        os.chdir(keep(tempfile.TemporaryDirectory()))
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        subprocess.run(["ip", "address", "add", f"{ADDRESS}/16", "dev", "lo"], check=True)
        for name, text in (("resolv.conf", "nameserver 127.0.0.1\noptions timeout:30 attempts:5\n"),
                           ("nsswitch.conf", "hosts: dns\n")):
            pathlib.Path(name).write_text(text)
            subprocess.run(["mount", "--bind", name, f"/etc/{name}"], check=True)
        cls.serve(socketserver.UDPServer(("127.0.0.1", 53), NameServer))
        cls.serve(socketserver.UnixStreamServer("up.sock", Tailscaled))
        socket.create_server("down.sock", family=socket.AF_UNIX).close()
        keep(socket.create_server("hanging.sock", family=socket.AF_UNIX, backlog=1000))
        keep(socket.create_server(("127.0.0.1", 8002), backlog=1000))
        keep(socket.socket(type=socket.SOCK_DGRAM)).bind(("127.0.0.1", 5302))
        subprocess.run([NODE, "psk", "net.key"], check=True, capture_output=True)
        registry = Registry(port=8000)
        cls.resources.callback(registry.close)
        peer = keep(daemon("live-peer", 9000, f"registry servers={REGISTRIES['up']} announced=no"))
        until(registry.nodes, "the peer registers", peer, registry)

    def test_each_pair_joins_through_its_healthy_source(self):
        for healthy, broken in itertools.permutations(SOURCES, 2):
            for state, combinator in itertools.product(("down", "hanging"), ("first_of", "all_of")):
                for first, second in itertools.permutations([as_text(healthy, "up"), as_text(broken, state)]):
                    port = next(PORTS)
                    with daemon(f"node{port}", port, f"{combinator}({first}, {second})") as node:
                        node.wait_for('"event":"up"', "live-peer")

    def test_the_example_joins_through_any_one_source(self):
        for healthy, state in itertools.product(SOURCES[:3], ("down", "hanging")):
            peers = ADDRESS if healthy == "static" else f"{state}.test"
            started = time.monotonic()
            with example(peers, *("up" if source == healthy else state for source in SOURCES[1:3])) as node:
                node.wait_for("up live-peer")
                print(f"{healthy} up, the others {state}: joined in {time.monotonic() - started:.2f} s")
                self.assertFalse(node.printed("tailscale is not ready"), "it waits for Tailscale")

    def test_the_example_picks_up_tailscale_after_joining_a_fallback(self):
        port = next(PORTS)
        with daemon("fallback", port, "none"), example(f"{ADDRESS}:{port}", "late", "down") as node:
            node.wait_for("up fallback")
            self.assertFalse(node.printed("live-peer"))
            os.symlink("up.sock", "late.sock")
            node.wait_for("up live-peer")

    def test_the_example_refuses_members_of_another_site(self):
        port = next(PORTS)
        with daemon("foreigner", next(PORTS), f"static peers={ADDRESS}:{port}", site="paris"), \
                daemon("seed", port, "none") as seed:
            seed.wait_for('"event":"up"', "foreigner")
            with example(f"{ADDRESS}:{port}", "down", "down") as node:
                node.wait_for("up seed")
                with daemon("latecomer", next(PORTS), f"static peers={ADDRESS}:{port}"):
                    node.wait_for("up latecomer")
                self.assertFalse(node.printed("up foreigner"))


if __name__ == "__main__":
    skipping.skip_unless_built(EXAMPLE, NODE, REGISTRY)
    if not os.environ.get("PEERKIT_COMPOSED_ISOLATED"):
        isolate = ["unshare", "--net", "--mount", "--", "env", "PEERKIT_COMPOSED_ISOLATED=1"]
        if subprocess.run([*isolate, "true"], capture_output=True, check=False).returncode != 0:
            skipping.skip("cannot create network and mount namespaces")
        os.execvp(isolate[0], [*isolate, sys.executable, "-B", *sys.argv])
    skipping.main()
