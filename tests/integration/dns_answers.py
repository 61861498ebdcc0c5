#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# dig, getaddrinfo and Prometheus find the services of a live cluster through DNS, while checks fail and members die.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node, root, dig, dnsmasq and prometheus; exits with 77 if something is missing, but
with 1 where CI=true. Runs with its own network, /etc and /run, so it changes nothing on this machine."""
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import urllib.error
import urllib.request

from harness import skipping
from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, PROGRAM, Node

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples/dns"
INSIDE = "PEERKIT_DNS_INSIDE"
DNS_PORT = 8600  # as in the examples
WEB = "web.service.peerkit"

# $0 is the address of the name server. Only a machine with an IPv6 network gives IPv6 addresses.
# The empty /run hides the sockets of this machine's resolvers and caches.
MACHINE = """
ip link set lo up
ip link add ipv6 type veth peer name ipv6-peer
ip address add 2001:db8::ffff/64 dev ipv6 nodad
ip link set ipv6 up
ip link set ipv6-peer up
mount -t tmpfs tmpfs /run
mkdir /run/upper /run/work
mount -t overlay -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work overlay /etc
rm -f /etc/resolv.conf /etc/nsswitch.conf
echo "nameserver $0" >/etc/resolv.conf
echo "hosts: dns" >/etc/nsswitch.conf
exec "$@"
"""


def dig(*words: str, server: str = "127.0.0.1", port: int = DNS_PORT) -> str:
    command = ["dig", "-r", f"@{server}", "-p", str(port), *words]
    return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE).stdout


def resolve(name: str, family: socket.AddressFamily = socket.AF_INET) -> "set[str] | int":
    """The addresses that getaddrinfo returns, or its error code."""
    try:
        return {str(one[4][0]) for one in socket.getaddrinfo(name, None, family)}
    except socket.gaierror as error:
        return error.errno


def v4(*numbers: int) -> "set[str]":
    return {f"127.0.1.{number}" for number in numbers}


def v6(*numbers: int) -> "set[str]":
    return {f"2001:db8::{number}" for number in numbers}


def srv(*numbers: int) -> "set[str]":
    return {f"1 1 {8080 + number} n{number}.node.peerkit." for number in numbers}


class DnsCase(NodeCase):
    """Member N has the addresses v4(N) and v6(N), and the service web at port 8080 + N. Member 1 answers DNS questions."""

    dns_port = DNS_PORT

    def setUp(self) -> None:
        super().setUp()
        self.logs: list[pathlib.Path] = []
        self.last: object = None

    def explain(self) -> str:
        return f"last result: {self.last}\n" + "".join(log.read_text() for log in self.logs)

    def member(self, number: int, *flags: str, name: str = "") -> Node:
        node = Node(self.scratch, number, name)
        port = node.command[node.command.index("--port") + 1]
        node.command[node.command.index("--bind") + 1] = f"127.0.1.{number}"
        node.command[node.command.index("--peers") + 1] = f"127.0.1.1:{port - number + 1}"
        node.command += ["--api-bind", "127.0.0.1", "--advertise", f"127.0.1.{number},2001:db8::{number}"]
        node.command += ["--state-dir", self.scratch / f"state{number}", "--service", f"web={8080 + number}", *flags]
        if number == 1:
            node.command += ["--dns-port", self.dns_port, "--dns-ttl", 1]
        self.nodes.append(node)
        node.start()
        self.addCleanup(node.kill)
        self.until(lambda: node.alive() or self.assertIsNone(node.process.poll(), node.log.read_text()), "it runs")
        return node

    def cluster(self) -> None:
        """Starts three members. The check of member 2 passes while the file `self.healthy` exists."""
        self.healthy = self.scratch / "healthy"
        self.healthy.touch()
        check = ["--check-service", f"web=command:ls {self.healthy}", "--check-interval", "1", "--check-failures", "1"]
        self.member(1, "--label", "zone=east,rack=r1")
        self.member(2, "--label", "zone=east,rack=r2", "--role", "primary", *check)
        self.member(3, "--label", "zone=west,rack=r2")

    def server(self, *words: object) -> subprocess.Popen:
        """Starts a program that ends with the test."""
        self.logs.append(self.scratch / f"server{len(self.logs)}.log")
        with self.logs[-1].open("w") as log:
            process = subprocess.Popen(list(map(str, words)), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def dnsmasq(self, address: str, *flags: str) -> None:
        self.server("dnsmasq", "--no-daemon", "--no-resolv", "--no-hosts", "--bind-interfaces", f"--listen-address={address}",
                    *flags)  # fmt: skip

    def expect(self, ask, expected: object, what: str) -> None:
        def holds() -> bool:
            self.last = ask()
            return self.last == expected

        self.until(holds, f"{what} gives {expected}")

    def expect_records(self, question: str, expected: "set[str]", **where) -> None:
        self.expect(lambda: set(dig("+short", *question.split(), **where).splitlines()), expected, f"dig {question}")

    def expect_empty(self, question: str, status: str, **where) -> None:
        parts = [f"status: {status},", "ANSWER: 0,"]
        self.expect(lambda: [part for part in parts if part in dig(*question.split(), **where)], parts, f"dig {question}")

    def expect_web(self, *numbers: int, **where) -> None:
        """Waits until dig and getaddrinfo find the service on exactly these members."""
        self.expect_records(f"{WEB} A", v4(*numbers), **where)
        self.expect_records(f"{WEB} SRV", srv(*numbers), **where)
        self.expect(lambda: resolve(WEB, socket.AF_UNSPEC), v4(*numbers) | v6(*numbers), "getaddrinfo")

    def expect_all_names(self, **where) -> None:
        """Asks for every form of name in `cluster`."""
        for transport in ("+notcp", "+tcp"):
            self.expect_records(f"{transport} {WEB} A", v4(1, 2, 3), **where)
            self.expect_records(f"{transport} {WEB} AAAA", v6(1, 2, 3), **where)
            self.expect_records(f"{transport} _web._tcp.peerkit SRV", srv(1, 2, 3), **where)
        for name, numbers in {
            "n2.node.peerkit": [2],
            "N3.Node.PeerKit": [3],
            f"primary.{WEB}": [2],
            f"r2.rack.{WEB}": [2, 3],
            "web.service.east.peerkit": [1, 2],
            "r2.rack.web.service.east.peerkit": [2],
            "n3.node.west.peerkit": [3],
        }.items():
            self.expect_records(name, v4(*numbers), **where)
        self.expect_empty("mail.service.peerkit", "NXDOMAIN", **where)
        self.expect_empty(f"{WEB} TXT", "NOERROR", **where)


class DnsAnswers(DnsCase):
    def targets(self) -> "set[str] | None":
        try:
            with urllib.request.urlopen("http://127.0.0.1:9090/api/v1/targets", timeout=PATIENCE) as answer:
                return {one["labels"]["instance"] for one in json.load(answer)["data"]["activeTargets"]}
        except (urllib.error.URLError, ConnectionError):
            return None

    def expect_targets(self, *numbers: int) -> None:
        self.expect(self.targets, {f"n{number}.node.peerkit:{8080 + number}" for number in numbers}, "Prometheus")

    def test_clients_follow_a_check_that_fails_and_a_member_that_dies_and_returns(self):
        self.dnsmasq("127.0.0.1", f"--conf-file={EXAMPLES / 'dnsmasq.conf'}", "--stop-dns-rebind")
        settings = self.scratch / "prometheus.yml"
        job = {"job_name": "web", "dns_sd_configs": [{"names": [WEB], "refresh_interval": "200ms"}]}
        settings.write_text(json.dumps({"scrape_configs": [job]}))
        self.server("prometheus", f"--config.file={settings}", f"--storage.tsdb.path={self.scratch / 'data'}",
                    "--web.listen-address=127.0.0.1:9090")  # fmt: skip
        self.cluster()
        self.expect_all_names()
        self.expect_empty("example.org", "REFUSED")
        self.expect_web(1, 2, 3)
        self.expect(lambda: resolve("mail.service.peerkit"), socket.EAI_NONAME, "getaddrinfo")
        self.expect_targets(1, 2, 3)

        # Prometheus takes over new targets only every 5 seconds, so it is asked after two changes.
        self.healthy.unlink()
        self.expect_records(WEB, v4(1, 3))
        self.expect_empty(f"primary.{WEB}", "NOERROR")
        self.expect_records("n2.node.peerkit", v4(2))
        self.nodes[2].kill()
        self.expect_web(1)
        self.expect_targets(1)
        self.expect_empty("n3.node.peerkit", "NOERROR")

        self.healthy.touch()
        self.nodes[2].start()
        self.expect_web(1, 2, 3)
        self.expect_targets(1, 2, 3)

    def test_dig_repeats_a_question_over_tcp_if_the_answer_is_truncated(self):
        suffix = ".".join(["x" * 55] * 3)  # two SRV records exceed 512 bytes
        self.member(1, "--dns-suffix", suffix)
        self.member(2)
        question = f"web.service.{suffix} SRV"
        self.expect_records(f"+noedns {question}", {one.replace("peerkit", suffix) for one in srv(1, 2)})
        self.assertRegex(dig("+noedns", "+ignore", *question.split()), r"flags: qr aa tc\b")
        self.assertRegex(dig("+ignore", *question.split()), r"flags: qr aa rd ra;.* ANSWER: 2,")
        self.expect_empty(WEB, "REFUSED")

    def test_a_node_that_listens_everywhere_answers_at_an_address_that_comes_later(self):
        self.member(1, "--dns-bind", "0.0.0.0")
        for address in ("192.0.2.9", "169.254.1.9"):
            subprocess.run(["ip", "address", "add", f"{address}/24", "dev", "ipv6"], check=True)
            self.addCleanup(subprocess.run, ["ip", "address", "del", f"{address}/24", "dev", "ipv6"], check=True)
            self.expect_records("+time=1 +tries=1 ns.peerkit", {address}, server=address)

    def test_malformed_and_unfinished_questions_do_not_delay_other_clients(self):
        self.member(1)
        address = ("127.0.0.1", DNS_PORT)
        for _ in range(70):  # the limit is 64 connections
            slow = socket.create_connection(address, timeout=PATIENCE)
            self.addCleanup(slow.close)
            slow.sendall(b"\0")
        header = bytes.fromhex("1234 0000 0001 0000 0000 0000")
        with socket.socket(type=socket.SOCK_DGRAM) as client:
            client.settimeout(PATIENCE)
            for name in (b"", b"\x3fweb", b"\xc0\x0c\0\1\0\1"):  # none, cut off, a pointer to itself
                client.sendto(header + name, address)
                self.assertEqual(client.recv(512), bytes.fromhex("1234 8001 0000 0000 0000 0000"))  # FORMERR
        self.expect_records(f"+tcp {WEB}", v4(1))

    def test_a_node_that_has_never_reached_its_seeds_does_not_deny_that_a_name_exists(self):
        flags = ["--open-network", "--port", "0", "--api-port", "0"]
        self.server(PROGRAM, *flags, "--dns-port", 8604, "--peers", "127.0.9.9")
        self.expect_empty(WEB, "SERVFAIL", port=8604)
        self.server(PROGRAM, *flags, "--dns-port", 8606)
        self.expect_empty(WEB, "NXDOMAIN", port=8606)  # a node without seeds that has started later
        self.expect_empty(WEB, "SERVFAIL", port=8604)

    def test_a_node_does_not_start_with_dns_flags_that_cannot_work(self):
        def refused(flags: str, status: int, message: str) -> None:
            command = [PROGRAM, "--open-network", "--bind", "127.0.0.1", "--peers", "127.0.0.1", *flags.split()]
            done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE)
            self.assertEqual(done.returncode, status, done.stderr)
            self.assertRegex(done.stderr, message)

        refused("--dns-ttl 3", 2, "--dns-ttl: needs --dns-port")
        refused("--dns-port 8601 --dns-suffix a..b", 2, "--dns-suffix 'a..b': takes a domain")
        for port, kind in ((8602, socket.SOCK_DGRAM), (8603, socket.SOCK_STREAM)):
            with socket.socket(type=kind) as taken:
                taken.bind(("127.0.0.1", port))
                refused(f"--dns-port {port}", 1, f"--dns-port: 127.0.0.1:{port}: .*another program")


def require(*tools: str) -> None:
    skipping.skip_unless_built(PROGRAM)
    for tool in tools:
        if shutil.which(tool) is None:
            skipping.skip(f"{tool} is not installed")
    if subprocess.run(["unshare", "--net", "--mount", "sh", "-ec", MACHINE, "::1", "true"], capture_output=True).returncode:
        skipping.skip("this test needs root and permission to make namespaces")


def enter_machine(name_server: str, *wrapper: str) -> None:
    """Runs this script again in its own namespaces, where getaddrinfo asks `name_server`."""
    os.environ[INSIDE] = "1"
    command = ["unshare", "--net", "--mount", "sh", "-ec", MACHINE, name_server, *wrapper]
    os.execvp(command[0], [*command, sys.executable, "-B", *sys.argv])


if __name__ == "__main__":
    if INSIDE not in os.environ:
        require("dig", "dnsmasq", "prometheus")
        enter_machine("127.0.0.1")
    skipping.main(verbosity=2)
