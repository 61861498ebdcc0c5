#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The three programs on Windows, as their users start them.
"""Run it in with_wine.sh; see programs.py for its variables."""
import json
import signal
import socket
import subprocess
import unittest

from programs import ENVIRONMENT, PATIENCE, PlatformCase, get, on_windows, path_of, states


def port_is_free(port):
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


class WindowsPrograms(PlatformCase):
    def setUp(self):
        super().setUp()
        self.call("windows", "peerkit-node", "psk", self.key)

    def start_seed(self, *flags):
        self.seed = self.start("native", "peerkit-node", *self.node_flags(0), *flags)
        self.until(lambda: states(9100), "the seed runs")

    def until_left(self, times):
        self.until(lambda: self.seed.said().count("(left gracefully)") == times, "the node has left")

    def test_a_node_leaves_at_ctrl_c_and_finds_its_peers_again_from_its_state(self):
        self.start_seed()
        for number, store in enumerate(("file", "sqlite"), 1):
            name, api = f"n{number}", 9100 + number
            flags = [*self.node_flags(number), "--state-dir", self.folder / "zust\u00e4ndig" / store, "--store", store]
            ids = []
            # Nothing listens at port 9099. Without any seed in common, the node would discard its saved peers.
            for peers in ("127.0.0.1:9000,127.0.0.1:9099", "127.0.0.1:9099"):
                node = self.start("windows", "peerkit-node", *flags, "--peers", peers)
                self.until(lambda a=api: states(a).get("n0") == "alive", "it joins")
                ids += [one["id"] for one in get(api, "/members")["members"] if one["name"] == name]
                node.send_signal(signal.SIGINT)
                self.assertEqual(node.wait(PATIENCE), 0, node.said())
                self.until_left(2 * number - 2 + len(ids))
            self.assertEqual(ids, ids[:1] * 2)

    def test_settings_come_from_a_file_as_notepad_writes_it(self):
        settings = self.folder / "node.conf"
        lines = ["label = ort=K\u00f6ln", f"network-key-file = {on_windows(self.key)}", "bind = 127.0.0.1", "api-port = 9101"]
        settings.write_bytes(b"\xef\xbb\xbf" + "\r\n".join(lines).encode())
        self.start("windows", "peerkit-node", "--config", settings)
        self.until(lambda: states(9101), "it runs")
        printed = self.call("windows", "peerkit-node", "members", "--api", "127.0.0.1:9101")
        self.assertIn("K\u00f6ln", printed)
        self.assertNotIn("\r", printed)

    def test_the_key_may_come_from_the_standard_input_and_the_home_folder(self):
        flags = ["--check", "--network-key-file"]
        # Wine cannot pass on a pipe or a file of Linux as one of Windows, so its own shell opens the file.
        line = ["wine", "cmd", "/c", on_windows(path_of("windows", "peerkit-node")), *flags, "-", "<", self.key.name]
        done = subprocess.run(line, env=ENVIRONMENT, cwd=self.folder, capture_output=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stderr)
        refused = self.call("windows", "peerkit-node", *flags, "~\\none.key", status=2)
        self.assertRegex(refused, r"C:\\+users")

    def test_a_port_or_a_state_directory_in_use_is_refused(self):
        state = ["--state-dir", self.folder / "state"]
        self.start("windows", "peerkit-node", *self.node_flags(1), *state)
        self.until(lambda: states(9101), "it runs")
        self.assertIn("port 9101", self.call("windows", "peerkit-node", *self.node_flags(1), status=1))
        other_api = [9102 if flag == 9101 else flag for flag in self.node_flags(1)]
        self.assertIn("port 9001", self.call("windows", "peerkit-node", *other_api, status=1))
        self.assertRegex(self.call("windows", "peerkit-node", *self.node_flags(2), *state, status=1), r"process \d+")

    def test_a_node_runs_the_check_of_a_service(self):
        flags = ["--service", "web=80", "--check-service", "web=command:cmd /c exit 2", "--check-interval", "1"]
        self.start("windows", "peerkit-node", *self.node_flags(1), *flags, "--check-failures", "1")
        self.until(lambda: "exit status 2" in json.dumps(get(9101, "/services")), "the check fails")

    def test_nodes_find_each_other_through_a_registry_with_a_database(self):
        self.start("windows", "peerkit-registry", "--bind", "127.0.0.1", "--port", 9200, "--db", self.folder / "\u00e4.sqlite")
        for number, one in enumerate(("native", "windows")):
            self.start(one, "peerkit-node", *self.node_flags(number), "--registry", "127.0.0.1:9200")
        self.until(lambda: states(9101) == {"n0": "alive", "n1": "alive"}, "they meet")

    def test_discover_asks_a_name_server(self):
        self.start_seed("--dns-port", 9053, "--service", "web=8080")
        strategy = "dns_service service=_web._tcp.service.peerkit"
        self.assertIn("127.0.0.1:8080", self.call("windows", "peerkit-discover", strategy, "--server", "127.0.0.1:9053"))

    def test_compose_says_that_windows_lacks_what_it_needs(self):
        network = self.folder / "network.json"
        network.write_text('{"name": "lab", "discovery": "static", "nodes": [{}]}')
        flags = ["--mode", "test", "--out", self.folder / "out"]
        self.assertIn("WSL", self.call("windows", "peerkit-node", "compose", network, *flags, status=1))

    def test_a_node_runs_as_a_service_and_leaves_when_that_stops(self):
        def manager(*words):
            return subprocess.run(["wine", *words], env=ENVIRONMENT, capture_output=True, timeout=PATIENCE).returncode

        self.start_seed()
        words = self.command("windows", "peerkit-node", [*self.node_flags(1), "--peers", "127.0.0.1:9000"])[2:]
        line = subprocess.list2cmdline([on_windows(path_of("windows", "peerkit-node")), *words])
        manager("sc", "delete", "peerkit-node")  # of a run that was interrupted
        self.assertEqual(manager("sc", "create", "peerkit-node", "binPath=", line), 0)
        self.addCleanup(manager, "sc", "delete", "peerkit-node")
        self.assertEqual(manager("net", "start", "peerkit-node"), 0)
        self.addCleanup(manager, "net", "stop", "peerkit-node")
        self.until(lambda: states(9100).get("n1") == "alive", "it joins")
        self.assertEqual(manager("net", "stop", "peerkit-node"), 0)
        self.until_left(1)
        self.until(lambda: port_is_free(9001), "the process has ended")


if __name__ == "__main__":
    unittest.main()
