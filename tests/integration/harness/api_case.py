# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# An HTTP client for tests that validates every response against docs/node_openapi.yaml.
"""The description allows unknown fields, for later releases. Here they are errors, so that it stays complete."""
import http.client
import json
import pathlib
import re
import socket
import time
import urllib.parse

from node_data import DataCase
from replaced_nodes import PATIENCE

from harness import skipping

try:
    import jsonschema
    import yaml
except ImportError:
    skipping.skip("Python has no jsonschema or yaml")

ROOT = pathlib.Path(__file__).resolve().parents[3]
DOCUMENT = yaml.safe_load((ROOT / "docs/node_openapi.yaml").read_text())


def resolved(part):
    if isinstance(part, list):
        return [resolved(item) for item in part]
    if not isinstance(part, dict):
        return part
    if "$ref" in part:
        _, _, section, name = part["$ref"].split("/")
        return resolved(DOCUMENT["components"][section][name])
    closed = {"additionalProperties": False} if "properties" in part else {}
    return {name: resolved(value) for name, value in part.items()} | closed


OPERATIONS = {(method.upper(), path): operation for path, item in resolved(DOCUMENT["paths"]).items()
              for method, operation in item.items() if method != "parameters"}


def route_of(method, target):
    path, _, query = target.partition("?")
    parameters = set(urllib.parse.parse_qs(query, keep_blank_values=True))
    path += "/" if "key" in parameters else ""
    route, = (route for route in OPERATIONS
              if route[0] == method and re.fullmatch(re.sub(r"{\w+}", "[^/]*", re.sub("{key}|{topic}", ".*", route[1])), path))
    assert parameters - {"key"} <= {known["name"] for known in OPERATIONS[route].get("parameters", [])}, target
    return route


class ApiCase(DataCase):
    def setUp(self):
        super().setUp()
        self.succeeded = set()

    def open(self, method, target, body=None, node=0, status=200):
        """Returns the response before its body is read."""
        connection = http.client.HTTPConnection("127.0.0.1", self.nodes[node].api, timeout=PATIENCE)
        self.addCleanup(connection.close)
        connection.request(method, target, body)
        response = connection.getresponse()
        self.addCleanup(response.close)
        if response.status != status:
            self.fail(f"{method} {target}: {response.status} {response.read(500)}")
        route = route_of(method, target)
        described = OPERATIONS[route]["responses"]
        content = described.get(str(status), described["default"])["content"][response.headers.get_content_type()]
        response.validate = jsonschema.Draft202012Validator(content.get("schema", {})).validate
        if status == 200:
            self.succeeded.add(route)
        return response

    def api(self, *request, **options):
        """Returns the body, parsed if it is JSON."""
        response = self.open(*request, **options)
        body = response.read()
        if response.headers.get_content_type() == "application/json":
            response.validate(body := json.loads(body))
        return body

    def stream(self, *request, **options):
        """Opens a stream now, and returns an iterator over its objects. The first hundred are validated."""
        response = self.open(*request, **options)

        def objects():
            count, last_seen = 0, time.monotonic()
            for line in response:
                if not line.strip():
                    self.assertLess(time.monotonic() - last_seen, PATIENCE, "only keep-alives arrive")
                    continue
                if (count := count + 1) <= 100:
                    response.validate(json.loads(line))
                yield json.loads(line)
                last_seen = time.monotonic()

        return objects()

    def send_all(self, method, targets, body):
        """Pipelines requests to the first node, which must all succeed."""
        for first in range(0, len(targets), 500):
            batch = targets[first:first + 500]
            with socket.create_connection(("127.0.0.1", self.nodes[0].api), PATIENCE) as connection:
                connection.sendall(b"".join(
                    f"{method} {target} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body
                    for target in batch))
                with connection.makefile("rb") as responses:
                    bodies = (line for line in responses if line.startswith(b"{"))
                    self.assertEqual({next(bodies) for _ in batch}, {b'{"status":"ok"}\n'})
