#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Nodes join wherever the system can route, and a node that cannot join names the real cause.
"""Needs root, ip(8), nft(8) and PEERKIT_EXAMPLES_DIR, as namespaces.py does."""

import shutil
import subprocess
import sys

from harness import skipping
from harness.discovery_lab import NIC, DiscoveryCase, Host, main
from namespaces import API, PATIENCE, PORT, PROGRAM, ip, until

HOLD_MDNS_PORT = """
import socket, time
held = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
held.bind(("::", 5353))
time.sleep(3600)
"""
REFUSE_AS_LEARNER = """
import http.server
class Learner(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(400)
        self.end_headers()
        self.wfile.write(b'{"code":9,"message":"etcdserver: rpc not supported for learner"}')
http.server.HTTPServer(("127.0.0.1", 2379), Learner).serve_forever()
"""
# What getifaddrs does in a sandbox that forbids netlink sockets.
NO_NETLINK = """
#include <errno.h>
int getifaddrs(void* list) { errno = EAFNOSUPPORT; return -1; }
"""


class Routable(DiscoveryCase):
    def test_nodes_in_a_reserved_range_advertise_their_addresses_and_a_loopback_one_for_release_0_4(self) -> None:
        one, two = self.renumbered(1, "240.4.0.1/24"), self.renumbered(2, "240.4.0.2/24")
        one.start(self.key, "--advertise", "240.4.0.1")
        two.start(self.key, "--peers", "240.4.0.1")
        until(lambda: (one.uses(two), two.uses(one)) == ("240.4.0.2", "240.4.0.1"), "they use them", one, two)
        self.assertEqual(one.members()[two.name]["addresses"], [f"240.4.0.2:{PORT}", f"127.0.0.1:{PORT}"])

    def test_mdns_finds_a_node_in_another_subnet_of_the_link(self) -> None:
        hosts = self.renumbered(1, "10.0.1.1/24"), self.renumbered(2, "10.0.2.2/24")
        for host in hosts:
            ip("route", "add", "default", "dev", NIC, where=host.space)
            host.start(self.key, "--discover", "mdns")
        self.join(*hosts)

    def test_mdns_falls_back_to_link_local_addresses_if_the_others_lead_nowhere(self) -> None:
        hosts = self.renumbered(1, "192.168.1.1/24", "fe80::1/64"), self.renumbered(2, "10.7.0.2/24", "fe80::2/64")
        for host in hosts:
            host.start(self.key, "--discover", "mdns")
        self.join(*hosts)

    def test_a_seed_at_a_local_address_that_is_forwarded_is_reached(self) -> None:
        backend, client, service = self.host(1), self.host(2), "10.96.0.77"
        for host in (backend, client):  # as kube-router does with every Service
            ip("link", "add", "kube-dummy-if", "up", "type", "bridge", where=host.space)
            ip("addr", "add", f"{service}/32", "dev", "kube-dummy-if", where=host.space)
        rules = f"""table ip nat {{
            chain out {{ type nat hook output priority -100; ip daddr {service} dnat to {backend.address("site1")}; }}
            chain post {{ type nat hook postrouting priority 100; ct original ip daddr {service} masquerade; }}
        }}"""
        self.assertEqual(client.run("nft", rules).stderr, "")
        backend.start(self.key, "--peers", service)
        until(lambda: f"{service}:{PORT} from static: this node itself" in backend.status(), "it reaches itself", backend)
        client.start(self.key, "--peers", service)
        self.join(backend, client)
        until(lambda: client.uses(backend) == backend.address("site1"), "it avoids the load balancer", client)

    def test_a_node_that_cannot_list_its_interfaces_asks_for_its_address_and_then_joins(self) -> None:
        library = self.key.with_name("no_netlink.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, self.write("no_netlink.c", NO_NETLINK)], check=True, timeout=PATIENCE)
        sandboxed = self.write("sandboxed", f'#!/bin/sh\nLD_PRELOAD={library} exec {PROGRAM} "$@"\n')
        sandboxed.chmod(0o755)
        one, two = self.host(1), self.host(2)
        self.assertIn("--advertise", two.run(sandboxed, "--network-key-file", self.key).stderr)
        one.start(self.key)
        two.start(self.key, "--peers", one.address("site1"), "--advertise", two.address("site1"), program=sandboxed)
        self.join(one, two)


class Causes(DiscoveryCase):
    def says(self, host: Host, *phrases: str) -> None:
        until(lambda: all(phrase in host.status() for phrase in phrases), f"its status has {phrases}", host)

    def test_a_node_that_has_lost_its_bind_address_says_so(self) -> None:
        seed, host = self.host(1), self.host(2)
        host.start(self.key, "--bind", host.address("site1"), "--peers", seed.address("site1"))
        self.says(host, "refuses the connection")
        ip("addr", "flush", "dev", NIC, where=host.space)
        ip("addr", "add", f"{host.address('site1')}0/24", "dev", NIC, where=host.space)
        self.says(host, f"no longer has the --bind address {host.address('site1')}")

    def test_an_unusable_address_of_a_seed_is_no_problem_once_that_seed_is_a_member(self) -> None:
        seed, host = self.host(1), self.host(2)
        names = self.write("hosts", f"fd00:9::1 seed\n{seed.address('site1')} seed\n")
        wrapper = self.write("with_hosts", f"""#!/bin/sh
exec unshare --mount sh -c 'mount --bind {names} /etc/hosts && exec "$0" "$@"' {PROGRAM} "$@"
""")
        wrapper.chmod(0o755)
        host.start(self.key, "--peers", "seed", program=wrapper)
        self.says(host, "Problems:", "[fd00:9::1]")
        seed.start(self.key)
        self.join(seed, host)
        self.says(host, "No problems.")

    def test_an_api_port_given_as_a_seed_is_recognised(self) -> None:
        host = self.host(1)
        host.start(self.key, "--peers", f"127.0.0.1:{API}")
        self.says(host, "speaks HTTP, so it is not a peerkit gossip port")

    def test_the_mdns_port_is_named_if_another_program_holds_it(self) -> None:
        host = self.host(1)
        self.serve(host, sys.executable, "-c", HOLD_MDNS_PORT)
        until(lambda: ":14E9 " in host.run("cat", "/proc/net/udp6").stdout, "port 5353 is taken", host)
        host.start(self.key, "--discover", "mdns")
        self.says(host, "another program holds UDP port 5353")

    def test_the_explanation_of_a_server_stays_in_the_status_beside_the_failure_of_the_next(self) -> None:
        host = self.host(1)
        self.serve(host, sys.executable, "-c", REFUSE_AS_LEARNER)
        host.start(self.key, "--strategy", "etcd servers=127.0.0.1,127.0.0.1:2380")
        phrases = "rpc not supported for learner", "127.0.0.1:2380: Connection refused"
        self.says(host, *phrases)
        runs = len(host.events("discovery-started"))
        until(lambda: len(host.events("discovery-started")) >= runs + 3, "it tries again", host)
        self.says(host, *phrases)


if __name__ == "__main__":
    if not shutil.which("nft"):
        skipping.skip("there is no nft(8)")
    main()
