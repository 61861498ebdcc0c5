#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A real Prometheus with the configuration of examples/monitoring finds three nodes through one, raises alerts for a dead node and
# none for one that left, and answers every query of the dashboard.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it, and Debian's package prometheus. Exits with 77 if one of
them is not there; without the package it fails if CI=true."""
import json
import pathlib
import shutil
import subprocess
import tempfile
import time
import unittest
import urllib.error
import urllib.parse
import urllib.request

from harness import skipping
from replaced_nodes import PATIENCE, PROGRAM, Node, main

if not (shutil.which("prometheus") and shutil.which("promtool")):
    skipping.skip("there is no prometheus")

ROOT = pathlib.Path(__file__).resolve().parents[2]


def panels():
    """The queries of the dashboard by the title of their panel, with values for Grafana's variables."""
    dashboard = json.loads((ROOT / "examples/monitoring/grafana/dashboards/peerkit.json").read_text())
    return {
        panel["title"]: [t["expr"].replace("$node", ".*").replace("$__rate_interval", "10s") for t in panel["targets"]]
        for panel in dashboard["panels"]
    }


class PrometheusCase(unittest.TestCase):
    """A copy of examples/monitoring, and a Prometheus that uses it."""

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(scratch.cleanup)
        self.where = pathlib.Path(scratch.name)
        for file in (ROOT / "examples/monitoring").glob("*.yml"):
            shutil.copy(file, self.where)
        self.log = self.where / "prometheus.log"
        self.log.touch()

    def promtool(self, *words, text=None):
        done = subprocess.run(["promtool", *words], cwd=self.where, input=text, capture_output=True, text=True,
                              timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def ask(self, path):
        """The data of an answer; None while there is none."""
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/api/v1/{path}", timeout=10) as answer:
                return json.load(answer)["data"]
        except (urllib.error.URLError, ConnectionError):
            return None

    def query(self, text, label="node"):
        """The values of a query by this label."""
        found = self.ask("query?query=" + urllib.parse.quote(text))
        return {one["metric"][label]: one["value"][1] for one in found["result"]} if found else {}

    def until(self, condition, what, seconds=PATIENCE):
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline:
                self.fail(f"not so in {seconds} s: {what}\n{self.explain()}")
            time.sleep(0.2)

    def explain(self):
        """What a failure prints."""
        return self.log.read_text()

    def watch(self, sources, port):
        """Starts Prometheus at this port. It asks each source, a HOST:PORT, for the nodes."""
        self.port = port
        settings = self.where / "prometheus.yml"
        text = settings.read_text().replace("scrape_interval: 15s", "scrape_interval: 1s\n  evaluation_interval: 1s")
        urls = "\n      - ".join(f"{{url: 'http://{source}/sd', refresh_interval: 1s}}" for source in sources)
        settings.write_text(text.replace("url: http://127.0.0.1:8000/sd", urls))
        with self.log.open("w") as log:
            server = subprocess.Popen(["prometheus", f"--config.file={settings}", f"--storage.tsdb.path={self.where}/data",
                                       f"--web.listen-address=127.0.0.1:{self.port}"], stdout=log, stderr=log)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)


