#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The commands of peerkit-node that watch and change a running node, with real nodes.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import json
import resource
import signal
import socket
import subprocess
import urllib.request

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, PROGRAM, Node, main


class Steering(NodeCase):
    def setUp(self):
        super().setUp()
        (self.scratch / "token").write_text("a-token-of-the-first-node\n")
        (self.scratch / "token").chmod(0o600)
        (self.scratch / "node.conf").write_text("label = zone=a\nlog-level = info\n")
        self.start(0, "--config", self.scratch / "node.conf")
        for number in (1, 2):
            self.start(number)
        self.until(lambda: all(len(node.alive()) == 3 for node in self.nodes), "three nodes see each other")

    def call(self, *words, node=0, status=0):
        """What a command prints for the node of that number."""
        command = [PROGRAM, *words, "--api", f"127.0.0.1:{self.nodes[node].api}"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def labels(self, name="n0", node=1):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.nodes[node].api}/members?name={name}", timeout=10) as got:
            return json.load(got)["members"][0]["labels"]

    def follow(self, *words):
        """The lines of `monitor`, as they come."""
        command = [PROGRAM, "monitor", "--api", f"127.0.0.1:{self.nodes[0].api}", *words]
        monitor = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        self.addCleanup(monitor.stdout.close)
        self.addCleanup(monitor.wait, PATIENCE)
        self.addCleanup(monitor.kill)
        return monitor.stdout

    def test_a_label_that_is_set_reaches_the_other_members_and_lasts_until_the_file_changes_it(self):
        self.assertEqual(self.labels(), {"zone": "a"})
        self.call("set-label", "zone=b c", "rack=7")
        self.until(lambda: self.labels() == {"zone": "b c", "rack": "7"}, "the labels are known")
        self.call("set-label", "rack")
        self.until(lambda: self.labels() == {"zone": "b c"}, "the label is gone")
        self.call("reload")
        self.assertEqual(self.labels(node=0), {"zone": "b c"})
        (self.scratch / "node.conf").write_text("label = zone=d\n")
        self.assertIn("Reverted runtime changes to the label zone", self.call("reload"))
        self.until(lambda: self.labels() == {"zone": "d"}, "the label of the file is known")

    def test_sighup_reads_the_settings_again_and_names_those_that_need_a_restart(self):
        (self.scratch / "node.conf").write_text("label = zone=d\nnetwork = other\n")
        self.nodes[0].process.send_signal(signal.SIGHUP)
        self.until(lambda: self.labels() == {"zone": "d"}, "the new label is known")
        line = "--network has changed: restart this node to apply it"
        self.until(lambda: line in self.nodes[0].log.read_text(), "the line is logged")

    def test_settings_with_a_fault_change_nothing(self):
        (self.scratch / "node.conf").write_text("label = zone=d\nrecord-size = many\n")
        self.assertIn("record-size", self.call("reload", status=1))
        self.assertEqual(self.labels(), {"zone": "a"})
        self.until(lambda: "reload failed, so the settings are unchanged" in self.nodes[0].log.read_text(), "the line is logged")

    def test_new_peers_of_the_settings_are_contacted(self):
        late = Node(self.scratch, 5)
        late.command[late.command.index("--peers") + 1] = f"127.0.0.1:{late.api}"  # where no node listens
        late.start()
        self.addCleanup(late.kill)
        self.until(late.listens, "it runs")
        port = late.command[late.command.index("--port") + 1]
        (self.scratch / "node.conf").write_text("label = zone=a\n")
        self.nodes[0].command = [w for w in self.nodes[0].command if "," not in str(w) and w != "--peers"]
        self.nodes[0].kill()
        self.nodes[0].start()
        self.until(self.nodes[0].listens, "it runs without peers")
        (self.scratch / "node.conf").write_text(f"label = zone=a\npeers = 127.0.0.1:{port}\n")
        self.call("reload")
        self.until(lambda: late.id in self.nodes[0].alive(), "the new peer is a member")

    def test_an_event_reaches_all_members_and_their_monitors(self):
        lines = self.follow("--kind", "message")
        self.call("event", "deploy", "version 2\nnot a line of its own", node=1)
        self.assertRegex(lines.readline(), r"^\S+Z  message  deploy from n1: version 2 not a line of its own\n$")
        self.until(lambda: r'deploy from n1: "version 2\u000anot a line' in self.nodes[2].log.read_text(), "it is logged")

    def test_the_monitor_prints_a_death_as_it_happens(self):
        lines = self.follow("--kind", "dead", "--format", "json")
        self.nodes[2].kill()
        event = json.loads(lines.readline())
        self.assertEqual((event["event"], event["name"]), ("dead", "n2"))

    def test_reachability_names_the_members_that_do_not_answer(self):
        self.assertIn("2 of 2 other members responded", self.call("reachability"))
        self.nodes[2].process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.nodes[2].process.send_signal, signal.SIGCONT)
        self.assertRegex(self.call("reachability", status=1), "n2  did not respond")

    def test_round_trips_and_keys_are_told_for_members_elsewhere(self):
        self.until(lambda: "ms" in self.call("rtt", "n1", "n2"), "n1 has measured the way to n2")
        keys = self.call("keys").splitlines()
        self.assertEqual(len({line.split()[1] for line in keys[1:]}), 1, keys)
        self.assertIn("name         n1\n", self.call("info", node=1))

    def test_labels_that_do_not_fit_together_are_all_refused(self):
        self.call("set-label", "zone=b")
        labels = [f"note{number}={'x' * 120}" for number in range(10)]
        words = [PROGRAM, "set-label", *labels, "--api", f"127.0.0.1:{self.nodes[0].api}"]
        refused = subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertIn("the limit is 1024. Nothing was changed", refused.stderr)
        self.assertIn("label        zone=b\n", self.call("info"))
        self.assertNotIn("note0", self.call("info"))

    def test_a_dead_member_is_removed_by_name_and_a_node_is_asked_to_leave(self):
        self.nodes[2].process.send_signal(signal.SIGSTOP)
        self.call("force-leave", "n2")
        self.nodes[2].process.send_signal(signal.SIGCONT)
        self.call("leave", node=1)
        self.assertEqual(self.nodes[1].process.wait(timeout=PATIENCE), 0)

    def test_a_thousand_clients_that_follow_leave_room_for_others(self):
        resource.setrlimit(resource.RLIMIT_NOFILE, (4096, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
        answers = []
        for _ in range(1000):
            client = socket.create_connection(("127.0.0.1", self.nodes[0].api), timeout=PATIENCE)
            self.addCleanup(client.close)
            try:
                client.sendall(b"GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n")
                answers.append(client.recv(4096))
            except ConnectionError:  # more than the node takes from one address
                pass
        self.assertEqual(sum(answer.startswith(b"HTTP/1.1 200 ") for answer in answers), 256)
        self.assertIn(b"too many event streams (the limit is 256)", answers[256])
        self.until(lambda: len(self.nodes[0].alive()) == 3, "the node answers others")

    def test_pages_of_other_sites_change_nothing_and_the_token_opens_no_door_for_them(self):
        for headers in ({"Origin": "http://example.org"}, {"Host": "example.org", "Origin": "http://example.org"}):
            request = urllib.request.Request(f"http://127.0.0.1:{self.nodes[0].api}/leave", b"", headers)
            with self.assertRaises(urllib.error.HTTPError) as refused:
                urllib.request.urlopen(request, timeout=10)
            self.assertEqual(refused.exception.code, 403)
            refused.exception.close()
        self.nodes[0].kill()
        self.nodes[0].command += ["--api-token-file", self.scratch / "token"]
        self.nodes[0].start()
        self.until(self.nodes[0].listens)
        self.call("set-label", "zone=t", "--token-file", self.scratch / "token")
        (self.scratch / "wrong").write_text("another-token-of-another-node\n")
        (self.scratch / "wrong").chmod(0o600)
        self.assertIn("not the token", self.call("set-label", "zone=w", "--token-file", self.scratch / "wrong", status=1))


if __name__ == "__main__":
    main()
