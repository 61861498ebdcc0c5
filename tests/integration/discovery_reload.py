#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A reload applies a change of discovery completely, or says that it needs a restart.
"""Needs root, ip(8), and PEERKIT_EXAMPLES_DIR with peerkit-node, peerkit-registry and peerkit-discover."""
import json
import pathlib
import sys
import time

from harness.discovery_lab import DiscoveryCase, main
from namespaces import PROGRAM, ip, until

NOTHING_CHANGED = "Reloaded the node's settings.\n"
FETCH = "import sys, urllib.request as r; print(r.build_opener(r.ProxyHandler({})).open(sys.argv[1]).read().decode())"


def browse(host):
    # A responder multicasts a record once per second, so a query right after another may miss it.
    time.sleep(1.2)
    return host.run(PROGRAM.with_name("peerkit-discover"), "mdns").stdout


class ReloadCase(DiscoveryCase):
    def start(self, settings):
        self.node = self.host(1)
        self.node.start(self.key, "--config", self.write("node.conf", settings))

    def reload(self, settings):
        """Returns what the command prints, once the next search has begun."""
        self.write("node.conf", settings)
        runs = len(self.node.events("discovery-started"))
        reloaded = self.node.call("reload")
        self.assertEqual(reloaded.returncode, 0, reloaded.stderr)
        until(lambda: len(self.node.events("discovery-started")) > runs, "it searches again", self.node)
        return reloaded.stdout

    def lists(self, *addresses):
        def candidates():
            return sorted(address for one in self.node.health()["candidates"] for address in one["addresses"])

        until(lambda: candidates() == list(addresses), f"the candidates are {addresses}", self.node)


class Sources(ReloadCase):
    def test_mdns_and_its_advertisement_are_switched_on_and_off(self):
        other, onlooker = self.host(2), self.host(3)
        other.start(self.key, "--discover", "mdns")
        self.start("")

        def is_advertised():
            return f"{self.node.address('site1')}:9000" in browse(onlooker)

        for _ in range(2):
            self.assertNotIn(":14E9 ", pathlib.Path(f"/proc/{self.node.process.pid}/net/udp").read_text())  # port 5353
            self.assertIn("In effect now: --discover", self.reload("discover = mdns\n"))
            self.join(self.node, other)
            until(is_advertised, "the node is advertised", self.node)
            self.assertIn("In effect now: --discover", self.reload(""))
            self.assertFalse(is_advertised())

    def test_mdns_that_a_reload_switches_on_advertises_only_the_bound_address(self):
        self.node = self.host(1)
        bound = "192.168.71.101"
        ip("addr", "add", f"{bound}/24", "dev", "to-site1", where=self.node.space)
        self.node.start(self.key, "--bind", bound, "--api-bind", "127.0.0.1", "--config", self.write("node.conf", ""))
        self.reload("discover = mdns\n")
        onlooker = self.host(2)
        until(lambda: f"{bound}:9000" in browse(onlooker), "the node is advertised", self.node)
        self.assertNotIn(f"{self.node.address('site1')}:9000", browse(onlooker))

    def test_the_candidates_follow_the_port_the_translations_and_the_source(self):
        self.start("peers = 192.168.71.7\n")
        self.lists("192.168.71.7:9000")
        self.reload("peers = 192.168.71.7\npeer-port = 7946\n")
        self.lists("192.168.71.7:7946")
        self.reload("peers = 192.168.71.7\npeer-port = 7946\ntranslate = 192.168.71.7=192.168.71.8\n")
        self.lists("192.168.71.8:7946")
        self.reload("")
        self.lists()

    def test_earlier_candidates_are_dropped_even_if_the_new_source_fails(self):
        self.start("peers = 192.168.71.7\n")
        self.lists("192.168.71.7:9000")
        self.reload(f"discover = tailscale\ntailscale-file = {self.write('status.json', 'not JSON')}\n")
        self.lists()

    def test_settings_that_cannot_be_applied_are_reported_as_needing_a_restart(self):
        self.start("peers = 192.168.71.7\n")
        self.assertEqual(self.reload("peers = 192.168.71.7\ndns-server = 192.168.71.9\n"),
                         NOTHING_CHANGED + "In effect after a restart: --dns-server\n")  # fmt: skip
        answer = self.reload("serve-registry = root\n")
        self.assertRegex(answer, r"after a restart: --peers.*--serve-registry")
        self.assertNotIn("In effect now", answer)
        self.lists("192.168.71.7:9000")


class Registries(ReloadCase):
    def setUp(self):
        super().setUp()
        self.first, self.second = self.host(8), self.host(9)
        for server in (self.first, self.second):
            self.serve(server, PROGRAM.with_name("peerkit-registry"), "--bind", "::")
        self.settings = self.settings_for(self.first)
        self.start(self.settings)
        self.registers_at(self.first)

    @staticmethod
    def settings_for(server):
        # The TTL outlasts the test, so only a deregistration removes the node.
        return f"strategy = registry servers={server.address('site1')} announced=no ttl=10m\n"

    def own_entry(self):
        return self.node.members()[self.node.name]

    def registers_at(self, *servers):
        def has_node(server):
            listed = server.run(sys.executable, "-c", FETCH, "http://127.0.0.1:8000/api/nodes").stdout
            return bool(listed and json.loads(listed)["nodes"])

        until(lambda: tuple(filter(has_node, (self.first, self.second))) == servers, "it is registered there only", self.node)
        self.assertEqual(self.own_entry()["labels"].get("registry"), f"{servers[0].address('site1')}:8000" if servers else None)

    def test_unchanged_discovery_settings_keep_the_registration_and_its_label(self):
        before = self.node.health()["incarnation"]
        self.assertEqual(self.reload(self.settings), NOTHING_CHANGED)
        self.assertNotIn("Reverted", self.reload(self.settings + "label = zone=a\n"))
        # A reload announces the node once; restoring a dropped label would take another announcement.
        self.assertLessEqual(self.node.health()["incarnation"], before + 2)
        self.registers_at(self.first)

    def test_the_registration_and_its_label_follow_the_settings(self):
        for settings, servers in (
            (self.settings_for(self.second), [self.second]),
            ("", []),
            (self.settings, [self.first]),
        ):
            self.assertEqual(self.reload(settings), NOTHING_CHANGED + "In effect now: --strategy\n")
            self.registers_at(*servers)

    def test_a_registry_that_is_down_does_not_block_its_replacement(self):
        self.first.cable("site1", "down")
        self.reload("peers = 192.168.71.7\n")
        self.lists("192.168.71.7:9000")
        self.assertEqual(len(self.node.logged("cannot deregister from the previous registry")), 1)


if __name__ == "__main__":
    main()
