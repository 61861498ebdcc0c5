#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The data commands as scripts use them: exact bytes, pipes and exit statuses.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import gzip
import http.server
import json
import os
import subprocess
import threading

from harness.api_case import ApiCase
from replaced_nodes import PATIENCE, PROGRAM, main


class OldNode(http.server.BaseHTTPRequestHandler):
    """Rejects newer routes and parameters in the words of release 0.4."""

    def do_GET(self):
        status, error = 404, f'there is no "{self.path}"; there are /, /health, /maps/, /members'
        if self.path.startswith("/maps/"):
            status, error = 400, "unknown parameter 'keys_only'; this request takes prefix, watch, after and limit"
        body = json.dumps({"error": error}).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class DataCommands(ApiCase):
    def setUp(self):
        super().setUp()
        self.start(0, "--map", "m,sharded=1", "--on-query", "echo=cat", "--new-cluster")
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

    def test_piped_input_is_never_ignored_in_favour_of_a_dash_or_an_empty_payload(self):
        self.script("set", "m", "k", "old")
        for words in (["set", "m", "k", "-"], ["publish", "news"], ["event", "deploy"], ["query", "echo"]):
            self.assertIn(b"--file -", self.script(*words, piped=b"hello", status=2).stderr)
        self.script("set", "m", "k", "-", status=2)  # `docker exec` without -i drops the pipe
        self.assertEqual(self.script("get", "m", "k").stdout, b"old")
        self.script("set", "m", "--", "k", "-", piped=b"the next line of a loop")
        self.assertEqual(self.script("get", "m", "k").stdout, b"-")
        self.script("publish", "news", "", piped=b"the next line of a loop")
        self.script("publish", "news")

    def test_a_backup_never_replaces_the_file_behind_a_descriptor(self):
        archive, link = self.scratch / "archive", self.scratch / "link"
        archive.write_text("earlier")
        link.symlink_to("/proc/self/fd/1")
        with archive.open("a") as output:
            number = output.fileno()
            for name in ("-", "/dev/stdout", "/dev/fd/1", f"/dev/fd/{number}", f"/proc/self/fd/{number}", link, archive):
                done = subprocess.run(self.words("backup", "m", name), stdout=output, stderr=subprocess.PIPE, pass_fds=[number],
                                      cwd=self.scratch, timeout=PATIENCE, check=False)  # fmt: skip
                self.assertNotEqual(done.returncode, 0, name)
                self.assertIn(b"--stdout", done.stderr)
                self.assertEqual(archive.read_text(), "earlier")

    def test_a_backup_does_not_pass_through_a_terminal(self):
        ours, terminal = os.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, terminal)
        for words in (["backup", "m", "--stdout"], ["restore", "m", "--stdin"]):
            done = subprocess.run(self.words(*words), stdin=terminal, stdout=terminal, stderr=subprocess.PIPE, timeout=PATIENCE, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(b"is a terminal", done.stderr)

    def test_a_restore_from_a_pipe_needs_no_temporary_directory_and_leaves_nothing_in_one(self):
        for key in "abcd":
            self.script("set", "m", key, "v" * 50_000)
        backup, spool = self.script("backup", "m", "--stdout").stdout, self.scratch / "spool"
        options = {"env": {"TMPDIR": str(spool)}, "stdout": subprocess.DEVNULL}
        subprocess.run(self.words("restore", "sharded", "--stdin"), input=backup, timeout=PATIENCE, check=True, **options)
        self.assertEqual(self.script("list", "sharded").stdout, b"a\nb\nc\nd\n")
        spool.mkdir()
        with subprocess.Popen(self.words("restore", "m", "--stdin"), stdin=subprocess.PIPE, **options) as restore:
            restore.stdin.write(backup)  # more than a pipe holds, so the command is copying it
            restore.stdin.flush()
            restore.kill()
        self.assertEqual(list(spool.iterdir()), [])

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

    def test_errors_have_no_domain_and_no_field_name(self):
        self.assertRegex(self.script("publish", "a b", "x", status=1).stderr, rb":\d+: invalid topic: [^()]*$")
        self.assertRegex(self.script("query", "unknown", status=1).stdout, rb"^n0: (?!gossip)[^()]*$")

    def test_the_api_names_a_missing_key(self):
        status, body = self.request("GET", "/maps/m/zz")
        self.assertEqual((status, json.loads(body)["error"]), (404, 'key "zz" not found'))

    def test_restore_recognises_gzip_and_map_files(self):
        self.start(1, "--map", "stored", "--state-dir", self.scratch / "state")
        self.until(lambda: list((self.scratch / "state").glob("stored.map")), "the map file exists")
        self.assertIn(b"is a map file", self.script("restore", "m", self.scratch / "state/stored.map", status=1).stderr)
        (self.scratch / "m.gz").write_bytes(gzip.compress(b"peerkitB"))
        self.assertIn(b"decompress it first", self.script("restore", "m", self.scratch / "m.gz", status=1).stderr)

    def test_a_missing_route_is_explained(self):
        def error(port, *words):
            done = subprocess.run([PROGRAM, *words, "--api", f"127.0.0.1:{port}"], capture_output=True, timeout=PATIENCE, check=False)
            self.assertEqual(done.returncode, 1, done.stderr)
            return done.stderr

        self.start(1)
        self.assertIn(b"has no maps; start the node with --map", error(self.nodes[1].api, "get", "m", "k"))
        with http.server.HTTPServer(("127.0.0.1", 0), OldNode) as old:
            threading.Thread(target=old.serve_forever, daemon=True).start()
            for words in (["list", "m"], ["count", "m", "k"], ["backup", "m", self.scratch / "backup"]):
                self.assertIn(b"upgrade it first", error(old.server_port, *words))
            old.shutdown()

    def test_internal_entries_are_printed_only_on_request(self):
        self.start(1, "--map", "sharded=1", "--output", "all")
        self.until(lambda: "peerkit/shards/" in self.nodes[1].log.read_text(), "all events are printed")
        self.assertEqual(self.request("PUT", "/entries/colour", b"red", node=1)[0], 200)
        self.until(lambda: "colour" in self.nodes[0].log.read_text(), "an application's entry is printed")
        self.assertNotIn("peerkit/shards/", self.nodes[0].log.read_text())

    def test_a_replication_factor_without_its_equals_sign_is_refused(self):
        command = [PROGRAM, "--open-network", "--check", "--store", "memory", "--map", "sessions 3"]
        done = subprocess.run(command, capture_output=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"use NAME=3", done.stderr)


if __name__ == "__main__":
    main()
