#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The page of a node in a real browser, in each of its states: with real nodes, and with scripted API answers.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it, and chromedriver; exits with 77 without them. With
PEERKIT_FULL=1 it fetches axe-core with npm into PEERKIT_BUILD_DIR and checks accessibility."""
import functools
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import tarfile
import unittest
import urllib.request

from harness import skipping
from harness.browser import DRIVER, Browser
from harness.node_case import NodeCase
from harness.scripted_api import ScriptedApi, member, sample, service
from replaced_nodes import INSIDE, PROGRAM, Node, main

TAB, ENTER, ESCAPE, END, DOWN = "\ue004", "\ue007", "\ue00c", "\ue010", "\ue015"
FULL = os.environ.get("PEERKIT_FULL") == "1"
AXE_VERSION = "4.14.1"
AXE = pathlib.Path(os.environ.get("PEERKIT_BUILD_DIR", "build")).resolve() / f"axe-core-{AXE_VERSION}.tgz"
WIDE, PHONE = (1440, 1160), (390, 800)


@functools.cache
def the_browser():
    """All tests share one browser, because starting it takes longer than most of them."""
    browser = Browser(*WIDE)
    unittest.addModuleCleanup(browser.close)
    return browser


class PageCase(NodeCase):
    def setUp(self):
        super().setUp()
        self.browser = the_browser()

    def tearDown(self):
        self.assertEqual(self.browser.script_errors(), [])

    def restore_window_later(self):
        self.addCleanup(self.browser.resize, *WIDE)
        self.addCleanup(self.browser.prefer_dark, False)

    def explain(self):
        return self.browser.execute("return document.body.innerText")

    def shown(self, selector):
        """The texts of the visible elements."""
        script = "return [...document.querySelectorAll(arguments[0])].filter(e => e.checkVisibility())"
        return self.browser.execute(script + ".map(e => (e.innerText ?? e.textContent).replace(/\\s+/g, ' '))", selector)

    def sees(self, selector, *patterns):
        """Waits until the visible elements match the patterns, one by one."""

        def matches():
            texts = self.shown(selector)
            return len(texts) == len(patterns) and all(re.fullmatch(p, t.strip()) for p, t in zip(patterns, texts, strict=True))

        self.until(matches, f"{selector} shows {patterns}")

    def says(self, pattern):
        self.sees("#sentence", pattern)

    def click(self, selector):
        self.browser.execute("document.querySelector(arguments[0]).click()", selector)

    def is_coloured(self):
        """Whether the states in the table have another colour than the remarks beside them."""
        colour = "getComputedStyle(document.querySelector('#members {}')).color"
        return self.browser.execute(f"return {colour.format('.state')} !== {colour.format('small')}")


class RealNodes(PageCase):
    def add(self, name, *flags):
        # An identity of its own, so that a node that starts again is the same member.
        own = ["--network", "shop", "--identity-file", self.scratch / f"{name}.key"]
        return self.start(len(self.nodes), *own, *flags, name=name)

    def look_at(self, node, host="127.0.0.1"):
        self.browser.open(f"http://{host}:{node.api}/")

    def test_a_death_and_a_return_appear_without_a_reload(self):
        first, _, last = [self.add(name) for name in ("api1", "db1", "db2")]
        self.look_at(first)
        self.says(r"All is well: 3 members are alive\.")
        last.kill()
        self.says(r"db2 has been dead for \d+ s\.")
        self.sees("#members tr", r"db2 dead \d+ s peerkit-node \d.*", "api1 this node alive .*", "db1 alive .*")
        self.until(lambda: any(" dead db2 " in line for line in self.shown("#log li")), "the event is listed")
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
        first, second = Node(self.scratch, 0, "api1"), Node(self.scratch, 1)
        first.command[first.command.index("--peers") :] = ["--network", "shop"]
        first.start()
        self.addCleanup(first.kill)
        self.until(first.alive, "the first node runs")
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
        self.says(r"sql on db1 has been critical for \d+ s\.")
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

        def enter(text):
            for key in text + ENTER:
                self.browser.press(key)

        self.look_at(node)
        self.says(r"This node requires its API token\.")
        enter("wrong")
        self.says(r"The node does not accept this token\.")
        enter("the-first-token-1")
        self.sees("#login, #members .state", "alive")
        self.start(1, name="db1")
        self.until(lambda: any(" up db1" in line for line in self.shown("#log li")), "the event stream works")
        urls = self.browser.execute("return [location.href, ...performance.getEntries().map(e => e.name)]")
        self.assertNotIn("token", " ".join(urls))
        self.look_at(node)
        self.sees("#members .state", "alive", "alive")
        token.write_text("the-second-token-2\n")
        node.process.send_signal(signal.SIGHUP)
        self.says(r"The node does not accept this token\.")
        self.sees("#members .state")
        enter("the-second-token-2")
        self.sees("#members .state", "alive", "alive")


def cluster(size, **changes):
    """`changes` has the fields that differ, by the name of the member."""
    return [m | changes.get(m["name"], {}) for m in map(member, range(1, size + 1))]


def troubled():
    return cluster(
        20,
        lab03={"state": "left"},
        lab04={"services": [service("web", 8080, "critical", "status 500", 130), service("logs", 514, "unknown")]},
        lab05={"services": [service("web", 8080, "warning", "slow")]},
        lab07={"state": "dead", "in_state_s": 190},
        lab09={"state": "suspect", "in_state_s": 1},
    )


def rebalancing_maps(incoming):
    flags = {"name": "flags", "kind": "replicated", "keys": 1200, "bytes": 80 << 20, "max_bytes": 512 << 20, "holders": 2,
             "nodes": [member(1)["id"], member(2)["id"]], "lag": 7, "ready": True}
    replication = {"replicas": 2, "incoming": incoming, "absent": [member(7)["id"]]}
    carts = {"name": "carts", "kind": "partitioned", "bytes": 487 << 20, "lag": incoming, "stop_risk": "a risk"}
    return [flags, flags | carts | {"replication": replication}]


def split(size):
    return [m | {"state": "dead", "in_state_s": 130} if m["labels"]["zone"] == "c" else m for m in cluster(size)]


class ScriptedAnswers(PageCase):
    api = None

    def setUp(self):
        super().setUp()
        if self.api is None:
            node = self.start(0)
            with urllib.request.urlopen(f"http://127.0.0.1:{node.api}/", timeout=60) as page:
                type(self).api = ScriptedApi(page.read(), page.headers["Content-Security-Policy"])
            self.addClassCleanup(self.api.close)

    def show(self, members, samples=(), statuses=(), **health):
        self.api.reset(members, **health)
        self.api.samples, self.api.statuses = list(samples), dict(statuses)
        self.browser.open(self.api.url)

    def change(self, members, **health):
        """Changes the answers under an open page."""
        self.api.members, self.api.health = members, health
        self.api.event("updated", "lab01", changes=[])

    def test_problems_come_first_in_the_sentence_and_in_the_table(self):
        self.show(troubled())
        self.says(r"lab07 has been dead for 3 min; web on lab04 has been critical for 2 min\.")
        self.sees("#details li", "web on lab04: status 500")
        self.sees(
            "#members tr:is(:nth-child(-n+5), :last-child)",
            "lab07 dead 3 min web:8080 critical shop 2.4.1 .*",
            "lab09 suspect .*",
            "lab04 alive 2 h web:8080 critical: status 500 logs:514 no check shop 2.4.1 .*",
            "lab05 alive 2 h web:8080 warning: slow .*",
            "lab01 this node alive 2 h web:8080 passing .*",
            "lab03 left 2 h shop .*",
        )
        self.sees("#services button", "web 17 of 19 usable", "logs 1 of 1 usable")
        self.click("[data-service=logs]")
        self.sees("#members button", "lab04")
        self.click("[data-state=dead]")
        self.sees("#members button, #no-match", r"No member matches\.")

    def test_the_sentence_names_each_kind_of_problem(self):
        dead, slow = {"state": "dead", "in_state_s": 130}, {"services": [service("db", 1, "warning")]}
        planned = {"services": [service("db", 1, "critical", "maintenance: new disk")]}
        self.show(cluster(3))
        self.says(r"All is well: 3 members are alive and no service is critical\.")
        for members, health, sentence in (
            (cluster(3, lab02={"state": "suspect", "in_state_s": 70}), {}, "lab02 has been suspect for 1 min"),
            (cluster(3, lab02=slow), {}, "db on lab02 has been in a warning state for 10 min"),
            (cluster(3, lab02=planned), {}, "db on lab02 has been in maintenance for 10 min"),
            (cluster(4, lab02={"state": "dead"}, lab03=dead), {}, "lab03 and lab02 have been dead for 2 min to 2 h"),
            (cluster(3, lab02=dead, lab03=dead), {}, "lab01 has reached no other member for 2 min"),
            (cluster(3), {"troubles": ["192.0.2.9:9000 uses another network key"]}, "lab01 reports 1 problem"),
            (cluster(3), {"status": "leaving"}, "lab01 is leaving the cluster"),
        ):
            self.change(members, **health)
            self.says(sentence + r"\.")

    def test_a_node_that_is_alone_says_why(self):
        self.show(cluster(1), alone=["mdns returned no candidates", "192.0.2.9:9000 from static: no answer"])
        self.says(r"lab01 is alone\.")
        self.sees("#details li", "mdns returned no candidates", "192.0.2.9:9000 from static: no answer")
        self.change(cluster(1), alone=[])
        self.says(r"lab01 is running and is the only member\.")
        self.sees("#details li", r"It has no discovery source, so it waits to be contacted\.")

    def test_the_page_works_without_the_list_of_services(self):
        self.show(troubled(), statuses={"services": 404})
        self.says(r"lab07 has been dead for 3 min; web on lab04 has been critical for 2 min\.")

    def test_one_change_among_300_members_fetches_only_that_change(self):
        self.show(cluster(300))
        self.says("All is well: 300 .*")
        before = self.api.bytes_sent
        self.change(cluster(300, lab07={"state": "dead", "in_state_s": 190}))
        self.says(r"lab07 has been dead for 3 min\.")
        self.change(cluster(299))
        self.says("All is well: 299 .*")
        self.click("#members button")
        self.until(lambda: "Probed by" in self.shown("#facts dt"), "the details name the probing member")
        self.assertLess(self.api.bytes_sent - before, before / 8)

    def test_maps_are_listed_with_their_replicas_fill_level_and_progress(self):
        self.show(troubled(), maps=rebalancing_maps(400), safe_to_stop=False)
        self.sees("#maps tr", "flags replicated 2 replicas per key 1,200 15% full 80 MiB of 512 MiB lab01 and lab02 7 writes behind",
                  "carts partitioned .* 95% full .* absent: lab07 rebalancing partitions: 400 to receive Not safe to stop: a risk")
        self.sees("#stop", "lab01 is not safe to stop")
        self.api.health["maps"] = rebalancing_maps(100)
        self.until(lambda: self.browser.execute("return [...document.querySelectorAll('.bar div')].at(-1).style.width") == "75%")

    def test_topics_are_listed_with_their_rates_and_gaps(self):
        self.show(troubled())
        self.sees("#topics tr", "Total .*", r"orders/\* 2 (9\d|10\d)/s 0/s 2 KiB 12 lost")

    def test_the_headline_names_a_map_whose_disk_fails(self):
        self.show(cluster(3), maps=[rebalancing_maps(0)[0] | {"trouble": "the disk is full"}])
        self.says(r"Calls to flags may fail\.")

    def test_the_page_shows_no_figures_if_only_a_proxy_answers(self):
        self.show(troubled(), statuses=dict.fromkeys(["health", "changes", "probes", "history", "events"], 503))
        self.says(r"No connection to the node\.")
        self.sees("#cluster")

    def test_a_repeated_old_event_does_not_change_the_state_of_a_member(self):
        self.show(cluster(3))
        self.says("All is well: 3 .*")
        self.api.event("dead", "lab02", id=member(2)["id"], member=member(2, state="dead"))
        self.sees("#log li", ".* dead lab02")
        self.sees("#members .state", "alive", "alive", "alive")

    def test_the_ring_is_grouped_by_a_label_from_30_members_on(self):
        self.show(cluster(29))
        self.sees("#ring text", *(f"lab{n:02}" for n in range(1, 30)))
        self.change(cluster(30))
        self.sees("#ring .strong", "zone=a", "zone=b", "zone=c")
        self.browser.execute("document.getElementById('group').focus()")
        self.browser.press(DOWN)
        self.sees("#ring .strong", *(f"rack=r{n}" for n in range(5)))

    def test_a_split_of_300_members_names_the_zone_that_is_dead(self):
        self.show(split(300))
        self.says(r"lab02, lab05, lab08 and 97 more members have been dead for 2 min\.")
        self.sees("#details li", "All members with zone=c are dead.*")
        self.sees("#ring text", "zone=a", "100 of 100", "zone=b", "100 of 100", "zone=c", "0 of 100", "200 of 300", "alive")

    def lines(self, shade):
        """The points of each connected part of a line in the charts."""
        script = f"return document.querySelector('.line.{shade}')?.getAttribute('d')"
        self.until(lambda: self.browser.execute(script), "the chart is drawn")
        path = self.browser.execute(script)
        return [[tuple(map(float, p.split())) for p in re.findall(r"[\d.]+ [\d.]+", run)] for run in path.split("M")[1:]]

    def test_a_sample_that_comes_before_the_history_makes_no_false_point(self):
        self.api.reset(cluster(3))
        self.api.samples = [sample(n, 3) for n in range(61)]
        self.api.history_may_answer.clear()
        self.api.send("sample", self.api.samples[-1])
        self.api.event("up", "lab02")
        self.browser.open(self.api.url)
        self.sees("#log li", ".* up lab02")  # so the sample has arrived as well
        self.api.history_may_answer.set()
        self.sees(".legend b", "3", "0", "0", "1 kB/s", "800 B/s", "400 \u00b5s")
        for shade, count in (("alive", 61), ("sent", 60)):
            [points] = self.lines(shade)
            self.assertEqual((len(points), len({y for _, y in points})), (count, 1))
            self.assertEqual(points, sorted(points))
        self.sees(".chart:first-child .time", *[r"\d\d:\d\d"] * 5)

    def test_a_chart_has_a_gap_where_the_node_took_no_samples(self):
        self.show(cluster(3), samples=[sample(n, 3) for n in (*range(10), *range(30, 40))])
        self.sees("#h-charts", "The last 3 min")
        self.until(lambda: [len(run) for run in self.lines("alive")] == [10, 10], "the line has two parts")

    def test_events_leave_out_routine_and_fold_repetitions(self):
        self.show(cluster(9))
        for number in range(2, 10):
            self.api.event("up", f"lab{number:02}")
        for _ in range(3):
            for kind in ("discovery-started", "discovery-found", "peer-found", "peer-named"):
                self.api.event(kind, "lab01")
            self.api.event("discovery-failed", "lab01", error="dns: no such name")
            self.api.event("entry-changed", "lab02", "peerkit/health/web", key="peerkit/health/web")
        self.api.event("entry-changed", "lab02", "colour", key="colour")
        self.api.event("updated", "lab02", changes=["web on lab02 is critical, was passing: status 500"])
        self.api.event("updated", "lab03", changes=["label zone is b"])
        lines = (
            ".* updated lab03: label zone is b",
            ".* updated web on lab02 is critical, was passing: status 500",
            ".* entry-changed lab02 colour",
            r".* discovery-failed no such name \(3 times since .*\)",
            ".* up lab02, lab03, lab04 and 5 more members",
        )
        self.sees("#log li", *lines)
        self.browser.execute("follow()")  # the node sends all events again to a new stream
        self.api.event("left", "lab09", "(left gracefully)")
        self.sees("#log li", r".* left lab09 \(left gracefully\)", *lines)

    def test_the_text_of_members_stays_text(self):
        text = "<img id=injected>"
        fields = {"name": text, "version": text, "labels": {text: text}, "services": [service(text, 1, "critical", text)]}
        self.show(cluster(1, lab01=fields), name=text, network="it's; ls", troubles=[text])
        self.api.event("updated", text, changes=[text])
        self.sees("#log span, #members button", text, f"{text}: {text}")
        self.click("#members button")
        self.sees("#who", text)
        self.says(f"{text} on {text} has been critical .*")
        self.assertIsNone(self.browser.execute("return document.getElementById('injected')"))
        self.assertIn("it's; ls", shlex.split(self.shown("#command")[0]))

    def test_the_keyboard_finds_a_member_and_opens_and_closes_its_details(self):
        self.show(cluster(9))
        self.says("All is well.*")
        for key in "/=c":
            self.browser.press(key)
        self.sees("#members button", "lab02", "lab05", "lab08")
        for key in (DOWN, DOWN, ENTER):
            self.browser.press(key)
        self.sees("#who, #why", "lab05", "the explanation")
        self.until(lambda: "Probed by" in self.shown("#facts dt"), "the details name the probing member")
        for key in (END, TAB):
            self.browser.press(key)
        self.sees("#who, #close:focus", "lab08", ".")
        self.browser.press(ESCAPE)
        self.sees("#who, button:focus", "lab08")

    def test_the_page_fits_a_phone(self):
        self.restore_window_later()
        self.browser.resize(*PHONE)
        self.show(troubled(), maps=rebalancing_maps(400))
        self.sees("#table th", "Name", "State", "Services")
        overflow = "[document.documentElement, document.getElementById('table')].map(e => e.scrollWidth - e.clientWidth)"
        self.assertEqual(self.browser.execute("return " + overflow), [0, 0])

    def assert_accessible(self, axe, state):
        self.browser.execute(axe)
        script = "return axe.run().then(r => r.violations.flatMap(v => v.nodes.map(n => `${v.id}: ${n.html}`)))"
        for dark in (False, True):
            self.browser.prefer_dark(dark)
            with self.subTest(state=state, dark=dark):
                self.assertEqual(self.browser.execute(script), [])

    if FULL:

        def test_axe_finds_no_violation_in_light_and_dark(self):
            if not AXE.exists():
                self.skipTest(f"npm could not fetch {AXE}")
            self.restore_window_later()
            with tarfile.open(AXE) as package:
                axe = package.extractfile("package/axe.min.js").read().decode()
            refused = {"name": "db9", "sources": "static", "addresses": ["192.0.2.99:9000"], "last": "refused", "why": "timed out"}
            for state, size, members in (
                ("lone", WIDE, cluster(1)),
                ("well", WIDE, cluster(30)),
                ("suspect", WIDE, cluster(3, lab02={"state": "suspect"})),
                ("phone", PHONE, troubled()),
                ("troubled", WIDE, troubled()),
            ):
                self.browser.resize(*size)
                self.show(members, samples=[sample(n, 18, 1) for n in range(60)], candidates=[refused], maps=rebalancing_maps(400))
                for kind in ("up", "suspected", "dead", "left"):
                    self.api.event(kind, "lab02")
                self.sees("#log b, #h-charts", "The last .*", "left", "dead", "suspected", "up")
                self.assert_accessible(axe, state)
            self.click("#members button")
            self.sees("#why", "the explanation")
            self.assert_accessible(axe, "details")
            self.click("#close")
            self.api.statuses = {"probes": 502}
            self.sees("#members tr:first-child .state", "was dead")
            self.assert_accessible(axe, "lost")


def fetch_axe():
    if shutil.which("npm") and not AXE.exists():
        AXE.parent.mkdir(parents=True, exist_ok=True)
        command = ["npm", "pack", "--silent", "--fetch-retries=0", f"axe-core@{AXE_VERSION}"]
        subprocess.run(command, cwd=AXE.parent, check=False, timeout=300)


if __name__ == "__main__":
    if DRIVER is None:
        skipping.skip("there is no chromedriver (Debian: chromium-driver)")
    if FULL and INSIDE not in os.environ:  # the tests themselves run without a network
        fetch_axe()
    main()
