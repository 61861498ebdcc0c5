#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What an operator sees and does with peerkit-node: dead members, services, status, join, reload and the log.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import json
import os
import pty
import socket
import subprocess
import urllib.request

from harness.node_case import NodeCase
from replaced_nodes import BASE, PATIENCE, PROGRAM, main


class Operating(NodeCase):
    def visit(self, *words):
        """Runs a command that joins the cluster."""
        flags = ["--network-key-file", self.scratch / "net.psk", "--profile", "local", "--bind", "127.0.0.1"]
        command = [PROGRAM, *words, *flags, "--peers", f"127.0.0.1:{BASE}"]
        return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE)

    def meet(self):
        self.until(lambda: all(len(node.alive()) == len(self.nodes) for node in self.nodes), "all nodes see each other")

    def three_with_one_dead(self):
        for number in range(3):
            self.start(number, "--service", "web=8080")
        self.meet()
        self.nodes[2].kill()
        self.until(lambda: all("n2" in self.call("members", "--state", "dead", node=n).stdout for n in (0, 1)), "n2 is dead")

    def test_every_list_shows_or_counts_a_dead_member(self):
        self.three_with_one_dead()
        members = self.call("members")
        self.assertIn("n1", members.stdout)
        self.assertNotIn("n2", members.stdout)
        self.assertEqual(members.stderr, "Not shown: 1 dead (n2). --departed lists them.\n")
        self.assertRegex(self.call("members", "--departed").stdout.splitlines()[1], r"^n2 .* dead ")
        self.assertIn("n2  is dead\n1 of 1 other members responded; 1 more is dead", self.call("reachability").stdout)
        self.assertRegex(self.call("services").stdout.splitlines()[1], r"^web +n2 .* critical .* its member is dead$")
        passing = self.call("services", "w*", "--passing").stdout
        self.assertIn("n1", passing)
        self.assertNotIn("n2", passing)
        self.assertRegex(self.call("status", "--format", "text").stdout, r"(?s)^Problems:\n.*  n2 at \S+ has been dead for")

    def test_force_leave_makes_a_dead_member_left_at_all_nodes(self):
        self.three_with_one_dead()
        self.assertRegex(self.call("force-leave", "n2").stdout, r"^n2 \[\w+\] has left\n$")
        self.until(lambda: "n2" in self.call("members", "--state", "left", node=1).stdout, "n2 has left for n1")
        self.assertIn("was forced to leave", self.call("explain", "n2", node=1).stdout)
        self.start(3)
        self.until(lambda: "n2" in self.call("members", "--state", "left", node=3).stdout, "a new node learns the same")

    def test_status_prints_words_on_a_terminal_and_json_in_a_pipe(self):
        for number in range(3):
            self.start(number)
        self.meet()
        self.assertEqual(json.loads(self.call("status").stdout)["status"], "ok")
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        command = [PROGRAM, "status", "--api", f"127.0.0.1:{self.nodes[0].api}"]
        subprocess.run(command, stdout=terminal, check=True, timeout=PATIENCE)
        self.assertRegex(os.read(screen, 4096).decode(), r"^(No problems\.|Problems:)\r\n")

    def test_info_and_status_say_that_a_node_with_another_key_cannot_join(self):
        self.start(0)
        self.scratch /= "other"  # n0 would read a new key in its own file
        self.scratch.mkdir()
        subprocess.run([PROGRAM, "psk", self.scratch / "net.psk"], check=True, capture_output=True, timeout=PATIENCE)
        self.start(1)
        self.until(lambda: "cannot join" in self.call("info", node=1).stdout, "info says that n1 cannot join")
        status = self.call("status", "--format", "text", node=1)
        self.assertEqual(status.returncode, 1)
        self.assertRegex(status.stdout, r"(?s)^Problems:.*--network-key-file.*\nn1 cannot join the network")

    def test_join_says_which_peers_it_has_joined_and_fails_without_any(self):
        self.start(5)
        self.start(6)
        joined = self.call("join", f"127.0.0.1:{BASE + 6}")
        self.assertEqual((joined.returncode, joined.stdout), (0, f"127.0.0.1:{BASE + 6} is the member n6\n"))
        failed = self.call("join", f"127.0.0.1:{BASE + 7}")
        self.assertEqual(failed.returncode, 1)
        self.assertIn(f"127.0.0.1:{BASE + 7} refuses the connection", failed.stdout)

    def test_a_reload_changes_checks_and_other_members_see_why_a_service_fails(self):
        settings = self.scratch / "node.conf"
        common = "service = web=8080\ncheck-failures = 1\n"
        settings.write_text(common + "check-service = web=command:true\n")
        self.start(0)
        self.start(1, "--config", settings)
        self.until(lambda: "passing" in self.call("services").stdout, "web passes")
        settings.write_text(common + 'check-service = web=command:sh -c "exit 3"\nrecord-size = 5\n')
        self.assertEqual(
            self.call("reload", node=1).stdout.splitlines()[1:],
            ["In effect now: --check-service", "In effect after a restart: --record-size"],
        )
        self.until(lambda: "web on n1 is critical, was passing" in self.nodes[0].log.read_text(), "n0 logs the change")
        self.until(lambda: "exit status 3" in self.call("services").stdout, "n0 knows the reason")
        self.assertIn("web on n1 has been critical for", self.call("status", "--format", "text").stdout)
        settings.write_text(common)
        self.assertNotIn("restart", self.call("reload", node=1).stdout)
        self.until(lambda: self.call("services", "--passing").stdout.count("unchecked") == 1, "web has no check")

    def test_a_service_is_added_changed_and_removed_while_the_node_runs(self):
        self.start(0)
        self.start(1)
        self.assertEqual(self.call("set-service", "web=8080=v2", "job", node=1).returncode, 0)
        self.until(lambda: "127.0.0.1:8080" in self.call("services").stdout, "n0 knows the service")
        self.assertIn("is not a port", self.call("set-service", "web=http", node=1).stderr)
        self.assertIn('has no service "sql"', self.call("remove-service", "sql", node=1).stderr)
        self.assertEqual(self.call("remove-service", "web", node=1).returncode, 0)
        self.until(
            lambda: [row.split()[0] for row in self.call("services").stdout.splitlines()[1:]] == ["job"],
            "n0 knows only the other service",
        )

    def test_maintenance_outlasts_checks_and_a_reload_until_it_is_ended(self):
        self.start(0, "--service", "job,web=80", "--check-service", "web=command:true", "--check-interval", "1")
        self.until(lambda: "passing" in self.call("services").stdout, "web passes")
        self.assertRegex(self.call("maintenance", "on", "--reason", "new disk").stdout, r"^In maintenance.*: job and web\n$")
        self.assertEqual(self.call("reload").returncode, 0)
        web = lambda: json.loads(self.call("services", "web", "--format", "json").stdout)["services"][0]  # noqa: E731
        self.until(lambda: web()["since_s"] >= 2, "a check would have run")
        self.assertEqual(self.call("services").stdout.count("maintenance: new disk"), 2)
        self.assertEqual(self.call("maintenance", "off").returncode, 0)
        self.until(lambda: len(self.call("services", "--passing").stdout.splitlines()) == 3, "both are usable")

    def test_maintenance_ends_with_a_restart_although_other_members_remember_it(self):
        self.start(0)
        restarted = self.start(1, "--service", "job", "--identity-file", self.scratch / "n1.key")
        self.call("maintenance", "on", node=1)
        self.until(lambda: "maintenance" in self.call("services").stdout, "n0 knows of the maintenance")
        restarted.kill()
        restarted.start()
        self.until(lambda: "unchecked" in self.call("services", "--passing").stdout, "the service is usable for n0")

    def test_a_key_operator_counts_after_a_reload(self):
        settings, identity = self.scratch / "node.conf", self.scratch / "operator.key"
        settings.write_text("")
        self.start(0, "--config", settings, "--store", "memory")
        operator = subprocess.run([PROGRAM, "keygen", identity], capture_output=True, text=True, check=True).stdout
        settings.write_text(f"key-operators = {operator}")
        self.assertIn("In effect now: --key-operators", self.call("reload").stdout)
        done = self.visit("rotate-key", "--everyone", "--identity-file", identity, "--new-key-file", self.scratch / "new.psk")
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_explain_names_a_revoked_member(self):
        self.start(0)
        self.start(1, "--identity-file", self.scratch / "n1.key")
        self.meet()
        self.nodes[1].kill()
        self.assertEqual(self.visit("revoke", "--identity-file", self.scratch / "n1.key").returncode, 0)
        self.until(lambda: " was revoked " in self.call("explain", "n1").stdout, "explain finds n1 by its name")

    def test_an_api_on_loopback_is_not_announced_and_the_port_of_metrics_is(self):
        self.start(0)
        self.start(1, "--advertise", "127.0.0.2", "--api-bind", "127.0.0.1")
        self.start(2, "--advertise", "127.0.0.3", "--api-bind", "127.0.0.1", "--metrics-port", BASE + 9)
        self.meet()
        with urllib.request.urlopen(f"http://127.0.0.1:{BASE + 9}/sd", timeout=PATIENCE) as answer:
            ports = {one["labels"]["__meta_peerkit_name"]: one["targets"][0].split(":")[1] for one in json.load(answer)}
        self.assertEqual(ports, {"n0": str(self.nodes[0].api), "n2": str(BASE + 9)})
        self.until(lambda: self.call("keys").returncode == 0, "all members report their keys over the cluster")
        self.until(lambda: " ms" in self.call("rtt", "n1", "n0").stdout, "n1 reports its RTT over the cluster")

    def test_a_node_logs_nothing_while_its_searches_find_the_same(self):
        quiet, talking = self.start(5), self.start(6, "--output", "all")
        self.until(lambda: quiet.log.read_text().count("join-failed") == 3, "the quiet node has tried its three peers")
        self.until(lambda: talking.log.read_text().count("discovery-found") >= 3, "the other one has searched again")
        for line, count in (("discovery-started", 1), ("discovery-found", 1), ("join-failed", 3), ("members  ", 1)):
            self.assertEqual(quiet.log.read_text().count(line), count, quiet.log.read_text())

    def test_a_restart_in_a_larger_cluster_costs_two_short_lines(self):
        for number in range(11):
            self.start(number, "--identity-file", self.scratch / f"{number}.key")
        self.meet()
        log, restarted = self.nodes[0].log, self.nodes[10]
        self.until(lambda: log.read_text().count("  up  ") == 10, "n0 has logged all members")
        before = len(log.read_text())
        restarted.process.terminate()
        restarted.process.wait(timeout=PATIENCE)
        self.until(lambda: "  left  " in log.read_text(), "n0 has logged the leave")
        restarted.start()
        self.until(lambda: log.read_text().count("  up  ") == 11, "n0 has logged the return")
        lines = [line for line in log.read_text()[before:].splitlines() if "n10" in line]
        self.assertEqual([line.split()[1] for line in lines], ["left", "up"])
        self.assertLess(300 * len("\n".join(lines)), 100_000)

    def test_systemd_is_notified_of_the_start_and_the_stop(self):
        manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.addCleanup(manager.close)
        manager.bind(str(self.scratch / "notify"))
        manager.settimeout(PATIENCE)
        os.environ["NOTIFY_SOCKET"] = manager.getsockname()
        self.addCleanup(os.environ.pop, "NOTIFY_SOCKET")
        node = self.start(0)
        self.assertEqual(manager.recv(100), b"READY=1")
        self.assertEqual(manager.recv(100), b"STATUS=Members: 1 alive, 0 dead")
        node.process.terminate()
        self.until(lambda: manager.recv(100) == b"STOPPING=1", "the node says that it stops")

    def test_a_strategy_that_is_not_closed_is_refused_for_that_reason(self):
        command = [PROGRAM, "--open-network", "--strategy", "first_of(mdns", "--check"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, 2)
        self.assertIn("the parenthesis is not closed", done.stderr)

    def test_words_of_serf_are_answered_with_ours(self):
        for words, advice in (
            ("agent", "use `peerkit-node run`"),
            ("-join=db1", "use --peers"),
            ("members -status failed", "use --state"),
            ("members --tag a=b", "use --filter"),
            ("leave -rpc-addr 127.0.0.1:7373", "use --api"),
            ("keys -install KEY", "use `peerkit-node rotate-key`"),
        ):
            done = subprocess.run([PROGRAM, *words.split()], capture_output=True, text=True, timeout=PATIENCE)
            self.assertEqual(done.returncode, 2)
            self.assertIn(advice, done.stderr)


if __name__ == "__main__":
    main()
