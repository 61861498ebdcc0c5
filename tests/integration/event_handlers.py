#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# peerkit-node runs programs for events: in order, one at a time, and never longer than allowed.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import json
import pathlib
import re
import signal
import subprocess
import urllib.error
import urllib.request

from harness.node_case import NodeCase
from replaced_nodes import PATIENCE, PROGRAM, main


class EventHandlers(NodeCase):
    def setUp(self):
        super().setUp()
        self.seen = self.scratch / "seen"
        self.seen.touch()

    def explain(self):
        return self.seen.read_text()

    def script(self, text):
        """A program of this test that runs these lines of sh."""
        path = self.scratch / "handler"
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)
        return path

    def put_entries(self, node, count, value):
        for number in range(count):
            url = f"http://127.0.0.1:{node.api}/entries/key{number}"
            urllib.request.urlopen(urllib.request.Request(url, data=value, method="PUT"), timeout=10).close()

    def broadcast(self, node):
        """Returns False if the node's rate limit refuses it."""
        try:
            urllib.request.urlopen(f"http://127.0.0.1:{node.api}/events/noise", data=b"x", timeout=PATIENCE).close()
        except urllib.error.HTTPError as refusal:
            with refusal:
                self.assertEqual(refusal.code, 503)
            return False
        return True

    def events(self):
        whole_lines = self.seen.read_text().split("\n")[:-1]  # the program may be writing the last one
        return [json.loads(line) for line in whole_lines]

    def test_a_program_gets_the_chosen_events_in_their_order(self):
        program = self.script(f'cat >> {self.seen}; echo "$PEERKIT_EVENT $PEERKIT_NAME $1 $PEERKIT_NETWORK" >> {self.seen}.env')
        self.start(0, "--on-event", f"UP, left = {program} 'two words'", "--format", "json")
        other = self.start(1)
        self.until(lambda: len(self.events()) == 1)
        other.process.send_signal(signal.SIGTERM)
        self.until(lambda: len(self.events()) == 2)
        self.assertEqual([(e["event"], e["name"]) for e in self.events()], [("up", "n1"), ("left", "n1")])
        variables = pathlib.Path(f"{self.seen}.env")
        self.until(lambda: variables.read_text() == "up n1 two words \nleft n1 two words \n")

    def test_a_slow_program_loses_the_oldest_events_and_the_log_says_how_many(self):
        go_on = self.scratch / "go on"
        program = self.script(f"cat >> {self.seen}; while [ -e {self.seen} ] && [ ! -e '{go_on}' ]; do sleep 0.1; done")
        node = self.start(0, "--on-event", f"entry-changed={program}")
        other = self.start(1)
        self.until(lambda: len(node.alive()) == 2)
        for changes, value in ((150, b"first"), (300, b"second")):
            self.put_entries(other, 150, value)
            self.until(lambda wanted=changes: node.log.read_text().count("entry-changed ") == wanted)
        go_on.touch()
        self.until(lambda: len(self.events()) == 257)
        line = "is too slow: dropped the oldest 43 queued events"
        self.until(lambda: line in node.log.read_text(), "the line is logged")
        printed = re.findall(r"entry-changed .*?(key\d+)", node.log.read_text())
        self.assertEqual([e["key"] for e in self.events()], [printed[0], *printed[-256:]])

    def test_messages_displace_no_membership_change_and_each_program_hears_what_was_dropped(self):
        go_on = self.scratch / "go on"
        program = self.script(
            f'''echo "$1 $PEERKIT_EVENT ${{PEERKIT_DROPPED:-0}}" >> {self.seen}\n'''
            f"while [ -e {self.seen} ] && [ ! -e '{go_on}' ]; do sleep 0.1; done")
        node = self.start(0, "--on-event", f"message,up,left={program} some",
                          "--on-event", f"message,lagged={program} aware")
        self.command(node, "event", "first", "")
        self.until(lambda: self.seen.read_text().count("message") == 2)
        other = self.start(1)
        self.until(lambda: len(node.alive()) == 2)
        other.process.send_signal(signal.SIGTERM)
        other.process.wait(timeout=PATIENCE)
        for _ in range(300):
            self.until(lambda: self.broadcast(node))
        self.assertIn("is too slow; events dropped so far: 44", self.command(node, "status", "--format", "text"))
        go_on.touch()
        self.until(lambda: self.seen.read_text().count("message") == 2 * 257)
        rest = [line for line in self.seen.read_text().splitlines() if not line.endswith("message 0")]
        self.assertEqual(sorted(rest), ["aware lagged 44", "some left 0", "some up 44"])

    def test_a_leave_waits_for_running_programs_as_long_as_their_timeout_allows(self):
        program = self.script(f"echo started >> {self.seen}; sleep 7; echo finished | tee -a {self.seen}")
        asker = self.start(0)
        answering = self.start(1, "--on-query", f"work={program}")
        handling = self.start(2, "--on-event", f"self-left={program}")
        self.until(lambda: len(asker.alive()) == 3)
        words = [PROGRAM, "query", "work", "", "--timeout", "30", "--name", "n1", "--api", f"127.0.0.1:{asker.api}"]
        with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as query:
            self.until(lambda: "started" in self.seen.read_text())
            for node in (answering, handling):
                node.process.send_signal(signal.SIGTERM)
            self.assertIn("n1: finished", query.communicate(timeout=PATIENCE)[0])
        self.assertEqual([node.process.wait(timeout=PATIENCE) for node in (answering, handling)], [0, 0])
        self.assertEqual(self.seen.read_text().count("finished"), 2)

    def test_a_node_that_stops_hands_over_membership_changes_before_messages(self):
        program = self.script(f"echo $PEERKIT_EVENT >> {self.seen}; sleep 1")
        node = self.start(0, "--on-event", f"message,self-left={program}", "--event-timeout", "3")
        for _ in range(90):
            self.until(lambda: self.broadcast(node))
        node.process.send_signal(signal.SIGTERM)
        node.process.wait(timeout=PATIENCE)
        self.assertIn("self-left", self.seen.read_text())
        self.assertIn("the node has stopped before", node.log.read_text())

    def test_a_second_signal_ends_the_wait_for_programs(self):
        program = self.script(f"echo started >> {self.seen}; exec sleep 600")
        node = self.start(0, "--on-event", f"self-left={program}", "--event-timeout", "600")
        node.process.send_signal(signal.SIGTERM)
        self.until(lambda: "started" in self.seen.read_text())
        node.process.send_signal(signal.SIGTERM)
        node.process.wait(timeout=PATIENCE)

    def test_a_program_may_print_any_amount_and_its_background_job_may_print_later(self):
        job = f"(sleep 1; echo progress; echo progress >&2; echo job >> {self.seen})"
        program = self.script(f"head -c 40000000 /dev/zero && echo handler >> {self.seen}; {job} &")
        node = self.start(0, "--on-event", f"message={program}")
        self.command(node, "event", "deploy", "")
        self.until(lambda: self.seen.read_text() == "handler\njob\n")

    def test_a_background_job_does_not_keep_the_node_from_stopping(self):
        program = self.script(f"(while [ -e {self.seen} ]; do sleep 0.2; done) & echo started >> {self.seen}")
        node = self.start(0, "--on-event", f"message={program}", "--on-query", f"work={program}")
        self.command(node, "event", "deploy", "")
        self.command(node, "query", "work", "")
        self.until(lambda: self.seen.read_text().count("started") == 2)
        node.process.send_signal(signal.SIGTERM)
        self.assertEqual(node.process.wait(timeout=PATIENCE), 0)

    def test_a_program_that_hangs_is_killed_and_the_next_event_comes(self):
        program = self.script(f"trap '' TERM; cat >> {self.seen}; while [ -e {self.seen} ]; do sleep 1; done")
        node = self.start(0, "--on-event", f"entry-changed={program}", "--event-timeout", "1")
        other = self.start(1)
        self.until(lambda: len(node.alive()) == 2)
        self.put_entries(other, 2, b"x")
        self.until(lambda: len(self.events()) == 2)
        line = "timed out and was killed after 1 s"
        self.until(lambda: line in node.log.read_text(), "the line is logged")

    def test_what_a_failing_program_wrote_on_standard_error_is_in_the_log(self):
        program = self.script("echo no mail server >&2; exit 3")
        node = self.start(0, "--on-event", program)
        self.until(lambda: f'{program} exited with status 3: "no mail server"' in node.log.read_text())

    def test_the_last_events_are_handled_when_the_node_leaves(self):
        node = self.start(0, "--on-event", f"self-left={self.script(f'sleep 0.2; cat >> {self.seen}')}")
        node.process.send_signal(signal.SIGTERM)
        self.assertEqual(node.process.wait(timeout=PATIENCE), 0)
        self.assertEqual([e["event"] for e in self.events()], ["self-left"])

    def command(self, node, *words):
        """What a command prints that asks a node."""
        command = [PROGRAM, *words, "--api", f"127.0.0.1:{node.api}"]
        return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False).stdout

    def test_a_message_to_all_runs_the_programs_of_each_member_and_of_the_node_that_sends_it(self):
        program = self.script(f'cat >> {self.seen}; echo "$PEERKIT_TOPIC $PEERKIT_NAME" > {self.seen}.env')
        node = self.start(0, "--on-event", f"message={program}")
        other = self.start(1)
        self.until(lambda: len(node.alive()) == 2 == len(other.alive()))
        self.command(node, "event", "deploy", "v1" * 1000)
        self.until(lambda: len(self.events()) == 1, "the node runs it for its own message")
        self.assertEqual([self.events()[0][key] for key in ("from", "payload")], ["n0", "v1" * 1000])
        self.until(lambda: "deploy from n0" in node.log.read_text(), "the line is logged")
        self.seen.write_text("")
        self.command(other, "event", "deploy", "v2")
        self.until(lambda: len(self.events()) == 1)
        event = self.events()[0]
        self.assertEqual([event[key] for key in ("event", "topic", "from", "payload")], ["message", "deploy", "n1", "v2"])
        variables = pathlib.Path(f"{self.seen}.env")
        self.until(lambda: variables.exists() and variables.read_text() == "deploy n1\n")

    def test_a_program_gets_a_message_whose_json_is_larger_than_a_pipe(self):
        node = self.start(0, "--on-event", f"message={self.script(f'cat >> {self.seen}')}")
        payload = '"' * 56000
        self.command(node, "event", "quotes", payload)
        self.until(lambda: len(self.events()) == 1, "the program has run")
        self.assertEqual(self.events()[0]["payload"], payload)

    def test_what_a_program_writes_answers_the_queries_of_each_member_and_of_its_own_node(self):
        program = self.script('read question; [ "$question" = fail ] && exit 1; echo "$question for $PEERKIT_NAME"')
        node = self.start(0, "--on-query", f"load={program}")
        other = self.start(1)
        self.until(lambda: len(node.alive()) == 2 == len(other.alive()))
        for asking, name, who in ((other, "n1", "1 of 1"), (node, "n0", "this node and 0 of 1")):
            printed = self.command(asking, "query", "load", "now")
            self.assertIn(f"n0: now for {name} \n", printed)
            self.assertTrue(printed.endswith(f"\n{who} other members responded\n"), printed)
        self.assertIn("\n0 of 1 other members responded", self.command(other, "query", "load", "fail"))
        self.assertIn("\n0 of 1 other members responded", self.command(other, "query", "unknown", ""))
        self.until(lambda: f"--on-query: {program} exited with status 1" in node.log.read_text(), "the line is logged")

    def test_an_interpreter_without_a_script_is_refused_wherever_it_is_configured(self):
        config, link = self.scratch / "node.conf", self.scratch / "link"
        config.write_text("on-query = load=env sh -e\n")
        link.symlink_to("/bin/sh")
        (self.scratch / "shims").mkdir()
        shim = self.script('exec /usr/bin/python3 "$@"').rename(self.scratch / "shims/python")
        for variables, flags in (
            ([], ["--on-event", "message=/bin/sh"]),
            ([], ["--on-event", link]),
            ([], ["--on-event", shim]),
            ([], ["--on-query", "load=sh -s"]),
            ([], ["--config", config]),
            (["PEERKIT_ON_EVENT=up=sh"], []),
        ):
            with self.subTest(variables + flags):
                command = ["env", *variables, PROGRAM, "--check", "--open-network", *flags]
                result = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
                self.assertEqual(result.returncode, 2)
                self.assertIn("would execute its standard input", result.stderr)

    def test_a_reload_refuses_a_shell_that_has_lost_its_script(self):
        config = self.scratch / "node.conf"
        config.write_text(f"on-query = load=sh -e {self.script('echo idle')}\n")
        self.start(0, "--config", config)
        config.write_text("on-query = load=sh -e\n")
        self.assertIn("would execute its standard input", self.call("reload").stderr)
        self.assertIn("n0: idle", self.call("query", "load").stdout)

    def test_a_script_may_be_named_like_an_interpreter(self):
        self.start(0, "--on-query", f"load={self.script('echo idle').rename(self.scratch / 'node1')}")
        self.assertIn("n0: idle", self.call("query", "load").stdout)

    def test_a_reload_refuses_a_second_handler_for_a_topic(self):
        config = self.scratch / "node.conf"
        config.write_text("on-query = load=echo first\n")
        self.start(0, "--config", config)
        config.write_text("on-query = load=echo first\non-query = load=echo second\n")
        self.assertIn("already has a handler", self.call("reload").stderr)
        self.assertIn("n0: first", self.call("query", "load").stdout)

    def test_a_wrong_program_or_event_is_refused_with_what_is_accepted(self):
        for text, phrase in (
            ("/no/such/program", "cannot run '/no/such/program': No such file or directory"),
            ("up=peerkit-no-such-program", "cannot run 'peerkit-no-such-program'"),
            (f"{self.scratch}", f"cannot run '{self.scratch}': Is a directory"),
            ("member_gone=cat", "'member_gone' is not an event kind; expected one of message, up, "),
            ("=cat", "missing event kind before the '='"),
            ("up=", "missing program name"),
            ('cat "a', "unterminated quote"),
        ):
            with self.subTest(text):
                command = [PROGRAM, "--check", "--open-network", "--on-event", text]
                ended = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
                self.assertEqual(ended.returncode, 2)
                self.assertIn(f"--on-event '{text}': ", ended.stderr)
                self.assertIn(phrase, ended.stderr)


if __name__ == "__main__":
    main()
