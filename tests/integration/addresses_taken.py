#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A node that is replaced at its address is declared dead; one behind address translation stays a member.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with hello in it; the second test also root, ip(8) and nft(8). Exits with 77
where nothing can run."""
import os
import pathlib
import re
import secrets
import shutil
import socket
import subprocess
import tempfile
import time
import unittest

from harness import skipping

HELLO = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")) / "hello"
PATIENCE = 90  # seconds, for the slowest of sanitizers


def free_port() -> int:
    """A port that is free for datagrams and streams alike, most likely also a moment later."""
    while True:
        with socket.socket(type=socket.SOCK_DGRAM) as datagrams, socket.socket() as streams:
            datagrams.bind(("", 0))
            port: int = datagrams.getsockname()[1]
            try:
                streams.bind(("", port))
                return port
            except OSError:
                continue


class Node:
    """A running hello; what it prints goes to a file."""

    def __init__(self, test: unittest.TestCase, key: str, port: int, peers: str, space: str = "") -> None:
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        test.addCleanup(scratch.cleanup)
        self.said = pathlib.Path(scratch.name) / "said"
        key_file = pathlib.Path(scratch.name) / "net.key"
        key_file.touch(mode=0o600)
        key_file.write_text(key, encoding="utf-8")
        inside = ["ip", "netns", "exec", space] if space else []
        with self.said.open("w", encoding="utf-8") as out:
            self.process = subprocess.Popen([*inside, HELLO, key_file, str(port), peers], stdout=out, stderr=out)
        test.addCleanup(self.kill)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait(timeout=PATIENCE)

    def printed(self) -> str:
        return self.said.read_text(encoding="utf-8")

    def wait_for(self, pattern: str) -> re.Match[str]:
        deadline = time.monotonic() + PATIENCE
        while time.monotonic() < deadline:
            if found := re.search(pattern, self.printed()):
                return found
            time.sleep(0.05)
        raise AssertionError(f"'{pattern}' was not printed in {PATIENCE} s:\n{self.printed()}")


class AddressesTaken(unittest.TestCase):
    def test_a_node_that_another_one_replaces_at_its_port_is_declared_dead(self) -> None:
        key, port, taken = secrets.token_hex(32), free_port(), free_port()
        witness = Node(self, key, port, "")
        witness.wait_for(r"\blistening ")
        old = Node(self, key, taken, f"127.0.0.1:{port}")
        key_of_old = witness.wait_for(r"\bup (\w+):")[1]
        old.kill()
        Node(self, key, taken, f"127.0.0.1:{port}")
        witness.wait_for(rf"\bup (?!{key_of_old})\w+:")
        witness.wait_for(rf"\bdead {key_of_old}: 2 alive")

    def test_a_node_behind_address_translation_is_a_steady_member_and_both_sides_are_told(self) -> None:
        if os.geteuid() != 0 or shutil.which("ip") is None or shutil.which("nft") is None:
            self.skipTest("needs root, ip(8) and nft(8)")
        tag = f"pk{os.getpid() % 100000}"
        outside, host, inside = (f"{tag}-{name}" for name in ("outside", "host", "inside"))

        def run(*words: str) -> None:
            subprocess.run(words, check=True, capture_output=True, timeout=PATIENCE)

        for space in (outside, host, inside):
            run("ip", "netns", "add", space)
            self.addCleanup(subprocess.run, ["ip", "netns", "del", space], check=False, timeout=PATIENCE)
            run("ip", "-n", space, "link", "set", "lo", "up")
        for space, link, own, gateway in (
            (outside, "lan", "10.7.0.1/24", "10.7.0.2/24"),
            (inside, "bridge", "172.17.0.3/16", "172.17.0.1/16"),
        ):
            run("ip", "link", "add", link, "netns", host, "type", "veth", "peer", "name", "eth0", "netns", space)
            for where, interface, address in ((host, link, gateway), (space, "eth0", own)):
                run("ip", "-n", where, "addr", "add", address, "dev", interface)
                run("ip", "-n", where, "link", "set", interface, "up")
        run("ip", "-n", inside, "route", "add", "default", "via", "172.17.0.1")
        run("ip", "netns", "exec", host, "sysctl", "-qw", "net.ipv4.ip_forward=1")
        for rule in (
            "add table ip nat",
            "add chain ip nat post { type nat hook postrouting priority 100 ; }",
            "add rule ip nat post oifname lan masquerade",
        ):
            run("ip", "netns", "exec", host, "nft", rule)

        key = secrets.token_hex(32)
        witness = Node(self, key, 9000, "", outside)
        witness.wait_for(r"\blistening ")
        member = Node(self, key, 9000, "10.7.0.1", inside)
        found = witness.wait_for(r"\bunreachable-address (\w+): 2 alive")[1]
        member.wait_for(rf"\bunreachable-address {found}: 2 alive")
        self.assertNotRegex(witness.printed(), r"\b(dead|left) ")
        self.assertLessEqual(len(re.findall(r"\bsuspected ", witness.printed())), 1)


if __name__ == "__main__":
    skipping.skip_unless_built(HELLO)
    skipping.main(verbosity=2)
