#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What strangers may send to a registry: every refusal is JSON with a stable code, and nobody else is held up.
"""Needs peerkit-registry (PEERKIT_EXAMPLES_DIR) and integration_registry_signer (PEERKIT_BUILD_DIR/tests); exits with
77 if they were not built."""
import base64
import contextlib
import http.client
import io
import json
import pathlib
import re
import select
import shutil
import socket
import subprocess
import sys
import threading
import time
import unittest

from harness import skipping

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent / "registry"))
from processes import PATIENCE, REGISTRY, SIGNER, Case, Registry, ask, environment, free_port, until  # noqa: E402


def raw(port, data, patience=45):
    """Everything that is answered to these bytes until the other side closes, or nothing more comes."""
    with socket.create_connection(("127.0.0.1", port), timeout=patience) as s:
        s.sendall(data)
        s.settimeout(patience)
        got = b""
        try:
            while part := s.recv(65536):
                got += part
        except (TimeoutError, socket.timeout):
            pass
        return got


def readable(sockets):
    """The sockets that the server has answered or closed."""
    return select.select(sockets, [], [], 0)[0]


def closed(connection):
    """Whether the server has closed this connection. Discards what it has sent."""
    try:
        while connection.recv(4096, socket.MSG_DONTWAIT):
            pass
    except BlockingIOError:
        return False
    except ConnectionError:
        pass
    return True


