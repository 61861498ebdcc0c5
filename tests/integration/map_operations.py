#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Rollouts, drains and lost replicas of the maps in real peerkit-node processes.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import concurrent.futures
import json
import pathlib
import re
import shutil
import subprocess
import urllib.error

from node_data import DataCase
from replaced_nodes import PATIENCE, PROGRAM, main

MANUAL = pathlib.Path(__file__).resolve().parents[2] / "docs/operate.md"
# The state directories of four daemons with `--map flags,sessions=2`, killed right after KEYS were written to `sessions`.
CRASHED = [pathlib.Path(__file__).resolve().parents[1] / f"data/maps/crashed-{release}" for release in ("0.2", "0.3")]
KEYS = [f"k{number}" for number in range(60)]


class OperationsCase(DataCase):
    def form(self, count, *flags, stored=False):
        for number in range(count):
            self.start(number, *flags, *(["--state-dir", self.scratch / f"state{number}"] if stored else []))
        self.settle(*range(count))

    def fill(self, name, value=b"v", keys=KEYS):
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            statuses = set(pool.map(lambda key: self.request("PUT", f"/maps/{name}/{key}", value)[0], keys))
        self.assertEqual(statuses, {200})

    def keys(self, name, node=0):
        status, body = self.request("GET", f"/maps/{name}?limit=1000", node=node)
        self.assertEqual(status, 200, body)
        return {item["key"] for item in json.loads(body)["values"]}

    def is_ready(self, node):
        try:
            return self.request("GET", "/ready", node=node)[0] == 200
        except (urllib.error.URLError, ConnectionError):
            return False

    def stop(self, node):
        self.nodes[node].process.terminate()
        return self.nodes[node].process.wait(timeout=PATIENCE)

    def restart(self, node):
        self.assertEqual(self.stop(node), 0, self.nodes[node].log.read_text())
        self.nodes[node].start()
        self.until(lambda: self.is_ready(node), "the restarted node is ready")

    def wait_for_maps(self):
        """Runs the manual's shell function of that name."""
        function = re.search(r"^wait_for_maps\(\) \{.*?^\}", MANUAL.read_text(), re.M | re.S)[0]
        addresses = [f"127.0.0.1:{node.api}" for node in self.nodes]
        subprocess.run(["sh", "-c", f'{function}\nwait_for_maps "$@"', "sh", *addresses], check=True, timeout=PATIENCE)

    def roll_out(self):
        """Follows the manual to restart each node with the current program, and reads back what was written meanwhile."""
        written = set()
        for number, node in enumerate(self.nodes):
            keys = [f"{number}{key}" for key in KEYS]
            self.fill("flags", keys=keys)
            self.fill("sessions", keys=keys)
            written.update(keys)
            self.assertEqual(self.stop(number), 0, node.log.read_text())
            node.command[0] = PROGRAM
            node.start()
            self.wait_for_maps()
        for number in range(len(self.nodes)):
            self.assertEqual([self.keys("flags", number), self.keys("sessions", number)], [written] * 2)
            self.assertEqual(self.maps(number)["sessions"]["replication"]["lost"], 0)

    def metric(self, name, node=0):
        lines = self.request("GET", "/metrics", node=node)[1].decode().splitlines()
        return next(float(line.split()[-1]) for line in lines if line.startswith(f"peerkit_node_{name}{{"))


