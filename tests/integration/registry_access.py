#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Who can reach a registry, who receives its token, and what multicast DNS publishes.
"""Needs peerkit-node, peerkit-registry and peerkit-discover in PEERKIT_EXAMPLES_DIR."""
import http.server
import json
import pathlib
import re
import socket
import subprocess
import tempfile
import threading
import unittest

from harness import skipping
from registry.processes import EXAMPLES, PATIENCE, REGISTRY, ask, environment, free_port, until

NODE, DISCOVER = (EXAMPLES.resolve() / f"peerkit-{name}" for name in ("node", "discover"))
TOKEN, SECRET = "the-token-of-all-clients", "the-secret-of-the-registries"
BEARER = {"Authorization": f"Bearer {TOKEN}"}


class Server:
    """A program that serves a registry, or any node."""

    def __init__(self, folder, *command):
        with tempfile.NamedTemporaryFile(dir=folder, delete=False) as output:
            self.output = pathlib.Path(output.name)
            self.process = subprocess.Popen(
                list(map(str, command)), cwd=folder, env=environment(), stdin=subprocess.DEVNULL, stdout=output, stderr=output
            )

    @property
    def log(self):
        return self.output.read_text().splitlines()

    def says(self, pattern):
        return until(lambda: re.search(pattern, self.output.read_text()), f"it says {pattern}", self)

    @property
    def port(self):
        return int(self.says(r"(?:\) listens|registry) on \S+:(\d+)")[1])

    def names(self, **headers):
        return sorted(row["name"] for row in ask(self.port, "GET", "/api/nodes", **headers).json["nodes"])

    def close(self):
        self.process.kill()
        self.process.wait()


