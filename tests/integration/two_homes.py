#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A rented server and machines in two homes, each behind a router that translates addresses and lets in only answers.
"""Needs root, ip(8) and nft(8), and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""

import json
import re
import shutil
import subprocess
import time

from address_translation import inside
from harness import skipping
from namespaces import PATIENCE, PORT, PROGRAM, LabTest, Machine, ip, missing, until

INTERNET = "internet"
LARGE = "x" * 3000
RULES = """
table ip nat { chain out { type nat hook postrouting priority 100; oifname "to-internet" masquerade %s; }; }
table ip filter {
    chain in { type filter hook input priority 0; iifname "to-internet" ct state new drop; }
    chain on { type filter hook forward priority 0; iifname "to-internet" ct state new drop; }
}
"""
ONE_TO_ONE = """
table ip nat {
    chain out { type nat hook postrouting priority 100; oifname "to-internet" masquerade; }
    chain in { type nat hook prerouting priority -100; iifname "to-internet" dnat to 10.0.0.2; }
}
"""


class BehindRouter(Machine):
    """Its address is that of its router."""

    def __init__(self, lab, number, private, rules):
        super().__init__(lab, number)
        self.router = router = Machine(lab, number + 10, INTERNET)
        inner = ["peer", "name", "eth0", "netns", self.space]
        ip("link", "add", "name", "lan", "type", "veth", *inner, where=router.space)
        for space, device, address in ((router.space, "lan", f"{private}.1"), (self.space, "eth0", f"{private}.2")):
            ip("addr", "add", f"{address}/24", "dev", device, where=space)
            ip("link", "set", device, "up", where=space)
        ip("route", "add", "default", "via", f"{private}.1", where=self.space)
        inside(router.space, "sysctl", "-qw", "net.ipv4.ip_forward=1")
        inside(router.space, "nft", rules)

    def address(self, subnet):
        return self.router.address(subnet)


def command(machine, *words):
    line = ["ip", "netns", "exec", machine.space, PROGRAM, *words]
    return subprocess.run(line, capture_output=True, text=True, timeout=PATIENCE, check=False)


def path(machine, other):
    return machine.members().get(other.name, {}).get("path")


class TwoHomes(LabTest):
    def start(self, ports, *of_servers, servers=None):
        self.servers = servers or [Machine(self.lab, 5, INTERNET)]
        # Both homes have the same private address, as routers of one make hand it out.
        self.homes = [BehindRouter(self.lab, number, "192.168.1", RULES % ports) for number in (1, 2)]
        self.machines = [*self.servers, *self.homes]
        peers = ",".join(f"{server.address(INTERNET)}:{PORT}" for server in self.servers)
        for machine in self.machines:
            self.addCleanup(machine.close)
            words = ["--peers", peers, "--on-query", f"who=/bin/echo {machine.name}-answers", "--map", "shared", "--store", "memory"]
            machine.start(self.key, *words, *(of_servers if machine in self.servers else ()))
        self.until(lambda: all(len(m.members()) == len(self.machines) for m in self.machines), "they all meet")

    def until(self, condition, what):
        until(condition, what, *self.machines)

    def await_paths(self, kind):
        one, two = self.homes
        self.until(lambda: path(one, two) == path(two, one) == kind, f"the paths between the homes are {kind}")

    def check_answers(self, asker, members):
        for payload in ([""], [LARGE]):
            answers = command(asker, "query", "who", *payload)
            for member in members:
                self.assertIn(f"{member.name}-answers", answers.stdout, (asker.name, len(payload), answers.stderr))

    def check_broadcasts(self):
        for machine in self.machines:
            self.assertEqual(command(machine, "event", f"from-{machine.name}", LARGE).returncode, 0)
        pairs = [(one, other) for one in self.machines for other in self.machines if one is not other]
        self.until(
            lambda: all(f"from-{one.name}" in "".join(other.lines) for one, other in pairs), "all broadcasts arrive"
        )

    def check_everything(self):
        for machine in self.machines:
            self.check_answers(machine, self.machines)
        self.check_broadcasts()
        one, two = self.homes
        self.assertEqual(command(one, "set", "shared", "greeting", LARGE).returncode, 0)
        self.until(lambda: LARGE in command(two, "get", "shared", "greeting").stdout, "the value reaches the other home")
        for machine in self.machines:
            self.assertEqual(machine.events("dead"), [], machine.name)
            self.assertEqual(json.loads(command(machine, "status").stdout)["troubles"], [], machine.name)

    def test_homes_whose_routers_choose_ports_at_random_reach_each_other_through_the_relay(self):
        self.start("fully-random", "--relay")
        self.await_paths("relayed")
        self.check_everything()
        one, two = self.homes
        relay = self.servers[0].name
        self.assertIn(f"{two.name}  responded through {relay}", command(one, "reachability").stdout)
        self.assertIn(f"reached through the relay {relay}", command(one, "explain", two.name).stdout)

    def test_homes_whose_routers_keep_ports_find_a_direct_path(self):
        self.start("", "--relay")
        self.await_paths("direct")
        self.check_everything()

    def test_a_relay_whose_cloud_translates_its_address_works_if_it_announces_the_public_one(self):
        server = BehindRouter(self.lab, 5, "10.0.0", ONE_TO_ONE)
        self.start("fully-random", "--relay", "--advertise", server.address(INTERNET), servers=[server])
        self.await_paths("relayed")
        self.check_everything()

    def test_a_relay_that_announces_only_its_private_address_says_what_is_missing(self):
        server = BehindRouter(self.lab, 5, "10.0.0", ONE_TO_ONE)
        self.start("fully-random", "--relay", servers=[server])
        warning = rf"10\.0\.0\.2:{PORT} is announced but does not answer.* with --advertise"
        self.until(lambda: re.search(warning, "\n".join(server.log)), "the server warns")

    def test_homes_go_on_through_the_second_relay_when_the_first_is_cut_off(self):
        self.start("fully-random", "--relay", servers=[Machine(self.lab, number, INTERNET) for number in (5, 6)])
        self.await_paths("relayed")
        one, two = self.homes
        time.sleep(3)  # both homes have announced both relays
        self.check_answers(one, self.machines)
        in_use = one.members()[two.name]["relay"]
        lost = next(server for server in self.servers if one.members()[server.name]["id"].startswith(in_use))
        lost.cable(INTERNET, "down")
        self.check_answers(one, [machine for machine in self.machines if machine is not lost])
        self.assertNotIn(two.name, [event["name"] for event in one.events("dead")])

    def test_without_a_relay_the_server_reaches_the_homes_and_they_say_what_is_missing(self):
        self.start("fully-random")
        self.await_paths("none")
        self.check_answers(self.servers[0], self.machines)
        self.check_broadcasts()
        one, two = self.homes
        self.assertRegex(command(one, "reachability").stdout, rf"{two.name}  did not respond: .*has no relay")
        self.assertRegex(json.loads(command(one, "status").stdout)["troubles"][-1], rf"has no relay.*{two.name}")
        self.assertRegex("\n".join(one.log), r"has no relay.*use --relay")


if __name__ == "__main__":
    why = missing() or (None if shutil.which("nft") else "there is no nft(8)")
    if why:
        skipping.skip(why)
    skipping.main(verbosity=2)
