#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Where the API listens, who needs its token, and where commands send that token.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import http.client
import http.server
import json
import os
import re
import socket
import subprocess
import threading

from harness.api_case import OPERATIONS, ApiCase
from replaced_nodes import BASE, INSIDE, PATIENCE, PROGRAM, Node, main

TOKEN = "the-token-of-this-cluster"
BEARER = {"Authorization": f"Bearer {TOKEN}"}
METRICS = BASE + 9


def fetch(port, path, headers=None, method="GET", host="127.0.0.1"):
    connection = http.client.HTTPConnection(host, port, timeout=PATIENCE)
    try:
        connection.request(method, path, headers=headers or {})
        response = connection.getresponse()
        is_endless = response.chunked and response.status == 200
        return response.status, "" if is_endless else response.read().decode()
    finally:
        connection.close()


class Case(ApiCase):
    def setUp(self):
        super().setUp()
        self.token = self.scratch / "token"
        self.token.write_text(TOKEN + "\n")
        self.token.chmod(0o600)

    def guarded(self, number, *flags, api=None):
        """Starts a node with the token."""
        node = Node(self.scratch, number)
        if api:
            node.api = node.command[node.command.index("--api-port") + 1] = api
        node.command += ["--api-token-file", self.token, *flags]
        self.nodes.append(node)
        node.start()
        self.addCleanup(node.kill)
        self.until(node.listens)
        return node

    def command(self, *words):
        variables = {name: value for name, value in os.environ.items() if not name.startswith("PEERKIT_")}
        variables["PEERKIT_API_TOKEN_FILE"] = str(self.token)
        return subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE, env=variables)

    def needs_own_network(self):
        if INSIDE not in os.environ:
            self.skipTest("port 8000 may belong to another program")

    def other_server(self, port):
        """Starts a web server that is no node. Returns the Authorization header of each request."""
        seen = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def respond(self):
                seen.append(self.headers["Authorization"])
                self.send_response(401)
                self.send_header("WWW-Authenticate", 'Bearer realm="other"')
                self.end_headers()

            do_GET = do_PUT = do_POST = respond

            def log_message(self, *_):
                pass

        server = http.server.HTTPServer(("127.0.0.1", port), Handler)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return seen