class Case(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        for name, text in (("token", TOKEN), ("secret", SECRET)):
            (self.folder / name).write_text(text + "\n")
            (self.folder / name).chmod(0o600)

    def start(self, *command):
        server = Server(self.folder, *command)
        self.addCleanup(server.close)
        return server

    def registry(self, *words):
        return self.start(REGISTRY, "--port", free_port(), "--secret-file", "secret", *words)

    def node(self, name, *words):
        return self.start(NODE, "--open-network", "--name", name, "--port", 0, "--api-port", 0, *words)

    def embedded(self, *words, role="root"):
        return self.node("host", "--serve-registry", role, "--registry-port", free_port(), *words)

    def call(self, *command):
        return subprocess.run(command, cwd=self.folder, env=environment(), capture_output=True, text=True, timeout=PATIENCE)

    def assertFindsStep(self, step, status, *command):
        done = self.call(*command, "--check")
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertIn(f'see upgrade step "{step}"', done.stderr)

    def assertGuarded(self, server):
        for path in ("/api/nodes", "/api/snapshot", "/api/changes?since=0", "/metrics", "/unknown"):
            refused = ask(server.port, "GET", path)
            self.assertEqual((refused.status, refused.json["version"]), (403, 0), path)
        self.assertEqual(ask(server.port, "GET", "/health").json, {"status": "ok"})
        self.assertIn("role", ask(server.port, "GET", "/health", **BEARER).json)


class Addresses(Case):
    @staticmethod
    def listens_beyond_127_0_0_1(server):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.2", server.port)) == 0

    def test_a_registry_listens_on_loopback_unless_an_address_is_named(self):
        for server in (self.registry(), self.embedded(), self.embedded("--bind", "0.0.0.0")):
            self.assertFalse(self.listens_beyond_127_0_0_1(server))
            server.says('see upgrade step "Registry address"')
        for server in (self.registry("--bind", "0.0.0.0"), self.embedded("--registry-bind", "0.0.0.0")):
            self.assertTrue(self.listens_beyond_127_0_0_1(server))

    def test_a_web_page_cannot_read_a_registry_under_its_own_name(self):
        for server in (self.registry("--public-name", "registry.example"), self.embedded()):
            for path in ("/api/nodes", "/api/changes?since=0", "/metrics", "/health"):
                refused = ask(server.port, "GET", path, Host=f"page.example:{server.port}", **BEARER)
                self.assertEqual((refused.status, refused.json["version"]), (400, 0), path)
            for host in ("localhost", f"LOCALHOST.:{server.port}", "[::1]:1"):
                self.assertEqual(ask(server.port, "GET", "/api/nodes", Host=host).status, 200, host)
        self.assertEqual(self.registry("--public-name", "registry.example").names(Host="registry.example"), [])
        self.assertEqual(self.registry("--client-token-file", "token").names(Host="page.example", **BEARER), [])

    def test_check_reports_the_default_and_refuses_what_it_makes_impossible(self):
        self.assertFindsStep("Registry address", 0, REGISTRY, "--strict")
        self.assertFindsStep("Registry address", 0, NODE, "--open-network", "--serve-registry", "root", "--strict")
        self.assertFindsStep("Registry address", 2, REGISTRY, "--trusted-proxy", "192.0.2.7")


class ClientToken(Case):
    def test_nodes_with_the_token_meet_and_others_see_nothing(self):
        root = self.registry("--client-token-file", "token")
        where = ("--registry", f"127.0.0.1:{root.port}")
        nodes = [self.node(name, *where, "--registry-token-file", "token") for name in "ab"]
        until(lambda: root.names(**BEARER) == ["a", "b"], "both register", *nodes)
        self.assertGuarded(root)
        self.node("stranger", *where).says('see upgrade step "Registry token"')

    def test_an_embedded_registry_requires_the_token_of_its_node(self):
        for words in (("--registry-token-file", "token"), ("--strategy", "registry servers=127.0.0.1:1 token_file=token")):
            with self.subTest(words):
                host = self.embedded(*words)
                until(lambda host=host: host.names(**BEARER) == ["host"], "the node registers at its own registry", host)
                self.assertGuarded(host)
        self.assertGuarded(self.embedded("--discover", "none", "--registry-token-file", "token"))

    def test_a_root_with_a_token_serves_only_replicas_that_require_one(self):
        root = self.registry("--client-token-file", "token")
        url = f"http://127.0.0.1:{root.port}"
        replica = ("--registry-root", url, "--registry-root-token-file", "secret")
        host = self.embedded(*replica, "--registry-token-file", "token", role="integrated")
        until(lambda: root.names(**BEARER) == ["host"], "the write is forwarded", host)
        self.assertGuarded(host)
        unguarded = self.registry("--role", "secondary", "--root", url)
        unguarded.says('see upgrade step "Registry token"')
        self.assertEqual(unguarded.names(), [])


class Recipients(Case):
    def mock(self, status, **headers):
        """Returns the port of a server with one response, and the list of the request headers that it has received."""
        received = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                received.append(str(self.headers))
                self.send_response(status)
                for name, value in {**headers, "Content-Length": "0"}.items():
                    self.send_header(name, value)
                self.end_headers()

            do_POST = do_GET

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_port, received

    def test_a_token_without_a_named_server_is_an_error(self):
        for protocol in ("registry", "etcd", "consul"):
            for words in (
                ("--registry-protocol", protocol, "--discover", "registry", "--registry-token-file", "token"),
                ("--registry-protocol", protocol, "--domain", "example.test", "--registry-token-file", "token"),
                ("--strategy", f"first_of(none, {protocol} domain=example.test token_file=token)"),
            ):
                with self.subTest(words):
                    self.assertFindsStep("Token recipients", 2, NODE, "--open-network", *words)
        self.assertFindsStep("Token recipients", 2, DISCOVER, "etcd user=me password=hidden")

    def test_a_token_does_not_follow_a_redirect(self):
        target, at_target = self.mock(404)
        named, at_named = self.mock(307, Location=f"http://127.0.0.1:{target}/")
        for protocol in ("registry", "etcd", "consul"):
            at_named.clear()
            self.call(DISCOVER, f"{protocol} servers=127.0.0.1:{named} token_file=token")
            self.assertIn(TOKEN, at_named[0])
        self.assertEqual(at_target, [])


class MulticastDns(Case):
    def published(self, strategy):
        """Returns what peerkit-discover shows of a node that uses this strategy."""
        node = self.node("private-name", "--label", "zone=private-zone,rack=private-rack", "--strategy", strategy)
        identity = node.says(r"private-name ([0-9a-f]{64})")[1]

        def browse():
            found = json.loads(self.call(DISCOVER, "--json", "mdns").stdout).get("found", [])
            return [one for one in found if one.get("id") == identity]

        return json.dumps(until(browse, "the node is published", node))

    def test_only_what_the_user_shares_is_published(self):
        self.assertNotRegex(self.published("mdns"), "private|version")
        shown = self.published("mdns share=name,zone where=zone")
        self.assertEqual(sorted(re.findall(r"private-\w+", shown)), ["private-name", "private-zone"])

    def test_a_filter_that_cannot_match_is_an_error(self):
        for strategy in ("mdns where=zone=a", "first_of(mdns, none) filter=db*"):
            self.assertFindsStep("Multicast DNS", 2, NODE, "--open-network", "--strategy", strategy)


if __name__ == "__main__":
    skipping.skip_unless_built(NODE, REGISTRY, DISCOVER)
    skipping.main(verbosity=2)
