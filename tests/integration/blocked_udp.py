#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A machine whose firewall lets in TCP but not UDP: its node gets and sends everything all the same, and names the firewall.
"""Needs root, ip(8) and nft(8), and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""
import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from address_translation import inside
from harness import skipping
from namespaces import API, PATIENCE, PORT, PROGRAM, Lab, Machine, missing, until


class BlockedUdp(unittest.TestCase):
    def test_messages_and_labels_pass_in_both_directions_and_a_trouble_names_udp(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        key = pathlib.Path(scratch.name) / "net.psk"
        subprocess.run([PROGRAM, "psk", key], check=True, capture_output=True, timeout=PATIENCE)
        lab = Lab()
        self.addCleanup(lab.close)
        machines = [Machine(lab, number, "site1") for number in range(1, 5)]
        first, *_, blocked = machines
        inside(blocked.space, "nft", "add table inet filter")
        inside(blocked.space, "nft", "add chain inet filter in { type filter hook input priority 0 ; }")
        inside(blocked.space, "nft", "add rule inet filter in iif != lo meta l4proto udp drop")
        for machine in machines:
            self.addCleanup(machine.close)
            machine.start(key, "--peers", f"{first.address('site1')}:{PORT}")
        until(lambda: all(len(m.members()) == len(machines) for m in machines), "they all meet", *machines)

        for sender in (first, blocked):
            inside(sender.space, PROGRAM, "event", "deploy", sender.name)
            inside(sender.space, PROGRAM, "set-label", f"release={sender.name}")
            for other in machines:
                if other is not sender:
                    until(lambda s=sender, o=other: self.received(o, s), "the message arrives", *machines)
                until(
                    lambda s=sender, o=other: o.members()[s.name]["labels"].get("release") == s.name,
                    "the label arrives", *machines,
                )  # fmt: skip
        for machine in machines:
            self.assertEqual(machine.events("dead"), [], machine.name)

        def troubles(machine):
            command = ["ip", "netns", "exec", machine.space, PROGRAM, "status", "--api", f"127.0.0.1:{API}"]
            run = subprocess.run(command, check=True, capture_output=True, text=True, timeout=PATIENCE)
            return " ".join(json.loads(run.stdout)["troubles"])

        own = f"{blocked.address('site1')}:{PORT} is this node's address, which other members reach over TCP but not over UDP"
        until(lambda: own in troubles(blocked), "the node names its own firewall", *machines)

    @staticmethod
    def received(machine, sender):
        return any(e["from"] == sender.name and e["topic"] == "deploy" for e in machine.events("message"))


if __name__ == "__main__":
    why = missing() or (None if shutil.which("nft") else "there is no nft(8)")
    if why:
        skipping.skip(why)
    skipping.main(verbosity=2)
