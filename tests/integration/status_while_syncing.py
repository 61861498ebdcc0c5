#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# `peerkit-node status` succeeds if a node's maps finish syncing while the command runs.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node."""

import http.server
import json
import os
import pathlib
import subprocess
import threading
import unittest

PROGRAM = pathlib.Path(os.environ["PEERKIT_EXAMPLES_DIR"]) / "peerkit-node"


class SyncsOnce(http.server.BaseHTTPRequestHandler):
    """A node that is syncing at the first request for /ready, and ready afterwards."""

    def do_GET(self):
        status, document = 200, {"ready": True, "reasons": []}
        if self.path.startswith("/health"):
            document = {"status": "ok", "name": "db1", "network": "peerkit", "members": []}
        elif self.path.startswith("/ready") and not self.server.has_synced:
            self.server.has_synced = True
            status, document = 503, {"ready": False, "syncing": True, "reasons": ["the map flags is syncing"]}
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Status(unittest.TestCase):
    def test_a_node_that_becomes_ready_meanwhile_is_not_a_failure(self):
        with http.server.HTTPServer(("127.0.0.1", 0), SyncsOnce) as server:
            server.has_synced = False
            threading.Thread(target=server.serve_forever, daemon=True).start()
            command = [PROGRAM, "status", "--api", f"127.0.0.1:{server.server_port}"]
            run = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
            server.shutdown()
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertIn("the map flags is syncing", run.stderr)


if __name__ == "__main__":
    unittest.main()
