#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Probes, commands, the dashboard's data and the JSON log carry no members that they are not about.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import http.client
import http.server
import json
import subprocess
import threading
import urllib.request
from typing import Any

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, PROGRAM, main

COUNT = 12


class Recorder(http.server.ThreadingHTTPServer):
    """A proxy for a node's API that keeps the responses."""

    def __init__(self, api_port: int) -> None:
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.api_port, self.responses = api_port, ""
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()


class Forwarder(http.server.BaseHTTPRequestHandler):
    server: Recorder

    def log_message(self, *_: Any) -> None:
        pass

    def forward(self) -> None:
        node = http.client.HTTPConnection("127.0.0.1", self.server.api_port, timeout=PATIENCE)
        node.request(self.command, self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))), dict(self.headers))
        response = node.getresponse()
        body = response.read()
        node.close()
        self.server.responses += body.decode()
        self.send_response(response.status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_PUT = do_POST = do_DELETE = forward  # noqa: N815


class SmallAnswers(NodeCase):
    def start_cluster(self, count: int, *flags_of_first: str) -> None:
        for number in range(count):
            self.start(number, "--service", "web=80", *(() if number else flags_of_first))
        self.until(lambda: len(self.nodes[0].alive()) == count, "all nodes have joined")

    def get(self, target: str) -> Any:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.nodes[0].api}{target}", timeout=PATIENCE) as response:
            return json.load(response)

    def member_lines(self, node: int) -> list[dict[str, Any]]:
        lines = self.nodes[node].log.read_text().split("\n")[:-1]
        return [json.loads(line) for line in lines if '"event":"members"' in line]

    def test_probes_and_commands_fetch_no_other_members(self) -> None:
        self.start_cluster(3)
        ids = {m["name"]: m["id"] for m in self.get("/members")["members"]}
        self.assertEqual(self.get("/live"), {"status": "ok"})
        self.assertEqual(self.get("/ready"), {"ready": True, "reasons": []})
        proxy = Recorder(self.nodes[0].api)
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        for words in ("info", "status --format text", "set-label a=b", "set-service job=81", "remove-service job", "explain n1",
                      f"explain {ids['n1'][:8]}", "rtt n1", "members --name n1", "force-leave n1"):  # fmt: skip
            with self.subTest(words):
                proxy.responses = ""
                command = [str(PROGRAM), *words.split(), "--api", f"127.0.0.1:{proxy.server_port}"]
                run = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
                self.assertEqual(run.returncode, 0, run.stderr)
                self.assertNotIn(ids["n2"], proxy.responses)

    def test_changes_bring_a_copy_up_to_date_without_repeating_it(self) -> None:
        self.start_cluster(3)
        first = self.get("/changes?since=0-0")
        self.assertEqual((first["complete"], len(first["members"]), len(first["services"])), (True, 3, 3))
        self.assertIn("candidates", first)
        copy = {m["id"]: m for m in first["members"]}
        latest = first

        def poll() -> dict[str, Any]:
            nonlocal latest
            latest = self.get("/changes?since=" + latest["cursor"])
            self.assertFalse(latest["complete"])
            self.assertEqual([s["id"] for s in latest["services"]], [m["id"] for m in latest["members"] if m["state"] != "left"])
            copy.update({m["id"]: m for m in latest["members"]})
            for removed in latest["removed"]:
                del copy[removed]
            return {m["name"]: m for m in copy.values()}

        self.call("set-label", "zone=b", node=1)
        self.until(lambda: poll()["n1"]["labels"] == {"zone": "b"}, "the label arrives")
        self.nodes[2].kill()
        self.until(lambda: poll()["n2"]["state"] == "dead", "the death arrives")
        self.call("force-leave", "n2", "--prune")
        self.until(lambda: "n2" not in poll(), "the removal arrives")
        self.until(lambda: poll() and not latest["members"] and "candidates" not in latest, "a response is empty")

    def test_a_large_cluster_has_no_list_in_the_json_log_and_a_short_probe_ring(self) -> None:
        self.start_cluster(COUNT - 1, "--format", "json")
        self.start(COUNT - 1, "--format", "json", "--output", "all")
        for node in 0, COUNT - 1:
            self.until(lambda node=node: any(line["alive"] == COUNT for line in self.member_lines(node)), "the counts are logged")  # type: ignore[misc]
        for line in self.member_lines(0):
            self.assertEqual("members" in line, sum(line[state] for state in ("alive", "suspect", "dead", "left")) <= 10)
        self.assertEqual(len(self.member_lines(COUNT - 1)[-1]["members"]), COUNT)

        def has_neighbours(at: int) -> bool:
            ring = self.get("/probes")["order"]  # the node reshuffles it from time to time
            return bool(self.get("/probes?around=" + ring[at])["order"] == [ring[at - 1], ring[at], ring[at + 1]])

        self.until(lambda: all(map(has_neighbours, (0, 5, -1))), "a member is listed between its neighbours")
        self.assertEqual(self.get("/probes?around=" + "1" * 64), {"order": []})


if __name__ == "__main__":
    main()
