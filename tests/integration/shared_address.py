#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Virtual machines that all have the address 10.0.2.15, each behind address translation of its own, beside a shared network.
"""Needs root and ip(8), and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""
import pathlib
import subprocess
import tempfile
import unittest

from harness import skipping
from namespaces import PATIENCE, PORT, PROGRAM, Lab, Machine, ip, missing, until

COMMON = "10.0.2.15"


class VirtualMachine(Machine):
    """Its first interface, with the default route, has the address that every machine has."""

    def __init__(self, lab, number):
        super().__init__(lab, number)
        inner = ["peer", "name", "eth0", "netns", self.space]
        ip("link", "add", "name", f"nat{number}", "type", "veth", *inner, where=lab.switch)
        ip("link", "set", f"nat{number}", "up", where=lab.switch)
        ip("addr", "add", f"{COMMON}/24", "dev", "eth0", where=self.space)
        ip("link", "set", "eth0", "up", where=self.space)
        ip("route", "add", "default", "via", "10.0.2.2", where=self.space)
        self.connect("site1")


class SharedAddress(unittest.TestCase):
    def test_members_are_reported_where_they_are_reached_and_never_at_the_address_that_all_machines_have(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        key = pathlib.Path(scratch.name) / "net.psk"
        subprocess.run([PROGRAM, "psk", key], check=True, capture_output=True, timeout=PATIENCE)
        lab = Lab()
        self.addCleanup(lab.close)
        machines = [VirtualMachine(lab, number) for number in range(1, 5)]
        for machine in machines:
            self.addCleanup(machine.close)
            machine.start(key, "--peers", f"{machines[0].address('site1')}:{PORT}")

        def reached():
            return all(one.uses(other) == other.address("site1") for one in machines for other in machines if one != other)

        until(reached, "all members are reached on the shared network", *machines)
        until(lambda: all(len(m.events("up")) >= len(machines) - 1 for m in machines), "all are printed", *machines)
        for machine in machines:
            ups = machine.events("up")
            self.assertEqual(len(ups), len(machines) - 1, machine.name)
            for event in ups:
                self.assertNotIn(COMMON, event["endpoint"], machine.name)


if __name__ == "__main__":
    if why := missing():
        skipping.skip(why)
    skipping.main(verbosity=2)
