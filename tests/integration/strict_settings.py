#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A likely mistake in the settings is a warning, and an error with --strict.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with the three programs; exits with 77 if they were not built."""
import json
import os
import shlex
import subprocess

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, PROGRAM, Node, main

NODE = "peerkit-node --check --open-network"


class StrictSettings(NodeCase):
    def shell(self, line):
        environment = {name: value for name, value in os.environ.items() if not name.startswith("PEERKIT_")}
        environment["PATH"] = f"{PROGRAM.parent}:{os.defpath}"
        command = ["env", *shlex.split(line)]
        return subprocess.run(command, cwd=self.scratch, env=environment, capture_output=True, text=True, timeout=PATIENCE)

    def assert_refused(self, line, phrase):
        result = self.shell(line)
        self.assertEqual(result.returncode, 2, result.stderr)
        self.assertIn(phrase, result.stderr)
        self.assertIn("warnings are errors", result.stderr)

    def test_each_kind_of_warning_becomes_an_error(self):
        (self.scratch / "token").write_text("0123456789abcdef0123")
        (self.scratch / "token").chmod(0o644)
        (self.scratch / "empty.conf").write_text('allow-file =\ndeny-file = ""\n')
        network = {"name": "lab", "discovery": "static", "nodes": [{"address": "192.0.2.7"}, {}]}
        (self.scratch / "lab.json").write_text(json.dumps(network))
        for line, phrase in (
            (f"{NODE} --allow-file ''", "--allow-file: is empty"),
            (f"{NODE} --api-token-file ''", "--api-token-file: is empty"),
            (f"{NODE} --config ''", "--config: is empty"),
            (f"PEERKIT_ALLOW_FILE= {NODE}", "PEERKIT_ALLOW_FILE: is empty"),
            (f"PEERKIT_API_TOKEN_FILE= {NODE}", "PEERKIT_API_TOKEN_FILE: is empty"),
            (f"PEERKIT_DIAL_ONLY=, {NODE}", "PEERKIT_DIAL_ONLY: is empty"),
            (f"{NODE} --config empty.conf", "empty.conf:1: allow-file: is empty"),
            (f"{NODE} --config empty.conf", "empty.conf:2: deny-file: is empty"),
            (f"PEERKIT_ALOW_FILE=ids {NODE}", "PEERKIT_ALOW_FILE is ignored"),
            (f"{NODE} --state-dir $STATE/node", "without expanding"),
            (f"{NODE} --network 'lab # 1'", "flags cannot contain comments"),
            (f"{NODE} --on-event true false", "a separate value"),
            (f"{NODE} --on-event 'true | cat'", "this command is not run by a shell"),
            (f"{NODE} --on-query a=true --on-query a=false", "already has a handler"),
            (f"{NODE} --api-token-file token", "can be read by others"),
            ("peerkit-node keygen $NAME.key", "without expanding"),
            ("peerkit-node compose lab.json --mode test", "other machines cannot reach"),
            ("peerkit-registry --check --client-token-file ''", "--client-token-file: is empty"),
            ("PEERKIT_REGISTRY_CLIENT_TOKEN_FILE= peerkit-registry --check", "TOKEN_FILE: is empty"),
            ("peerkit-registry --check --secret-file token", "can be read by others"),
            ("peerkit-discover 'static peers=127.0.0.1' --check --server ''", "--server: is empty"),
        ):
            with self.subTest(line):
                self.assert_refused(f"{line} --strict", phrase)
                lenient = self.shell(line)
                self.assertEqual(lenient.returncode, 0, lenient.stderr)
                self.assertRegex(lenient.stderr, f"warning: .*{phrase}")

    def test_strict_is_also_a_variable_and_a_line(self):
        (self.scratch / "node.conf").write_text("strict = yes\n")
        self.assert_refused(f"PEERKIT_STRICT=yes {NODE} --allow-file ''", "PEERKIT_STRICT")
        self.assert_refused(f"{NODE} --config node.conf --allow-file ''", "node.conf:1: strict")
        self.assertEqual(self.shell(f"{NODE} --config node.conf --allow-file '' --strict=no").returncode, 0)

    def test_an_empty_variable_is_accepted_if_no_protection_is_lost(self):
        (self.scratch / "node.conf").write_text("api-bind = 127.0.0.1\n")
        result = self.shell(f"PEERKIT_API_BIND= PEERKIT_ROLES= {NODE} --strict --config node.conf")
        self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_a_refused_node_creates_no_state(self):
        node = "peerkit-node --open-network --strict --bind 127.0.0.1 --state-dir state"
        self.assert_refused(f"{node} --on-event 'true | cat'", "not run by a shell")
        self.assert_refused(f"{node} --api-port 9100 --metrics-port 9100", "are both 9100")
        self.assertFalse((self.scratch / "state").exists())

    def test_a_reload_with_a_warning_changes_nothing(self):
        config = self.scratch / "node.conf"
        config.write_text("label = zone=a\n")
        node = Node(self.scratch, 0)
        # The variable of another command is no mistake, neither at startup nor in a reload.
        node.command = ["env", f"PEERKIT_API=127.0.0.1:{node.api}", *node.command, "--strict", "--config", config]
        self.nodes.append(node)
        node.start()
        self.addCleanup(node.kill)
        self.until(lambda: node.alive() or self.assertIsNone(node.process.poll()), "it runs")
        config.write_text("label = zone=b\napi-token-file =\n")
        self.assertIn("warnings are errors", self.call("reload").stderr)
        self.assertIn("n0", self.call("members", "--filter", "zone=a").stdout)
        config.write_text("label = zone=b\n")
        self.assertEqual(self.call("reload").stderr, "")
        self.assertIn("n0", self.call("members", "--filter", "zone=b").stdout)

    def test_compose_passes_strict_on_to_its_nodes(self):
        (self.scratch / "lab.json").write_text('{"name": "lab", "discovery": "static", "nodes": [{}]}')
        for flag in ("", "--strict"):
            self.assertEqual(self.shell(f"peerkit-node compose lab.json --mode test {flag}").returncode, 0)
            result = self.shell("--chdir lab-test/lab01 peerkit-node --check --config node.conf")
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertEqual('strict = "yes"' in result.stdout, bool(flag))


if __name__ == "__main__":
    main()