class Token(Case):
    def test_every_route_but_the_probes_and_the_page_needs_the_token(self):
        node = self.guarded(0, "--map", "flags", "--state-dir", self.scratch / "state", "--metrics-port", METRICS)
        public = {"/": "(?s)<!doctype.*", "/health": r'{"status":"ok"}\n', "/ready": r'{"ready":(true|false)}\n'}
        public["/live"] = public["/health"]
        requests = [*OPERATIONS, ("GET", "/unknown"), ("GET", "/health/../members"), ("GET", "/?%"), ("POST", "/health")]
        for port in (node.api, METRICS):
            for headers in ({}, {"Authorization": "Bearer wrong"}):
                for method, path in requests:
                    with self.subTest(port=port, headers=headers, method=method, path=path):
                        status, body = fetch(port, re.sub(r"{\w+}", "flags", path), headers, method)
                        if method == "GET" and path in public and (path, port) != ("/", METRICS):
                            self.assertTrue(re.fullmatch(public[path], body), body[:200])
                        else:
                            self.assertEqual(status, 401)
                            self.assertIn("not the token" if headers else 'see upgrade step "API token"', json.loads(body)["error"])
            self.assertEqual(fetch(port, "/metrics", BEARER)[0], 200)
        self.assertIn("n0", fetch(node.api, "/health", BEARER)[1])
        self.api("GET", "/health")

    def test_api_read_all_lifts_the_token_for_reading_only(self):
        node = self.guarded(0, "--api-read", "all", "--metrics-port", METRICS)
        self.assertEqual([fetch(node.api, "/entries")[0], fetch(METRICS, "/metrics")[0]], [200, 200])
        self.assertEqual(fetch(node.api, "/leave", method="POST")[0], 401)

    def test_a_new_token_ends_streams_and_applies_to_both_ports(self):
        node = self.guarded(0, "--metrics-port", METRICS)
        follower = http.client.HTTPConnection("127.0.0.1", node.api, timeout=PATIENCE)
        self.addCleanup(follower.close)
        follower.request("GET", "/events", headers=BEARER)
        events = follower.getresponse()
        self.token.write_text("another-token-for-this-cluster\n")
        self.assertEqual(fetch(node.api, "/reload", BEARER, "POST")[0], 200)
        self.assertNotIn(b"reloaded", events.read())
        self.assertEqual([fetch(port, "/metrics", BEARER)[0] for port in (node.api, METRICS)], [401, 401])

    def test_commands_work_with_the_variable_and_name_it_otherwise(self):
        self.needs_own_network()
        # The APIs are on loopback, so `keys` and `rtt` cannot ask other members directly.
        self.guarded(0, api=8000)
        self.guarded(1, "--advertise", "127.0.0.2")
        self.until(lambda: "ms" in self.command("rtt", "n1", "n0").stdout)
        for words in (["status"], ["info"], ["members"], ["services"], ["explain", "n1"], ["rtt"], ["keys"],
                      ["reachability"], ["set-label", "zone=a"], ["reload"]):
            with self.subTest(words):
                done = self.command(*words)
                self.assertEqual((done.returncode, done.stderr), (0, ""))
                self.assertIn('see upgrade step "API token"', self.call(*words, status=1))

    def test_another_program_at_the_default_address_gets_no_token(self):
        self.needs_own_network()
        seen = self.other_server(8000)
        for words in (["status"], ["members"], ["monitor"], ["leave"], ["set", "flags", "k", "v"]):
            self.assertEqual(self.command(*words).returncode, 1)
        self.assertEqual(seen, [None] * 5)


class Address(Case):
    def test_localhost_leads_to_the_node_in_both_address_families(self):
        node = self.start(0)
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("no IPv6")
        self.assertEqual(fetch(node.api, "/members", host="::1")[0], 200)

    def test_a_node_that_announces_no_port_still_lists_itself_for_prometheus(self):
        node = self.start(0, "--advertise", "127.0.0.2")
        self.assertEqual(self.api("GET", "/members")["members"][0]["api_port"], 0)
        self.assertEqual([one["targets"] for one in self.api("GET", "/sd")], [[f"127.0.0.1:{node.api}"]])

    def test_a_foreign_host_name_is_refused_with_its_upgrade_step(self):
        status, body = fetch(self.start(0).api, "/members", {"Host": "rebound.example"})
        self.assertEqual(status, 403)
        self.assertIn('see upgrade step "API host names"', json.loads(body)["error"])

    def test_an_explicit_port_never_moves_but_passes_the_check_while_its_node_runs(self):
        node = self.start(0)
        words = ["--open-network", "--port", 0, "--api-port", node.api]
        refused = self.command(*words)
        self.assertEqual(refused.returncode, 1)
        self.assertIn('see upgrade step "API port"', refused.stderr)
        checked = self.command(*words, "--check", "--strict")
        self.assertEqual(checked.returncode, 0, checked.stderr)
        for step in ("API address", "API token"):
            self.assertIn(f'see upgrade step "{step}"', checked.stdout)

    def test_the_default_port_moves(self):
        self.needs_own_network()
        self.other_server(8000)
        node = Node(self.scratch, 0)
        position = node.command.index("--api-port")
        del node.command[position : position + 2]
        node.api = 8001
        self.launch(node)

    def test_a_command_says_that_it_has_reached_the_metrics_port(self):
        self.start(0, "--metrics-port", METRICS)
        refused = self.command("status", "--api", f"127.0.0.1:{METRICS}")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("is a --metrics-port", refused.stderr)


if __name__ == "__main__":
    main()
