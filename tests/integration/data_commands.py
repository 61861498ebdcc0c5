#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The data commands as scripts use them: exact bytes, pipes and exit statuses.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import json
import subprocess

from harness.api_case import ApiCase
from replaced_nodes import PATIENCE, PROGRAM, main


class DataCommands(ApiCase):
    def setUp(self):
        super().setUp()
        self.start(0, "--map", "m,sharded=1", "--on-query", "echo=cat")
        self.settle(0)

    def words(self, command, *arguments):
        return [PROGRAM, command, "--api", f"127.0.0.1:{self.nodes[0].api}", *arguments]

    def script(self, *words, status=0, piped=None):
        source = {"stdin": subprocess.DEVNULL} if piped is None else {"input": piped}
        done = subprocess.run(self.words(*words), capture_output=True, timeout=PATIENCE, check=False, **source)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def test_keys_are_never_parsed(self):
        keys = sorted([b"ann", b"ann ", b" ann", b'"ann"', b"'ann'", b"a # b", b"a;", b"a\tb", b"a\nb", b"\xff", b"--help", b"~", b".."])
        for key in keys:
            self.script("set", "--strict", "m", "--", key, key)
        self.assertEqual(self.script("list", "m", "--null").stdout, b"\0".join(keys) + b"\0")
        self.assertIn(b"--null", self.script("list", "m", status=1).stderr)
        self.assertEqual(self.script("list", "m", "ann ").stdout, b"ann \n")
        self.assertIn(b"part of the key", self.script("get", "m", "ann ").stderr)
        for key in keys:
            self.assertEqual(self.script("get", "m", "--", key).stdout, key)
            self.script("erase", "m", "--", key)
        self.assertEqual(self.script("list", "m").stdout, b"")
        self.script("erase", "m", "", status=2)

    def test_payloads_come_from_a_pipe_or_a_file(self):
        value, file = bytes(range(256)) + b"\r\n", self.scratch / "a # file "
        file.write_bytes(value)
        self.script("set", "m", "piped", "--file", "-", piped=value)
        self.script("set", "m", "filed", "--file", file)
        self.assertEqual([self.script("get", "m", key).stdout for key in ("piped", "filed")], [value, value])
        messages = self.stream("GET", "/topics")
        self.script("publish", "news", "--file", "-", piped=b"hello")
        self.assertEqual(next(messages)["payload"], "hello")
        self.assertIn(b"n0: hello", self.script("query", "echo", "--file", "-", piped=b"hello").stdout)
        for words in ([], ["v", "--file", file], ["--file", ""], ["--file", self.scratch], ["--file", "/dev/zero"]):
            self.script("set", "m", "filed", *words, status=2)
        self.assertEqual(self.script("get", "m", "filed").stdout, value)

    def test_ignored_input_is_a_warning_and_in_strict_mode_an_error(self):
        for words in (["set", "m", "k", "-"], ["publish", "news"], ["event", "deploy"]):
            self.assertIn(b"--file -", self.script(*words, piped=b"hello").stderr)
            self.script(*words, "--strict", piped=b"hello", status=2)
            self.assertEqual(self.script(*words).stderr, b"")
        self.assertEqual(self.script("get", "m", "k").stdout, b"-")

    def test_a_script_can_tell_a_missing_key_from_a_failure(self):
        self.assertEqual(self.script("get", "m", "k", "--missing-status", "3", status=3).stderr, b"")
        self.script("get", "typo", "k", "--missing-status", "3", status=1)
        self.nodes[0].kill()
        self.script("get", "m", "k", "--missing-status", "3", status=1)

    def test_list_and_watch_print_every_key_as_valid_json(self):
        expected = [{"key": f"{number:03}", "value": "\x7f\u0085"} for number in range(500)]
        for name in ("m", "sharded"):
            self.send_all("PUT", [f"/maps/{name}/{entry['key']}" for entry in expected], "\x7f\u0085".encode())
            self.assertEqual(list(map(json.loads, self.script("list", name, "--format", "json").stdout.splitlines())), expected)
            with subprocess.Popen(self.words("watch", name, "--snapshot", "--format", "json"), stdout=subprocess.PIPE) as watcher:
                lines = [watcher.stdout.readline() for _ in range(501)]
                watcher.kill()
            self.assertEqual(list(map(json.loads, lines)), [*expected, {"synced": True}])

    def test_counters_can_be_changed_read_and_erased(self):
        self.script("add", "sharded", "hits")
        self.script("add", "sharded", "hits", "-5")
        for amount in ("1.5", "", "ten", "1,000", "5k", str(2**63)):
            self.script("add", "sharded", "hits", amount, status=2)
        self.assertEqual(self.script("count", "sharded", "hits").stdout, b"-4\n")
        self.script("erase", "sharded", "hits", "--counter")
        self.assertEqual(self.script("count", "sharded", "hits").stdout, b"0\n")

    def test_a_stream_fails_when_its_output_cannot_be_written(self):
        self.script("set", "sharded", "k", "v")
        with open("/dev/full", "w") as full:
            done = subprocess.run(self.words("watch", "sharded"), stdout=full, stderr=subprocess.PIPE, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"No space left", done.stderr)

    def test_a_replication_factor_without_its_equals_sign_is_a_warning(self):
        command = [PROGRAM, "--open-network", "--check", "--map", "sessions", "3"]
        self.assertIn(b"write NAME=3", subprocess.run(command, capture_output=True, timeout=PATIENCE, check=True).stderr)


if __name__ == "__main__":
    main()
