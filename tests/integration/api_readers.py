#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What another machine reads from a node's API: nothing by default, and no entries, messages or log lines without a token.
"""Needs root and ip(8), and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

from harness import skipping
from namespaces import API, PATIENCE, PROGRAM, Lab, Machine, missing, until

READ = """
import sys, urllib.error, urllib.request
url, *headers = sys.argv[1:]
try:
    got = urllib.request.urlopen(urllib.request.Request(url, headers=dict(h.split(": ") for h in headers)), timeout=10)
except urllib.error.HTTPError as refused:
    got = refused
print(got.status, flush=True)
for line in got:
    print(line.decode().rstrip(), flush=True)
"""


class Readers(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        self.key, self.token = pathlib.Path(scratch.name) / "net.psk", pathlib.Path(scratch.name) / "token"
        subprocess.run([PROGRAM, "psk", self.key], check=True, capture_output=True, timeout=PATIENCE)
        self.token.write_text("0123456789abcdef")
        self.token.chmod(0o600)
        lab = Lab()
        self.addCleanup(lab.close)
        self.here, self.there = Machine(lab, 1, "site1"), Machine(lab, 2, "site1")
        self.addCleanup(self.here.close)
        self.url = f"http://{self.here.address('site1')}:{API}"

    def open_api(self, *flags: object) -> None:
        self.here.start(self.key, "--api-bind", "0.0.0.0", *flags)
        token = ["-H", "Authorization: Bearer 0123456789abcdef"] if flags else []
        self.change("PUT", "/entries/config", b"password=hunter2", *token)

    def change(self, method: str, path: str, body: bytes, *options: str) -> None:
        command = [
            "ip", "netns", "exec", self.here.space, "curl", "-sf", "-X", method, "--data-binary", "@-", *options,
            f"http://127.0.0.1:{API}{path}",
        ]  # fmt: skip
        subprocess.run(command, input=body, check=True, capture_output=True, timeout=PATIENCE)

    def reader(self, machine: Machine, url: str, *headers: str) -> subprocess.Popen[str]:
        command = ["ip", "netns", "exec", machine.space, sys.executable, "-c", READ, url, *headers]
        return subprocess.Popen(command, stdout=subprocess.PIPE, text=True)

    def read(self, machine: Machine, url: str, *headers: str) -> str:
        return self.reader(machine, url, *headers).communicate(timeout=PATIENCE)[0]

    def test_another_machine_reaches_only_the_metrics_port_whatever_bind_says(self) -> None:
        address = self.here.address("site1")
        self.here.start(self.key, "--bind", address, "--metrics-port", API + 1)
        curl = ["ip", "netns", "exec", self.there.space, "curl", "-s", f"{self.url}/members"]
        self.assertEqual(subprocess.run(curl, capture_output=True, timeout=PATIENCE).returncode, 7)  # cannot connect
        self.assertIn(f'["{address}:{API + 1}"]', self.read(self.there, f"http://{address}:{API + 1}/sd"))
        self.assertEqual(self.read(self.there, f"http://{address}:{API + 1}/health"), '200\n{"status":"ok"}\n')
        self.assertEqual(self.here.members()["m1"]["api_port"], API + 1)

    def test_another_machine_reads_everything_with_the_token_and_nothing_without(self) -> None:
        self.open_api("--api-token-file", self.token)
        self.assertIn("hunter2", self.read(self.there, f"{self.url}/entries", "Authorization: Bearer 0123456789abcdef"))
        for path in ("/entries", "/members"):
            self.assertTrue(self.read(self.there, self.url + path).startswith("401"))

    def test_another_machine_reads_no_entries_of_a_node_without_a_token(self) -> None:
        self.open_api()
        refused = self.read(self.there, f"{self.url}/entries")
        self.assertTrue(refused.startswith("403"), refused)
        self.assertIn("--api-read all", refused)
        self.assertNotIn("hunter2", refused)
        self.assertIn("hunter2", self.read(self.here, f"{self.url}/entries"))
        for path in ("/", "/health", "/ready", "/members", "/metrics", "/sd", "/keys", "/history"):
            with self.subTest(path):
                self.assertTrue(self.read(self.there, self.url + path).startswith("200"))

    def test_another_machine_follows_members_but_no_messages(self) -> None:
        self.open_api()
        followers = [self.reader(m, f"{self.url}/events") for m in (self.there, self.here)]
        seen: list[list[str]] = [[], []]
        for follower, lines in zip(followers, seen, strict=True):
            assert follower.stdout is not None
            for line in follower.stdout:  # until the stream has begun
                lines.append(line)
                if line.startswith("data: "):
                    break
        self.change("POST", "/events/deploy", b"token=abc123")
        self.here.process.terminate()  # the last event of the stream is that the node leaves
        until(lambda: self.here.process.poll() is not None, "the node stops", self.here)
        texts = ["".join(lines) + f.communicate(timeout=PATIENCE)[0] for f, lines in zip(followers, seen, strict=True)]
        self.assertIn("event: hidden", texts[0])
        self.assertIn("self-left", texts[0])
        self.assertNotIn("abc123", texts[0])
        self.assertNotIn("event: log", texts[0])
        self.assertIn("abc123", texts[1])
        self.assertIn("event: log", texts[1])


if __name__ == "__main__":
    if why := missing():
        skipping.skip(why)
    skipping.main(verbosity=2)