class Prometheus(PrometheusCase):
    def test_the_configuration_is_valid(self):
        self.promtool("check", "config", "prometheus.yml")

    def test_every_alert_fires_for_its_cause_and_none_without(self):
        shutil.copy(ROOT / "tests/data/alerts_test.yml", self.where)
        self.promtool("test", "rules", "alerts_test.yml")

    def test_every_alert_names_a_command_and_has_both_kinds_of_test(self):
        rules = (self.where / "alerts.yml").read_text().split("- alert: ")[1:]
        self.assertGreater(len(rules), 9)
        for rule in rules:
            name = rule.split()[0]
            with self.subTest(name):
                self.assertIn("`peerkit-node ", rule)
                for test in ("tests/data/alerts_test.yml", "tests/integration/prometheus_alerts.py"):
                    self.assertTrue(name in (ROOT / test).read_text(), f"{test} does not test it")

    def watch_three_nodes(self, sources=1):
        """Starts nodes and Prometheus, and waits until all nodes report three members. The first nodes serve /sd."""
        subprocess.run([PROGRAM, "psk", self.where / "net.psk"], check=True, capture_output=True, timeout=PATIENCE)
        nodes = [Node(self.where, number) for number in range(3)]
        for node in nodes:
            node.start()
            self.addCleanup(node.kill)
        self.until(lambda: all(len(node.alive()) == 3 for node in nodes), "all nodes see three alive")
        self.watch([f"127.0.0.1:{node.api}" for node in nodes[:sources]], nodes[-1].api + 1)
        told = {"n0": "3", "n1": "3", "n2": "3"}
        self.until(lambda: self.query('peerkit_node_members{state="alive"}') == told, "all nodes report three")
        return nodes

    def test_nodes_with_a_token_are_scraped_once_the_authorization_lines_are_uncommented(self):
        subprocess.run([PROGRAM, "psk", self.where / "net.psk"], check=True, capture_output=True, timeout=PATIENCE)
        (self.where / "api.token").write_text("the-token-of-this-cluster\n")
        (self.where / "api.token").chmod(0o600)
        settings = self.where / "prometheus.yml"
        nodes = [Node(self.where, number) for number in range(2)]
        for node in nodes:
            node.command += ["--api-token-file", self.where / "api.token"]
            node.start()
            self.addCleanup(node.kill)
        text = settings.read_text().replace("# authorization", "authorization")
        settings.write_text(text.replace("8000/sd", f"{nodes[0].api}/sd\n        refresh_interval: 1s"))
        self.watch([], nodes[-1].api + 1)
        self.until(lambda: self.query("up") == {"n0": "1", "n1": "1"}, "both nodes are scraped")

    def test_a_node_that_left_raises_no_alert_and_a_dead_one_does(self):
        alerts = self.where / "alerts.yml"
        alerts.write_text(alerts.read_text().replace("for: 1m", "for: 6s"))
        nodes = self.watch_three_nodes(sources=2)
        nodes[0].process.terminate()
        self.assertEqual(nodes[0].process.wait(timeout=PATIENCE), 0)
        self.until(lambda: self.query("up").get("n0") == "0", "Prometheus keeps the list of the node that left")
        nodes[2].kill()
        firing = 'ALERTS{alertstate="firing"}'
        self.until(lambda: self.query(firing, "alertname"), "an alert fires")
        self.assertEqual(self.query(firing, "alertname"), {"PeerkitMemberDead": "1"})
        self.assertEqual(self.query(firing, "member"), {"n2": "1"})
        self.assertEqual(list(self.query(panels()["Dead members"][0], "member")), ["n2"])
        count = self.ask("query?query=" + urllib.parse.quote(panels()["Members dead"][0]))
        self.assertEqual(count["result"][0]["value"][1], "1")

    def test_all_nodes_are_found_through_one_and_every_query_of_the_dashboard_has_an_answer(self):
        queries = [(title, query) for title, some in panels().items() for query in some]
        self.assertGreater(len(queries), 12)
        nodes = self.watch_three_nodes()
        # Prometheus asks for OpenMetrics. The older format has a checker of its own.
        with urllib.request.urlopen(f"http://127.0.0.1:{nodes[0].api}/metrics", timeout=10) as answer:
            self.promtool("check", "metrics", text=answer.read().decode())
        for title, query in queries:
            with self.subTest(query):
                path = "query?query=" + urllib.parse.quote(query)
                self.assertIsNotNone(self.ask(path), "Prometheus refuses this query")
                if title in ("Dead members", "Critical services"):
                    self.assertEqual(self.ask(path)["result"], [])
                elif not query.endswith("[10s])) > 0"):  # what has not happened here
                    self.until(lambda path=path: self.ask(path)["result"], "the query finds data")


if __name__ == "__main__":
    main()
