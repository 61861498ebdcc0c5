#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What peerkit-node tells Prometheus: the page lists every metric, and the targets are those of the members.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import json
import pathlib
import re
import urllib.request

from harness.node_case import NodeCase
from replaced_nodes import main

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/reference/metrics.md"


class NodeMetrics(NodeCase):
    def setUp(self):
        super().setUp()
        self.node = self.start(0, "--label", 'rack=a "b"\\', "--service", "sql=5432", "--map", "flags,sessions=1",
                               "--store", "memory")

    def test_nodes_compress_large_packets(self):
        labels = [word for i in range(12) for word in ("--label", f"a-long-name-of-a-label-{i}=a-value-of-the-same-length")]
        for number in range(1, 6):
            self.start(number, *labels)
        saved = re.compile(r"^peerkit_node_compression_saved_bytes_total [1-9]", re.M)
        self.until(lambda: saved.search(self.get("/metrics")[1]), "some bytes were saved")

    def get(self, path, accept="*/*"):
        request = urllib.request.Request(f"http://127.0.0.1:{self.node.api}{path}", headers={"Accept": accept})
        with urllib.request.urlopen(request, timeout=10) as answer:
            return answer.headers["Content-Type"], answer.read().decode()

    def test_a_client_gets_the_format_that_it_asks_for(self):
        kind, text = self.get("/metrics")
        self.assertEqual(kind, "text/plain; version=0.0.4; charset=utf-8")
        self.assertNotIn("# EOF", text)
        kind, text = self.get("/metrics", "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5")
        self.assertEqual(kind, "application/openmetrics-text; version=1.0.0; charset=utf-8")
        self.assertTrue(text.endswith("\n# EOF\n"))

    def test_the_page_lists_every_metric_and_no_other(self):
        names = set(re.findall(r"^# TYPE (\S+)", self.get("/metrics")[1], re.M))
        self.assertEqual(set(re.findall(r"^\| `((?:peerkit_node|process)_\w+)`", PAGE.read_text(), re.M)), names)

    def test_prometheus_finds_the_nodes_to_ask(self):
        kind, text = self.get("/sd")
        self.assertEqual(kind, "application/json")
        target = json.loads(text)[0]
        self.assertEqual(target["targets"], [f"127.0.0.1:{self.node.api}"])
        self.assertEqual(target["labels"]["__meta_peerkit_label_rack"], 'a "b"\\')


if __name__ == "__main__":
    main()
