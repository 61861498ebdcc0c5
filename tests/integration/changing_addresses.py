#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Machines with more addresses than a node announces, with none for a while, and with one that another machine has as well.
"""Needs root and ip(8), and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""
import time

from harness import skipping
from namespaces import PORT, SUBNETS, LabTest, Machine, ip, missing, until


class ChangingAddresses(LabTest):
    def setUp(self):
        super().setUp()
        self.machines = []

    def machine(self, number, *subnets):
        made = Machine(self.lab, number, *subnets)
        self.addCleanup(made.close)
        self.machines.append(made)
        return made

    def start(self, *machines):
        for machine in machines:
            machine.start(self.key, "--peers", f"{SUBNETS['site1']}.1:{PORT}")

    def all_meet(self):
        def alive(machine):
            return sum(m["state"] == "alive" for m in machine.members().values())

        until(lambda: all(alive(m) == len(self.machines) for m in self.machines), "they all meet", *self.machines)

    def test_of_twelve_addresses_those_that_members_use_are_announced(self):
        firewall = self.machine(1)
        for number in range(1, 12):
            inner = ["peer", "name", f"end{number}"]
            ip("link", "add", "name", f"vlan{number}", "type", "veth", *inner, where=firewall.space)
            ip("addr", "add", f"10.{number}.0.1/24", "dev", f"vlan{number}", where=firewall.space)
            for end in ("vlan", "end"):
                ip("link", "set", f"{end}{number}", "up", where=firewall.space)
        firewall.connect("site1")
        others = [self.machine(number, "site1") for number in (2, 3)]
        self.start(firewall, *others)
        used = f"{firewall.address('site1')}:{PORT}"

        def announced(other):
            addresses = other.members().get(firewall.name, {"addresses": []})["addresses"]
            return addresses[:1] == [used] and len(addresses) == 8

        until(lambda: all(map(announced, others)), "it is reached at an address that it announces", *self.machines)

    def test_nobody_is_told_of_loopback_while_a_machine_has_no_address(self):
        one, moving, late = self.machine(1, "site1"), self.machine(2, "site1"), self.machine(3, "site1")

        def change(machine, what, number):
            ip("addr", what, f"{SUBNETS['site1']}.{number}/24", "dev", "to-site1", where=machine.space)

        change(late, "del", 3)
        self.start(one, moving, late)
        change(late, "add", 3)
        self.all_meet()
        change(moving, "del", 2)
        time.sleep(1)  # the outage itself
        change(moving, "add", 77)
        new = f"{SUBNETS['site1']}.77"
        until(lambda: one.uses(moving) == new and late.uses(moving) == new, "it has moved", *self.machines)
        for machine in (one, late):
            told = [e["endpoint"] for e in machine.events("up", "updated")]
            self.assertTrue(told, machine.name)
            self.assertFalse([where for where in told if where.startswith("127.")], machine.name)

    def test_an_address_that_two_machines_have_is_named_and_harms_no_other(self):
        healthy = [self.machine(number, "site1") for number in (1, 2, 3)]
        self.start(*healthy)
        self.all_meet()
        double = f"{SUBNETS['site1']}.50"
        twins = [self.machine(number) for number in (4, 5)]
        for twin in twins:
            twin.connect("site1")
            ip("addr", "flush", "dev", "to-site1", where=twin.space)
            ip("addr", "add", f"{double}/24", "dev", "to-site1", where=twin.space)
        self.start(*twins)

        def named(machine):
            lines = [line for line in machine.log if f"{double}:{PORT} is the address of two machines" in line]
            return lines and all(twin.name in lines[0] for twin in twins)

        until(lambda: any(map(named, healthy)), "a warning names the address and both", *self.machines)
        names = {m.name for m in healthy}
        for machine in healthy:
            wronged = [e for e in machine.events("dead") if e["name"] in names]
            self.assertEqual(wronged, [], machine.name)


if __name__ == "__main__":
    if why := missing():
        skipping.skip(why)
    skipping.main(verbosity=2)
