#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What `peerkit-node compose` writes fits the schema of Compose files, and what it reads fits docs/network.schema.json.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node, and jsonschema; exits with 77 without."""
import copy
import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

from harness import skipping

try:
    import jsonschema
except ImportError:
    skipping.skip("Python has no jsonschema")

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")).resolve() / "peerkit-node"
OURS = json.loads((ROOT / "docs/network.schema.json").read_text())
COMPOSE = json.loads((ROOT / "tests/data/compose/compose-spec.json").read_text())

# Every key of the schema is in one of these.
EXTENSION = {
    "id": "bridge", "name": "Bridge", "docker_image": "example/bridge:1", "ports": [7000],
    "bridge_endpoint": "http://bridge:7000", "enabled": True,
}  # fmt: skip
NODE = {
    "name": "lab07", "address": "192.0.2.7", "gossip_port": 9000, "api_port": 8100, "labels": {"zone": "a, b"},
    "roles": ["db"], "services": ["sql=5432=primary"], "checks": ["sql=tcp:127.0.0.1:5432"],
}  # fmt: skip
COMMON = {
    "$schema": "network.schema.json", "name": "lab", "prefix": "lab", "image": "registry.example:5000/node:1",
    "extensions": [EXTENSION], "publish_api": False,
}  # fmt: skip
NETWORKS = {
    "static": {**COMMON, "discovery": "static", "nodes": [{"address": "192.0.2.1"}, NODE, {"address": "192.0.2.3"}]},
    "dns_pattern": {**COMMON, "discovery": "dns_pattern", "domain": "example.org", "nodes": [{"address": "192.0.2.1"}, NODE]},
    "tailscale": {**COMMON, "discovery": "tailscale", "nodes": [{}, {"labels": {"gpu": ""}}]},
}


def fits(document: object) -> bool:
    return jsonschema.Draft202012Validator(OURS).is_valid(document)


def changed(network: dict, path: tuple, value: object) -> dict:
    """A copy with this value at the path; None removes it."""
    made = copy.deepcopy(network)
    inner = made
    for step in path[:-1]:
        inner = inner[step]
    if value is None:
        del inner[path[-1]]
    else:
        inner[path[-1]] = value
    return made


class Schemas(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(directory.cleanup)
        self.scratch = pathlib.Path(directory.name)

    def generate(self, network: object, mode: str = "test") -> subprocess.CompletedProcess:
        file = self.scratch / "network.json"
        file.write_text(json.dumps(network))
        command = [PROGRAM, "compose", file, "--mode", mode, "--out", self.scratch / mode]
        return subprocess.run(command, capture_output=True, text=True, timeout=60)

    def test_the_compose_file_of_every_kind_of_network_fits_the_schema_of_compose(self):
        for discovery, network in NETWORKS.items():
            for mode in ("production", "test"):
                with self.subTest(discovery=discovery, mode=mode):
                    ended = self.generate(network, mode)
                    self.assertEqual(ended.returncode, 0, ended.stderr)
                    made = json.loads((self.scratch / mode / "compose.yaml").read_text())
                    jsonschema.Draft7Validator(COMPOSE).validate(made)
                    self.assertIn("lab01", made["services"])

    def test_the_program_knows_the_keys_of_the_schema_and_no_others(self):
        kinds = {(): OURS, ("nodes", 0): OURS["$defs"]["node"], ("extensions", 0): OURS["$defs"]["extension"]}
        for path, schema in kinds.items():
            with self.subTest(path):
                refusal = self.generate(changed(NETWORKS["static"], (*path, "colour"), "red")).stderr
                known = re.search(r"colour: is not one of (.*)", refusal)
                self.assertIsNotNone(known, refusal)
                self.assertEqual(set(known[1].split(", ")), schema["properties"].keys())

    def test_the_program_and_the_schema_accept_and_refuse_the_same(self):
        used = {*COMMON, "discovery", "domain", "nodes"}
        self.assertEqual((used, NODE.keys(), EXTENSION.keys()),
                         tuple(schema["properties"].keys()
                               for schema in (OURS, OURS["$defs"]["node"], OURS["$defs"]["extension"])))  # fmt: skip
        static, dns, tailnet = NETWORKS.values()
        known = [
            (static, True),
            (dns, True),
            (tailnet, True),
            (changed(dns, ("domain",), None), False),
            (changed(dns, ("domain",), "a..b"), False),
            (changed(tailnet, ("domain",), "example.org"), False),
            (changed(static, ("extensions", 0, "id"), None), False),
            (changed(static, ("nodes", 0), {}), False),
            (changed(static, ("nodes",), [{}] * 99), True),
            (changed(static, ("nodes",), [{}] * 100), False),
            (changed(static, ("nodes", 1, "api_port"), 65536), False),
            (changed(static, ("nodes", 1, "labels"), {"a b": ""}), False),
            (changed(static, ("nodes", 1, "labels"), {"a": "x" * 128}), False),
            (changed(static, ("nodes", 1, "labels"), {str(i): "" for i in range(17)}), False),
            (changed(static, ("nodes", 1, "roles"), ["a b"]), False),
            (changed(static, ("nodes", 1, "roles"), ["db", "db"]), False),
            (changed(static, ("nodes", 1, "roles"), list("abcdefghi")), False),
            (changed(static, ("nodes", 1, "services"), ["sql", "web=80", "dns==no port"]), True),
            (changed(static, ("nodes", 1, "services"), ["sql=five"]), False),
            (changed(static, ("nodes", 1, "checks"), ["sql"]), False),
            (changed(static, ("nodes", 1, "checks"), [{"sql": "pid:sql.pid"}]), False),
            ({**static, "publish_api": True, "nodes": [NODE]}, True),
            *((changed(static, (key,), None), False) for key in ("name", "discovery", "nodes")),
        ]
        for document, fine in known:
            with self.subTest(document):
                ended = self.generate(document)
                self.assertEqual((ended.returncode, fits(document)), (0 if fine else 2, fine), ended.stderr)
        paths = [(key,) for key in (*COMMON, "discovery", "nodes")]
        paths += [("nodes", 1, key) for key in NODE if key != "address"]  # the schema leaves addresses to the program
        paths += [("extensions", 0, key) for key in EXTENSION]
        for path in paths:
            for value in (7.5, True, "", [], {}, 0, "a b", "-"):
                with self.subTest(path=path, value=value):
                    # The schema does not know that a check needs its service.
                    document = changed(changed(static, ("nodes", 1, "checks"), []), path, value)
                    ended = self.generate(document)
                    self.assertEqual(ended.returncode, 0 if fits(document) else 2, ended.stderr)


if __name__ == "__main__":
    skipping.skip_unless_built(PROGRAM)
    skipping.main(verbosity=2)
