#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A node that is alone says why in status and info, and logs each reason once.
"""Needs root, ip(8) and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""
import collections
import json
import subprocess

from harness.discovery_lab import DiscoveryCase, main
from namespaces import PATIENCE, PROGRAM, ip, until


class Alone(DiscoveryCase):
    def explains(self, host, *phrases):
        """Waits until each phrase is in status, info and the log, and checks that further searches repeat nothing."""
        until(lambda: host.logged("this node is alone: "), "the log says that the node is alone", host)
        for phrase in phrases:
            until(lambda p=phrase: p in host.status() and host.logged(p), f"it says '{phrase}'", host)
        for _ in range(2):
            runs = len(host.events("discovery-started"))
            host.call("reload")
            until(lambda r=runs: len(host.events("discovery-started")) > r, "it searches again", host)
        status, info = host.status(), host.call("info").stdout
        self.assertIn("This node is alone:\n", status)
        self.assertNotIn("No problems.", status)
        for phrase in phrases:
            self.assertEqual((status.count(phrase), info.count(phrase), len(host.logged(phrase))), (1, 1, 1), status + "\n".join(host.log))
        messages = collections.Counter(json.loads(line)["message"] for line in list(host.log))
        self.assertEqual([text for text, count in messages.items() if count > 1], ["reloaded the settings"])

    def test_a_node_without_a_source_has_no_problem_and_waits(self):
        first = self.host(1)
        first.start(self.key)
        self.assertRegex(first.status(), r"^No problems\.\nThis node has no discovery source, so it waits to be contacted\.\n")
        self.assertEqual(first.health()["alone"], [])

    def test_an_empty_source_is_named_and_the_node_stays_ready_until_another_joins(self):
        first, second = self.host(1), self.host(2)
        first.start(self.key, "--discover", "mdns,tailscale", "--tailscale-file", self.write("status.json", "not JSON"))
        self.explains(first, "mdns returned")
        self.assertIn("tailscale failed", first.status())
        self.assertNotIn("tailscale found no nodes", first.status())
        self.assertEqual(first.call("status").returncode, 0)
        second.start(self.key, "--discover", "mdns")
        self.join(first, second)
        self.assertNotIn("alone", second.health())
        self.assertRegex(second.status(), r"^No problems\.\nm2 has been running")

    def test_an_empty_peers_file_is_named(self):
        first, peers = self.host(1), self.write("peers.txt", "")
        first.start(self.key, "--discover", "file", "--peers-file", peers)
        self.explains(first, f"add a peer to the peers file {peers}")

    def test_peer_port_is_suggested_if_only_port_was_changed(self):
        first, second = self.host(1), self.host(2)
        second.start(self.key, port=7946)
        first.start(self.key, "--peers", second.address("site1"), port=7946)
        self.explains(first, "static returned 1 candidate", f"{second.address('site1')}:9000", "--peer-port 7946")
        self.assertEqual(first.call("status").returncode, 0)

    def test_a_silent_seed_is_logged_once_although_it_also_becomes_a_trouble(self):
        first, seed = self.host(1), "192.168.71.7"
        ip("neigh", "add", seed, "lladdr", "02:00:00:00:00:07", "dev", "to-site1", where=first.space)  # no machine has it
        first.start(self.key, "--peers", seed)
        until(lambda: len(first.events("join-failed")) >= 3, "the attempts time out", first)
        self.explains(first, f"{seed}:9000")

    def test_another_network_key_is_named_even_if_the_source_may_list_strangers(self):
        first, second = self.host(1), self.host(2)
        other_key = self.key.with_name("other.psk")
        subprocess.run([PROGRAM, "psk", other_key], check=True, capture_output=True, timeout=PATIENCE)
        second.start(other_key)
        peer = {"HostName": "m2", "TailscaleIPs": [second.address("site1")], "Online": True}
        status = self.write("status.json", json.dumps({"BackendState": "Running", "Peer": {"m2": peer}}))
        first.start(self.key, "--discover", "tailscale", "--tailscale-file", status)
        self.explains(first, "tailscale returned 1 candidate", "--network-key-file")


if __name__ == "__main__":
    main()
