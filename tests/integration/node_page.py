#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The dashboard in a real browser, with real nodes on loopback.
"""Needs chromedriver, and peerkit-node in PEERKIT_EXAMPLES_DIR; exits with 77 without them."""
import functools
import os
import shlex
import signal
import subprocess
import urllib.error
import urllib.request

from harness.page_case import ENTER, PageCase, main
from replaced_nodes import BASE, PROGRAM, Node


class RealNodes(PageCase):
    def add(self, name, *flags):
        # An identity of its own, so that a node that starts again is the same member.
        own = ["--network", "shop", "--identity-file", self.scratch / f"{name}.key"]
        return self.start(len(self.nodes), *own, *flags, name=name)

    def add_without_seeds(self, name, *flags):
        """Unlike the other nodes, it never reports a seed that is not running."""
        node = Node(self.scratch, len(self.nodes), name)
        node.command[node.command.index("--peers") :] = ["--network", "shop", *flags]
        return self.launch(node)

    def look_at(self, node, host="127.0.0.1"):
        self.browser.open(f"http://{host}:{node.api}/")

    def test_a_death_and_a_return_appear_without_a_reload(self):
        first, _, last = [self.add(name) for name in ("api1", "db1", "db2")]
        self.look_at(first)
        self.says(r"All is well: 3 members are alive\.")
        last.kill()
        self.says(r"db2 has been dead for \d+ s\.")
        self.sees("#members tr", r"db2 dead \d+ s peerkit-node \d.*", "api1 this node alive .*", "db1 alive .*")
        self.lists("#log li", " dead db2 ")
        self.click("#members button")
        self.sees("#why", r"db2 \(.*")
        last.start()
        self.says("All is well: 3 .*")
        self.sees("#who-state", "alive")

    def test_a_node_becomes_safe_to_stop_once_another_has_its_map(self):
        self.look_at(self.add("db1", "--map", "flags", "--store", "memory"))
        self.call("set", "flags", "theme", "dark")
        self.sees("#stop", "db1 is not safe to stop")
        self.add("db2", "--map", "flags", "--store", "memory")
        self.sees("#stop", "db1 is safe to stop")
        self.sees("#maps tr", "flags .* db1 and db2 up to date")
        self.assertEqual([line for line in self.shown("#log li") if "peerkit/" in line], [])

    def test_the_page_marks_its_figures_as_old_while_its_node_hangs_or_is_down(self):
        node = self.add("api1")
        self.look_at(node)
        self.sees("#members .state", "alive")
        stop, resume = (functools.partial(node.process.send_signal, s) for s in (signal.SIGSTOP, signal.SIGCONT))
        for fail, recover in ((stop, resume), (node.kill, node.start)):
            fail()
            self.says(r"No connection to api1 for \d+ s\.")
            self.sees("#details li", r"Everything below is from .*\d\d:\d\d:\d\d .*")
            self.sees("#link, #members .state", "not connected", "was alive")
            self.assertFalse(self.is_coloured())
            self.assertIn("No connection", self.browser.execute("return document.title"))
            recover()
            self.sees("#link, #members .state", "live", "alive")
            self.assertTrue(self.is_coloured())

    def test_a_lone_node_shows_a_command_that_starts_a_second_member(self):
        first, second = self.add_without_seeds("api1"), Node(self.scratch, 1)
        self.look_at(first)
        self.says(r"api1 is running and is the only member\.")
        words = shlex.split(self.shown("#command")[0])
        second.command = [{"peerkit-node": PROGRAM, "KEY_FILE": self.scratch / "net.psk"}.get(w, w) for w in words]
        second.start()
        self.addCleanup(second.kill)
        self.says("All is well: 2 .*")
        self.sees("#command")

    def test_a_node_with_a_wrong_key_says_that_it_cannot_join_and_why(self):
        self.add("api1")
        (self.scratch / "net.psk").write_text(os.urandom(32).hex())
        self.look_at(self.add("db1"))
        self.says(r"db1 has been unable to join for \d+ s\.")
        self.until(lambda: "--network-key-file" in self.shown("#details")[0], "the page names the flag")
        self.sees("#command")

    def test_a_service_that_fails_its_check_is_named_with_the_reason(self):
        first = self.add("api1")
        self.add("db1", "--service", "sql=5432", "--check-service", f"sql=http://127.0.0.1:{first.api}/missing",
                 "--check-failures", "1")  # fmt: skip
        self.look_at(first)
        self.says(r"sql on db1 has been critical for (at least )?\d+ s\.")
        self.sees("#members .service", "sql:5432 critical: .*404.*")

    def test_a_reader_that_may_not_see_messages_sees_the_members_and_what_is_hidden(self):
        node = self.add("api1")
        self.look_at(node)
        self.sees("#members .state, #hidden", "alive")
        self.look_at(self.add("api2", "--api-proxies", "127.0.0.1"), "node.test")
        self.sees("#members .state, #hidden", "alive", "alive", ".*--api-read all.*")

    def test_the_page_asks_for_the_token_and_never_puts_it_in_a_url(self):
        token = self.scratch / "token"
        token.write_text("the-first-token-1\n")
        token.chmod(0o600)
        node = Node(self.scratch, 0, "api1")
        node.command += ["--api-token-file", token]
        node.start()
        self.addCleanup(node.kill)
        self.until(node.listens)
        self.addCleanup(self.browser.execute, "sessionStorage.clear()")

        self.look_at(node)
        self.says(r"This node requires its API token\.")
        self.type("wrong" + ENTER)
        self.says(r"The node does not accept this token\.")
        self.type("the-first-token-1" + ENTER)
        self.sees("#login, #members .state", "alive")
        self.start(1, name="db1")
        self.lists("#log li", " up db1")
        urls = self.browser.execute("return [location.href, ...performance.getEntries().map(e => e.name)]")
        self.assertNotIn("token", " ".join(urls))
        self.look_at(node)
        self.sees("#members .state", "alive", "alive")
        token.write_text("the-second-token-2\n")
        node.process.send_signal(signal.SIGHUP)
        self.says(r"The node does not accept this token\.")
        self.sees("#members .state")
        self.type("the-second-token-2" + ENTER)
        self.sees("#members .state", "alive", "alive")

    def test_a_member_that_restarts_with_a_new_identity_is_no_problem(self):
        first = self.add_without_seeds("first", "--service", "api=80")
        second = self.start(1, "--network", "shop", "--service", "api=80", name="second")
        self.look_at(first)
        self.says("All is well: 2 .*")
        second.kill()
        self.says("second has been dead .*")
        second.start()
        self.says("All is well: 2 .*")
        self.sees("#members button, #services button", "api 2 of 2 usable", "first", "second")
        self.click("[data-state=replaced]")
        self.sees("#members tr", "second replaced .*")

    def test_more_tabs_than_the_browser_has_connections_all_stay_up_to_date(self):
        first = self.add_without_seeds("api1")
        self.addCleanup(self.browser.switch_to, self.browser.current_tab())
        tabs = []
        for _ in range(8):
            tabs.append(self.browser.new_tab())
            self.addCleanup(self.browser.close_tab, tabs[-1])
            self.look_at(first)
            self.sees("#link, #members .state", "live", "alive")
        self.add("db1")
        for tab in tabs:
            self.browser.switch_to(tab)
            self.says("All is well: 2 .*")
            self.lists("#log li", " up db1 ")

    def test_a_restarted_node_gives_lower_bounds_for_what_it_did_not_see_begin(self):
        first = self.add("api1")
        self.add("db1", "--service", "sql=5432")
        last = self.add("db2")
        self.look_at(first)
        self.says("All is well: 3 .*")
        self.assertEqual(self.call("maintenance", "on", "sql", node=1).returncode, 0)
        last.kill()
        self.says(r"db2 has been dead for \d+ s\.")
        self.until(lambda: "db2" in self.call("members", "--state", "dead", node=1).stdout, "db1 knows it too")
        self.assertNotIn("at least", self.call("status", "--format", "text").stdout.partition("sql")[0])
        first.kill()
        first.start()
        self.says(r"db2 has been dead for at least \d+ s\.")
        self.sees("#members td:nth-child(3)", r"at least \d+ s", r"\d+ s", r"at least \d+ s")
        self.click("#members button")
        self.lists("#facts dd", r"\d or earlier")
        self.sees("#why", "db2 .* has been dead for at least .*")
        status = self.call("status", "--format", "text").stdout
        self.assertRegex(status, r"db2 at \S+ has been dead for at least \d+ s")
        self.assertRegex(status, r"sql on db1 has been critical for at least \d+ s")
        self.assertRegex(self.call("services").stdout, r"critical +at least \d+ s")

    def test_messages_do_not_push_a_death_out_of_the_history(self):
        first, last = self.add("api1"), self.add("db1")
        self.until(lambda: len(first.alive()) == 2)
        last.kill()
        self.until(lambda: "db1" in self.call("members", "--state", "dead").stdout)

        def broadcasts():
            try:
                urllib.request.urlopen(f"http://127.0.0.1:{first.api}/events/deploy", b"v2", timeout=60).close()
            except urllib.error.HTTPError as refusal:  # the rate limit
                refusal.close()
                return False
            return True

        for _ in range(300):
            self.until(broadcasts)
        self.look_at(first)
        self.lists("#log li", "deploy from api1")
        self.type_into("#grep", "dead")
        self.lists("#log li", " dead db1 ")
        self.sees("#dropped", r"\d+ older events were dropped\.")

    def test_two_misconfigured_nodes_on_one_host_each_get_their_own_cause(self):
        self.look_at(self.add_without_seeds("seed"))
        other_key = self.scratch / "other.psk"
        subprocess.run([PROGRAM, "psk", other_key], check=True, capture_output=True)
        causes = []
        for number, network, cause in ((1, "shop", "key"), (2, "elsewhere", "name")):
            node = Node(self.scratch, number)
            node.command[node.command.index("--peers") + 1 :] = [f"127.0.0.1:{BASE}", "--network", network]
            if cause == "key":
                node.command[node.command.index("--network-key-file") + 1] = other_key
            self.launch(node)
            causes.append(f"127.0.0.1:{BASE + number} uses another network {cause};")
            self.lists("#details li", causes[-1])
            node.kill()  # its next attempt would hide a wrong cause
        self.lists("#details", ".*".join(causes))

    def test_a_node_whose_peers_have_all_left_says_so(self):
        first = self.add_without_seeds("api1")
        peers = [self.add(name) for name in ("db1", "db2")]
        self.look_at(first)
        self.says("All is well: 3 .*")
        for peer in peers:
            peer.process.terminate()
        self.says(r"api1 is alone because db1 and db2 have left\.")

    def test_a_replicated_map_names_its_dead_replica(self):
        first, _, last = [self.add(name, "--map", "flags", "--store", "memory") for name in ("db1", "db2", "db3")]
        self.look_at(first)
        self.sees("#maps tr", "flags .* db1, db2 and db3 up to date")
        last.kill()
        self.sees("#maps tr", "flags .* db1 and db2 absent: db3 1 of 3 replicas absent")
        last.start()
        self.sees("#maps tr", "flags .* db1, db2 and db3 up to date")


if __name__ == "__main__":
    main()
