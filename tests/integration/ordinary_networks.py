#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Cables without DHCP, servers with a secondary address, and multicast DNS with --bind.
"""Needs root, ip(8) and nft(8), and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""

import shutil
import subprocess

from address_translation import inside
from harness import skipping
from namespaces import PATIENCE, PORT, PROGRAM, LabTest, Machine, ip, missing, until

MDNS = ("--discover", "mdns")
NAMED = ("--strategy", "mdns share=name")
LAN, CABLE = "site1", "site2"


class Host(Machine):
    """A machine whose interfaces are macvlans, because multicast DNS takes a bare veth for a container's."""

    def plug(self, subnet, *addresses, name=None):
        """The interface gets exactly these addresses, and no automatic IPv6 link-local one."""
        name, port = name or subnet, self.port_of(subnet)
        ip("link", "add", "link", subnet, "name", port, "type", "macvlan", "mode", "bridge", where=self.lab.switch)
        ip("link", "set", port, "netns", self.space, where=self.lab.switch)
        ip("link", "set", port, "name", name, "addrgenmode", "none", where=self.space)
        for address in addresses:
            ip("addr", "add", address, "dev", name, *(["nodad"] if ":" in address else []), where=self.space)
        ip("link", "set", name, "up", where=self.space)
        return self

    def run(self, *words):
        command = ["ip", "netns", "exec", self.space, *map(str, words)]
        return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False).stdout

    def browse(self):
        return self.run(PROGRAM.with_name("peerkit-discover"), "mdns")

    def advertised(self, other):
        return {one.rsplit(":", 1)[0].strip("[]") for one in self.members()[other.name]["addresses"]}


class Networks(LabTest):
    def setUp(self):
        super().setUp()
        self.hosts = []
        for subnet in (LAN, CABLE, "overlay"):  # a macvlan has a carrier only if its bridge has one
            ip("link", "add", "name", f"{subnet}-a", "up", "type", "veth", "peer", f"{subnet}-b", where=self.lab.switch)
            ip("link", "set", f"{subnet}-b", "master", subnet, "up", where=self.lab.switch)

    def host(self):
        self.hosts.append(Host(self.lab, len(self.hosts) + 1))
        self.addCleanup(self.hosts[-1].close)
        return self.hosts[-1]

    def start(self, host, *words):
        host.start(self.key, "--on-query", f"who=/bin/echo {host.name}-answers", *words)

    def assert_connected(self, *hosts):
        """Each one sees the others alive, and gets an answer to a request that is too large for a datagram."""
        pairs = [(one, other) for one in hosts for other in hosts if one is not other]
        until(lambda: all(one.uses(other) for one, other in pairs), "they meet", *hosts)
        for one, other in pairs:

            def answers(one=one, other=other):
                return f"{other.name}-answers" in one.run(PROGRAM, "query", "who", "x" * 3000)

            until(answers, f"{other.name} answers {one.name} over TCP", *hosts)
        for host in hosts:
            self.assertEqual(host.events("suspected", "dead", "datagrams-blocked"), [], host.name)


class LinkLocal(Networks):
    def pair_meets(self, first, second):
        one, two = self.host().plug(CABLE, first), self.host().plug(CABLE, second)
        for host in self.hosts:
            self.start(host, *MDNS)
        self.assert_connected(one, two)
        self.assertEqual(one.advertised(two), {second.split("/")[0]})

    def test_two_machines_with_only_ipv4_link_local_addresses_meet(self):
        self.pair_meets("169.254.1.1/16", "169.254.2.2/16")

    def test_two_machines_with_only_ipv6_link_local_addresses_meet(self):
        self.pair_meets("fe80::1/64", "fe80::2/64")

    def laptop_meets_device(self, own, other):
        laptop = self.host().plug(LAN, "192.168.1.5/24", "fe80::a/64").plug(CABLE, own)
        ip("route", "add", "default", "via", "192.168.1.1", where=laptop.space)
        device = self.host().plug(CABLE, other)
        for host in self.hosts:
            self.start(host, *MDNS)
        self.assert_connected(laptop, device)
        self.assertEqual(device.advertised(laptop), {"192.168.1.5", own.split("/")[0]})

    def test_a_laptop_on_wifi_meets_a_device_on_an_ipv4_link_local_cable(self):
        self.laptop_meets_device("169.254.1.1/16", "169.254.2.2/16")

    def test_a_laptop_on_wifi_meets_a_device_on_an_ipv6_link_local_cable(self):
        self.laptop_meets_device("fe80::1/64", "fe80::2/64")

    def test_a_node_can_be_bound_to_an_ipv6_link_local_address(self):
        one = self.host().plug(LAN, "fe80::a/64").plug(CABLE, "fe80::1/64")
        two = self.host().plug(LAN, "fe80::b/64").plug(CABLE, "fe80::2/64")
        self.start(one, "--bind", "fe80::1", "--api-bind", "127.0.0.1")
        self.start(two, "--peers", f"[fe80::1]:{PORT}")
        self.assert_connected(one, two)

    def test_machines_with_the_same_docker_bridge_meet_over_a_cable_that_is_plugged_in_later(self):
        one, two = self.host(), self.host()
        for host, bridge in ((one, LAN), (two, "overlay")):
            self.start(host.plug(bridge, "172.17.0.1/16", name="docker0"), *MDNS)
        for host in self.hosts:
            host.plug(CABLE, f"fe80::{host.number}/64")
        self.assert_connected(one, two)

    def test_a_node_says_why_two_ipv4_link_local_cables_may_not_work(self):
        hub = self.host().plug(LAN, "169.254.1.1/16").plug(CABLE, "169.254.1.2/16")
        self.start(hub, "--peers", f"169.254.2.2:{PORT}")
        until(lambda: "several interfaces have an address in 169.254" in "\n".join(hub.log), "it warns", hub)


