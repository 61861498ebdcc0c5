#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# One command changes the network key of a cluster, twice, while its members work.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built. Runs in a network
namespace of its own where it may make one. Five nodes, or fifty with PEERKIT_FULL=1."""
import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.error
import urllib.request

from replaced_nodes import BASE, PATIENCE, PROGRAM, Node, main

FULL = os.environ.get("PEERKIT_FULL") == "1"
COUNT = 50 if FULL else 5


def run(*words, **more):
    done = subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=5 * PATIENCE, check=False, **more)
    return done.returncode, done.stdout + done.stderr


def memory_of(process):
    """Each readable part of the memory of a process, with its name."""
    with open(f"/proc/{process}/maps", encoding="ascii") as maps, open(f"/proc/{process}/mem", "rb", 0) as memory:
        for line in maps:
            place, rights, *_, name = line.split()
            begin, end = (int(part, 16) for part in place.split("-"))
            if "rw" in rights and end - begin < 1 << 27:  # larger parts are the tables of a sanitizer
                memory.seek(begin)
                yield name, memory.read(end - begin)


class Member(Node):
    """Has a key file and an identity of its own."""

    def __init__(self, scratch, number, operator):
        super().__init__(scratch, number)
        self.keys = scratch / f"{number}.psk"
        shutil.copy(scratch / "net.psk", self.keys)
        self.api = BASE + COUNT + number
        for flag, value in (
            ("--api-port", self.api),
            ("--network-key-file", self.keys),
            ("--profile", "lan" if FULL else "local"),
        ):
            self.command[self.command.index(flag) + 1] = value
        self.command += ["--state-dir", scratch / f"state{number}", "--key-operators", operator]

    def put(self, key, value):
        request = urllib.request.Request(f"http://127.0.0.1:{self.api}/entries/{key}", value.encode(), method="PUT")
        urllib.request.urlopen(request, timeout=10).close()

    def entries(self):
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.api}/entries", timeout=10) as got:
                return {(e["member"], e["key"]): e["value"] for e in json.load(got)["entries"]}
        except (urllib.error.URLError, ConnectionError):
            return {}


class KeyRotation(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        self.where = pathlib.Path(scratch.name)
        run("psk", self.where / "net.psk")
        operator = run("keygen", self.where / "operator.key")[1].strip()
        self.nodes = [Member(self.where, number, operator) for number in range(COUNT)]
        for node in self.nodes:
            node.start()
            self.addCleanup(node.kill)
        self.until(self.complete, "all nodes see all")

    def until(self, condition, what):
        deadline = time.monotonic() + PATIENCE * (3 if FULL else 1)
        while not condition():
            if time.monotonic() > deadline:
                self.fail(f"not so in time: {what}\n" + "\n".join(node.log.read_text() for node in self.nodes[:5]))
            time.sleep(0.1)

    def complete(self):
        return all(n.listens() for n in self.nodes) and all(
            {other.id for other in self.nodes} <= n.alive() for n in self.nodes
        )

    def rotation(self, new_key, recipients=("--everyone",)):
        peers = ",".join(f"127.0.0.1:{BASE + seed}" for seed in range(3))
        words = ["--bind", "127.0.0.1", "--peers", peers, "--profile", "lan" if FULL else "local"]
        words += ["--identity-file", self.where / "operator.key", "--network-key-file", self.where / "net.psk"]
        return ["rotate-key", *recipients, *words, "--new-key-file", self.where / new_key]

    def rotate(self, new_key, *more):
        return run(*self.rotation(new_key), *more)

    def check_changed(self, new_key):
        """Every key file has the new key and no other, and no member was declared dead."""
        key = (self.where / new_key).read_text()
        for file in [self.where / "net.psk", *(node.keys for node in self.nodes)]:
            self.assertEqual(file.read_text(), key, file)
        self.until(self.complete, "all nodes see all with the new key")
        for node in self.nodes:
            self.assertEqual(re.findall(r"^\S+  dead .*", node.log.read_text(), re.M), [])

    def test_the_key_changes_twice_while_members_write_entries(self):
        written, ends = {}, threading.Event()

        def write():
            while not ends.wait(0.02):
                node = self.nodes[len(written) % COUNT]
                key, value = f"k{len(written) % 500}", str(len(written))
                node.put(key, value)
                written[(node.id, key)] = value

        pool = concurrent.futures.ThreadPoolExecutor(1)
        self.addCleanup(pool.shutdown)
        writer = pool.submit(write)
        try:
            for new_key in ("second.psk", "third.psk"):
                code, said = self.rotate(new_key)
                self.assertEqual(code, 0, said)
                self.assertIn(f"{COUNT} members have the new key", said)
                self.check_changed(new_key)
            self.until(lambda: len(written) > 50 or writer.done(), "the members have written entries")
        finally:
            ends.set()
        writer.result()  # raises the error of a write that failed
        self.until(lambda: all(written.items() <= n.entries().items() for n in self.nodes), "all have all entries")

    def test_a_node_that_the_members_exclude_does_not_get_the_key_whatever_the_command_is_told(self):
        excluded = self.nodes.pop(0)  # one of the command's seeds
        before, denied, stale = excluded.keys.read_text(), self.where / "denied", self.where / "stale"
        denied.write_text(excluded.id)
        stale.write_text("# nobody")
        for node in self.nodes:
            node.kill()
            node.command += ["--deny-file", denied]
            node.start()
        self.until(self.complete, "the others see each other")
        code, said = run(*self.rotation("second.psk", []))
        self.assertEqual(code, 2, said)
        self.assertIn('see upgrade step "Key rotation"', said)
        for recipients in (["--everyone"], ["--deny-file", stale]):
            code, said = run(*self.rotation("second.psk", recipients))
            self.assertEqual(code, 1, said)
            self.assertIn(f"excludes n0 {excluded.id}", said)
            self.assertEqual({node.keys.read_text() for node in [excluded, *self.nodes]}, {before})
        code, said = run(*self.rotation("second.psk", ["--deny-file", denied]))
        self.assertEqual(code, 0, said)
        self.assertEqual({node.keys.read_text() for node in self.nodes}, {(self.where / "second.psk").read_text()})
        self.assertEqual(excluded.keys.read_text(), before)

    def test_a_member_that_comes_back_during_the_change_follows(self):
        away = self.nodes[-1]
        away.process.terminate()
        away.process.wait(timeout=PATIENCE)
        self.until(lambda: len(self.nodes[0].alive()) == COUNT - 1, "one member is away")
        output = self.where / "rotation.log"
        with output.open("w") as log:
            rotation = subprocess.Popen([PROGRAM, *self.rotation("second.psk")], stdout=log, stderr=log)
        self.addCleanup(rotation.wait)
        self.addCleanup(rotation.kill)
        self.until(lambda: f"waiting for n{away.number} (away)" in output.read_text(), "the command waits for the member")
        away.start()
        self.assertEqual(rotation.wait(timeout=5 * PATIENCE), 0, output.read_text())
        self.check_changed("second.psk")

    def test_members_that_do_not_follow_are_listed_whether_they_died_or_left(self):
        dead, left = self.nodes[-2:]
        dead.kill()
        left.process.terminate()
        left.process.wait(timeout=PATIENCE)
        self.until(lambda: len(self.nodes[0].alive()) == COUNT - 2, "two members are away")
        for _ in range(2):  # again: the command goes on where it was
            code, said = self.rotate("second.psk", "--wait", "1")
            self.assertEqual(code, 1, said)
            self.assertIn("2 were offline", said)
            for away in (dead, left):
                self.assertIn(f"  n{away.number} {away.id}", said)
        self.assertIn("second.psk", said)
        for away in (dead, left):  # as the command says
            shutil.copy(self.where / "second.psk", away.keys)
            away.start()
        self.until(self.complete, "all are back")
        code, said = self.rotate("second.psk")
        self.assertEqual(code, 0, said)
        self.assertIn(f"{COUNT} members have the new key", said)

    def test_nodes_that_came_back_with_another_identity_and_other_operators_are_not_waited_for(self):
        replaced = self.nodes[-1]
        replaced.process.terminate()
        replaced.process.wait(timeout=PATIENCE)
        shutil.rmtree(self.where / f"state{replaced.number}")
        replaced.start()
        self.until(self.complete, "it is back")
        first = self.where / "operator.key"
        first.rename(self.where / "first.key")
        code, said = self.rotate("unused.psk")  # joins with an identity that no member lists, and leaves
        self.assertIn("no member lets this node change its key", said)
        (self.where / "first.key").replace(first)
        code, said = self.rotate("second.psk", "--wait", "3600")
        self.assertEqual(code, 0, said)

    def test_a_replaced_key_is_gone_from_the_memory_of_the_members(self):
        key = bytes.fromhex((self.where / "net.psk").read_text().split()[-1])

        def places(node, wanted):
            return [where for where, bytes_ in memory_of(node.process.pid) if wanted in bytes_ or wanted.hex().encode() in bytes_]

        self.assertEqual(self.rotate("second.psk")[0], 0)
        for node in self.nodes:
            self.assertNotEqual(places(node, bytes.fromhex(node.id)), [], "the search finds the id of the node")
            self.assertEqual(places(node, key), [])

    def test_without_an_operator_in_their_lists_members_keep_their_key(self):
        before = (self.where / "net.psk").read_text()
        other = run("keygen", self.where / "other.key")[1].strip()
        (self.where / "other.key").replace(self.where / "operator.key")
        code, said = self.rotate("second.psk")
        self.assertEqual(code, 1, said)
        self.assertIn(f"--key-operators {other}", said)
        self.assertEqual((self.where / "net.psk").read_text(), before)
        self.assertEqual(self.nodes[0].keys.read_text(), before)


if __name__ == "__main__":
    main()
