#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Nodes with nothing in common but --domain find each other: name server, registries, nodes, each a process of its own.
"""Needs peerkit-node and peerkit-registry (PEERKIT_EXAMPLES_DIR), dnsmasq, and port 8000 of 127.0.0.2 and others of the
loopback; exits with 77 without them. With etcd: its ports 2379 and 2380 there."""
import itertools
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

from harness import skipping
from harness.ports import unused_port

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent / "registry"))
from etcd_cluster import EtcdCluster  # noqa: E402
from processes import EXAMPLES, PATIENCE, REGISTRY, Registry, ask, environment, free_port, until  # noqa: E402

NODE = pathlib.Path(os.environ.get("PEERKIT_NODE_PROGRAM", EXAMPLES / "peerkit-node")).resolve()
DNSMASQ = shutil.which("dnsmasq", path=os.environ.get("PATH", "") + ":/usr/sbin:/sbin")
ROOT, SECOND, THIRD = "127.0.0.2", "127.0.0.3", "127.0.0.4"
DOMAIN = "example.test"
NAMES = ("a", "b", "c")
needs_etcd = unittest.skipUnless(shutil.which("etcd"), "there is no etcd (Debian: etcd-server)")
needs_ipv6 = unittest.skipUnless(pathlib.Path("/proc/net/if_inet6").exists(), "there is no IPv6")


class Node:
    """A peerkit-node that knows a domain and nothing else; the name server stands for that of its machine."""

    def __init__(self, name, server, *words):
        api = str(unused_port())
        command = [NODE, "--name", name, "--bind", "127.0.0.1", "--port", "0", "--api-port", api, "--profile", "local",
                   "--format", "json", "--open-network", "--domain", DOMAIN, *map(str, words)]
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        self.name, self.log, self.events = name, [], []
        self.process = subprocess.Popen(command, env=environment(PEERKIT_DNS_SERVER=server), text=True, **pipes)
        self.threads = [threading.Thread(target=self._read, args=(self.process.stderr, self.log)),
                        threading.Thread(target=self._read, args=(self.process.stdout, self.events))]
        for thread in self.threads:
            thread.start()
        ready = re.compile(r"node (\S+) ([0-9a-f]{64}) listens on .*API on port (\d+)")
        said = until(lambda: ready.search("\n".join(self.log)) or self.process.poll(), f"{name} starts", self)
        if isinstance(said, int):
            raise AssertionError("\n".join(self.log))
        self.id, self.api = said[2], int(said[3])

    @staticmethod
    def _read(stream, into):
        with stream:
            for line in stream:
                into.append(line.rstrip("\n"))

    def members(self):
        """Name to state."""
        return {m["name"]: m["state"] for m in ask(self.api, "GET", "/health").json["members"]}

    def seen(self):
        """Kinds of what happened to members, with their names."""
        return [(e.get("event") or e.get("kind"), e.get("name")) for e in map(json.loads, list(self.events))]

    def leave(self):
        self.process.send_signal(signal.SIGTERM)
        return self.ended()

    def ended(self):
        code = self.process.wait(timeout=PATIENCE)
        for thread in self.threads:
            thread.join()
        return code

    def close(self):
        if self.process.poll() is None:
            self.process.kill()
        self.ended()