class SecondaryAddress(Networks):
    def firewalled_pair(self, form, bits, rule):
        # Linux prefers the oldest IPv4 address and the newest IPv6 one.
        numbers = (101, 1) if ":" in form else (1, 101)
        server = self.host().plug(LAN, *(f"{form % number}/{bits}" for number in numbers))
        client = self.host().plug(LAN, f"{form % 50}/{bits}")
        self.assertIn(f"src {form % 1} ", server.run("ip", "route", "get", form % 50))
        chain = "chain in { type filter hook input priority 0; iifname %s meta l4proto { tcp, udp } %s drop; }"
        inside(client.space, "nft", f"table inet filter {{ {chain % (LAN, rule)}; }}")
        return server, client

    def replies_pass(self, form, bits, seed):
        server, client = self.firewalled_pair(form, bits, "ct state new")
        self.start(server)
        self.start(client, "--peers", f"{seed}:{PORT}", "--dial-only", form % 101)
        self.assert_connected(server, client)

    def test_ipv4_replies_pass_a_stateful_firewall(self):
        self.replies_pass("10.0.0.%d", 24, "10.0.0.101")

    def test_ipv6_replies_pass_a_stateful_firewall(self):
        self.replies_pass("fd00::%d", 64, "[fd00::101]")

    def test_a_server_makes_first_contact_from_the_address_that_it_advertises(self):
        server, client = self.firewalled_pair("10.0.0.%d", 24, "ip saddr != 10.0.0.101")
        self.start(client)
        self.start(server, "--advertise", "10.0.0.101", "--peers", f"10.0.0.50:{PORT}")
        self.assert_connected(server, client)


class BoundMdns(Networks):
    def test_nodes_bound_to_loopback_meet_and_are_invisible_on_the_lan(self):
        one, visitor = self.host().plug(LAN, "10.0.0.1/24", "fe80::1/64"), self.host().plug(LAN, "10.0.0.3/24")
        self.start(one, "--bind", "127.0.0.1", *NAMED)
        two = self.host()
        two.space = one.space
        two.start(self.key, "--bind", "127.0.0.2", "--api-bind", "127.0.0.2", *MDNS)
        until(lambda: one.uses(two) == "127.0.0.2", "they meet", one, two)
        self.assertNotIn(one.name, visitor.browse())

    def test_only_the_bound_address_is_published_and_only_on_its_interface(self):
        server = self.host().plug(LAN, "10.0.0.1/24", "10.0.0.101/24", "fd00::1/64").plug(CABLE, "10.0.1.1/24")
        near, far = self.host().plug(LAN, "10.0.0.3/24"), self.host().plug(CABLE, "10.0.1.3/24")
        self.start(server, "--bind", "10.0.0.101", *NAMED)
        until(lambda: "10.0.0.101" in near.browse(), "it is published", server)
        self.assertNotRegex(near.browse(), r"10\.0\.0\.1\b|fd00")
        self.assertNotIn(server.name, far.browse())

    def test_a_node_bound_to_the_ipv6_wildcard_publishes_no_ipv4_address(self):
        server, near = self.host().plug(LAN, "10.0.0.1/24", "fd00::1/64"), self.host().plug(LAN, "10.0.0.3/24")
        self.start(server, "--bind", "::", *MDNS)
        until(lambda: "fd00::1" in near.browse(), "it is published", server)
        self.assertNotIn("10.0.0.1", near.browse())


if __name__ == "__main__":
    if why := missing() or (None if shutil.which("nft") else "there is no nft(8)"):
        skipping.skip(why)
    skipping.main(verbosity=2)
