#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# `peerkit-node compose` writes what nodes can start with, keeps their keys, and reports every fault of a network file.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node; exits with 77 if it was not built. No container is started."""
import json
import os
import pathlib
import re
import socket
import stat
import subprocess
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from harness import skipping

PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")).resolve() / "peerkit-node"
PATIENCE = 60  # seconds, for the slowest of sanitizers
CLEAN = {name: value for name, value in os.environ.items() if not name.startswith(("PEERKIT_", "TS_"))}


def free_ports(count: int) -> "list[int]":
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [one.getsockname()[1] for one in sockets]
    for one in sockets:
        one.close()
    return ports


def targets(api_port: int) -> "list[str]":
    """What the node with this API tells Prometheus to ask."""
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{api_port}/sd", timeout=10) as answer:
            return sorted(target for one in json.load(answer) for target in one["targets"])
    except (urllib.error.URLError, OSError):
        return []


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(directory.cleanup)
        self.scratch = pathlib.Path(directory.name)
        self.out = self.scratch / "lab-production"

    def compose(self, network: "dict | str", *words: str) -> subprocess.CompletedProcess:
        file = self.scratch / "network.json"
        file.write_text(network if isinstance(network, str) else json.dumps(network))
        command = [PROGRAM, "compose", "network.json", *(words or ("--mode", "production"))]
        return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, env=CLEAN, cwd=self.scratch)

    def assertMade(self, network: dict) -> None:
        ended = self.compose(network)
        self.assertEqual(ended.returncode, 0, ended.stderr)

    def assertRefused(self, ended: subprocess.CompletedProcess, *phrases: str) -> None:
        self.assertEqual((ended.returncode, ended.stdout), (2, ""), ended.stderr)
        for phrase in phrases:
            self.assertIn(phrase, ended.stderr)


