#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Every route of peerkit-node against its OpenAPI description; counters, ephemeral keys and binary keys.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import base64
import re
import sys
import urllib.request
from urllib.parse import quote

from harness.api_case import DOCUMENT, OPERATIONS, ROOT, ApiCase
from replaced_nodes import BASE, PATIENCE, main

sys.path.append(str(ROOT / "tests/docs"))
import facts  # noqa: E402

MAPS = (("flags", "confirm=2"), ("sessions", ""))


class Routes(ApiCase):
    def setUp(self):
        super().setUp()
        for number in range(3):
            self.hold(number, "--on-query", "echo=cat")
        self.settle(0, 1, 2)

    def test_every_route_responds_as_described(self):
        self.assertEqual({f"{method} {re.sub('{.*', '', path)}" for method, path in OPERATIONS}, set(facts.routes()))
        own = self.api("GET", "/members?name=n0")["members"][0]
        self.assertEqual(own["version"], "peerkit-node " + DOCUMENT["info"]["version"])
        messages = self.stream("GET", "/topics?prefix=a/")
        self.open("GET", "/events")
        for target, body in (("/entries/e", b"\xff"), ("/labels/zone", "a"), ("/services/job?check=ttl:1h&keep=true", "80"),
                             ("/checks/job", "warning slow"), ("/maintenance/job", "disk"), ("/maps/flags/k", "v"),
                             ("/ttl/flags/k?ttl=90", None)):
            self.api("PUT", target, body)
        for target in ("/events/deploy", "/topics/a/b", "/counters/flags/c", f"/join/127.0.0.1:{BASE + 1}"):
            self.api("POST", target)
        self.assertEqual(next(messages)["topic"], "a/b")
        self.assertEqual(list(self.stream("POST", "/queries/echo?timeout=30", b"\xff"))[-1], {"asked": 3, "answered": 3})
        self.assertEqual(self.api("GET", "/entries?prefix=e")["entries"][0]["value_base64"], "/w==")
        self.until(lambda: self.api("GET", "/history")["samples"] and self.request("GET", "/ready")[0] == 200)
        other = self.api("GET", "/health", node=2)["id"]
        for target in ("/", "/health", "/ready", f"/members?explain={other}", "/services", "/probes", "/keys", "/metrics", "/sd",
                       "/topic-stats", "/maps/flags", "/maps/flags/k", "/ttl/flags/k", "/counters/flags/c", "/live", "/changes",
                       f"/probes?around={other}", f"/members?id={other[:6]}&impaired=no"):
            self.api("GET", target)
        self.api("POST", "/restore/sessions", self.api("GET", "/backup/flags")[10:])
        for target in ("/entries/e", "/labels/zone", "/maintenance/job", "/services/job", "/maps/flags/k", "/counters/flags/c",
                       "/drain/flags"):
            self.api("DELETE", target)
        for target in (f"/forget/sessions/{'1' * 64}", "/accept-loss/sessions", "/drain/sessions", f"/force-leave/{other}",
                       f"/prune/{other}", "/reload", "/leave"):
            self.api("POST", target)
        self.assertEqual(self.succeeded, set(OPERATIONS))

    def test_counters_add_up_across_nodes(self):
        for name, confirm in MAPS:
            counter = f"/counters/{name}/hits"
            for node, amount in enumerate(("", "10\n", "-3")):
                self.api("POST", f"{counter}?{confirm}", amount, node=node)
            for amount in ("1.5", "ten", " ", "1 2", "9" * 19):
                self.assertIn("integer", self.api("POST", counter, amount, status=400)["error"])
            self.assertEqual(self.api("GET", counter), {"count": 8})
            self.api("DELETE", f"{counter}?{confirm}")
            self.assertEqual(self.api("GET", counter, node=1), {"count": 0})
            self.api("POST", f"{counter}?ttl=1")
            self.until(lambda counter=counter: self.api("GET", counter) == {"count": 0}, "the counter expires")

    def test_a_crash_removes_ephemeral_keys_and_makes_the_others_unsafe_to_stop(self):
        for name, confirm in MAPS:
            self.api("PUT", f"/maps/{name}/online?ephemeral=yes&{confirm}", "1", node=2)
            self.api("PUT", f"/maps/{name}/plain?{confirm}", "2", node=2)
            self.assertEqual(self.api("GET", f"/maps/{name}/online"), b"1")
        self.until(lambda: self.api("GET", "/health")["safe_to_stop"])
        self.nodes[2].kill()
        for name, _ in MAPS:
            self.until(lambda name=name: self.request("GET", f"/maps/{name}/online")[0] == 404, "the key has gone")
            self.assertEqual(self.api("GET", f"/maps/{name}/plain"), b"2")
        self.assertFalse(self.api("GET", "/health")["safe_to_stop"])
        self.assertEqual(self.api("GET", "/maps/flags/online", status=404)["code"], "no_such_key")
        self.assertEqual(self.api("GET", "/maps/flag/online", status=404)["code"], "no_such_map")

    def test_keys_prefixes_and_cursors_are_taken_byte_for_byte(self):
        keys = sorted([b"", b"ann", b"ann ", b" ann", b'"ann"', b"a\nb", b"\0", b"..", b"a//b", b"a+b%", b"\xff" * 1024])
        for name, _ in MAPS:
            for key in keys:
                self.api("PUT", f"/maps/{name}?key={quote(key)}", key)
            listed = []
            for key in keys:
                self.assertEqual(self.api("GET", f"/maps/{name}/{quote(key)}"), key)
                after = f"&after={quote(listed[-1])}" if listed else ""
                entry, = self.api("GET", f"/maps/{name}?limit=1&prefix={quote(key)}{after}")["values"]
                listed.append(entry["key"].encode() if "key" in entry else base64.b64decode(entry["key_base64"]))
            self.assertEqual(listed, keys)
        self.api("PUT", "/labels/a%0Ab", status=400)

    def test_a_listing_is_complete_or_says_that_there_is_more(self):
        keys = [f"{number:03}" for number in range(250)]
        for name, _ in MAPS:
            self.send_all("PUT", [f"/maps/{name}/{key}" for key in keys], bytes(1021))  # 64 keys fill a page exactly
            for limit in (None, 1, 63, 64, 65, 100, 128, 249, 250, 251):
                with self.subTest(map=name, limit=limit):
                    listing = self.api("GET", f"/maps/{name}?keys_only=yes" + (f"&limit={limit}" if limit else ""))
                    self.assertEqual([entry["key"] for entry in listing["values"]], keys[:limit])
                    self.assertEqual(listing.get("more", False), keys[:limit] != keys)

    def test_a_conditional_write_is_refused_and_changes_nothing(self):
        for name, _ in MAPS:
            self.api("PUT", f"/maps/{name}/lock", "first")
            for header in ({"If-None-Match": "*"}, {"If-Match": '"a"'}, {"Content-Range": "bytes 2-4/5"}):
                for method, route in (("PUT", "maps"), ("DELETE", "maps"), ("POST", "counters")):
                    self.assertEqual(self.request(method, f"/{route}/{name}/lock", b"2", headers=header)[0], 400)
            self.assertEqual(self.api("GET", f"/maps/{name}/lock"), b"first")
            self.assertEqual(self.api("GET", f"/counters/{name}/lock"), {"count": 0})

    def test_head_states_the_length_of_get_or_none(self):
        def length(target):
            head = urllib.request.Request(f"http://127.0.0.1:{self.nodes[0].api}{target}", method="HEAD")
            with urllib.request.urlopen(head, timeout=PATIENCE) as response:
                return response.headers["Content-Length"]

        for name, _ in MAPS:
            for key in range(100):
                self.api("PUT", f"/maps/{name}/{key}", "v" * 5000)
            for target in (f"/maps/{name}/0", f"/maps/{name}?limit=2", "/"):
                self.assertEqual(length(target), str(len(self.request("GET", target)[1])))
            for target in (f"/maps/{name}", f"/maps/{name}?watch=yes", "/topics", "/events"):
                self.assertIsNone(length(target), target)

    def test_entries_span_several_pages(self):
        for node in range(3):
            for key in range(20):
                self.api("PUT", f"/entries/big{key}", bytes(700), node=node)
        self.until(lambda: len(self.api("GET", "/entries?prefix=big")["entries"]) == 60)
        self.assertTrue(self.open("GET", "/entries").chunked)


if __name__ == "__main__":
    main()
