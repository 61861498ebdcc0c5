#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Every stream reaches ordinary clients at their defaults, directly and through proxies.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built. PEERKIT_FULL=1
adds Go, Node, a browser, nginx and HAProxy."""
import importlib.util
import itertools
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys

from harness.browser import Browser
from node_data import DataCase
from replaced_nodes import BASE, PATIENCE, main

FULL = os.environ.get("PEERKIT_FULL") == "1"
PROXY_PORT = BASE + 90
STREAMS = ("/maps/flags?watch=yes", "/maps/sessions?watch=yes", "/topics", "/events")
REQUESTS = """import requests, sys
for line in requests.request(*sys.argv[1:], stream=True).iter_lines(): print(line.decode(), flush=True)"""
FETCH = """const response = await fetch(process.argv[2], { method: process.argv[1] });
for await (const chunk of response.body) process.stdout.write(chunk);"""
EVENT_SOURCE = """window.seen = arguments[0].map(() => '');
return Promise.all(arguments[0].map((path, i) => new Promise(opened =>
  Object.assign(new EventSource(path), { onopen: () => opened(), onmessage: e => (seen[i] += e.data) }))));"""


class Direct(DataCase):
    def setUp(self):
        super().setUp()
        self.release = self.scratch / "release"
        wait = f"sh -c 'for i in $(seq 600); do [ -e {self.release} ] && break; sleep 0.1; done'"
        for number, handler in enumerate(("echo early", wait)):
            self.start(number, "--map", "flags,sessions=2", "--store", "memory", "--on-query", f"slow={handler}")
        self.settle(0, 1)
        self.url = f"http://127.0.0.1:{self.start_proxy(self.nodes[0].api)}"

    def start_proxy(self, upstream):
        return upstream

    def need(self, program):
        return shutil.which(program, path=os.environ["PATH"] + ":/usr/sbin") or self.skipTest(f"there is no {program}")

    def spawn(self, program, *arguments, **options):
        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        process = subprocess.Popen([self.need(program), *arguments], env=environment, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def send(self, text):
        for method, path in (("PUT", "/maps/flags/k"), ("PUT", "/maps/sessions/k"), ("POST", "/topics/t"), ("POST", "/events/t")):
            self.assertEqual(self.request(method, path, text.encode())[0], 200)

    def check_client(self, *command):
        def start(method, path, output):
            with output.open("w") as file:
                return self.spawn(*command, method, self.url + path, stdout=file)

        def all_have(text, files):
            return all(text in file.read_text() for file in files)

        outputs = [self.scratch / f"stream{index}" for index in range(len(STREAMS))]
        clients = list(map(start, itertools.repeat("GET"), STREAMS, outputs))
        self.until(lambda: all_have("\n", outputs), "every stream has begun")
        self.send("marmalade")
        self.until(lambda: all_have("marmalade", outputs), "one small message arrives without more data behind it")
        answers = self.scratch / "answers"
        query = start("POST", "/queries/slow?timeout=60", answers)
        self.until(lambda: all_have("early", [answers]), "the first response does not wait for the last")
        self.assertIsNone(query.poll())
        self.release.touch()
        self.assertEqual(query.wait(PATIENCE), 0)
        self.nodes[0].process.terminate()
        self.assertEqual([client.wait(PATIENCE) for client in clients], [0] * len(clients), "a shutdown ends streams cleanly")
        for file in (*outputs, answers):
            for line in file.read_text().splitlines():
                if line and not line.startswith((":", "id:", "event:", "retry:")):
                    self.assertIsInstance(json.loads(line.removeprefix("data:")), dict)

    def test_curl(self):
        self.check_client("curl", "--silent", "--no-buffer", "--request")

    def test_python_requests(self):
        if not importlib.util.find_spec("requests"):
            self.skipTest("Python has no requests")
        self.check_client(sys.executable, "-c", REQUESTS)

    if FULL:

        def test_go(self):
            source, client = pathlib.Path(__file__).parent / "harness/stream_client.go", self.scratch / "client"
            subprocess.run([self.need("go"), "build", "-o", client, source], check=True)
            self.check_client(client)

        def test_node(self):
            self.check_client("node", "--input-type=module", "--eval", FETCH)

        def test_event_source(self):
            self.need("chromedriver")
            browser = Browser()
            self.addCleanup(browser.close)
            browser.open(self.url + "/keys")
            browser.execute(EVENT_SOURCE, STREAMS)
            self.send("marmalade")
            self.until(lambda: browser.execute("return seen.every(text => text.includes('marmalade'))"))

    def run_proxy(self, settings, *command):
        (self.scratch / "proxy.conf").write_text(settings)
        self.spawn(*command, self.scratch / "proxy.conf")

        def listens():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", PROXY_PORT)) == 0

        self.until(listens, "the proxy listens")
        return PROXY_PORT


if FULL:

    class Nginx(Direct):
        def start_proxy(self, upstream):
            server = f"listen 127.0.0.1:{PROXY_PORT}; location / {{ proxy_pass http://127.0.0.1:{upstream}; }}"
            settings = f"daemon off; master_process off; pid nginx.pid; events {{}} http {{ access_log off; server {{ {server} }} }}"
            return self.run_proxy(settings, "nginx", "-p", self.scratch, "-e", "stderr", "-c")

    class Haproxy(Direct):
        def start_proxy(self, upstream):
            timeouts = "timeout connect 5s\n timeout client 50s\n timeout server 50s"  # as in Debian's haproxy.cfg
            settings = f"listen api\n mode http\n {timeouts}\n bind 127.0.0.1:{PROXY_PORT}\n server node 127.0.0.1:{upstream}\n"
            return self.run_proxy(settings, "haproxy", "-n", "100", "-f")


if __name__ == "__main__":
    main()
