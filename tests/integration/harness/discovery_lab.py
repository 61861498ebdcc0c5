# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What tests of discovery in network namespaces share: machines on one LAN, and the commands that inspect their nodes.
"""For unittest. Needs what namespaces.py needs."""
import json
import pathlib
import subprocess
from typing import Any

from namespaces import PATIENCE, PROGRAM, LabTest, Machine, ip, missing, until

from harness import skipping

NIC = "to-site1"


class Host(Machine):
    """A machine on the subnet site1."""

    def inside(self, *words: str | pathlib.Path) -> list[str]:
        return ["ip", "netns", "exec", self.space, *map(str, words)]

    def run(self, *words: str | pathlib.Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.inside(*words), capture_output=True, text=True, timeout=PATIENCE)

    def call(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Runs a command of peerkit-node."""
        return self.run(PROGRAM, *words)

    def status(self) -> str:
        return self.call("status", "--format", "text").stdout

    def health(self) -> Any:
        return json.loads(self.call("status", "--format", "json").stdout)

    def logged(self, text: str) -> list[str]:
        return [line for line in list(self.log) if text in line]


class DiscoveryCase(LabTest):
    def host(self, number: int, *other_subnets: str) -> Host:
        host = Host(self.lab, number, "site1", *other_subnets)
        self.addCleanup(host.close)
        return host

    def renumbered(self, number: int, *addresses: str) -> Host:
        host = self.host(number)
        ip("link", "set", NIC, "addrgenmode", "none", where=host.space)
        ip("addr", "flush", "dev", NIC, where=host.space)
        for address in addresses:
            ip("addr", "add", address, "dev", NIC, *(["nodad"] if ":" in address else []), where=host.space)
        return host

    def write(self, name: str, text: str) -> pathlib.Path:
        path: pathlib.Path = self.key.with_name(name)
        path.write_text(text)
        return path

    def serve(self, host: Host, *words: str | pathlib.Path) -> None:
        """Runs a server until the test ends."""
        server = subprocess.Popen(host.inside(*words), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(server.wait, PATIENCE)
        self.addCleanup(server.kill)

    def join(self, *hosts: Host) -> None:
        until(lambda: all(host.health()["counts"]["alive"] == len(hosts) for host in hosts), "they join", *hosts)


def main() -> None:
    if why := missing():
        skipping.skip(why)
    skipping.main(verbosity=2)
