#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A node in a container whose port is not published: it reaches all others, and none reaches the address it announces.
"""Needs root, ip(8) and nft(8), and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from harness import skipping
from namespaces import PATIENCE, PORT, PROGRAM, Lab, Machine, ip, missing, until

INSIDE, OUTSIDE = "172.17.0.3", "172.17.0.1"


def inside(space, *words):
    subprocess.run(["ip", "netns", "exec", space, *words], check=True, capture_output=True, timeout=PATIENCE)


class Container(Machine):
    """A namespace behind a bridge of its host, which translates the addresses of what leaves it."""

    def __init__(self, lab, number, host):
        super().__init__(lab, number)
        inner = ["peer", "name", "eth0", "netns", self.space]
        ip("link", "add", "name", "docker0", "type", "veth", *inner, where=host.space)
        for space, device, address in ((host.space, "docker0", OUTSIDE), (self.space, "eth0", INSIDE)):
            ip("addr", "add", f"{address}/16", "dev", device, where=space)
            ip("link", "set", device, "up", where=space)
        ip("route", "add", "default", "via", OUTSIDE, where=self.space)
        inside(host.space, "sysctl", "-qw", "net.ipv4.ip_forward=1")
        inside(host.space, "nft", "add table ip nat")
        inside(host.space, "nft", "add chain ip nat post { type nat hook postrouting priority 100 ; }")
        inside(host.space, "nft", f"add rule ip nat post ip saddr {OUTSIDE}/16 oifname != docker0 masquerade")


class UnpublishedPort(unittest.TestCase):
    def test_a_node_whose_port_is_not_published_is_a_steady_member_and_both_sides_are_told(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        key = pathlib.Path(scratch.name) / "net.psk"
        subprocess.run([PROGRAM, "psk", key], check=True, capture_output=True, timeout=PATIENCE)
        lab = Lab()
        self.addCleanup(lab.close)
        machines = [Machine(lab, number, "site1") for number in range(1, 4)]
        host = Machine(lab, 4, "site1")
        container = Container(lab, 5, host)
        peers = ["--peers", f"{machines[0].address('site1')}:{PORT}"]
        for machine in [*machines, container]:
            self.addCleanup(machine.close)
            machine.start(key, *peers, profile="local")
        until(
            lambda: all(len(m.members()) == 4 for m in [*machines, container]), "they all meet", *machines, container
        )

        def warned(machine):
            return [e["endpoint"] for e in machine.events("unreachable-address") if e["name"] == container.name]

        one = machines[0]
        until(lambda: warned(container) and any(map(warned, machines)), "both sides are told", *machines, container)
        # By then a member that cannot be asked back had been suspected three times and more.
        self.assertLessEqual(len(one.events("suspected")), 1, one.lines)
        for machine in [*machines, container]:
            self.assertIn(warned(machine), ([], [f"{INSIDE}:{PORT}"]), machine.name)
        self.assertEqual(one.members()[container.name]["state"], "alive")


if __name__ == "__main__":
    why = missing() or (None if shutil.which("nft") else "there is no nft(8)")
    if why:
        skipping.skip(why)
    skipping.main(verbosity=2)