class Nodes(Case):
    def test_three_nodes_form_a_cluster_and_name_their_published_ports_to_prometheus(self):
        ports = free_ports(6)
        nodes = [{"address": "127.0.0.1", "gossip_port": g, "api_port": a}
                 for g, a in zip(ports[:3], ports[3:], strict=True)]
        self.assertMade({"name": "lab", "discovery": "static", "nodes": nodes})
        services = json.loads((self.out / "compose.yaml").read_text())["services"].values()
        published = sorted(one["ports"][0].rpartition(":")[0] for one in services)
        for number in range(1, 4):
            words = ["--config", "node.conf", "--bind", "127.0.0.1", "--profile", "local"]
            node = subprocess.Popen([PROGRAM, *words], cwd=self.out / f"lab0{number}", env=CLEAN,
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)  # fmt: skip
            self.addCleanup(node.wait)
            self.addCleanup(node.kill)
        deadline = time.monotonic() + PATIENCE
        while (seen := [targets(port) for port in ports[3:]]) != 3 * [published]:
            self.assertLess(time.monotonic(), deadline, f"what each node names: {seen}")
            time.sleep(0.1)

    def test_a_node_accepts_the_settings_of_every_way_to_find_peers(self):
        labels = {"note": 'rack "3", left #1', "path": "C:\\\\", "who": "it's me"}
        for discovery in ({"discovery": "static"}, {"discovery": "tailscale"},
                          {"discovery": "dns_pattern", "domain": "example.org"}):  # fmt: skip
            with self.subTest(discovery):
                self.assertMade({"name": "lab", **discovery, "nodes": [{"labels": labels}, {}]})
                read = subprocess.run([PROGRAM, "--config", "node.conf", "--check"], cwd=self.out / "lab01", env=CLEAN,
                                      capture_output=True, text=True, timeout=PATIENCE)  # fmt: skip
                self.assertEqual((read.returncode, read.stderr), (0, ""))
                self.assertEqual(read.stdout.count("label = "), 3)

    def test_nodes_on_a_tailnet_share_a_private_api_token_that_is_kept(self):
        tokens = set()
        for count in (1, 3):
            self.assertMade({"name": "lab", "discovery": "tailscale", "nodes": [{}] * count})
            files = list(self.out.glob("*/api.token"))
            self.assertEqual([stat.S_IMODE(file.stat().st_mode) for file in files], [0o600] * count)
            tokens |= {file.read_text() for file in files}
        self.assertEqual(len(tokens), 1)

    def test_a_node_announces_its_roles_and_the_health_of_its_services(self):
        gossip, api, closed = free_ports(3)
        checks = [f"web=http://127.0.0.1:{api}/metrics", f"sql=tcp:127.0.0.1:{closed}", "job=command:sh -c 'exit 1 # \"a\"'"]
        node = {"address": "127.0.0.1", "gossip_port": gossip, "api_port": api, "roles": ["db", "edge"],
                "services": ["web=80", "sql=5432=it's a, b", "job"], "checks": checks}  # fmt: skip
        self.assertMade({"name": "lab", "discovery": "static", "nodes": [node]})
        words = ["--config", "node.conf", "--bind", "127.0.0.1", "--check-interval", "1", "--check-failures", "1"]
        process = subprocess.Popen([PROGRAM, *words], cwd=self.out / "lab01", env=CLEAN,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)  # fmt: skip
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        expected = {"web": (80, "", "passing"), "sql": (5432, "it's a, b", "critical"), "job": (0, "", "warning")}
        deadline, seen = time.monotonic() + PATIENCE, {}
        while seen != expected:
            self.assertLess(time.monotonic(), deadline, seen)
            time.sleep(0.1)
            if targets(api):
                with urllib.request.urlopen(f"http://127.0.0.1:{api}/members", timeout=10) as answer:
                    member = json.load(answer)["members"][0]
                seen = {one["name"]: (one.get("port", 0), one.get("info", ""), one.get("health")) for one in member["services"]}
        self.assertEqual(member["roles"], ["db", "edge"])

    def test_the_program_of_a_check_need_not_be_on_the_machine_that_writes_the_files(self):
        node = {"services": ["sql"], "checks": ["sql=command:/only/in/the/image --quiet"]}
        self.assertMade({"name": "lab", "discovery": "static", "nodes": [node]})

    def test_a_refusal_names_the_nodes_that_other_machines_cannot_reach(self):
        far = {"address": "192.0.2.1"}
        for nodes, warning in (([far, {}], "cannot reach lab02;"), ([far], "^$"), ([{}, {}], "^$")):
            ended = self.compose({"name": "lab", "discovery": "static", "nodes": nodes})
            self.assertEqual(ended.returncode, 0 if warning == "^$" else 2)
            self.assertRegex(ended.stderr, warning)


class Documentation(Case):
    def test_the_network_of_the_documentation_is_accepted(self):
        page = (pathlib.Path(__file__).resolve().parents[2] / "docs/start.md").read_text()
        ended = self.compose(re.search(r"```json\n(.*?)```", page, re.S)[1])
        self.assertEqual(ended.returncode, 0, ended.stderr)
        self.assertEqual(len(json.loads((self.out / "compose.yaml").read_text())["services"]), 3)


class Files(Case):
    network = {"name": "lab", "discovery": "static", "nodes": [{}, {}]}

    def test_keys_are_closed_to_others_and_no_container_runs_as_root(self):
        self.assertMade(self.network)
        services = json.loads((self.out / "compose.yaml").read_text())["services"]
        self.assertEqual(set(services), {"lab01", "lab02"})
        for name, service in services.items():
            user = re.fullmatch(r"\$\{PEERKIT_USER:-(.*)\}", service["user"])[1]
            self.assertNotEqual(user.split(":")[0], "0")
            self.assertEqual((self.out / name / ".gitignore").read_text(), "*\n")
            for file in ("identity.key", "network.key", "node.conf", "state"):
                held = (self.out / name / file).stat()
                self.assertEqual(f"{held.st_uid}:{held.st_gid}", user, file)
                if file != "node.conf":
                    self.assertEqual(stat.S_IMODE(held.st_mode) & 0o077, 0, file)

    def test_a_node_that_is_added_later_gets_the_network_key_and_the_others_keep_their_identities(self):
        self.assertMade(self.network)
        identity = (self.out / "lab01/identity.key").read_text()
        self.assertMade({**self.network, "nodes": [{}, {}, {}]})
        self.assertEqual((self.out / "lab01/identity.key").read_text(), identity)
        keys = {(self.out / name / "network.key").read_text() for name in ("lab01", "lab02", "lab03")}
        self.assertEqual(len(keys), 1)

    def test_a_new_node_gets_no_key_while_the_others_have_different_ones(self):
        self.assertMade(self.network)
        other = os.urandom(32).hex()
        (self.out / "lab02/network.key").write_text(other + "\n")
        ended = self.compose({**self.network, "nodes": [{}, {}, {}]})
        self.assertEqual(ended.returncode, 1)
        self.assertIn("different keys", ended.stderr)
        self.assertNotIn(other, ended.stderr)

    def test_a_compose_file_of_the_user_is_not_replaced(self):
        (self.scratch / "compose.yaml").write_text("services: {}\n")
        self.assertRefused(self.compose(self.network, "--mode", "test", "--out", "."), "compose.yaml", "--out")
        self.assertEqual((self.scratch / "compose.yaml").read_text(), "services: {}\n")


