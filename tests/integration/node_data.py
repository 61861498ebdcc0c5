#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Topics and maps through the commands and routes of peerkit-node, with real nodes.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import concurrent.futures
import json
import pathlib
import shutil
import signal
import subprocess
import urllib.error
import urllib.request

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, PROGRAM, main

STORED = pathlib.Path(__file__).resolve().parents[1] / "data/maps/format-1"


class DataCase(NodeCase):
    def hold(self, number, *flags):
        return self.start(number, "--map", "flags,sessions=3", "--state-dir", self.scratch / f"state{number}", *flags)

    def call(self, *words, node=0, status=0):
        command = [PROGRAM, *words, "--api", f"127.0.0.1:{self.nodes[node].api}"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def request(self, method, path, body=None, node=0, headers=None):
        """The status and the body of the answer."""
        url = f"http://127.0.0.1:{self.nodes[node].api}{path}"
        try:
            with urllib.request.urlopen(urllib.request.Request(url, body, headers or {}, method=method), timeout=PATIENCE) as got:
                return got.status, got.read()
        except urllib.error.HTTPError as refused:
            with refused:
                return refused.code, refused.read()

    def maps(self, node):
        return {one["name"]: one for one in json.loads(self.request("GET", "/health", node=node)[1])["maps"]}

    def settle(self, *nodes):
        def is_settled(node):
            return all(one["ready"] and one["holders"] == len(nodes) and one["lag"] == 0 for one in self.maps(node).values())

        self.until(lambda: all(map(is_settled, nodes)), "the holders agree")


class ThreeHolders(DataCase):
    def setUp(self):
        super().setUp()
        for number in range(3):
            self.hold(number)
        self.settle(0, 1, 2)

    def follow(self, *words, node, ask):
        """The first line of a command that follows something. `ask` is repeated, because the command may not follow yet."""
        printed = self.scratch / "printed"
        with printed.open("w") as file:
            follower = subprocess.Popen([PROGRAM, *words, "--api", f"127.0.0.1:{self.nodes[node].api}"], stdout=file)
        self.addCleanup(follower.wait, PATIENCE)
        self.addCleanup(follower.kill)
        self.until(lambda: ask() or "\n" in printed.read_text(), "a line is printed")
        return printed.read_text().splitlines()[0]

    def test_a_subscriber_prints_only_the_messages_with_its_prefix(self):
        def publish():
            self.call("publish", "other", "not wanted")
            self.call("publish", "orders/eu", "3 apples")

        self.assertEqual(self.follow("subscribe", "orders/", node=1, ask=publish), "orders/eu: 3 apples")

    def test_a_watcher_prints_the_change_of_another_holder(self):
        line = self.follow("watch", "flags", "--format", "json", node=2, ask=lambda: self.call("set", "flags", "theme", "dark"))
        self.assertEqual(json.loads(line), {"key": "theme", "value": "dark"})

    def test_a_watcher_of_a_partitioned_map_prints_a_key_that_was_there_before(self):
        self.call("set", "sessions", "ann", "token")
        line = self.follow("watch", "sessions", "--format", "json", node=2, ask=lambda: None)
        self.assertEqual(json.loads(line), {"key": "ann", "value": "token"})

    def test_a_confirmed_write_can_be_read_at_each_holder_until_it_is_erased(self):
        for name, confirm in (("flags", ["--confirm", "2"]), ("sessions", [])):
            self.call("set", name, "a key/with ?&%", '{"role":"root"}', *confirm)
            self.assertEqual(self.call("get", name, "a key/with ?&%", node=2), '{"role":"root"}')
            self.call("erase", name, "a key/with ?&%", *confirm, node=1)
            self.assertIn(f"key 'a key/with ?&%' not found in map {name}", self.call("get", name, "a key/with ?&%", node=2, status=1))

    def test_keys_and_values_may_have_any_bytes(self):
        self.assertEqual(self.request("PUT", "/maps/flags/%FF?confirm=2", bytes(range(256)))[0], 200)
        self.assertEqual(self.request("GET", "/maps/flags/%FF", node=1), (200, bytes(range(256))))
        self.assertEqual(json.loads(self.request("GET", "/maps/flags", node=2)[1])["values"][0]["key_base64"], "/w==")

    def test_a_list_goes_on_after_its_last_key(self):
        for name in ("flags", "sessions"):
            for key in ("a/1", "a/2", "a/3", "b"):
                self.call("set", name, key, "v")
            page = json.loads(self.request("GET", f"/maps/{name}?prefix=a/&after=a/1&limit=1")[1])
            self.assertEqual(page, {"values": [{"key": "a/2", "value": "v"}], "more": True})

    def test_a_value_ends_with_its_time_to_live(self):
        self.call("set", "sessions", "k", "v", "--ttl", "1")
        self.until(lambda: self.request("GET", "/maps/sessions/k", node=1)[0] == 404, "the value has expired")

    def test_status_and_metrics_have_the_size_of_each_map(self):
        self.call("set", "flags", "k", "v")
        self.assertIn("The map flags has 3 participants, and 1 key (1 KiB) on this node.", self.call("status", "--format", "text"))
        self.assertIn(b'peerkit_node_map_keys{map="flags"} 1\n', self.request("GET", "/metrics")[1])

    def write_all(self, name, query, strike):
        """Writes 600 keys, and returns those that were acknowledged."""

        def write(key):
            if key == 200:
                strike()
            try:
                return self.request("PUT", f"/maps/{name}/{key}{query}", str(key).encode())[0] == 200
            except (OSError, urllib.error.URLError):
                return False

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            return [key for key, succeeded in enumerate(pool.map(write, range(600))) if succeeded]

    def wrong_keys(self, name, keys, node):
        return [key for key in keys if self.request("GET", f"/maps/{name}/{key}", node=node) != (200, str(key).encode())]

    def test_acknowledged_writes_survive_the_crash_of_all_nodes(self):
        for name, query in (("flags", "?confirm=1"), ("sessions", "")):
            acknowledged = self.write_all(name, query, lambda: [node.kill() for node in self.nodes])
            self.assertGreater(len(acknowledged), 100)
            for node in self.nodes:
                node.start()
            self.until(lambda: all(node.alive() for node in self.nodes), "they run again")
            self.settle(0, 1, 2)
            self.until(lambda name=name, keys=acknowledged: not self.wrong_keys(name, keys, node=1), "all values are there")

    def test_a_holder_that_was_paused_reads_the_writes_that_it_has_missed(self):
        acknowledged = self.write_all("sessions", "", lambda: self.nodes[2].process.send_signal(signal.SIGSTOP))
        self.nodes[2].process.send_signal(signal.SIGCONT)
        self.assertEqual(len(acknowledged), 600)
        self.assertEqual(self.wrong_keys("sessions", acknowledged, node=2), [])


class OneHolder(DataCase):
    def test_files_of_format_1_open_whole(self):
        shutil.copytree(STORED, self.scratch / "state0")
        (self.scratch / "state0").chmod(0o700)
        for file in (self.scratch / "state0").iterdir():
            file.chmod(0o600)
        self.hold(0, "--map-wait-for-return", "1")  # its seeds, which never start, might have other partitions
        self.until(lambda: "accept the loss" in self.nodes[0].log.read_text(), "the node gives up waiting")
        self.assertEqual(self.request("GET", "/maps/sessions/absent")[0], 503)
        self.call("accept-loss", "sessions")
        self.settle(0)
        for name in ("flags", "sessions"):
            self.assertEqual(self.call("get", name, "kept"), "second")
            self.call("get", name, "erased", status=1)

    def test_bad_requests_get_their_reason(self):
        self.hold(0, "--map-size", "1", "--new-cluster")
        self.settle(0)
        for method, path, body, status, reason in (
            ("GET", "/maps/other/k", None, 404, "it has flags, sessions"),
            ("GET", "/maps/sessions?prefix=" + "k" * 1025, None, 400, "1024"),
            ("GET", "/maps/flags?snapshot=yes", None, 400, "add watch=yes"),
            ("POST", "/counters/flags/c?confirm=1", b"", 503, "has applied the write"),
            ("PUT", "/maps/flags", b"", 400, "missing key"),
            ("PUT", "/maps/flags/k?ttl=soon", b"", 400, "ttl"),
            ("PUT", "/maps/sessions/k?confirm=1", b"", 400, "confirm"),
            ("PUT", "/maps/flags/" + "k" * 1025, b"", 400, "1024"),
            ("PUT", "/maps/flags/k", b"v" * 60001, 400, "60000"),
            ("POST", "/topics/a%20b", b"", 400, "topic"),
        ):
            with self.subTest(path[:40]):
                got = self.request(method, path, body)
                self.assertEqual(got[0], status, got[1])
                self.assertIn(reason, got[1].decode().replace(",0", "0"))

    def test_a_full_map_refuses_writes_and_keeps_its_values(self):
        self.hold(0, "--map-size", "1", "--new-cluster")
        self.settle(0)
        statuses = [self.request("PUT", f"/maps/flags/{key}", b"v" * 60000)[0] for key in range(18)]
        self.assertEqual(statuses, [200] * 17 + [507])
        self.assertEqual(self.maps(0)["flags"]["keys"], 17)

    def test_a_client_on_another_machine_neither_reads_nor_writes(self):
        self.hold(0)
        for method, path in (("GET", "/maps/flags/k"), ("GET", "/maps/flags"), ("GET", "/topics"), ("PUT", "/maps/flags/k")):
            self.assertEqual(self.request(method, path, headers={"X-Forwarded-For": "192.0.2.7"})[0], 403, path)

    def test_a_wrong_map_in_the_settings_is_refused(self):
        for maps, reason in (("a/b", "a name has up to 40 letters"), ("a:3", "expected NAME or NAME=COPIES"), ("a = 3", "without spaces"), ("a=9", "1 to 8 copies"), ("a,a=2", "listed twice")):
            command = [PROGRAM, "--open-network", "--check", "--map", maps]
            done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(reason, done.stderr)


if __name__ == "__main__":
    main()
