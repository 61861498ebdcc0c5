#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A harmful mistake in the settings is an error. A harmless one is a warning, and an error with --strict.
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

    def assert_refused(self, line, phrase, ending='see upgrade step "Strict settings"'):
        result = self.shell(line)
        self.assertEqual(result.returncode, 2, result.stderr)
        self.assertIn(phrase, result.stderr)
        self.assertIn(ending, result.stderr)

    def write_token(self, name, mode):
        (self.scratch / name).write_text("0123456789abcdef0123")
        (self.scratch / name).chmod(mode)

    def test_a_harmful_mistake_is_an_error_even_with_strict_mode_off(self):
        self.write_token("token", 0o644)
        network = {"name": "lab", "discovery": "static", "nodes": [{"address": "192.0.2.7"}, {}]}
        (self.scratch / "lab.json").write_text(json.dumps(network))
        for line, phrase in (
            (f"{NODE} --config ''", "--config: is empty"),
            (f"PEERKIT_DIAL_ONLY=, {NODE}", "PEERKIT_DIAL_ONLY: is empty"),
            (f"PEERKIT_ALOW_FILE=ids {NODE}", "PEERKIT_ALOW_FILE is unknown"),
            (f"PEERKIT_PEERS= {NODE} --map m --state-dir state", "would start its maps alone"),
            (f"{NODE} --state-dir $STATE/node", "without expanding"),
            (f"{NODE} --network 'lab # 1'", "flags cannot contain comments"),
            (f"'PEERKIT_NETWORK=lab # 1' {NODE}", "part of the value?"),
            (f"{NODE} --label 'zone=a;rack=3'", "part of the value?"),
            (f"{NODE} --map 'sessions 3' --state-dir state", "use NAME=3"),
            (f"{NODE} --service 'sql 5432'", "use NAME=5432"),
            (f"{NODE} --on-event 'true | cat'", "this command is not run by a shell"),
            (f"{NODE} --on-query a=true --on-query a=false", "already has a handler"),
            (f"{NODE} --api-token-file token", "can be read by others"),
            ("peerkit-node keygen $NAME.key", "without expanding"),
            ("peerkit-node psk -", "write ./-"),
            ("peerkit-node compose lab.json --mode test", "other machines cannot reach"),
            ("peerkit-node members --api 127.0.0.1:1 --filter 'zone=a rack=3'", "would be read as values of zone"),
            ("peerkit-node query load '' --api 127.0.0.1:1 --filter ''", "--filter: is empty"),
            ("peerkit-node query load '' --api 127.0.0.1:1 --name ''", "--name: is empty"),
            (f"PEERKIT_ALLOWLIST=ids {NODE}", "did you mean PEERKIT_ALLOW_FILE?"),
            (f"PEERKIT_STATE_PATH=state {NODE}", "did you mean PEERKIT_STATE_DIR?"),
            (f"PEERKIT_API_KEY=secret {NODE} --api-bind ::", "PEERKIT_API_TOKEN_FILE"),
            (f"PEERKIT_AUTH_TOKEN=secret {NODE}", "PEERKIT_API_TOKEN_FILE"),
            (f"PEERKIT_REGISTRY_CLIENT_TOKEN_FILE=token {NODE} --serve-registry root", "PEERKIT_REGISTRY_TOKEN_FILE"),
            ("peerkit-node members --api ''", "--api: is empty"),
            ("PEERKIT_API= peerkit-node members", "PEERKIT_API: is empty"),
            ("peerkit-node revoke --successor ''", "--successor: is empty"),
            ("peerkit-registry --check --client-token-file ''", "--client-token-file: is empty"),
            ("PEERKIT_REGISTRY_CLIENT_TOKEN_FILE= peerkit-registry --check", "TOKEN_FILE: is empty"),
            ("PEERKIT_REGISTRY_DB= peerkit-registry --check", "PEERKIT_REGISTRY_DB: is empty"),
            ("peerkit-registry --check --secret-file token", "can be read by others"),
            ("peerkit-discover --check 'registry servers=127.0.0.1 token_file=token'", "can be read by others"),
        ):
            with self.subTest(line):
                self.assert_refused(line, phrase)
                self.assert_refused(f"{line} --strict=no", phrase)

    def test_a_setting_that_protects_cannot_be_empty_wherever_it_is_written(self):
        for name in ("allow-file", "deny-file", "dial-only", "bind", "api-bind", "api-token-file", "api-proxies", "state-dir",
                     "identity-file", "network", "check-service", "registry-ca-file"):  # fmt: skip
            variable = "PEERKIT_" + name.upper().replace("-", "_")
            with self.subTest(name):
                self.assert_refused(f"{NODE} --{name} ''", f"--{name}: is empty")
                self.assert_refused(f"{variable}= {NODE}", f"{variable}: is empty")
                for value in ("", '""'):
                    (self.scratch / "empty.conf").write_text(f"{name} = {value}\n")
                    self.assert_refused(f"{NODE} --config empty.conf", f"empty.conf:1: {name}: is empty")

    def test_a_harmless_warning_is_an_error_only_in_strict_mode(self):
        self.write_token("token", 0o640)
        for line, phrase in (
            (f"{NODE} --role ''", "--role: is empty"),
            (f"PEERKIT_TELEMETRY=no {NODE}", "matches no setting"),
            (f"PEERKIT_PORT=tcp://192.0.2.1:9000 {NODE}", "Kubernetes sets it"),
            (f"'PEERKIT_NAME=db1 # main' {NODE}", "is read as a comment"),
            (f"{NODE} --advertise 2001:db8::7:9100", "read as an address without a port"),
            (f"{NODE} --api-token-file token", "can be read by its group"),
            ("peerkit-discover 'static peers=127.0.0.1' --check --server ''", "--server: is empty"),
        ):
            with self.subTest(line):
                self.assert_refused(f"{line} --strict", phrase, "warnings are errors")
                lenient = self.shell(line)
                self.assertEqual(lenient.returncode, 0, lenient.stderr)
                self.assertRegex(lenient.stderr, f"warning: .*{phrase}")

    def test_quotes_say_that_an_odd_value_is_meant(self):
        result = self.shell(f"""{NODE} --strict --network '"lab # 1"' --label 'a="b;c=d"' --map '"2024"' --store memory""")
        self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_maps_and_revocations_need_a_directory_unless_memory_is_asked_for(self):
        member = self.shell("peerkit-node keygen member.key").stdout.strip()
        (self.scratch / "ids").write_text(member)
        storage = ("", "--store none", "--store memory", "--state-dir d", "--state-dir d --store memory", "--state-dir d --store none")
        for flag, step, accepted in (("--map m", "Map storage", storage[2:]), ("--allow-file ids", "Allow lists", storage[2:4]),
                                     (f"--key-operators {member}", "Allow lists", storage[2:4])):  # fmt: skip
            for flags in storage:
                line = f"peerkit-node --check --network-key-file net.psk {flag} {flags}"
                with self.subTest(line):
                    if flags in accepted:
                        self.assertEqual(self.shell(line).stderr, "")
                    else:
                        self.assert_refused(line, flag.split()[0], f'see upgrade step "{step}"')

    def test_strict_is_also_a_variable_and_a_line(self):
        (self.scratch / "node.conf").write_text("strict = yes\n")
        self.assert_refused(f"PEERKIT_STRICT=yes {NODE} --role ''", "PEERKIT_STRICT", "warnings are errors")
        self.assert_refused(f"{NODE} --config node.conf --role ''", "node.conf:1: strict", "warnings are errors")
        self.assertEqual(self.shell(f"{NODE} --config node.conf --role '' --strict=no").returncode, 0)

    def test_an_empty_variable_is_accepted_if_no_protection_is_lost(self):
        (self.scratch / "node.conf").write_text("api-bind = 127.0.0.1\n")
        result = self.shell(f"PEERKIT_API_BIND= PEERKIT_ROLES= {NODE} --strict --config node.conf")
        self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_a_refused_node_creates_no_state(self):
        node = "peerkit-node --open-network --strict --bind 127.0.0.1 --state-dir state"
        self.assert_refused(f"{node} --on-event 'true | cat'", "not run by a shell")
        self.assert_refused(f"{node} --metrics-port 8000", "are both 8000", ending="")
        self.assertFalse((self.scratch / "state").exists())

    def test_a_reload_with_a_mistake_changes_nothing(self):
        config = self.scratch / "node.conf"
        config.write_text("label = zone=a\n")
        node = Node(self.scratch, 0)
        # The variable of another command is no mistake, neither at startup nor in a reload.
        node.command = ["env", f"PEERKIT_API=127.0.0.1:{node.api}", *node.command, "--config", config]
        self.nodes.append(node)
        node.start()
        self.addCleanup(node.kill)
        self.until(lambda: node.alive() or self.assertIsNone(node.process.poll()), "it runs")
        config.write_text("label = zone=b\napi-token-file =\n")
        self.assertIn("api-token-file: is empty", self.call("reload").stderr)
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
