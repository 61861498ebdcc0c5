#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Nodes that know nothing but a domain and an etcd cluster find each other, also while one of its members is killed.
"""Needs etcd, openssl and, in PEERKIT_EXAMPLES_DIR, peerkit-node; exits with 77 if one is missing.

The cluster has three members on loopback, at free ports; when this process ends, all of it is gone.
"""
import json
import pathlib
import shutil
import signal
import ssl
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

from harness import skipping

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent / "registry"))
from etcd_cluster import EtcdCluster  # noqa: E402
from meeting import NODE, Node, Program, Way, free_ports, until  # noqa: E402


class RegistryEtcd(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        places = [f"127.0.0.1:{port}" for port in free_ports(6)]
        self.cluster = EtcdCluster(pathlib.Path(directory.name), places[:3], places[3:])
        self.addCleanup(self.cluster.end)
        self.cluster.wait()
        self.nodes = []
        self.addCleanup(lambda: [node.end() for node in self.nodes])

    def start(self, name):
        servers = ",".join(self.cluster.clients)
        self.nodes.append(
            Node(name, "--domain", "example.test", "--registry", servers, "--registry-protocol", "etcd"))
        return self.nodes[-1]

    def test_nodes_find_each_other_while_a_member_of_the_cluster_is_killed(self):
        first = self.start("n1")
        until(lambda: len(self.cluster.identities(1)) == 1, "the first node is registered", first)
        self.start("n2")
        self.cluster.members[0].end(signal.SIGKILL)  # the one that nodes ask first, while others come
        self.start("n3")
        # The same as a text, with a short life.
        self.nodes.append(Node("n4", "--strategy", f"etcd domain=example.test ttl=4s servers={','.join(self.cluster.clients)}"))
        names = ["n1", "n2", "n3", "n4"]
        for node in self.nodes:
            until(lambda node=node: node.alive() == names, f"{node.name} sees all four", *self.nodes)
        until(lambda: len(self.cluster.identities(1)) == 4, "all four are registered", *self.nodes)
        self.assertEqual(self.cluster.identities(1), self.cluster.identities(2))

        self.nodes.pop().end(signal.SIGKILL)
        # Its lease runs out, without a word from anybody.
        until(lambda: len(self.cluster.identities(1)) == 3, "a node that was killed vanishes", *self.nodes)
        self.assertEqual(self.nodes.pop().end(), 0)
        until(lambda: len(self.cluster.identities(1)) == 2, "a node that leaves takes itself out", *self.nodes)
        until(lambda: self.nodes[0].alive() == ["n1", "n2"], "the others stay together", *self.nodes)

    def test_nodes_stay_together_and_come_back_when_all_of_etcd_was_away(self):
        self.start("n1")
        self.start("n2")
        for node in self.nodes:
            until(lambda node=node: node.alive() == ["n1", "n2"], f"{node.name} sees both", *self.nodes)
        for member in self.cluster.members:
            member.process.send_signal(signal.SIGSTOP)
        self.addCleanup(lambda: [m.process.send_signal(signal.SIGCONT) for m in self.cluster.members
                                 if m.process.poll() is None])
        time.sleep(3)  # the outage itself
        for node in self.nodes:
            self.assertIsNone(node.process.poll())
            self.assertEqual(node.alive(), ["n1", "n2"])
        for member in self.cluster.members:
            member.process.send_signal(signal.SIGCONT)
        third = self.start("n3")
        until(lambda: third.alive() == ["n1", "n2", "n3"], "a third one finds them", *self.nodes)


class RegistryEtcdForgets(unittest.TestCase):
    """One etcd that does not know the lease, or the login, of a node any more. etcd 3.4 ends such answers with a trailer."""

    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        client, peer, port = free_ports(3)
        self.cluster = EtcdCluster(pathlib.Path(directory.name), [f"127.0.0.1:{client}"], [f"127.0.0.1:{peer}"])
        self.addCleanup(self.cluster.end)
        self.cluster.wait()
        self.way = Way(port, client)
        self.addCleanup(self.way.cut)

    def start(self, more=""):
        node = Node("n1", "--strategy", f"etcd domain=example.test ttl=4s servers=127.0.0.1:{self.way.port} {more}")
        self.addCleanup(node.end)
        until(lambda: self.cluster.identities(0), "the node is registered", node)
        return node

    def test_a_node_that_was_cut_off_for_longer_than_its_lease_registers_again(self):
        node = self.start()
        self.way.cut()
        until(lambda: not self.cluster.identities(0), "etcd removes the node", node)
        # The node gives up its lease with the first try that fails after the lease has expired.
        before = node.discovery_runs()
        until(lambda: node.discovery_runs() >= before + 3, "the node tries in vain", node)
        self.way.open()
        until(lambda: self.cluster.identities(0), "the node is registered again", node)

    def test_after_a_restart_of_etcd_a_node_logs_in_again_and_registers(self):
        self.cluster.want_password()
        node = self.start("user=root password=secret")
        self.cluster.restart(0)
        until(self.cluster.login, "etcd is back", node, *self.cluster.members)
        self.cluster.forget_logins()
        for row in self.cluster.rows(0):
            self.cluster.ask(0, "lease/revoke", ID=row["lease"])
        until(lambda: self.cluster.identities(0), "the node is registered again", node)
        self.assertFalse([line for line in node.lines if "malformed" in line])


class RegistryEtcdWithCertificates(unittest.TestCase):
    """etcd that speaks to those alone who show a certificate of its authority."""

    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.directory = pathlib.Path(scratch.name)
        self.certify("authority", "-addext", "keyUsage=critical,keyCertSign")  # Python 3.13 and later require it
        by = ("-CA", self.directory / "authority.pem", "-CAkey", self.directory / "authority.key")
        for name in ("server", "node"):
            self.certify(name, *by, "-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=CA:FALSE")
        client, peer = free_ports(2)
        self.url, peers = f"https://127.0.0.1:{client}", f"http://127.0.0.1:{peer}"
        self.etcd = Program(
            "etcd", "--data-dir", self.directory / "data", "--listen-client-urls", self.url, "--advertise-client-urls",
            self.url, "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster",
            f"default={peers}", "--client-cert-auth", "--trusted-ca-file", self.directory / "authority.pem",
            "--cert-file", self.directory / "server.pem", "--key-file", self.directory / "server.key")
        self.addCleanup(self.etcd.end, signal.SIGKILL)

    def certify(self, name, *more):
        """Makes NAME.pem and NAME.key."""
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "1",
             "-subj", f"/CN={name}", "-keyout", self.directory / f"{name}.key", "-out", self.directory / f"{name}.pem",
             *more], check=True, capture_output=True)

    def start(self, name, *more):
        one = Node(name, "--domain", "example.test", "--registry", self.url, "--registry-protocol", "etcd",
                   "--registry-ca-file", self.directory / "authority.pem", *more)
        self.addCleanup(one.end)
        return one

    def test_nodes_with_a_certificate_meet_and_one_without_is_alone(self):
        own = ("--registry-cert-file", self.directory / "node.pem", "--registry-key-file", self.directory / "node.key")
        nodes = [self.start(name, *own) for name in ("n1", "n2")]
        for node in nodes:
            until(lambda node=node: node.alive() == ["n1", "n2"], f"{node.name} sees both", self.etcd, *nodes)
        stranger = self.start("n3")
        until(lambda: any("https://127.0.0.1" in line for line in stranger.lines), "it says why", stranger)
        self.assertEqual(stranger.alive(), ["n3"])

    def ask(self, target, **body):
        trusts = ssl.create_default_context(cafile=self.directory / "authority.pem")
        trusts.load_cert_chain(self.directory / "node.pem", self.directory / "node.key")
        request = urllib.request.Request(self.url + target, json.dumps(body).encode())
        with urllib.request.urlopen(request, timeout=10, context=trusts) as got:
            return json.load(got)

    def test_with_authentication_a_node_says_that_etcd_refuses_its_common_name(self):
        until(lambda: self.ask("/v3/auth/user/add", name="root", password="secret"), "etcd answers", self.etcd)
        self.ask("/v3/auth/role/add", name="root")
        self.ask("/v3/auth/user/grant", user="root", role="root")
        self.ask("/v3/auth/enable")
        refused = self.start("n1", "--registry-cert-file", self.directory / "node.pem", "--registry-key-file",
                             self.directory / "node.key")
        until(lambda: any("certificates that have a CommonName" in line for line in refused.lines), "it says why", refused)


