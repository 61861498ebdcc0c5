#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# systemd-resolved and CoreDNS forward to a node with the unchanged files of examples/dns.
"""Needs what dns_answers.py needs, except prometheus, and both forwarders. With PEERKIT_FULL=1 it downloads those that are not
installed into dns_forwarders/ in PEERKIT_BUILD_DIR: systemd-resolved with apt-get, CoreDNS with micromamba or conda. It does
not install them. Exits with 77 if something is missing, but with 1 where CI=true."""
import os
import shutil
import socket

from dns_answers import EXAMPLES, INSIDE, WEB, DnsCase, dig, enter_machine, require, resolve, v4
from harness import skipping
from harness.fetching import BUILD, from_conda, from_debian, unpacked_command

FETCHED = BUILD / "dns_forwarders"
RESOLVED = "lib/systemd/systemd-resolved"
STUB = "127.0.0.53"  # where systemd-resolved listens
UPSTREAM = "192.0.2.53"

# $0 is the example file. systemd-resolved forwards nothing unless a link other than the loopback has an address.
# The link's name server is recorded as systemd-networkd does it after DHCP.
SYSTEM = f"""
ip link add lan index 7 type veth peer name router
ip address add {UPSTREAM}/24 dev lan
ip link set lan up
ip link set router up
mkdir -p /run/systemd/netif/links
printf 'ADMIN_STATE=configured\\nOPER_STATE=routable\\nDNS={UPSTREAM}\\n' >/run/systemd/netif/links/7
rm -rf /etc/systemd/resolved.conf /etc/systemd/resolved.conf.d
install -D -m 644 "$0" /etc/systemd/resolved.conf.d/peerkit.conf
id systemd-resolve >/dev/null 2>&1 || useradd --system --no-log-init systemd-resolve
exec "$@"
"""


def find_resolved() -> "list[str] | None":
    """The command that starts it."""
    if (FETCHED / "resolved").exists():
        return unpacked_command(FETCHED / "resolved", RESOLVED)
    return [f"/{RESOLVED}"] if os.path.exists(f"/{RESOLVED}") else None


def find_coredns() -> "str | None":
    return shutil.which("coredns") or shutil.which(FETCHED / "coredns/bin/coredns")


def fetch() -> None:
    # Installing the package would replace /etc/resolv.conf. The program needs the library of exactly its version.
    if not find_resolved():
        from_debian(FETCHED / "resolved", "systemd-resolved", "libsystemd-shared")
    if not find_coredns():
        from_conda(FETCHED / "coredns", "coredns")


class Forwarder(DnsCase):
    """The tests of both forwarders. Each answers at the address STUB."""

    def test_clients_follow_a_check_that_fails_and_a_member_that_dies_and_returns(self):
        self.cluster()
        self.expect_all_names(server=STUB, port=53)
        self.expect_web(1, 2, 3, server=STUB, port=53)
        self.expect(lambda: resolve("mail.service.peerkit"), socket.EAI_NONAME, "getaddrinfo")
        self.healthy.unlink()
        self.expect_web(1, 3, server=STUB, port=53)
        self.nodes[2].kill()
        self.expect_web(1, server=STUB, port=53)
        self.healthy.touch()
        self.nodes[2].start()
        self.expect_web(1, 2, 3, server=STUB, port=53)

    def test_an_answer_that_exceeds_a_datagram_arrives_complete(self):
        names = {number: f"n{number}".ljust(63, "x") for number in range(1, 15)}
        for number, name in names.items():
            self.member(number, name=name)
        records = {f"1 1 {8080 + number} {name}.node.peerkit." for number, name in names.items()}
        self.expect_records(f"{WEB} SRV", records, server=STUB, port=53)
        self.assertRegex(dig("+ignore", WEB, "SRV"), r"flags: qr aa tc\b")

    def test_answers_return_after_the_node_restarts(self):
        node = self.member(1)
        self.expect_web(1, server=STUB, port=53)
        node.kill()
        self.until(lambda: resolve(WEB) != v4(1), "getaddrinfo fails")
        node.start()
        self.expect_web(1, server=STUB, port=53)


class SystemdResolved(Forwarder):
    def setUp(self) -> None:
        super().setUp()
        self.dnsmasq(UPSTREAM, "--address=/example.org/192.0.2.80", "--address=/#/")
        self.server(*find_resolved())

    def test_the_name_server_of_the_link_still_answers_for_other_domains(self):
        self.member(1)
        self.expect_web(1, server=STUB, port=53)
        self.expect(lambda: resolve("www.example.org"), {"192.0.2.80"}, "getaddrinfo")
        self.expect(lambda: resolve("www.example.net"), socket.EAI_NONAME, "getaddrinfo")


class CoreDns(Forwarder):
    def setUp(self) -> None:
        super().setUp()
        self.server(find_coredns(), "-conf", EXAMPLES / "Corefile")


if __name__ == "__main__":
    if INSIDE not in os.environ:
        require("dig", "dnsmasq")
        if os.environ.get("PEERKIT_FULL") == "1":
            fetch()
        if not find_resolved():
            skipping.skip("systemd-resolved is not installed; with PEERKIT_FULL=1 and apt-get this test downloads it")
        if not find_coredns():
            skipping.skip("coredns is not in PATH; with PEERKIT_FULL=1 and micromamba or conda this test downloads it")
        enter_machine(STUB, "sh", "-ec", SYSTEM, str(EXAMPLES / "systemd-resolved.conf"))
    skipping.main(defaultTest=["SystemdResolved", "CoreDns"], verbosity=2)
