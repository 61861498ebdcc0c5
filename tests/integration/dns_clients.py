#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# HAProxy, nginx, BIND, Unbound and the resolvers of musl and Go get the instances of a service: 10, 100 and 1,000.
"""Needs what dns_answers.py needs, except prometheus and dnsmasq; also Go, a C compiler and apt-get, with which it downloads the
other programs into dns_clients/ in PEERKIT_BUILD_DIR. Exits with 77 if something is missing, but with 1 where CI=true.

Ten instances are real nodes. For more, harness/dns_instances.cpp makes up the members, and answers with the same `dns_zone`."""
import os
import re
import socket
import subprocess
import time
import urllib.error
import urllib.request

from dns_answers import DNS_PORT, EXAMPLES, INSIDE, WEB, DnsCase, dig, enter_machine, require, v4
from harness import skipping
from harness.fetching import BUILD, from_debian, unpacked_command

FOLDER = BUILD / "dns_clients"
UNPACKED = FOLDER / "debian"
FORWARDER_PORT = 5300

GO_CLIENT = """package main
import ("fmt"; "net"; "os")
func main() {
    addresses, _ := net.LookupIP(os.Args[1])
    for _, one := range addresses { if one.To4() != nil { fmt.Println(one) } }
    _, targets, _ := net.LookupSRV("", "", os.Args[1])
    fmt.Println(len(targets), "targets")
}
"""
MUSL_CLIENT = """#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
int main(int count, char** words) {
    struct addrinfo *one = 0, wanted = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
    if (getaddrinfo(words[1], 0, &wanted, &one) != 0) return 1;
    for (; one; one = one->ai_next) puts(inet_ntoa(((struct sockaddr_in*)one->ai_addr)->sin_addr));
}
"""


def build_clients():
    from_debian(UNPACKED, "haproxy", "nginx", "bind9", "unbound", "musl-dev")
    (FOLDER / "client.go").write_text(GO_CLIENT)
    subprocess.run(["go", "build", "-o", "go_client", "client.go"], cwd=FOLDER, env={**os.environ, "CGO_ENABLED": "0"}, check=True)
    headers, libraries = next(UNPACKED.glob("usr/include/*-musl")), next(UNPACKED.glob("usr/lib/*-musl"))
    link = ["-static", "-nostdlib", libraries / "crt1.o", libraries / "libc.a", "-lgcc"]
    subprocess.run(["cc", "-nostdinc", "-isystem", headers, "-o", FOLDER / "musl_client", "-xc", "-", "-xnone", *link],
                   input=MUSL_CLIENT, text=True, check=True)  # fmt: skip


