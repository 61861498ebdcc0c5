#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The dashboard is readable on a phone, a tablet and a desktop, and without colour.
"""Needs chromedriver, and peerkit-node in PEERKIT_EXAMPLES_DIR; exits with 77 without them.
With PEERKIT_FULL=1 it fetches axe-core with npm into PEERKIT_BUILD_DIR and checks accessibility."""
import itertools
import os
import pathlib
import shutil
import subprocess
import tarfile

from harness.page_case import PHONE, TABLET, WIDE, ScriptedCase, cluster, main, rebalancing_maps, troubled
from harness.scripted_api import sample, service
from replaced_nodes import INSIDE

FULL = os.environ.get("PEERKIT_FULL") == "1"
AXE_VERSION = "4.14.1"
AXE = pathlib.Path(os.environ.get("PEERKIT_BUILD_DIR", "build")).resolve() / f"axe-core-{AXE_VERSION}.tgz"

# The texts that reach beyond their card, or that their own element cuts off.
CLIPPED = """return [...document.querySelectorAll('.card :is(td, td *, .head > span, text)')].filter(e => {
    const box = e.getBoundingClientRect(), card = e.closest('.card').getBoundingClientRect();
    const isCut = getComputedStyle(e).overflowX === 'hidden' && e.scrollWidth > e.clientWidth;
    return e.checkVisibility() && box.width && (isCut || box.left < card.left || box.right > card.right);
}).map(e => e.textContent)"""
CAPTION_BOXES = "return [...document.querySelectorAll('#ring text')].map(e => e.getBoundingClientRect().toJSON())"


def with_host_names(size):
    """The names differ at the end, in the middle, or at both ends."""
    patterns = ("prod-eu-worker-{n:02}", "ip-10-120-33-{n}.ec2.internal", "{zone}-payments-gateway-canary-{half}")
    members = cluster(size)
    for n, host in enumerate(members, 1):
        host["name"] = patterns[n % 3].format(n=n, zone="ab"[n // 3 % 2], half=n // 6)
        host["labels"] = {"zone": f"eu-west-{max(1, n - size + 12)}"}
        host["services"] = [service("web", 8080), service("payments-gateway", 5001, "warning", "slow " * 9)]
    return members


def overlap(a, b):
    return a["left"] < b["right"] and b["left"] < a["right"] and a["top"] < b["bottom"] and b["top"] < a["bottom"]


class Layout(ScriptedCase):
    def setUp(self):
        super().setUp()
        self.restore_window_later()

    def test_long_and_similar_names_stay_readable_on_each_screen(self):
        for screen, size in itertools.product((PHONE, TABLET, WIDE), (5, 25, 500)):
            with self.subTest(width=screen[0], members=size):
                self.browser.resize(*screen)
                members = with_host_names(size)
                self.show(members, name=members[0]["name"], maps=rebalancing_maps(400), safe_to_stop=False)
                self.sees("#stop", ".* is not safe to stop")
                self.until(lambda: self.shown("#ring text") and self.shown("#members tr") and self.shown("#topics tr"))
                self.assertEqual(self.browser.execute(CLIPPED), [])
                self.assertLessEqual(self.browser.execute("return document.documentElement.scrollWidth"), screen[0])
                self.assertGreater(self.browser.execute("return document.querySelector('.service').offsetWidth"), 100)
                captions = self.shown("#ring text" if size < 30 else "#ring .strong")
                self.assertEqual(len(set(captions)), size if size < 30 else 12, captions)
                pairs = itertools.combinations(self.browser.execute(CAPTION_BOXES), 2)
                self.assertEqual([pair for pair in pairs if overlap(*pair)], [])

    def test_all_replicas_of_a_map_can_be_seen_on_a_phone(self):
        self.browser.resize(*PHONE)
        ids = [host["id"] for host in cluster(20)]
        flags = rebalancing_maps(0)[0] | {"lag": 0, "nodes": ids[:5]}
        self.show(cluster(20), maps=[flags, flags | {"nodes": ids[1:], "absent": ids[:1]}])
        self.sees("#maps tr", ".* lab01, lab02, lab03, lab04 and lab05 up to date", ".* 19 nodes absent: lab01 .*")
        self.click("#maps summary")
        self.lists("#maps tr", "lab02, .*, lab19 and lab20")

    def test_a_long_message_takes_a_few_lines_until_it_is_expanded(self):
        self.browser.resize(*PHONE)
        self.show(cluster(3))
        self.api.message("x" * 53_000 + "end")
        self.sees("#log li", r".* deploy from lab02: x{1,100}. \(53,022 characters\)")
        self.click("#log summary")
        self.lists("#log li", "xend")

    def test_states_differ_in_shape_as_well_as_in_colour(self):
        self.show(troubled(), samples=[sample(n, 18, 1) | {"suspect": 1} for n in range(9)])
        self.sees("#h-charts", "The last minute")
        self.lists("#ring text", "lab01")
        marks = "[...document.querySelectorAll('.mark')].map(e => e.getAttribute('d').match(/[a-z]/gi).slice(0, 4))"
        lines = "[...document.querySelectorAll('.chart:first-child .line')]"
        lines += ".map(e => getComputedStyle(e).strokeDasharray)"
        shapes = [frozenset(commands) for commands in self.browser.execute("return " + marks)]
        self.assertEqual(len(set(shapes)), 4)
        self.assertEqual(len(set(self.browser.execute("return " + lines))), 3)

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
            with tarfile.open(AXE) as package:
                axe = package.extractfile("package/axe.min.js").read().decode()
            refused = {"name": "db9", "sources": "static", "addresses": ["192.0.2.99:9000"], "last": "refused"}
            refused["why"] = "contact: does not answer"
            for state, size, members in (
                ("lone", WIDE, cluster(1)),
                ("well", WIDE, cluster(30)),
                ("suspect", WIDE, cluster(3, lab02={"state": "suspect"})),
                ("phone", PHONE, troubled()),
                ("troubled", WIDE, troubled()),
            ):
                self.browser.resize(*size)
                samples = [sample(n, 18, 1) for n in range(60)]
                self.show(members, samples=samples, candidates=[refused], maps=rebalancing_maps(400))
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
    if FULL and INSIDE not in os.environ:  # the tests themselves run without a network
        fetch_axe()
    main()
