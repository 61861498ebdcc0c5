#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# peerkit-node checks its services and announces their health; wrong checks are refused with what is accepted.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import contextlib
import http.server
import json
import os
import socket
import ssl
import subprocess
import threading
import urllib.request

from harness.certificates import make_certificate, serve_https
from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, PROGRAM, Node, main


class Health(http.server.BaseHTTPRequestHandler):
    """Answers with the status that its server has at the moment."""

    def do_GET(self):
        self.send_response(self.server.status)
        self.end_headers()

    def log_message(self, *_):
        pass


class Hanging(Health):
    """Sends its head, and then waits for the client to give up."""

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", "10")
        self.end_headers()
        self.rfile.read(1)


class Endless(Health):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        with contextlib.suppress(OSError):
            while True:
                self.wfile.write(b"x" * 4096)


# A saturated disk: a sync does not return while the file SLOW exists.
SLOW_SYNC = """
#include <unistd.h>
int fsync(int fd) { while (access(SLOW, F_OK) == 0) usleep(10000); return 0; }
int fdatasync(int fd) { return fsync(fd); }
"""


class ServiceChecks(NodeCase):
    def listen(self):
        """A port of this test that accepts connections."""
        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)
        return listener.getsockname()[1]

    @staticmethod
    def health_at(node, name):
        """The health of each service of the member of this name, as another node knows it."""
        with urllib.request.urlopen(f"http://127.0.0.1:{node.api}/members", timeout=10) as got:
            members = {m["name"]: m for m in json.load(got)["members"]}
        return {s["name"]: s.get("health", "unknown") for s in members.get(name, {}).get("services", [])}

    def test_another_member_learns_that_a_service_fails_and_recovers(self):
        web = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Health)
        web.status = 200
        threading.Thread(target=web.serve_forever, daemon=True).start()
        self.addCleanup(web.server_close)
        self.addCleanup(web.shutdown)
        witness = self.start(0)
        url = f"http://127.0.0.1:{web.server_address[1]}/health"
        checked = self.start(
            1, "--service", "web=80", "--check-service", f"web={url}", "--check-interval", "1", "--check-failures", "2"
        )
        for status, health in ((200, "passing"), (503, "critical"), (200, "passing")):
            web.status = status
            self.until(lambda wanted=health: self.health_at(witness, "n1").get("web") == wanted, checked)
        self.until(lambda: "service web is critical, was passing: " in checked.log.read_text(), "the line is logged")
        with urllib.request.urlopen(f"http://127.0.0.1:{checked.api}/metrics", timeout=10) as got:
            self.assertRegex(got.read().decode(), r'peerkit_node_service_health\{.*service="web".*health="passing".*\} 1')

    def test_a_check_by_https_passes_only_with_a_certificate_that_it_trusts(self):
        files = make_certificate(self.scratch)
        web = serve_https(self, Health, files)
        web.status = 200
        url = f"https://127.0.0.1:{web.server_address[1]}/health"
        node = self.start(0, "--service", "known,unknown", "--check-service", f"known={url} ca_file={files[0]}",
                          "--check-service", f"unknown={url}", "--check-interval", "1", "--check-failures", "1")  # fmt: skip
        self.until(lambda: self.health_at(node, "n0") == {"known": "passing", "unknown": "critical"})
        self.until(lambda: "self-signed certificate; to trust it" in self.call("services").stdout, "the reason is announced")
        web.status = 500
        self.until(lambda: self.health_at(node, "n0")["known"] == "critical")

    def test_a_check_by_https_fails_if_the_server_hangs_but_not_if_its_body_never_ends(self):
        files, flags = make_certificate(self.scratch), []
        for name, handler in (("hanging", Hanging), ("endless", Endless)):
            port = serve_https(self, handler, files).server_address[1]
            flags += ["--service", name, "--check-service", f"{name}=https://127.0.0.1:{port}/ ca_file={files[0]}"]
        node = self.start(0, *flags, "--check-interval", "1", "--check-timeout", "2", "--check-failures", "1")
        self.until(lambda: "hanging is critical: discovery: the operation timed out" in node.log.read_text())
        self.until(lambda: self.health_at(node, "n0") == {"hanging": "critical", "endless": "passing"})

    def test_a_command_may_print_any_amount(self):
        node = self.start(0, "--service", "web", "--check-service", "web=command:head -c 40000000 /dev/zero")
        self.until(lambda: self.health_at(node, "n0") == {"web": "passing"})

    def test_reports_do_not_stall_a_node_whose_disk_is_saturated(self):
        slow, library = self.scratch / "slow", self.scratch / "slow_sync.so"
        subprocess.run(["cc", "-shared", "-fPIC", f'-DSLOW="{slow}"', "-o", library, "-x", "c", "-"],
                       input=SLOW_SYNC, text=True, check=True, timeout=PATIENCE)
        node = Node(self.scratch, 0)
        node.command = ["env", f"LD_PRELOAD={library}", "ASAN_OPTIONS=verify_asan_link_order=0", *node.command,
                        "--state-dir", self.scratch / "state", "--service", "job", "--check-service", "job=ttl:60s"]
        self.launch(node)
        slow.touch()
        for health in ("passing", "critical", "warning"):
            self.assertEqual(self.call("set-health", "job", health).returncode, 0)
            self.assertEqual(self.health_at(node, "n0"), {"job": health})
        slow.unlink()
        saved = self.scratch / "state/health.json"
        self.until(lambda: saved.exists() and "warning" in saved.read_text())

    def test_a_check_by_address_verifies_its_server_name_on_a_new_connection_each_time(self):
        files, handshakes, hosts = make_certificate(self.scratch, "DNS:shop.example.test"), [], []

        class KeepsConnections(Health):
            protocol_version = "HTTP/1.1"

            def do_GET(self):
                hosts.append(self.headers["Host"])
                self.send_response(204)
                self.end_headers()

        web = serve_https(self, KeepsConnections, files)
        web.socket.context.sni_callback = lambda _socket, name, _context: handshakes.append(name)
        node = self.start(0, "--check-interval", "1", "--check-failures", "1")
        check = f"https://127.0.0.1:{web.server_address[1]}/ ca_file={files[0]} server_name="
        for name in ("shop", "other"):
            self.call("set-service", name, "--check", f"{check}{name}.example.test")
        self.until(lambda: handshakes.count("shop.example.test") > 1 and "hostname mismatch" in self.call("services").stdout)
        self.assertEqual(self.health_at(node, "n0"), {"shop": "passing", "other": "critical"})
        self.assertEqual(set(hosts), {f"shop.example.test:{web.server_address[1]}"})
        for name in ("", "shop:443", "192.0.2.7", "'a b'"):
            self.assertIn("server_name", self.call("set-service", "bad", "--check", check + name).stderr)

    def test_an_api_client_can_make_a_check_use_any_client_certificate_that_the_node_can_read(self):
        certificate, key = make_certificate(self.scratch)
        web = serve_https(self, Health, (certificate, key))
        web.status = 200
        web.socket.context.load_verify_locations(certificate)
        web.socket.context.verify_mode = ssl.CERT_REQUIRED
        node = self.start(0, "--check-interval", "1", "--check-failures", "1")
        check = f"https://127.0.0.1:{web.server_address[1]}/health ca_file={certificate}"
        self.call("set-service", "anonymous", "--check", check)
        self.until(lambda: "no check has passed yet" not in self.call("services").stdout, "the first check ends")
        self.call("set-service", "borrowed", "--check", f"{check} cert_file={certificate} key_file={key}")
        self.until(lambda: self.health_at(node, "n0") == {"anonymous": "critical", "borrowed": "passing"})

    def test_every_kind_of_check_works_at_once(self):
        pid_file = self.scratch / "pid"
        pid_file.write_text(f"{os.getpid()}\n")
        checks = {
            "sql": f"tcp://127.0.0.1:{self.listen()}/",
            "job": "command:sh -c 'echo \"nearly full\"; exit 1'",
            "db": f'pid:"{pid_file}"',
        }
        flags = [word for name, check in checks.items() for word in ("--service", name, "--check-service", f"{name}={check}")]
        node = self.start(0, *flags)
        expected = {"sql": "passing", "job": "warning", "db": "passing"}
        self.until(lambda: self.health_at(node, "n0") == expected)
        self.until(lambda: 'nearly full' in node.log.read_text(), "the line is logged")

    def test_a_wrong_check_is_refused_with_what_is_accepted(self):
        for text, phrase in (
            ("sql", "expected NAME=CHECK"),
            ("sql=udp:127.0.0.1:1", "a check is tcp:HOST:PORT"),
            ("sql=tcp:127.0.0.1", "missing port; expected HOST:PORT"),
            ("sql=https://", "needs a URL such as http://127.0.0.1:8080/health"),
            ("sql=https://127.0.0.1/ insecure", "followed only by ca_file=FILE"),
            ("sql=ttl:", "as in ttl:30s"),
            ("sql=command:/no/such/program", "cannot run '/no/such/program': No such file or directory"),
            ("sql=pid:", "invalid pid file: the text is empty"),
            ("web=tcp:127.0.0.1:1", "has no service 'web'; add --service web=PORT"),
        ):
            with self.subTest(text):
                command = [PROGRAM, "--check", "--open-network", "--service", "sql", "--check-service", text]
                ended = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
                self.assertEqual(ended.returncode, 2)
                self.assertIn(f"--check-service '{text}': ", ended.stderr)
                self.assertIn(phrase, ended.stderr)


if __name__ == "__main__":
    main()