class Refusals(Case):
    def test_every_fault_is_reported_on_a_line_with_its_path(self):
        ended = self.compose({"name": "Lab", "discovery": "static", "nodes": [{}, {"api_port": 8001, "colour": "red"}]})
        self.assertRefused(ended)
        paths = re.findall(r"^(?:peerkit-node: )?network\.json: ([^:]+): ", ended.stderr, re.M)
        self.assertEqual(paths, ["name", "nodes[1].colour", "nodes[1].api_port"])

    def test_wrong_services_and_checks_are_refused_with_the_advice_of_their_flags(self):
        checks = ["a=tcp:127.0.0.1", "a=ping:db1", "a=command:", 'a=command:sh -c "true']
        ended = self.compose({"name": "lab", "discovery": "static", "nodes": [{"services": ["a=x"], "checks": checks}]})
        self.assertRefused(
            ended,
            "network.json: nodes[0].services[0]: 'a=x': 'x' is not a port; expected NAME=PORT\n",
            "nodes[0].checks[0]: 'a=tcp:127.0.0.1': missing port",
            "nodes[0].checks[1]: 'a=ping:db1': a check is tcp:HOST:PORT",
            "nodes[0].checks[2]: 'a=command:': missing program name",
            "unterminated quote",
        )

    def test_a_file_with_thousands_of_faults_gets_a_short_answer(self):
        ended = self.compose({"name": "lab", "discovery": "static", "nodes": [{}], **{f"k{i}": 0 for i in range(5000)}})
        self.assertRefused(ended, "and 4950 more errors")
        self.assertLess(len(ended.stderr.splitlines()), 60)

    def test_the_command_line_and_files_that_are_no_json_are_refused(self):
        good = {"name": "lab", "discovery": "static", "nodes": [{}]}
        self.assertRefused(self.compose(good, "--mode", "staging"), "--mode", "production")
        self.assertRefused(self.compose(good, "--out", "x"), "--mode")
        self.assertRefused(self.compose("name: lab"), "network.json: is not valid JSON")
        self.assertFalse(self.out.exists())

    def test_a_file_is_read_however_it_was_saved_or_the_refusal_names_the_encoding(self):
        text = '{"name": "lab", "discovery": "static", "nodes": [{"labels": {"note": "gr\u00f6\u00dfer"}}]}'
        for encoding, code in (("utf-8-sig", 0), ("utf-16", 2), ("cp1252", 2)):
            with self.subTest(encoding):
                (self.scratch / "saved.json").write_bytes(text.encode(encoding))
                command = [PROGRAM, "compose", "saved.json", "--mode", "test"]
                ended = subprocess.run(command, capture_output=True, text=True, cwd=self.scratch, timeout=PATIENCE)
                self.assertEqual(ended.returncode, code, ended.stderr)
                self.assertEqual("UTF-8" in ended.stderr, code != 0, ended.stderr)


if __name__ == "__main__":
    skipping.skip_unless_built(PROGRAM)
    skipping.main(verbosity=2)