class RegistryEtcdWithoutGateway(unittest.TestCase):
    """etcd 3.4 with a configuration file: its JSON gateway is off unless the file says otherwise."""

    def test_a_node_says_that_the_gateway_is_off(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        client, peer = (f"http://127.0.0.1:{port}" for port in free_ports(2))
        settings = pathlib.Path(scratch.name) / "etcd.yml"
        settings.write_text(
            f"data-dir: {scratch.name}/data\nlisten-client-urls: {client}\nadvertise-client-urls: {client}\n"
            f"listen-peer-urls: {peer}\ninitial-advertise-peer-urls: {peer}\ninitial-cluster: default={peer}\n"
            "enable-grpc-gateway: false\n")
        etcd = Program("etcd", "--config-file", settings)
        self.addCleanup(etcd.end, signal.SIGKILL)
        node = Node("n1", "--domain", "example.test", "--registry", client, "--registry-protocol", "etcd")
        self.addCleanup(node.end)
        until(lambda: any("enable-grpc-gateway: true" in line for line in node.lines), "it says why", etcd, node)


if __name__ == "__main__":
    skipping.skip_unless_built(NODE)
    if not shutil.which("etcd"):
        skipping.skip("there is no etcd (Debian: etcd-server)")
    if not shutil.which("openssl"):
        skipping.skip("there is no openssl")
    skipping.main()
