#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Go clients generated from the OpenAPI files call every operation of a real node and a real registry.
"""Needs the programs in PEERKIT_EXAMPLES_DIR, and the client that build.sh puts in PEERKIT_BUILD_DIR/openapi."""
import json
import os
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "registry"))
import jsonschema
import yaml
from harness import skipping
from harness.api_case import OPERATIONS, ROOT, ApiCase, route_of
from harness.fetching import BUILD
from processes import SIGNER, Case
from replaced_nodes import BASE, PATIENCE, main

CLIENT = BUILD / "openapi/client"


def successful_requests(scratch, *arguments):
    """Runs the client, whose checks must pass, and returns each method, target and JSON response."""
    done = subprocess.run([CLIENT, *arguments], stdout=subprocess.PIPE, text=True, timeout=3 * PATIENCE, check=True,
                          env={**os.environ, "TMPDIR": str(scratch)})
    return [line.split(" ", 2) for line in done.stdout.splitlines()]


class NodeApi(ApiCase):
    def test_every_operation_works(self):
        for number in range(2):
            self.start(number, "--map", "flags,sessions=2", "--state-dir", self.scratch / f"state{number}",
                       "--on-query", "echo=cat")
        self.settle(0, 1)
        self.until(lambda: self.api("GET", "/history")["samples"] and self.request("GET", "/ready")[0] == 200)
        peer = f"127.0.0.1:{BASE + 1}", self.api("GET", "/health", node=1)["id"]
        requests = successful_requests(self.scratch, "node", f"http://127.0.0.1:{self.nodes[0].api}", *peer)
        self.assertEqual({route_of(method, target) for method, target, _ in requests}, set(OPERATIONS))


class RegistryApi(Case):
    def test_every_operation_works(self):
        url = f"http://127.0.0.1:{self.registry('--secret-file', self.token).port}"
        requests = successful_requests(self.scratch, "registry", url, self.token.read_text().strip(), SIGNER)
        description = yaml.safe_load((ROOT / "docs/registry_openapi.yaml").read_text())
        paths, components = description["paths"], description["components"]
        self.assertEqual({(method.lower(), target.partition("?")[0]) for method, target, _ in requests},
                         {(method, path) for path, methods in paths.items() for method in methods})
        # Go's models accept any text for an inline enum, but those of other languages do not.
        for method, target, document in (request for request in requests if request[2]):
            name = paths[target.partition("?")[0]][method.lower()]["responses"]["200"]["$ref"].split("/")[-1]
            schema = components["responses"][name]["content"]["application/json"]["schema"]
            jsonschema.validate(json.loads(document), {**schema, "components": components})


if __name__ == "__main__":
    skipping.skip_unless_built(CLIENT, SIGNER)
    main()
