#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Large values cross a path that drops packets above 1,280 bytes and sends no ICMP error.
"""Needs root, ip(8), nft(8) and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""
import shutil
import subprocess

from address_translation import inside
from harness import skipping
from namespaces import PATIENCE, PORT, PROGRAM, LabTest, Machine, ip, missing, until


class MtuBlackHole(LabTest):
    def test_a_stalled_connection_is_replaced_by_one_with_smaller_segments(self):
        writer, reader = machines = [Machine(self.lab, number, "site1") for number in (1, 2)]
        for machine in machines:
            self.addCleanup(machine.close)
            ip("link", "set", "to-site1", "gso_max_segs", 1, where=machine.space)  # the filter must see single packets
            inside(machine.space, "nft", "add table inet path; add chain inet path in { type filter hook input priority 0; };"
                   "add rule inet path in iif != lo meta length > 1280 drop")
            machine.start(self.key, "--peers", f"{writer.address('site1')}:{PORT}", "--map", "files", "--store", "memory")
        until(lambda: len(writer.members()) == 2, "the nodes meet", *machines)

        value = "v" * 50_000
        inside(writer.space, PROGRAM, "set", "files", "large", value)
        get = ["ip", "netns", "exec", reader.space, PROGRAM, "get", "files", "large"]
        until(lambda: subprocess.run(get, capture_output=True, text=True, timeout=PATIENCE, check=False).stdout == value,
              "the value arrives", *machines)


if __name__ == "__main__":
    if why := missing() or (None if shutil.which("nft") else "there is no nft(8)"):
        skipping.skip(why)
    skipping.main(verbosity=2)
