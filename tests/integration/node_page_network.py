#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The dashboard in a real browser on another machine, with nodes that cannot all reach each other.
"""Needs chromedriver, and peerkit-node in PEERKIT_EXAMPLES_DIR; exits with 77 without them.
Also needs root, ip(8) and nft(8)."""
import os
import shutil
import unittest

from address_translation import inside
from harness import skipping
from harness.page_case import ENTER, PageCase, main
from namespaces import API, PORT, PROGRAM, SUBNETS, Lab, Machine, ip, missing
from replaced_nodes import INSIDE

TOKEN = "the-token-of-the-lab"


@unittest.skipUnless(INSIDE in os.environ, "the browser needs a network namespace of its own")
class Network(PageCase):
    @classmethod
    def setUpClass(cls):
        """Connects this namespace to the lab before the browser starts, which would abort requests if it saw that."""
        cls.lab = Lab()
        cls.addClassCleanup(cls.lab.close)
        ip("link", "add", "name", "to-lab", "type", "veth", "peer", "name", "browser", "netns", cls.lab.switch)
        ip("link", "set", "browser", "master", "site1", "up", where=cls.lab.switch)
        ip("link", "set", "to-lab", "addrgenmode", "none")
        ip("addr", "add", f"{SUBNETS['site1']}.200/24", "dev", "to-lab")
        ip("link", "set", "to-lab", "up")

    def setUp(self):
        super().setUp()
        self.machines = []

    def add(self, number, *flags):
        machine = Machine(self.lab, number, "site1")
        self.machines.append(machine)
        self.addCleanup(machine.close)
        seed = f"{self.machines[0].address('site1')}:{PORT}"
        machine.start(self.scratch / "net.psk", "--peers", seed, "--api-bind", "0.0.0.0", *flags, profile="local")
        return machine

    def look_at(self, machine):
        self.browser.open(f"http://{machine.address('site1')}:{API}/")

    def block(self, machine, *others):
        addresses = ", ".join(other.address("site1") for other in others)
        inside(machine.space, "nft", "add table ip cut")
        for hook, side in (("input", "saddr"), ("output", "daddr")):
            inside(machine.space, "nft", f"add chain ip cut {hook} {{ type filter hook {hook} priority 0 ; }}")
            inside(machine.space, "nft", f"add rule ip cut {hook} ip {side} {{ {addresses} }} drop")

    def test_a_remote_client_with_the_token_sees_everything_in_any_number_of_tabs(self):
        token = self.scratch / "token"
        token.write_text(TOKEN + "\n")
        token.chmod(0o600)
        first = self.add(1, "--api-token-file", token)
        self.addCleanup(self.browser.switch_to, self.browser.current_tab())
        tabs = []
        for _ in range(7):
            tabs.append(self.browser.new_tab())
            self.addCleanup(self.browser.close_tab, tabs[-1])
            self.look_at(first)
            self.says(r"This node requires its API token\.")
            self.type(TOKEN + ENTER)
            self.sees("#link, #members .state", "live", "alive")
        self.assertFalse(self.browser.execute("return isSecureContext"))
        second = self.add(2)
        self.sees("#members .state", "alive", "alive")
        inside(second.space, PROGRAM, "event", "deploy", "v2")
        for tab in tabs:
            self.browser.switch_to(tab)
            self.lists("#log li", "deploy from m2: v2")
            self.sees("#hidden, #members .state", "alive", "alive")

    def test_a_relayed_member_is_alive_and_names_its_relay(self):
        _, viewer, hidden = self.add(11, "--relay"), self.add(12), self.add(13)
        self.look_at(viewer)
        self.says("All is well: 3 .*")
        self.block(hidden, viewer)
        self.sees("#members tr", "m11 alive .*", "m12 this node alive .*", "m13 alive .* through m11 .*")
        self.click("#members tr:last-child button")
        self.lists("#facts", "Path through m11")

    def test_a_partition_is_named_on_both_sides_and_heals(self):
        east = [self.add(number, "--label", "zone=east") for number in (21, 22, 23)]
        west = [self.add(number, "--label", "zone=west") for number in (24, 25, 26)]
        self.look_at(east[0])
        self.says("All is well: 6 .*")
        for machine in west:
            self.block(machine, *east)
        for viewer, zone in ((east[0], "west"), (west[0], "east")):
            self.look_at(viewer)
            self.says(r"m2\d, m2\d and m2\d have been dead for \d+ s.*")
            self.lists("#details li", rf"All members with zone={zone} are dead\. The network may be partitioned\.")
        for machine in west:
            inside(machine.space, "nft", "delete table ip cut")
        self.sees("#members .state", *["alive"] * 6)


if __name__ == "__main__":
    if why := missing() or (None if shutil.which("nft") else "there is no nft(8)"):
        skipping.skip(why)
    main()