class Clients:
    """The tests for one number of instances. `self.instances(port)` starts them, and returns their addresses."""

    def printed(self, program):
        return set(subprocess.run([FOLDER / program, WEB], capture_output=True, text=True).stdout.splitlines())

    def start_unpacked(self, program, settings, *flags):
        (self.scratch / "settings").write_text(settings)
        self.server(*unpacked_command(UNPACKED, f"sbin/{program}"), *flags, self.scratch / "settings")

    def haproxy_servers(self):
        with socket.socket(socket.AF_UNIX) as control:
            if control.connect_ex(str(self.scratch / "control")) != 0:
                return set()
            control.sendall(b"show servers state\n")
            with control.makefile() as answer:
                rows = [line.split() for line in answer]
        return {row[4] for row in rows if len(row) > 5 and row[5] == "2" and row[4] != "-"}  # 2: running

    def check_haproxy(self, settings):
        wanted = self.instances(DNS_PORT)
        self.start_unpacked("haproxy", f"{settings}\nglobal\n stats socket {self.scratch}/control\n maxconn 10\n", "-db", "-f")
        self.expect(self.haproxy_servers, wanted, "HAProxy")
        time.sleep(3)  # it asks each second
        self.assertEqual(self.haproxy_servers(), wanted)
        self.assertNotRegex(self.logs[-1].read_text(), r"going DOWN|changed its IP from '?\d")

    def test_haproxy_uses_all_instances_of_srv_records_and_keeps_them(self):
        self.check_haproxy((EXAMPLES / "haproxy.cfg").read_text())

    def test_haproxy_uses_all_instances_of_a_records_and_keeps_them(self):
        self.check_haproxy((EXAMPLES / "haproxy.cfg").read_text().replace("_web._tcp.peerkit", f"{WEB}:8080"))

    def tried_by_nginx(self):
        """No instance listens, so nginx tries them all."""
        try:
            urllib.request.urlopen("http://127.0.0.1:8090/", timeout=30)
        except urllib.error.HTTPError as refusal:
            with refusal:
                return set(re.findall(r"([\d.]+):1\b", refusal.headers.get("Tried", "")))
        except OSError:
            return None

    def test_nginx_tries_all_instances(self):
        wanted = self.instances(DNS_PORT)
        folders = "".join(f"{kind}_temp_path .;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        self.start_unpacked("nginx", f"""daemon off; master_process off; pid nginx.pid; events {{ worker_connections 500; }}
            http {{ {folders} access_log off; resolver 127.0.0.1:{DNS_PORT} ipv6=off;
                server {{ listen 127.0.0.1:8090; set $web {WEB}; add_header Tried $upstream_addr always;
                    location / {{ proxy_pass http://$web:1; }} }} }}""", "-p", self.scratch, "-e", "errors", "-c")  # fmt: skip
        self.expect(self.tried_by_nginx, wanted, "nginx")

    def check_forwarder(self, wanted):
        self.expect_records(f"{WEB} A", wanted, port=FORWARDER_PORT)
        self.expect(lambda: len(dig("+short", WEB, "SRV", port=FORWARDER_PORT).splitlines()), len(wanted), "dig SRV")
        self.expect_empty(f"{WEB} TXT", "NOERROR", port=FORWARDER_PORT)
        self.expect_empty("mail.service.peerkit", "NXDOMAIN", port=FORWARDER_PORT)

    def test_bind_forwards_all_instances(self):
        wanted = self.instances(DNS_PORT)
        example = (EXAMPLES / "named.conf").read_text()
        advised = " ".join(re.findall(r"^#   (.*)", example, re.MULTILINE))
        own = f'directory "{self.scratch}"; pid-file none; session-keyfile none; listen-on port {FORWARDER_PORT} {{ 127.0.0.1; }};'
        self.start_unpacked("named", f"options {{ {own} {advised} }}; controls {{ }};\n{example}", "-g", "-n", "1", "-c")
        self.check_forwarder(wanted)

    def test_unbound_forwards_all_instances(self):
        wanted = self.instances(DNS_PORT)
        own = f'server:\n port: {FORWARDER_PORT}\n username: ""\n chroot: ""\n directory: ""\n pidfile: ""\n use-syslog: no\n'
        self.start_unpacked("unbound", own + (EXAMPLES / "unbound.conf").read_text(), "-d", "-c")
        self.check_forwarder(wanted)

    def test_go_gets_all_instances(self):
        wanted = self.instances(53)
        self.expect(lambda: self.printed("go_client"), wanted | {f"{len(wanted)} targets"}, "Go")

    def test_musl_gets_the_instances_that_fit_its_512_bytes_and_the_same_ones_each_time(self):
        wanted = self.instances(53)
        self.expect(lambda: len(self.printed("musl_client") & wanted), min(len(wanted), 29), "musl")
        self.assertEqual(self.printed("musl_client"), self.printed("musl_client"))


class TenNodes(Clients, DnsCase):
    def instances(self, port):
        self.dns_port = port
        for number in range(1, 11):
            self.member(number)
        self.expect_records(WEB, v4(*range(1, 11)), port=port)
        return v4(*range(1, 11))


class HundredInstances(Clients, DnsCase):
    count = 100

    def instances(self, port):
        self.server(BUILD / "tests/dns_instances", port, self.count)
        wanted = {f"10.7.{number // 250}.{number % 250 + 1}" for number in range(self.count)}
        self.expect_records(WEB, wanted, port=port)
        return wanted


class ThousandInstances(HundredInstances):
    count = 1000


if __name__ == "__main__":
    if INSIDE not in os.environ:
        require("dig", "go", "cc", "apt-get")
        build_clients()
        enter_machine("127.0.0.1", "sh", "-ec", 'ip route add local 10.7.0.0/16 dev lo; exec "$@"', "sh")
    skipping.main(verbosity=2)