class Operations(OperationsCase):
    def test_the_rollout_procedure_works_with_two_nodes_and_with_five(self):
        for count in 2, 5:
            self.form(count, "--map", "flags,sessions=2")
            self.roll_out()
            while self.nodes:
                self.nodes.pop().kill()

    def test_the_files_of_crashed_clusters_of_earlier_releases_open_whole(self):
        for stored in CRASHED:
            with self.subTest(stored.name):
                copy = shutil.copytree(stored, self.scratch / stored.name)
                for path in copy.rglob("*"):
                    path.chmod(0o700 if path.is_dir() else 0o600)
                for number in range(4):
                    self.start(number, "--map", "flags,sessions=2", "--state-dir", copy / f"state{number}")
                self.settle(*range(4))
                self.assertEqual(self.keys("sessions"), set(KEYS))
            while self.nodes:
                self.nodes.pop().kill()

    def test_a_rollout_gated_on_readiness_keeps_in_memory_maps(self):
        self.form(2, "--map", "flags,sessions=2")
        self.fill("flags")
        self.fill("sessions")
        for node in 0, 1:
            self.restart(node)
        self.assertEqual([self.keys("flags"), self.keys("sessions")], [set(KEYS)] * 2)

    def test_drain_moves_the_only_copies(self):
        self.form(2, "--map", "sessions=1")
        self.fill("sessions")
        self.assertIn("is drained", self.call("drain", node=1))
        self.nodes[1].kill()
        self.assertEqual(self.keys("sessions"), set(KEYS))
        self.assertIn("nowhere to drain to", self.call("drain", status=1))

    def test_a_refused_drain_leaves_no_map_draining(self):
        self.form(2, "--map", "flags,sessions=2", stored=True)
        self.call("drain", node=1)
        self.assertIn("nowhere to drain to", self.call("drain", status=1))
        self.assertEqual([state["draining"] for state in self.maps(0).values()], [False, False])

    def test_a_drain_survives_restarts_until_it_is_cancelled(self):
        self.form(2, "--map", "sessions=1", "--map", "flags", stored=True)
        self.fill("sessions")
        self.assertIn("is drained", self.call("drain", node=1))
        self.restart(1)
        self.nodes[1].kill()
        self.nodes[1].start()
        self.until(lambda: self.is_ready(1), "the killed node is ready")
        self.assertIn("drain --cancel", self.nodes[1].log.read_text())
        self.assertEqual([state["draining"] for state in self.maps(1).values()], [True, True])
        self.assertEqual((self.keys("sessions", 1), self.maps(1)["sessions"]["keys"]), (set(KEYS), 0))

        self.call("drain", "--cancel", node=1)
        self.until(lambda: self.maps(1)["sessions"]["keys"], "the node has partitions again")
        self.restart(1)
        self.assertEqual([state["draining"] for state in self.maps(1).values()], [False, False])
        self.assertEqual(self.keys("sessions"), set(KEYS))

    def test_a_drained_node_that_outlives_its_successor_fails_to_stop_cleanly(self):
        self.form(2, "--map", "flags", stored=True)
        self.assertIn("is drained", self.call("drain", node=1))
        self.assertEqual(self.stop(0), 0)
        self.assertEqual(self.request("PUT", "/maps/flags/late", b"v", node=1)[0], 200)
        self.assertEqual(self.stop(1), 5)

    def test_a_drain_that_cannot_be_saved_does_not_start(self):
        self.form(2, "--map", "sessions=1", stored=True)
        (self.scratch / "state1/sessions.drained/occupied").mkdir(parents=True)
        self.assertIn("cannot save", self.call("drain", node=1, status=1))
        self.assertFalse(self.maps(1)["sessions"]["draining"])

    def test_drain_refuses_while_a_replicated_map_has_no_other_replica(self):
        self.form(1, "--map", "flags", "--new-cluster")
        self.fill("flags")
        self.assertIn("only replica of the map flags", self.call("drain", status=1))
        self.start(1, "--map", "flags")
        self.settle(0, 1)
        self.assertIn("is drained", self.call("drain"))

    def test_two_replicas_cannot_both_be_drained(self):
        self.form(2, "--map", "flags")
        self.fill("flags")
        self.assertIn("is drained", self.call("drain"))
        self.assertEqual(self.request("POST", "/drain/flags", node=1)[0], 200)
        self.until(lambda: self.maps(0)["flags"].get("stop_risk"), "the first node has lost its successor")
        self.assertIn("draining", self.maps(1)["flags"]["stop_risk"])

    def test_a_replicated_map_that_does_not_fit_its_successor_cannot_be_drained(self):
        self.start(0, "--map", "flags")
        self.start(1, "--map", "flags", "--map-size", "1")
        self.settle(0, 1)
        self.fill("flags", b"v" * 30_000)
        self.assertEqual(self.request("POST", "/drain/flags")[0], 200)
        self.assertIn("no other replica has caught up", self.maps(0)["flags"]["stop_risk"])
        self.assertEqual(self.stop(0), 5)
        self.assertIn("stopped before handing off the map flags", self.nodes[0].log.read_text())

    def test_a_backup_goes_through_a_pipe_and_the_restore_reports_evictions(self):
        self.start(0, "--map", "flags")
        self.start(1, "--map", "cache=1", "--map-size", "1", "--map-evict")
        self.until(lambda: self.is_ready(0) and self.is_ready(1), "both are ready")
        self.fill("flags", b"v" * 30_000)

        def run(node, *words, given=b""):
            return subprocess.run([PROGRAM, *words, "--api", f"127.0.0.1:{self.nodes[node].api}"], input=given,
                                  capture_output=True, cwd=self.scratch, timeout=PATIENCE)

        backup = run(0, "backup", "flags", "--stdout").stdout
        self.assertIn(b"standard input: damaged", run(1, "restore", "cache", "--stdin", given=backup[:-1]).stderr)
        report = run(1, "restore", "cache", "--stdin", given=backup).stdout.decode()
        kept = self.maps(1)["cache"]["keys"]
        self.assertRegex(report, f"Restored {kept} keys .*\nNot kept: {len(KEYS) - kept} keys")
        self.assertEqual(self.metric("map_evictions_total", node=1), len(KEYS) - kept)
        self.assertIn(b"for a pipe, use --stdout", run(0, "backup", "flags", "-").stderr)
        self.assertEqual([run(0, "backup", "flags", *words).returncode for words in ([], ["x", "--stdout"])], [2, 2])

    def test_a_replica_that_only_another_node_awaits_can_be_forgotten(self):
        def absent():
            return [len(self.maps(node)["sessions"]["replication"]["absent"]) for node in (0, 1)]

        self.form(3, "--map", "sessions=1", "--map-wait-for-return", "600", stored=True)
        self.fill("sessions")
        for node in self.nodes[1:]:
            node.kill()
        self.until(lambda: self.request("GET", "/members?departed=yes")[1].count(b'"state":"dead"') == 2, "both are dead")
        self.call("forget", "n2")
        self.nodes[1].start()
        self.until(lambda: self.is_ready(1) and absent() == [0, 1], "only n1 is waiting")
        self.call("forget", "n2")
        self.assertEqual(absent(), [0, 0])

    def test_a_node_that_cannot_hand_off_names_the_map_and_fails(self):
        self.form(2, "--map", "files=1", "--map-size", "1")
        self.fill("files", b"v" * 20_000)
        self.assertEqual(self.stop(1), 5)
        self.assertRegex(self.nodes[1].log.read_text(), r"stopped before handing off \d+ partitions of the map files")
        self.assertIn("the map files is full", self.call("status", "--format", "text"))
        self.assertEqual(self.metric("map_full"), 1)

    def test_keep_on_stop_moves_nothing_until_the_node_is_forgotten(self):
        self.form(3, "--map", "sessions=2", "--map-keep-on-stop", stored=True)
        self.fill("sessions")
        before = self.maps(0)["sessions"]["keys"]
        self.assertEqual(self.stop(2), 0)
        self.until(lambda: self.metric("map_under_replicated_partitions") > 0, "the replica is missed")
        self.assertEqual(self.maps(0)["sessions"]["keys"], before)
        self.assertIn("no absent replica called n1", self.call("forget", "n1", status=1))
        self.call("forget", "n2")
        self.until(lambda: self.maps(0)["sessions"]["keys"] == len(KEYS), "the keys are re-replicated")

    def test_a_loss_is_unavailable_until_it_is_accepted(self):
        self.form(2, "--map", "sessions=1")
        self.fill("sessions")
        kept = self.maps(0)["sessions"]["keys"]
        self.nodes[1].kill()
        self.until(lambda: self.metric("map_unavailable_partitions") > 0, "partitions are unavailable")
        self.assertIn("unavailable partitions", self.call("status", "--format", "text"))
        self.assertEqual(self.request("GET", "/maps/sessions")[0], 503)
        self.assertIn("run accept-loss", self.call("backup", "sessions", self.scratch / "backup", status=1))
        self.call("accept-loss", "sessions")
        self.assertEqual(len(self.keys("sessions")), kept)
        self.assertGreater(self.metric("map_lost_partitions_total"), 0)

    def test_a_blank_node_waits_for_its_seeds_unless_the_cluster_is_new(self):
        self.start(0, "--map", "flags,sessions=1")
        self.until(lambda: '"New clusters"' in self.nodes[0].log.read_text(), "the node explains why it waits")
        self.assertFalse(self.is_ready(0))
        self.assertEqual(self.request("GET", "/maps/flags/k0")[0], 503)
        self.nodes[0].command.append("--new-cluster")
        self.restart(0)
        self.until(lambda: self.is_ready(0), "it is ready")
        self.fill("flags")
        self.assertEqual(self.stop(0), 5)
        self.assertIn("the map flags has keys or counters that no other replica", self.nodes[0].log.read_text())

    def test_a_map_file_that_lost_its_end_after_a_clean_stop_is_not_served(self):
        self.form(1, "--map", "flags,sessions=1", "--new-cluster", stored=True)
        self.fill("flags")
        self.fill("sessions")
        self.assertEqual(self.stop(0), 0)
        for name in "flags.map", "sessions.shards":
            file = self.scratch / "state0" / name
            file.write_bytes(file.read_bytes()[:-600])
        self.nodes[0].start()
        self.until(lambda: self.nodes[0].log.read_text().count('"Map files"') >= 2, "both maps report the damage")
        self.assertFalse(self.is_ready(0))

    def test_a_damaged_or_mistaken_map_file_is_not_served(self):
        state = self.scratch / "state"
        self.start(0, "--map", "flags", "--state-dir", state, "--new-cluster")
        self.until(lambda: self.is_ready(0), "it is ready")
        self.fill("flags", b"v" * 200)
        self.assertEqual(self.stop(0), 0)
        for mode in (["--check"], []):
            refused = subprocess.run([PROGRAM, "--open-network", "--port", "0", "--map", "flags=1", "--state-dir", state,
                                      "--store", "memory", *mode], capture_output=True, text=True, timeout=PATIENCE)
            self.assertEqual(refused.returncode, 1)
            self.assertIn('"Map files"', refused.stderr)
        with open(state / "flags.map", "r+b") as file:
            file.seek(3000)
            file.write(bytes(100))
        self.nodes[0].start()
        self.until(lambda: "no intact replica" in self.nodes[0].log.read_text(), "the node reports the damage")
        self.assertIn("remove --new-cluster", self.nodes[0].log.read_text())
        self.assertFalse(self.is_ready(0))
        self.call("accept-loss", "flags")
        self.assertTrue(0 < len(self.keys("flags")) < len(KEYS))

    def test_a_backup_restores_into_a_cluster_of_another_size(self):
        self.form(3, "--map", "sessions=2,flags")
        self.fill("sessions", b"v" * 20_000)
        self.assertEqual(self.request("PUT", "/maps/sessions/%20%FF?ttl=3600", b"\0\xff")[0], 200)
        file = self.scratch / "sessions.backup"
        self.assertIn("61 keys", self.call("backup", "sessions", file, node=1))
        self.assertIn('no map "other"', self.call("backup", "other", file, status=1))
        self.assertIn("61 keys", self.call("restore", "flags", file))
        self.assertEqual(self.maps(2)["flags"]["keys"], 61)
        for node in self.nodes:
            node.kill()
        self.nodes.clear()

        self.form(2, "--map", "sessions=2")
        cut = self.scratch / "cut"
        cut.write_bytes(file.read_bytes()[:-1])
        self.assertIn("damaged, or not written by", self.call("restore", "sessions", cut, status=1))
        self.assertEqual(self.request("POST", "/restore/sessions", b"not a frame")[0], 400)
        self.assertEqual(self.maps(0)["sessions"]["keys"], 0)
        self.call("restore", "sessions", file)
        self.assertEqual([self.maps(node)["sessions"]["keys"] for node in (0, 1)], [61, 61])
        self.assertEqual(self.request("GET", "/maps/sessions/%20%FF", node=1), (200, b"\0\xff"))
        self.assertGreater(json.loads(self.request("GET", "/ttl/sessions/%20%FF")[1])["ttl"], 3400)

    def test_a_ttl_is_read_and_changed_over_http(self):
        self.form(2, "--map", "sessions=2,flags")
        for name in "sessions", "flags":
            self.assertEqual(self.request("PUT", f"/ttl/{name}/k0?ttl=5")[0], 404)
            self.fill(name, keys=["k0"])
            self.assertEqual(json.loads(self.request("GET", f"/ttl/{name}/k0")[1]), {"ttl": 0})
            self.assertEqual(self.request("PUT", f"/ttl/{name}/k0")[0], 400)
            self.assertEqual(self.request("PUT", f"/ttl/{name}/k0?ttl=1")[0], 200)
            self.until(lambda name=name: self.request("GET", f"/ttl/{name}/k0")[0] == 404, "the key expires")


if __name__ == "__main__":
    main()
