#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Real nodes provoke each alert of examples/monitoring in a real Prometheus, and each alert ends with its cause.
"""Needs what prometheus.py needs, and root, ip(8) and nft(8). Changes addresses and the firewall only in a network
namespace that it has made. Takes about ten minutes, so it is part of the full run only."""
import os
import re
import shlex
import shutil
import signal
import subprocess
import time
import urllib.error
import urllib.request

from harness import skipping
from prometheus import PrometheusCase, panels
from replaced_nodes import BASE, INSIDE, PATIENCE, PROGRAM, Node, main, own_network

HOST = "192.0.2.1"  # of gossip and metrics; the API is on 127.0.0.1
METRICS = BASE + 100
RANGE = 60  # seconds, instead of 15 minutes
SHORTER = {"for: 1m": "for: 6s", "for: 2m": "for: 12s", "for: 5m": "for: 6s", "[15m]": f"[{RANGE}s]"}
SHORTER |= {"for: 30s": "for: 3s", "for: 10m": "for: 6s"}
# A busy machine really causes these, so a test cannot demand that they never fire.
OVERLOAD = {"PeerkitNodeStandsStill", "PeerkitMembersComeAndGo", "PeerkitNodeOverloaded"}


def run(*words):
    return subprocess.run([str(word) for word in words], check=True, capture_output=True, text=True, timeout=PATIENCE)


def metrics(node):
    with urllib.request.urlopen(f"http://127.0.0.1:{node.api}/metrics", timeout=PATIENCE) as answer:
        return answer.read().decode()


def put(node, key, value, name="m"):
    """Sets a key of a map, and returns the status."""
    request = urllib.request.Request(f"http://127.0.0.1:{node.api}/maps/{name}/{key}", value, method="PUT")
    try:
        with urllib.request.urlopen(request, timeout=PATIENCE) as answer:
            return answer.status
    except urllib.error.HTTPError as refused:
        with refused:
            return refused.code


