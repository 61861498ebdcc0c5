#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Commands and flags as people mistype them: nothing changes, and the message says what to write.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import subprocess

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, PROGRAM, main


def check(*flags):
    return subprocess.run([PROGRAM, "--check", "--open-network", *flags], capture_output=True, text=True, timeout=PATIENCE)


class TypedCommands(NodeCase):
    def test_a_command_with_one_wrong_argument_changes_nothing(self):
        self.start(0, "--label", "zone=a", "--service", "web=80")
        before = self.call("members").stdout, self.call("services", "--passing").stdout.count("\n")
        for words, phrase in (
            ("set-label zone b", "use 'zone=b'"),
            ("set-label rack=1 =2", "Nothing was changed"),
            ("set-label rack=1 rack=2", "is listed twice"),
            ("set-service sql=5432 mail=smtp", "is not a port"),
            ("set-service sql=5432 --check udp:1", "a check is tcp:HOST:PORT"),
            ("set-service sql=5432 --check pid:run/sql.pid", "use an absolute path"),
            ("set-health web critical disk full", "Usage: peerkit-node set-health SERVICE"),
            ("remove-service web wbe", "has no service"),
            ("maintenance on wbe", "has no service"),
            ("set-health web passing", "has no TTL check"),
        ):
            with self.subTest(words):
                ended = self.call(*words.split())
                self.assertNotEqual(ended.returncode, 0)
                self.assertIn(phrase, ended.stderr)
                self.assertEqual((self.call("members").stdout, self.call("services", "--passing").stdout.count("\n")), before)

    def test_a_command_says_what_it_has_changed(self):
        self.start(0, "--label", "zone=a,rack=1")
        self.assertEqual(self.call("set-label", "zone=b", "rack").stdout.splitlines(),
                         ["Set the label zone to 'b'; it was 'a'.", "Removed the label rack; it was '1'."])  # fmt: skip
        self.assertRegex(self.call("set-service", "web=80").stdout, "^Added the service web on port 80, until")
        self.assertEqual(self.call("remove-service", "w*").stdout, "Removed the service web.\n")

    def test_an_empty_choice_names_what_no_member_has(self):
        self.start(0, "--role", "web", "--label", "zone=a")
        self.assertIn("try --role", self.call("members", "--filter", "role=web").stderr)
        self.assertIn("did you mean zone?", self.call("members", "--filter", "zome=a").stderr)
        self.assertEqual(self.call("members", "--filter", "zone=b").stderr, "")

    def test_a_dead_member_has_no_round_trip(self):
        self.start(0)
        self.start(1)
        self.until(lambda: len(self.nodes[0].alive()) == 2, "both are members")
        self.nodes[1].kill()
        self.until(lambda: "n1" in self.call("members", "--state", "dead").stdout, "n1 is dead")
        self.assertIn("n1 is dead, so it has no round-trip time", self.call("rtt", "n1").stderr)

    def test_a_setting_that_cannot_mean_what_it_says_is_explained(self):
        for flags, phrase in (
            (["--service", "web", "--check-service", "web=command:true | grep ok"], "use sh -c 'LINE'"),
            (["--on-event", "up=true >>$LOG"], "this command is not run by a shell"),
            (["--advertise", "2001:db8::7:9100"], "write [2001:db8::7]:9100"),
        ):
            with self.subTest(flags):
                self.assertIn(phrase, check(*flags).stderr)
        self.assertNotIn("not run by a shell", check("--service", "web", "--check-service", "web=command:sh -c 'true|true'").stderr)

    def test_settings_that_cannot_work_are_refused(self):
        for flags, phrase in (
            (["--discover", "kubernetes"], "use --strategy 'kubernetes service=...'"),
            (["--dns-port", "9100", "--port", "9100"], "give each a different port"),
        ):
            with self.subTest(flags):
                ended = check(*flags)
                self.assertNotEqual(ended.returncode, 0)
                self.assertIn(phrase, ended.stderr)


if __name__ == "__main__":
    main()
