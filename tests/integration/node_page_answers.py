#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What the dashboard says and how it responds to the user, in a real browser with scripted API answers.
"""Needs chromedriver, and peerkit-node in PEERKIT_EXAMPLES_DIR; exits with 77 without them."""
import re
import shlex

from harness.page_case import DOWN, END, ENTER, ESCAPE, TAB, ScriptedCase, cluster, main, rebalancing_maps, troubled
from harness.scripted_api import member, sample, service


def split(size):
    return [m | {"state": "dead", "in_state_s": 130} if m["labels"]["zone"] == "c" else m for m in cluster(size)]


class Answers(ScriptedCase):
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
        self.sees(
            "#maps tr",
            "flags replicated 2 replicas per key 1,200 15% full 80 MiB of 512 MiB lab01 and lab02 7 writes behind",
            "carts partitioned .* 95% full .* absent: lab07 rebalancing partitions: 400 to receive "
            "Not safe to stop: a risk",
        )
        self.sees("#stop", "lab01 is not safe to stop")
        self.api.health["maps"] = rebalancing_maps(100)
        progress = "return [...document.querySelectorAll('.bar div')].at(-1).style.width"
        self.until(lambda: self.browser.execute(progress) == "75%")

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
        self.until(lambda: sorted(self.shown("#ring text")) == [f"lab{n:02}" for n in range(1, 30)], "all are named")
        self.change(cluster(30))
        self.sees("#ring .strong", "zone=a", "zone=b", "zone=c")
        self.browser.execute("document.getElementById('group').focus()")
        self.browser.press(DOWN)
        self.sees("#ring .strong", *(f"rack=r{n}" for n in (0, 1, 2, 4, 3)))

    def test_a_split_of_300_members_names_the_zone_that_is_dead(self):
        self.show(split(300))
        self.says(r"lab02, lab05, lab08 and 97 more members have been dead for 2 min\.")
        self.sees("#details li", "All members with zone=c are dead.*")
        captions = ("zone=a", "100 of 100", "zone=b", "100 of 100", "zone=c", "0 of 100")
        self.sees("#ring text", *captions, "200 of 300", "alive")

    def lines(self, shade):
        """The points of each connected part of a line in the charts."""
        script = f"return document.querySelector('.line.{shade}')?.getAttribute('d')"
        self.until(lambda: self.browser.execute(script), "the chart is drawn")
        runs = self.browser.execute(script).split("M")[1:]
        return [[tuple(map(float, p.split())) for p in re.findall(r"[\d.]+ [\d.]+", run)] for run in runs]

    def test_samples_that_are_read_twice_make_no_false_point(self):
        self.show(cluster(3), samples=[sample(n, 3) for n in range(60)])
        self.sees("#h-charts", "The last 4 min")
        self.api.samples.append(sample(60, 3))
        self.sees("#h-charts", "The last 5 min")
        self.sees(".chart .legend b", "3", "0", "0", "1 kB/s", "800 B/s", "400 \u00b5s")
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
        self.api.event("left", "lab09", "(left gracefully)")
        self.sees("#log li", r".* left lab09 \(left gracefully\)", *lines)

    def test_the_text_of_members_stays_text(self):
        text = "<img id=injected>"
        fields = {"name": text, "version": text, "labels": {text: text}}
        fields["services"] = [service(text, 1, "critical", text)]
        self.show(cluster(1, lab01=fields), name=text, network="it's; ls", troubles=[text])
        self.api.event("updated", text, changes=[text])
        self.sees("#log div, #members button", text, f"{text}: {text}")
        self.click("#members button")
        self.sees("#who", text)
        self.says(f"{text} on {text} has been critical .*")
        self.assertIsNone(self.browser.execute("return document.getElementById('injected')"))
        self.assertIn("it's; ls", shlex.split(self.shown("#command")[0]))

    def test_the_keyboard_finds_a_member_and_opens_and_closes_its_details(self):
        self.show(cluster(9))
        self.says("All is well.*")
        self.type("/=c")
        self.sees("#members button", "lab02", "lab05", "lab08")
        self.type(DOWN + DOWN + ENTER)
        self.sees("#who, #why", "lab05", "the explanation")
        self.until(lambda: "Probed by" in self.shown("#facts dt"), "the details name the probing member")
        self.type(END + TAB)
        self.sees("#who, #close:focus", "lab08", ".")
        self.browser.press(ESCAPE)
        self.sees("#who, button:focus", "lab08")

    def test_a_replaced_member_is_no_problem_and_appears_only_on_request(self):
        former = member(2, id="f" * 64, state="dead", replaced_by=member(2)["id"])
        flags = rebalancing_maps(0)[0] | {"lag": 0, "absent": [former["id"]]}
        self.show([*cluster(2), former], maps=[flags])
        self.says(r"All is well: 2 members are alive and no service is critical\.")
        self.sees("#filters button", "2 alive", "0 suspect", "0 dead", "0 left", "1 replaced", "web 2 of 2 usable")
        self.sees("#members button, #ring text", "lab01", "lab02", "lab01", "lab02")
        self.sees("#maps tr", ".* lab01 and lab02 up to date")
        self.click("[data-state=replaced]")
        self.sees("#members tr", "lab02 replaced 2 h shop .*")
        self.click("#members button")
        self.lists("#facts", "Replaced by " + member(2)["id"][:16])

    def test_durations_that_the_node_does_not_know_are_lower_bounds(self):
        critical = {"services": [service("db", 1, "critical", since_s=130) | {"at_least": True}]}
        self.show(cluster(4, lab02={"state": "dead", "in_state_s": 190, "at_least": True}, lab03=critical))
        self.says(r"lab02 has been dead for at least 3 min; db on lab03 has been critical for at least 2 min\.")
        self.sees("#members td:nth-child(3)", "at least 3 min", "2 h", "2 h", "2 h")

    def test_a_node_whose_peers_have_left_is_not_said_to_be_unable_to_join(self):
        seed = {"name": "", "sources": "static", "addresses": [member(2)["endpoint"]], "last": "refused"}
        self.show(cluster(2, lab02={"state": "left"}), candidates=[seed], troubles=["a problem"])
        self.says(r"lab01 is alone because lab02 has left\.")
        self.sees("#details li", "a problem")

    def test_messages_do_not_push_a_death_out_of_the_log_and_dropped_events_are_counted(self):
        self.show(cluster(3))
        self.api.event("lagged", "", count=44)
        self.api.event("dead", "lab02")
        self.sees("#log li, #dropped", ".* dead lab02", r"44 older events were dropped\.")
        for number in range(1256):
            self.api.message(f"v{number}")
        self.sees("#log li:first-child, #log li:last-child", ".* v1255", ".* dead lab02")
        self.type_into("#grep", "nothing")
        self.sees("#quiet, #dropped", r"No event matches\.", r"1,044 older events were dropped\.")

    def test_new_events_wait_while_the_user_reads_older_ones(self):
        self.show(cluster(3))
        for number in range(256):
            self.api.message(f"v{number}")
        self.sees("#log li:first-child", ".* v255")
        self.browser.execute("document.getElementById('log').parentNode.scrollTop = 1000")
        top_line = """const top = document.getElementById('log').parentNode.getBoundingClientRect().top;
            return [...document.querySelectorAll('#log li')].find(e => e.getBoundingClientRect().top > top).innerText"""
        before = self.browser.execute(top_line)
        for number in range(300):
            self.api.message(f"later {number}")
        self.sees("#newer", ". 300 new events")
        self.assertEqual(self.browser.execute(top_line), before)
        self.click("#newer")
        self.sees("#newer, #log li:first-child", ".* later 299")

    def test_every_service_can_be_selected_and_stays_selected(self):
        members = [member(n, services=[service(f"svc{n:02}", 80)]) for n in range(1, 14)]
        self.show(members)
        self.lists("#services button", "svc08")
        self.click("[data-service=svc08]")
        self.change([*members[:12], member(13, services=[service("svc13", 80, "critical", "maintenance")])])
        self.lists("#services button", "svc13 0 of 1")
        self.sees("#members button, [aria-pressed=true]", "svc08 .*", "lab08")
        self.click("#more-services")
        self.sees("#services button", *["svc.*"] * 13)
        self.change(members[:7])
        self.sees("#no-match, [aria-pressed=true]", "svc08 0 of 0 usable", r"No member matches\.")

    def test_digits_in_the_filter_match_names_but_not_the_inside_of_ids_and_addresses(self):
        self.show(cluster(25, lab03={"endpoint": "172.17.0.3:9000"}))
        self.says("All is well.*")
        for words, name in (("17", "lab17"), (member(5)["id"][:6], "lab05"), ("172.17", "lab03")):
            self.type_into("#search", words)
            self.sees("#members button", name)

    def test_enter_opens_the_only_match(self):
        self.show(cluster(12))
        self.says("All is well.*")
        self.type("/lab1" + ENTER)
        self.sees("#who, #members button", "lab10", "lab11", "lab12")
        self.type("2" + ENTER)
        self.sees("#who", "lab12")

    def test_back_closes_the_panel_and_closing_it_leaves_no_history_entry(self):
        self.browser.open(self.api.url + "probes")
        self.show(cluster(3))
        self.says("All is well.*")
        for close in (self.browser.back, lambda: self.click("#close")):
            for row in (1, 2):
                self.click(f"#members tr:nth-child({row}) button")
                self.sees("#who", f"lab0{row}")
            close()
            self.sees("#who, #link", "live")
            self.until(lambda: self.browser.execute("return history.state === null"))
        self.browser.back()
        self.assertEqual(self.browser.execute("return location.pathname"), "/probes")

    def test_a_large_cluster_shows_more_rows_on_request(self):
        self.show(cluster(600))
        self.sees("#shown", "30 of 600")
        self.click("#more-members")
        self.sees("#shown", "500 of 600; filter to see the others")

    def test_discovery_errors_are_plain_sentences(self):
        refused = "net: the connection attempt failed: Connection refused (errno 111) (dial)"
        seed = {"name": "db9", "sources": "static+dns", "addresses": ["192.0.2.99:9000"], "last": "refused"}
        self.show(cluster(2), candidates=[seed | {"why": error} for error in (refused, "contact: does not answer")])
        self.api.event("join-failed", "lab01", error=refused)
        self.sees(
            "#found li",
            r"db9 failed The connection attempt failed: Connection refused\. 192.0.2.99:9000, found by static and dns",
            r"db9 failed It does not answer\. .*",
        )
        self.sees("#log div", "the connection attempt failed: Connection refused")


if __name__ == "__main__":
    main()