class Meeting(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        self.scratch = pathlib.Path(scratch.name)
        self.token = self.scratch / "token"
        self.token.write_text("0123456789abcdef\n")
        self.token.chmod(0o600)

    def name_server(self, *addresses):
        """dnsmasq that serves tnr.DOMAIN; its address as host:port."""
        hosts = self.scratch / "hosts"
        hosts.write_text("".join(f"{address} tnr.{DOMAIN}\n" for address in addresses))
        port = free_port()
        words = ["--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--listen-address=127.0.0.1",
                 "--bind-interfaces", f"--port={port}", f"--addn-hosts={hosts}", f"--local=/{DOMAIN}/", "--user=",
                 f"--pid-file={self.scratch / 'dnsmasq.pid'}"]
        process = subprocess.Popen([DNSMASQ, *words], stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)

        def end():
            process.kill()
            process.communicate()

        self.addCleanup(end)

        def listens():
            with socket.socket() as probe:
                return process.poll() is not None or probe.connect_ex(("127.0.0.1", port)) == 0

        until(listens, "the name server listens")
        self.assertIsNone(process.poll(), "the name server ended")
        return f"127.0.0.1:{port}"

    def registry(self, host, *words):
        one = Registry("--bind", host, "--secret-file", self.token, "--db", self.scratch / f"{host}.db", *words, port=8000)
        self.addCleanup(one.close)
        if one.port != 8000:
            self.skipTest(f"port 8000 of {host} is taken")
        one.host = host
        return one

    def replica(self, host):
        return self.registry(host, "--role", "secondary", "--root", f"http://{ROOT}:8000")

    def etcd(self, *hosts):
        for host, port in itertools.product(hosts, (2379, 2380)):
            with socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET) as probe:
                probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                try:
                    probe.bind((host, port))
                except OSError:
                    self.skipTest(f"port {port} of {host} is taken")
        places = [f"[{host}]" if ":" in host else host for host in hosts]
        cluster = EtcdCluster(self.scratch, [f"{place}:2379" for place in places], [f"{place}:2380" for place in places])
        self.addCleanup(cluster.end)
        cluster.wait()
        return cluster

    def node(self, name, *words):
        one = Node(name, self.server, *words)
        self.addCleanup(one.close)
        return one

    def three_nodes(self, *words):
        """They know each other when this returns."""
        nodes = [self.node(name, *words) for name in NAMES]
        until(lambda: self.alive(NAMES, nodes), "they know each other", *nodes)
        return nodes

    @staticmethod
    def alive(names, nodes):
        return all({n for n, state in one.members().items() if state == "alive"} == set(names) for one in nodes)

    @staticmethod
    def known(registry):
        """Name to status, as a registry has it."""
        rows = ask(registry.port, "GET", "/api/nodes", host=registry.host).json["nodes"]
        return {row["name"]: row["status"] for row in rows}

    def test_three_nodes_meet_through_dns_and_a_registry_and_stay_when_the_root_is_killed(self):
        self.server = self.name_server(ROOT, SECOND, THIRD)
        root = self.registry(ROOT)
        others = [self.replica(SECOND), self.replica(THIRD)]
        nodes = self.three_nodes()
        for registry in (root, *others):
            until(lambda: self.known(registry) == dict.fromkeys(NAMES, "online"), "registered", registry, *nodes)

        root.kill()
        fourth = self.node("d")
        everybody, all_nodes = {*NAMES, "d"}, [*nodes, fourth]
        until(lambda: self.alive(everybody, all_nodes), "a fourth one finds them without the root", *others, *all_nodes)
        until(lambda: any("d" in self.known(one) for one in others), "its write is kept for the root", *others, fourth)

        again = self.registry(ROOT)
        until(lambda: set(self.known(again)) == everybody, "the root has everybody, the fourth too", again, *others)
        for registry in others:
            until(lambda: set(self.known(registry)) == everybody, "and so have the others", again, registry)
        self.assertTrue(self.alive(everybody, all_nodes))
        for one in all_nodes:
            self.assertTrue(any(kind == "up" for kind, _ in one.seen()), one.events)
            lost = [what for what in one.seen() if what[0] in ("dead", "left", "removed")]
            self.assertEqual(lost, [], f"what {one.name} saw")

        self.assertEqual(fourth.leave(), 0)
        until(lambda: set(self.known(again)) == set(NAMES), "who leaves is taken out", again, *others)

    def test_nodes_that_all_end_and_start_with_new_keys_meet_again_at_once(self):
        self.server = self.name_server(ROOT)
        root = self.registry(ROOT)
        before = self.three_nodes()
        until(lambda: self.known(root) == dict.fromkeys(NAMES, "online"), "registered", root, *before)
        for one in before:
            one.process.send_signal(signal.SIGINT)
        self.assertEqual([one.ended() for one in before], [0, 0, 0])
        after = self.three_nodes()
        until(lambda: self.known(root) == dict.fromkeys(NAMES, "online"), "registered again", root, *after)
        self.assertTrue({one.id for one in before}.isdisjoint(one.id for one in after))

    @needs_etcd
    def test_the_same_three_nodes_meet_at_etcd_when_one_flag_is_changed(self):
        self.server = self.name_server(ROOT, SECOND, THIRD)
        cluster = self.etcd(ROOT, SECOND, THIRD)
        nodes = self.three_nodes("--registry-protocol", "etcd")
        until(lambda: cluster.identities(1) == sorted(one.id for one in nodes), "registered", *nodes)

        cluster.members[0].end(signal.SIGKILL)
        fourth = self.node("d", "--registry-protocol", "etcd")
        all_nodes = [*nodes, fourth]
        until(lambda: self.alive({*NAMES, "d"}, all_nodes), "a fourth one finds them by the other addresses", *all_nodes)
        self.assertEqual(fourth.leave(), 0)
        until(lambda: cluster.identities(1) == sorted(one.id for one in nodes), "who leaves is taken out", *nodes)

    @needs_ipv6
    def test_a_registry_that_DNS_names_by_IPv6_alone_is_found(self):
        self.server = self.name_server("::1")
        registry = self.registry("::1")
        nodes = self.three_nodes()
        until(lambda: self.known(registry) == dict.fromkeys(NAMES, "online"), "registered", registry, *nodes)

    @needs_ipv6
    @needs_etcd
    def test_and_so_is_etcd(self):
        self.server = self.name_server("::1")
        cluster = self.etcd("::1")
        nodes = self.three_nodes("--registry-protocol", "etcd")
        until(lambda: cluster.identities(0) == sorted(one.id for one in nodes), "registered", *nodes)

    def test_a_registry_inside_a_node_comes_before_dns_and_hands_on_to_its_root(self):
        self.server = self.name_server()  # knows nobody
        root = self.registry(ROOT)
        inside = self.node("inside", "--serve-registry", "integrated", "--registry-root", f"http://{ROOT}:8000",
                           "--registry-root-token-file", self.token, "--state-dir", self.scratch / "state")
        where = re.compile(r"integrated registry on 127\.0\.0\.1:(\d+)")
        port = until(lambda: where.search("\n".join(inside.log)), "the registry is there", inside)[1]
        if port != "8000":
            self.skipTest("port 8000 of 127.0.0.1 is taken")
        beside = self.node("beside")
        names = {"inside": "alive", "beside": "alive"}
        until(lambda: inside.members() == beside.members() == names, "they know each other", root, inside, beside)
        until(lambda: set(self.known(root)) == set(names), "the root knows both", root, inside, beside)
        self.assertEqual(beside.leave(), 0)
        until(lambda: set(self.known(root)) == {"inside"}, "who leaves is taken out", root, inside)
        self.assertEqual(inside.leave(), 0)

    def test_a_domain_without_registries_is_no_reason_not_to_run(self):
        self.server = self.name_server()
        one = self.node("alone")
        self.assertEqual(one.members(), {"alone": "alive"})
        self.assertEqual(one.leave(), 0)


if __name__ == "__main__":
    skipping.skip_unless_built(REGISTRY, NODE)
    if not DNSMASQ:
        skipping.skip("there is no dnsmasq (Debian: dnsmasq-base)")
    skipping.main(verbosity=2)