def own_address():
    """The IPv4 address this machine would use to reach others, if it has any."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        try:
            s.connect(("192.0.2.1", 9))
            return s.getsockname()[0]
        except OSError:
            return None


class Usage(unittest.TestCase):
    def refused(self, *words):
        done = subprocess.run([REGISTRY, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE, env=environment())
        self.assertEqual(done.stdout, "")
        return done.returncode, done.stderr

    def test_a_wrong_flag_is_refused_with_a_sentence_that_names_it(self):
        wrong = [
            (["--role", "king"], "--role 'king'"),
            (["--role", "secondary"], "--root"),
            (["--root", "http://x"], "--role"),
            (["--role", "secondary", "--root", "http://x"], "--secret-file"),
            (["--bind", "nowhere"], "--bind 'nowhere'"),
            (["--port", "70000"], "--port"),
            (["--secret-file", "/nonexistent"], "--secret-file '/nonexistent'"),
            (["--snapshots", "/tmp"], "--db"),
            (["--restore", "/tmp/x"], "--db"),
            (["--heartbeat", "0"], "--heartbeat"),
            (["--public-name", "a_b?"], "--public-name 'a_b?'"),
            (["--trusted-proxy", "10.0.0.0/0"], "--trusted-proxy '10.0.0.0/0'"),
            (["--requests", "-1"], "--requests"),
            (["--secret-file", __file__, "--client-token-file", "/nonexistent"], "--secret-file"),
        ]
        for words, phrase in wrong:
            with self.subTest(" ".join(words)):
                code, said = self.refused(*words)
                self.assertEqual(code, 2, said)
                self.assertIn(phrase, said)

    def test_what_cannot_be_done_is_said(self):
        for words in (["--bind", "192.0.2.1"], ["--db", "/nonexistent/dir/file.db"]):
            with self.subTest(" ".join(words)):
                code, said = self.refused("--port", free_port(), *words)
                self.assertEqual(code, 1, said)


class Protocol(Case):
    def test_a_node_registers_beats_is_listed_and_leaves(self):
        one = self.registry("--heartbeat", 30)
        node = self.node(1)
        first = ask(one.port, "POST", "/api/register", node.body(one.port))
        self.assertRefused(first, 401, "challenge")
        got = node.register(one.port)
        self.assertEqual(got.status, 200, got.body)
        self.assertEqual(got.json["status"], "registered")
        self.assertEqual(got.json["node_id"], node.id)
        self.assertEqual(got.json["heartbeat_interval"], 30)
        other = self.registered(2, one)
        told = self.node(3).register(one.port).json
        self.assertEqual({peer["name"] for peer in told["peers"]} - {"n3"}, {"n1", "n2"})
        row = one.nodes()["n1"]
        self.assertEqual((row["id"], row["status"], row["domain"]), (node.id, "online", "example.test"))
        self.assertEqual(row["record"], node.record)
        self.assertNotIn(node.lease, json.dumps(one.nodes()))
        self.assertEqual(node.beat(one.port).status, 200)
        self.assertEqual(node.leave(one.port).status, 200)
        self.assertNotIn("n1", one.nodes())
        self.assertRefused(node.beat(one.port), 404, "unknown_node")
        self.assertEqual(other.beat(one.port).status, 200)

    def test_lists_are_filtered_paged_and_not_sent_twice(self):
        one = self.registry()
        for number in range(7):
            self.registered(number, one, domain="a.test" if number % 2 else "b.test")
        self.assertEqual(sorted(one.nodes("&domain=a.test")), ["n1", "n3", "n5"])
        page = one.get("/api/nodes?limit=3").json
        self.assertEqual(len(page["nodes"]), 3)
        self.assertTrue(page["next"])
        whole = one.get("/api/nodes")
        again = one.get("/api/nodes", If_None_Match=whole.headers["ETag"])
        self.assertEqual((again.status, again.body), (304, b""))

    def test_a_long_poll_ends_with_the_change_or_its_time(self):
        one = self.registry()
        self.registered(1, one)
        version = one.state()[0][1]
        polls = [http.client.HTTPConnection("127.0.0.1", one.port, timeout=PATIENCE) for _ in range(10)]
        for poll in polls:
            self.addCleanup(poll.close)
            poll.request("GET", f"/api/nodes?wait=60&version={version}")
        sockets = [poll.sock for poll in polls]
        begin = time.monotonic()
        got = one.get(f"/api/nodes?wait=1&version={version}")
        self.assertIn(got.status, (200, 304))
        self.assertGreater(time.monotonic() - begin, 0.8)
        self.assertEqual(readable(sockets), [])
        self.registered(2, one)
        # The change ends the long polls before a later, short poll times out.
        self.assertIn(one.get(f"/api/nodes?wait=1&version={one.state()[0][1]}").status, (200, 304))
        self.assertEqual(readable(sockets), sockets)
        self.assertEqual({len(json.load(poll.getresponse())["nodes"]) for poll in polls}, {2})

    def test_polls_are_bounded_in_number_and_hold_up_nobody(self):
        one = self.registry("--limit-loopback")
        self.registered(1, one)
        version = one.state()[0][1]
        request = f"GET /api/nodes?wait=50&version={version} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode()
        polls = [socket.create_connection(("127.0.0.1", one.port)) for _ in range(200)]
        try:
            for poll in polls:
                poll.sendall(request)
                poll.setblocking(False)
            refused = set()

            def some_refused():
                for poll in polls:
                    try:
                        if poll.recv(4096).startswith(b"HTTP/1.1 503 "):
                            refused.add(poll)
                    except BlockingIOError:
                        pass
                return len(refused) == 8

            until(some_refused, "those above 192 are refused", one)
            self.assertEqual(one.get("/health").status, 200)
            self.assertEqual(readable(set(polls) - refused), [], "the other polls still wait")
        finally:
            for poll in polls:
                poll.close()
        until(lambda: one.get(f"/api/nodes?wait=1&version={version}").status != 503, "who has gone makes room", one)

    def test_health_and_metrics_are_served(self):
        one = self.registry()
        self.registered(1, one)
        health = one.get("/health").json
        self.assertEqual((health["status"], health["role"]), ("ok", "root"))
        metrics = one.get("/metrics")
        self.assertIn(b"peerkit_registry", metrics.body)
        if not shutil.which("promtool"):
            self.skipTest("there is no promtool (Debian: prometheus)")
        checked = subprocess.run(["promtool", "check", "metrics"], input=metrics.body, capture_output=True)
        self.assertEqual(checked.returncode, 0, checked.stderr + checked.stdout)

    def test_an_explicit_port_that_is_taken_is_an_error(self):
        command = [REGISTRY, "--port", str(self.registry().port)]
        done = subprocess.run(command, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn('upgrade step "API port"', done.stderr)


class Limits(Case):
    def test_behind_a_proxy_each_client_has_limits_of_its_own(self):
        one = self.registry("--trusted-proxy", "127.0.0.1,10.0.0.0/8", "--requests", 1, "--requests-burst", 3)

        def ask_for(client):
            return one.get("/health", X_Forwarded_For=client).status

        clients = (f"192.0.2.{number}" for number in range(3, 255))

        def is_limited():
            """A client gets a further request each second, so a slow attempt is repeated with a new client."""
            client = next(clients)
            self.assertEqual([ask_for(client) for _ in range(3)], [200] * 3)
            forged = f"127.0.0.1, {client}, 10.1.2.3"  # the client wrote the first address itself
            return [ask_for(client), ask_for(client), ask_for(forged)] == [429] * 3

        until(is_limited, "requests after the burst are refused", one)
        self.assertEqual(ask_for("192.0.2.2"), 200)
        direct = self.registry("--requests", 1, "--requests-burst", 3)
        self.assertEqual({direct.get("/health", X_Forwarded_For="192.0.2.1").status for _ in range(5)}, {200})

    def test_a_registry_with_a_token_for_nodes_registers_nobody_without_it(self):
        file = self.scratch / "for-nodes"
        file.write_text("a token for all nodes".replace(" ", "-"))
        file.chmod(0o600)
        one = self.registry("--client-token-file", file, "--secret-file", self.token)
        node = self.node(1)
        self.assertRefused(node.register(one.port), 403, "unauthorized")
        self.assertRefused(node.register(one.port, Authorization="Bearer 0123456789abcdef"), 403, "unauthorized")
        self.assertEqual(node.register(one.port, Authorization="Bearer " + file.read_text()).status, 200)
        self.assertRefused(node.beat(one.port), 403, "unauthorized")
        listed = one.get("/api/nodes", Authorization="Bearer " + file.read_text()).json["nodes"]
        self.assertEqual([row["name"] for row in listed], ["n1"])


class Abuse(Case):
    def setUp(self):
        super().setUp()
        self.one = self.registry("--heartbeat", 3600)  # its node stays online, however long a test takes
        self.registered(1, self.one)
        self.before = self.one.state()

    def tearDown(self):
        self.assertEqual(self.one.state(), self.before)  # nothing changed
        self.assertIsNone(self.one.process.poll())

    def test_malformed_requests_are_refused_with_codes(self):
        node = self.node(5)
        body = node.body(self.one.port, "00" * 16)

        def changed(**fields):
            return {**body, **fields}

        record = bytearray(base64.b64decode(node.record))
        record[-1] ^= 1
        forged = base64.b64encode(bytes(record)).decode()
        other = self.node(6)
        cases = [
            ("POST", "/api/register", b"", 400, "malformed"),
            ("POST", "/api/register", b"{", 400, "malformed"),
            ("POST", "/api/register", b"[]", 400, "malformed"),
            ("POST", "/api/register", b'{"record":7}', 400, "malformed"),
            ("POST", "/api/register", b"[" * 60000, 400, "malformed"),
            ("POST", "/api/register", changed(record="!!"), 400, None),
            ("POST", "/api/register", changed(proof="00" * 64), 401, "challenge"),
            ("POST", "/api/register", changed(node_name="another"), 400, "mismatch"),
            ("POST", "/api/register", changed(network="00" * 16), 400, "wrong_network"),
            ("POST", "/api/register", changed(registry_address="192.0.2.1:8000"), 400, "wrong_registry"),
            ("POST", "/api/register", changed(proof=other.body(self.one.port, "00" * 16)["proof"]), 401, "challenge"),
            ("POST", "/api/heartbeat", {"node_id": node.id, "lease": "00" * 16}, 404, "unknown_node"),
            ("POST", "/api/deregister", {"node_id": self.node(1).id, "lease": "ab" * 16}, 404, "unknown_node"),
            ("POST", "/api/heartbeat", {"node_id": "zz"}, 400, "malformed"),
            ("GET", "/api/nodes?limit=x", None, 400, "bad_query"),
            ("GET", "/api/nodes?status=happy", None, 400, "bad_query"),
            ("GET", "/api/changes?since=99999&epoch=" + str(self.before[0][0]), None, 410, "snapshot_needed"),
            ("GET", "/api/changes?since=1&epoch=0000000000000001", None, 410, "snapshot_needed"),
            ("GET", "/nowhere", None, 404, "not_found"),
            ("DELETE", "/api/nodes", None, 405, "method_not_allowed"),
            ("GET", "/api/register", None, 405, "method_not_allowed"),
        ]
        for method, target, sent, status, code in cases:
            with self.subTest(f"{method} {target} {str(sent)[:60]}"):
                got = self.one.ask(method, target, sent)
                self.assertEqual(got.status, status, got.body)
                if code:
                    self.assertEqual(got.code, code, got.body)
                self.assertTrue(got.json["error"]["message"])
        challenge = ask(self.one.port, "POST", "/api/register", node.body(self.one.port)).json["challenge"]
        node.record = forged  # and signs that
        self.assertRefused(self.one.ask("POST", "/api/register", node.body(self.one.port, challenge)), 400, "bad_record")

    def test_what_is_not_http_is_refused_with_codes_too(self):
        cases = [
            (b"nonsense\r\n\r\n", 400),
            (b"POST /api/register HTTP/1.1\r\nHost: localhost\r\nContent-Length: 70000\r\n\r\n", 413),
            (b"POST /api/register HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\nno size\r\n", 400),
            (b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n", 400),
            (b"GET / HTTP/1.1\r\nHost: localhost\r\nA: " + b"a" * 30000 + b"\r\n\r\n", 431),
            (b"POST /api/register HTTP/1.1\r\nHost: localhost\r\nContent-Length: 500\r\n\r\n{}", 408),
        ]
        for sent, status in cases:
            with self.subTest(str(sent[:60])):
                got = raw(self.one.port, sent)
                self.assertTrue(got.startswith(b"HTTP/1.1 %d " % status), got[:200])
                self.assertIn("code", json.loads(got.split(b"\r\n\r\n", 1)[1])["error"])

    def test_a_recorded_registration_registers_nobody(self):
        one, elsewhere = self.registry(), self.registry("--public-name", "registry.test")
        node = self.node(2)
        challenge = one.ask("POST", "/api/register", node.body(one.port)).json["challenge"]
        recorded = node.body(one.port, challenge)
        self.assertRefused(elsewhere.ask("POST", "/api/register", recorded), 400, "wrong_registry")
        for change in ({"domain": "other.test"}, {"found_by": "x"}, {"record": self.node(2, incarnation=2).record}):
            self.assertRefused(one.ask("POST", "/api/register", {**recorded, **change}), 401, "challenge")
        self.assertEqual(one.ask("POST", "/api/register", recorded).status, 200)
        self.assertRefused(one.ask("POST", "/api/register", recorded), 401, "challenge")  # heard and repeated
        # A registry that hands on the challenge of another gets an answer with its own name in it.
        for name, status in (("127.0.0.1:1", 400), ("registry.test:443", 200)):
            self.assertEqual(self.node(3).register(elsewhere.port, name=name).status, status)

    def test_slow_senders_and_idle_connections_hold_up_nobody(self):
        slow = [socket.create_connection(("127.0.0.1", self.one.port)) for _ in range(300)]
        for one in slow:
            self.addCleanup(one.close)
        time.sleep(0.3)  # then they are known to be slow
        dripping, silent = slow[:150], slow[150:]
        request = io.BytesIO(b"POST /api/register HTTP/1.1\r\nHost: localhost\r\nContent-Length: 60000\r\n\r\n" + b"{" * 60000)
        answered_meanwhile = 0

        def drip_and_ask():
            nonlocal answered_meanwhile
            byte = request.read(1)
            for one in dripping:
                with contextlib.suppress(ConnectionError):
                    one.send(byte)
            self.assertEqual(self.one.get("/health").status, 200)
            if all(len(readable(group)) < len(group) / 2 for group in (dripping, silent)):
                answered_meanwhile += 1
            return all(map(closed, slow))

        # The limit for a request is 5 s. The deadline is below the 60 s that are allowed between two requests.
        until(drip_and_ask, "the registry closes all slow connections", self.one, patience=45)
        self.assertGreater(answered_meanwhile, 2, "answers while most slow connections were open")

    def test_a_hundred_thousand_registrations_from_one_source_are_answered_and_most_are_limited(self):
        there = own_address()
        if not there:
            self.skipTest("this machine has no address but loopback, which is not limited")
        one = Registry("--bind", there)
        self.addCleanup(one.close)
        body = json.dumps(self.node(1).body(f"{there}:{one.port}", "00" * 16)).encode()
        request = b"POST /api/register HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n" % len(body) + body
        wanted, counts = 100_000, {}
        begin = time.monotonic()
        while (done := sum(counts.values())) < wanted:
            batch = min(5_000, wanted - done)
            with socket.create_connection((there, one.port), timeout=PATIENCE) as s:
                sender = threading.Thread(target=lambda: s.sendall(request * batch))
                sender.start()
                got = b""
                seen = 0
                while seen < batch:
                    part = s.recv(1 << 20)
                    self.assertTrue(part)
                    got += part
                    found = re.findall(rb"HTTP/1\.1 (\d{3}) ", got)
                    seen += len(found)
                    for status in found:
                        counts[status] = counts.get(status, 0) + 1
                    got = got[got.rfind(b"HTTP/1.1 ") + 12 :] if found else got[-20:]
                sender.join()
        took = time.monotonic() - begin
        print(f"100,000 registrations from one source: {took:.1f} s, {counts}", file=sys.stderr)
        self.assertGreater(counts.get(b"429", 0), 90_000)
        self.assertEqual(set(counts) - {b"429", b"401"}, set())
        until(lambda: ask(one.port, "GET", "/api/nodes", host=there).json.get("nodes") == [], "it lists again, nobody", one)


if __name__ == "__main__":
    skipping.skip_unless_built(REGISTRY, SIGNER)
    skipping.main(verbosity=2)