class Alerts(PrometheusCase):
    def setUp(self):
        super().setUp()
        rules = self.where / "alerts.yml"
        text = rules.read_text()
        for long, short in SHORTER.items():
            text = text.replace(long, short)
        rules.write_text(text)
        run(PROGRAM, "psk", self.where / "net.psk")
        run("ip", "address", "replace", f"{HOST}/32", "dev", "lo")
        run("nft", "add table inet test; add chain inet test in { type filter hook input priority 0; }")
        self.addCleanup(run, "nft", "delete table inet test")
        self.nodes = []

    def explain(self):
        alerts = (self.ask("alerts") or {}).get("alerts", [])
        lines = [f"{one['state']} {one['labels']}" for one in alerts]
        lines += [f"n{node.number}:\n{node.log.read_text()[-1500:]}" for node in self.nodes]
        return "\n".join(lines) + self.log.read_text()[-1500:]

    def add(self, *flags, metrics=True):
        """A node that keeps its identity across restarts. It does not run yet."""
        number = len(self.nodes)
        node = Node(self.where, number)
        node.command = [str(word).replace("127.0.0.1", HOST) for word in node.command]
        node.command += ["--api-bind", "127.0.0.1", "--state-dir", self.where / f"state{number}", *flags]
        if metrics:
            node.command += ["--metrics-port", METRICS + number]
        self.nodes.append(node)
        return node

    def start(self, count, sources=(0, 1)):
        """Adds nodes until there are `count`, and starts them and Prometheus."""
        while len(self.nodes) < count:
            self.add()
        for node in self.nodes:
            node.start()
            self.addCleanup(node.kill)
        self.meet()
        self.watch([f"{HOST}:{METRICS + number}" for number in sources], BASE + 90)
        scraped = {f"n{node.number}": str(count) for node in self.nodes if "--metrics-port" in node.command}
        self.until(lambda: self.query('peerkit_node_members{state="alive"}') == scraped, "Prometheus scrapes the nodes")
        return self.nodes

    def meet(self):
        self.until(lambda: all(len(node.alive()) == len(self.nodes) for node in self.nodes), "all nodes see each other")

    def stop(self, node):
        node.process.terminate()
        self.assertEqual(node.process.wait(timeout=PATIENCE), 0)

    def restart(self, node, stop):
        """Stops a node until the others list it as dead or left, and starts it. Waits until Prometheus scrapes it."""
        name = f"n{node.number}"
        gone = re.compile(rf'peerkit_node_member_state{{member="{name}",id="\w+",state="(dead|left)"}}')
        stop(node)
        self.until(lambda: all(gone.search(metrics(n)) for n in self.nodes if n is not node), f"{name} is gone")
        now = time.time()
        node.start()
        self.meet()
        self.until(lambda: float(self.query("process_start_time_seconds").get(name, 0)) > now - 0.1, "a new process")

    def summaries(self, name, label):
        """The summaries of the firing alerts with this name, by a label; None if Prometheus does not answer."""
        answer = self.ask("alerts")
        return answer and {
            one["labels"].get(label): one["annotations"]["summary"]
            for one in answer["alerts"]
            if one["labels"]["alertname"] == name and one["state"] == "firing"
        }

    def fires(self, name, label, *values):
        """Waits until the alert fires for exactly these values of a label. Returns the summary of the first."""
        found = {}

        def exactly():
            nonlocal found
            found = self.summaries(name, label) or {}
            return set(found) == set(values)

        self.until(exactly, f"{name} fires for {values}")
        return found[values[0]]

    def ends(self, name, seconds=PATIENCE):
        self.until(lambda: self.summaries(name, "node") == {}, f"{name} ends", seconds)

    def fired(self, label="alertname", name=".*"):
        """The values of a label in all alerts that have ever fired."""
        return set(self.query(f'last_over_time(ALERTS{{alertstate="firing", alertname=~"{name}"}}[1h])', label))

    def only_fired(self, *names):
        self.assertTrue(self.query("up", "instance"), "Prometheus does not answer")
        self.assertEqual(self.fired() - OVERLOAD, set(names) - OVERLOAD, self.explain())

    def follow(self, summary, node):
        """Runs the commands of a summary at a node, and returns what they print."""
        printed = ""
        for command in re.findall(r"`peerkit-node (.*?)`", summary):
            words = [PROGRAM, *shlex.split(command), "--api", f"127.0.0.1:{node.api}"]
            done = subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, check=False)
            self.assertIn(done.returncode, (0, 1), done.stderr)  # 1: the command has found a problem
            printed += done.stdout
        return printed

    def drop(self, *rules):
        run("nft", "; ".join(f"add rule inet test in {rule} drop" for rule in rules))

    def heal(self):
        run("nft", "flush chain inet test in")

    def test_dead_members_are_named_until_they_return_or_are_forced_to_leave(self):
        nodes = self.start(5)
        nodes[3].kill()
        nodes[4].kill()
        summary = self.fires("PeerkitMemberDead", "member", "n4", "n3")
        nodes[3].start()
        self.fires("PeerkitMemberDead", "member", "n4")
        self.assertIn("has left", self.follow(summary, nodes[2]))
        self.ends("PeerkitMemberDead")
        self.only_fired("PeerkitMemberDead")

    def test_a_member_without_a_metrics_port_is_not_scraped_but_its_death_is_reported(self):
        self.add()
        self.add()
        hidden = self.add(metrics=False)
        self.start(3)
        self.assertEqual(set(self.query("up", "instance")), {f"{HOST}:{METRICS}", f"{HOST}:{METRICS + 1}"})
        hidden.kill()
        self.fires("PeerkitMemberDead", "member", "n2")
        self.only_fired("PeerkitMemberDead")

    def test_a_split_names_the_smaller_side_and_no_dead_member(self):
        nodes = self.start(5, sources=(0, 4))
        large, small = f"{BASE}-{BASE + 2}", f"{BASE + 3}-{BASE + 4}"
        # The source port of a TCP connection does not tell its side, so each side has only UDP.
        self.drop(f"udp sport {large} udp dport {small}", f"udp sport {small} udp dport {large}",
                  f"tcp dport {BASE}-{BASE + 4}", f"tcp sport {BASE}-{BASE + 4}")  # fmt: skip
        summary = self.fires("PeerkitNetworkSplit", "node", "n4", "n3")
        self.assertRegex(self.follow(summary, nodes[4]), '"dead":3|3 dead')
        self.heal()
        self.ends("PeerkitNetworkSplit")
        self.only_fired("PeerkitNetworkSplit")

    def test_a_rolling_restart_raises_no_alert(self):
        nodes = self.start(5)
        for stop in (self.stop, Node.kill):
            for node in nodes:
                self.restart(node, stop)
        self.only_fired()

    def test_a_wrong_key_is_reported_whether_or_not_prometheus_still_scrapes_the_node(self):
        right, wrong = self.where / "net.psk", self.where / "wrong.psk"
        run(PROGRAM, "psk", wrong)
        for number in range(5):
            command = self.add().command
            command[command.index("--network-key-file") + 1] = shutil.copy(right, self.where / f"n{number}.psk")
        nodes = self.start(5)

        def start_with(key, node):
            self.stop(node)
            shutil.copy(key, self.where / f"n{node.number}.psk")
            node.start()

        start_with(wrong, nodes[4])
        self.until(lambda: "n4" not in self.query("up"), "/sd drops the node")
        summary = self.fires("PeerkitWrongKey", "peer", f"{HOST}:{BASE + 4}")
        self.assertIn("network key", self.follow(summary, nodes[4]))
        start_with(right, nodes[4])
        self.meet()

        # A source of /sd still lists itself. It gets the wrong key while it runs, so it declares all others dead.
        shutil.copy(wrong, self.where / "n0.psk")
        run(PROGRAM, "reload", "--api", f"127.0.0.1:{nodes[0].api}")
        self.until(lambda: self.query('peerkit_node_members{state="dead"}').get("n0") == "4", "n0 reports four dead")
        summary = self.fires("PeerkitNodeNotReady", "node", "n0")
        self.assertIn("network key", self.follow(summary, nodes[0]))
        self.until(lambda: f"{HOST}:{BASE}" in self.fired("peer", "PeerkitWrongKey"), "the others report n0")
        start_with(right, nodes[0])
        self.ends("PeerkitNodeNotReady")
        self.ends("PeerkitWrongKey")
        self.only_fired("PeerkitWrongKey", "PeerkitNodeNotReady")
        self.assertLessEqual(self.fired("peer", "PeerkitWrongKey"), {HOST, f"{HOST}:{BASE}", f"{HOST}:{BASE + 4}"})

    def test_a_critical_service_is_named_with_its_node(self):
        works = self.where / "works"
        works.touch()
        self.add("--service", "web=80")
        self.add("--service", "web=80", "--check-service", f"web=command:ls {works}", "--check-interval", "1")
        nodes = self.start(2)
        works.unlink()
        summary = self.fires("PeerkitServiceCritical", "node", "n1")
        self.assertIn("web on n1 is critical", summary)
        self.assertIn("critical", self.follow(summary, nodes[1]))
        self.assertEqual(self.query(panels()["Critical services"][0]), {"n1": "1"})
        works.touch()
        self.ends("PeerkitServiceCritical")
        self.only_fired("PeerkitServiceCritical")

    def test_a_live_node_behind_a_firewall_is_unreachable_and_not_dead(self):
        nodes = self.start(3)
        self.drop(f"tcp dport {METRICS + 2}")
        self.assertIn("alive", self.follow(self.fires("PeerkitNodeUnreachable", "node", "n2"), nodes[0]))
        self.heal()
        self.ends("PeerkitNodeUnreachable")
        self.only_fired("PeerkitNodeUnreachable")

    def test_a_node_that_crashes_again_and_again_is_named(self):
        nodes = self.start(3)

        def crash():
            self.restart(nodes[1], Node.kill)
            return self.summaries("PeerkitMembersComeAndGo", "node")

        self.until(crash, "PeerkitMembersComeAndGo fires", 3 * RANGE)
        self.assertRegex(self.fires("PeerkitMembersComeAndGo", "node", None), r"at least \d+ times")
        self.assertRegex(self.fires("PeerkitRestartLoop", "node", "n1"), r"n1 restarted at least \d+ times")
        self.ends("PeerkitMembersComeAndGo", RANGE + PATIENCE)
        self.ends("PeerkitRestartLoop", RANGE + PATIENCE)
        self.only_fired("PeerkitRestartLoop")

    def test_a_node_that_is_suspended_again_and_again_is_named(self):
        node = self.start(2)[1]
        summary = None

        def suspend():
            nonlocal summary
            node.process.send_signal(signal.SIGSTOP)
            time.sleep(1.2)  # the pause itself: longer than a probe period and pause_gap together
            node.process.send_signal(signal.SIGCONT)
            self.meet()
            now = time.time()
            self.until(lambda: float(self.query("timestamp(peerkit_node_pauses_total)").get("n1", 0)) > now, "a scrape")
            summary = (self.summaries("PeerkitNodeStandsStill", "node") or {}).get("n1")
            return summary

        self.until(suspend, "PeerkitNodeStandsStill fires", 3 * RANGE)
        self.assertRegex(summary, r"n1 was suspended \d+ times")
        self.ends("PeerkitNodeStandsStill", 3 * RANGE)

    def test_a_node_that_stays_overloaded_is_named(self):
        node = self.start(2)[1]

        def starve():
            for _ in range(5):  # a node that has time to catch up between stops is stalling, not overloaded
                node.process.send_signal(signal.SIGSTOP)
                time.sleep(0.8)
                node.process.send_signal(signal.SIGCONT)
                time.sleep(0.02)
            return "n1" in (self.summaries("PeerkitNodeOverloaded", "node") or {})

        self.until(starve, "PeerkitNodeOverloaded fires", 3 * RANGE)
        self.ends("PeerkitNodeOverloaded")

    def test_a_node_that_cannot_save_its_state_is_named(self):
        obstacle = self.where / "state1/gossip_state.json.new"  # the node cannot write this file while it is a folder
        obstacle.parent.mkdir(mode=0o700)
        obstacle.mkdir()
        nodes = self.start(2)
        self.assertIn("Is a directory", self.follow(self.fires("PeerkitStoreFails", "node", "n1"), nodes[1]))
        obstacle.rmdir()
        self.ends("PeerkitStoreFails", 2 * PATIENCE)  # the pause between tries doubles
        self.only_fired("PeerkitStoreFails")

    def test_a_map_that_loses_replicas_is_under_replicated_then_unavailable_then_lost(self):
        for _ in range(4):
            self.add("--map", "m=2", "--map-wait-for-return", "600")
        nodes = self.start(4)
        # Empty partitions are re-replicated at once, so some key must have both of its replicas on n2 and n3.
        for number in range(200):
            self.assertEqual(put(nodes[0], f"k{number}", b"v"), 200)
        nodes[3].kill()
        status = self.follow(self.fires("PeerkitMapUnderReplicated", "map", "m"), nodes[0])
        self.assertIn("on this node with fewer than 2 replicas", status)
        nodes[2].kill()
        self.assertIn("unavailable partitions", self.follow(self.fires("PeerkitMapUnavailable", "map", "m"), nodes[0]))
        run(PROGRAM, "accept-loss", "m", "--api", f"127.0.0.1:{nodes[0].api}")
        self.fires("PeerkitMapLostData", "map", "m")
        self.ends("PeerkitMapUnavailable")
        self.ends("PeerkitMapUnderReplicated")

    def test_a_map_that_is_full_misconfigured_or_not_stored_is_named(self):
        obstacle = self.where / "state2/own.shards-tmp"
        self.add("--map", "m", "--map-size", "1")
        self.add("--map", "m", "--map-size", "1")
        self.add("--map", "m=1,own=1")
        nodes = self.start(3)
        self.assertIn("one kind everywhere", self.follow(self.fires("PeerkitMapOptionsDiffer", "map", "m"), nodes[0]))
        self.assertIn(507, [put(nodes[0], f"k{number}", b"v" * 50_000) for number in range(25)])
        self.assertIn("is full", self.follow(self.fires("PeerkitMapFull", "node", "n0"), nodes[0]))
        obstacle.mkdir()  # compaction cannot create this file while it is a folder
        self.until(lambda: put(nodes[2], "k", b"v" * 50_000, "own") != 200, "the log is due for compaction")
        self.assertIn("cannot store the map own", self.follow(self.fires("PeerkitMapDiskFails", "node", "n2"), nodes[2]))
        obstacle.rmdir()
        self.ends("PeerkitMapDiskFails")


if __name__ == "__main__":
    if INSIDE not in os.environ:
        if shutil.which("nft"):
            own_network()  # does not return if it succeeds
        skipping.skip("this test needs nft(8) and a network namespace of its own")
    main()
