# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What the tests of the dashboard share: a browser, ways to read the page, and scripted clusters.
"""For unittest."""
import functools
import re
import unittest
import urllib.request

import replaced_nodes

from harness import skipping
from harness.browser import DRIVER, Browser
from harness.node_case import NodeCase
from harness.scripted_api import ScriptedApi, member, service

TAB, ENTER, ESCAPE, END, DOWN = "\ue004", "\ue007", "\ue00c", "\ue010", "\ue015"
WIDE, TABLET, PHONE = (1440, 1160), (768, 1024), (390, 800)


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
        script += ".map(e => (e.innerText ?? e.textContent).replace(/\\s+/g, ' '))"
        return self.browser.execute(script, selector)

    def sees(self, selector, *patterns):
        """Waits until the visible elements match the patterns, one by one."""

        def matches():
            texts = [text.strip() for text in self.shown(selector)]
            return len(texts) == len(patterns) and all(map(re.fullmatch, patterns, texts))

        self.until(matches, f"{selector} shows {patterns}")

    def says(self, pattern):
        self.sees("#sentence", pattern)

    def click(self, selector):
        self.browser.execute("document.querySelector(arguments[0]).click()", selector)

    def lists(self, selector, pattern):
        """Waits until one of the visible elements contains the pattern."""
        self.until(lambda: any(re.search(pattern, text) for text in self.shown(selector)), f"{selector} has {pattern}")

    def type(self, keys):
        for key in keys:
            self.browser.press(key)

    def type_into(self, selector, keys):
        self.browser.execute("document.querySelector(arguments[0]).select()", selector)
        self.browser.execute("document.querySelector(arguments[0]).focus()", selector)
        self.type(keys)

    def is_coloured(self):
        """Whether the states in the table have another colour than the remarks beside them."""
        colour = "getComputedStyle(document.querySelector('#members {}')).color"
        return self.browser.execute(f"return {colour.format('.state')} !== {colour.format('small')}")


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
    flags = {"name": "flags", "kind": "replicated", "keys": 1200, "bytes": 80 << 20, "max_bytes": 512 << 20,
             "holders": 2, "nodes": [member(1)["id"], member(2)["id"]], "lag": 7, "ready": True}
    replication = {"replicas": 2, "incoming": incoming, "absent": [member(7)["id"]]}
    carts = {"name": "carts", "kind": "partitioned", "bytes": 487 << 20, "lag": incoming, "stop_risk": "a risk"}
    return [flags, flags | carts | {"replication": replication, "absent": replication["absent"]}]


class ScriptedCase(PageCase):
    """Shows the page of a real node with the answers of a `ScriptedApi`."""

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


def main():
    if DRIVER is None:
        skipping.skip("there is no chromedriver (Debian: chromium-driver)")
    replaced_nodes.main()
