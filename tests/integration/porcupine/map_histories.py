#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Porcupine checks the map histories of real nodes against the guarantees in docs/data.md.
"""Needs root, peerkit-node in PEERKIT_EXAMPLES_DIR, and the checker that build.sh puts in PEERKIT_BUILD_DIR/porcupine.
A failed test leaves its history, Porcupine's visualisation and the node logs in failures/ next to the checker."""
import dataclasses
import json
import os
import pathlib
import shutil
import signal
import statistics
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import skipping
from harness.fetching import BUILD
from harness.node_case import NodeCase
from porcupine import history, link
from porcupine.membership import Membership, has_synced
from porcupine.workload import MAP, Workload
from replaced_nodes import INSIDE, PROGRAM, own_network

CHECKER = BUILD / "porcupine/porcupine"
NODES = 4
MIN_CALLS = 600  # successful calls in each phase of a test
MIN_COVERAGE = 40  # for each count in history.coverage, in each phase
SECOND = 10**9


class HistoryCase(NodeCase):
    """Runs clients against an in-memory map. Phases end after enough calls, so a slow machine only takes longer."""

    map_flag = MAP
    write_query = ""
    model = "register"

    def relax(self, calls):
        """Marks the reads that the model need not explain."""
        return calls

    def setUp(self):
        super().setUp()
        self.link = None
        self.membership = Membership()
        self.workload = Workload(self.write_query)
        self.addCleanup(self.workload.stop)
        self.evidence = CHECKER.parent / "failures" / self.id().removeprefix("__main__.")
        shutil.rmtree(self.evidence, ignore_errors=True)

    def running(self):
        return [node for node in self.nodes if node.process.poll() is None]

    def agree(self):
        return self.membership.poll(self.running())

    def in_sync(self):
        return self.agree() and all(map(has_synced, self.running()))

    def add_node(self):
        bind, address = (link.LOCAL, link.REMOTE) if self.link else ("127.0.0.1", "127.0.0.1")
        return self.start_at(len(self.nodes), bind, address, "--map", self.map_flag)

    def start_cluster(self, rtt_seconds=0):
        if rtt_seconds:
            if not os.access(link.DEVICE, os.R_OK | os.W_OK):
                self.skipTest(f"{link.DEVICE} is not available")
            self.link = link.Link(rtt_seconds)
            self.addCleanup(self.link.close)
        for _ in range(NODES):
            self.add_node()
        self.until(self.in_sync, "the map is in sync")
        for node in self.nodes:
            self.workload.add_clients(node)
        self.run_phase()

    def run_phase(self):
        """Waits until the clients have made enough calls while the nodes agree on membership."""
        self.until(self.agree, "the nodes agree on membership")
        start = time.monotonic_ns()

        def counts(call):
            return call.start > start and not call.error and call.is_within(self.membership.agreed)

        def is_covered():
            calls = list(filter(counts, self.relax(self.workload.calls.copy())))
            on_all_nodes = {call.node for call in calls} == {node.number for node in self.running()}
            return on_all_nodes and min(history.coverage(calls).values()) >= MIN_COVERAGE

        self.until(lambda: self.agree() and sum(map(counts, self.workload.calls)) >= MIN_CALLS, "enough calls succeed")
        self.until(lambda: self.agree() and is_covered(), "enough calls overlap and return values")

    def record_final_reads(self):
        if not self.agree():
            return False
        reads = self.workload.read_all(self.running())
        self.agree()
        is_valid = all(not read.error and read.is_within(self.membership.agreed) for read in reads)
        is_final = is_valid and len({(read.key, read.value) for read in reads}) == len({read.key for read in reads})
        self.workload.calls += [dataclasses.replace(read, final=is_final) for read in reads]
        return is_final

    def finish(self):
        self.workload.stop()
        self.until(self.record_final_reads, "all nodes return the same values")

    def verdict(self, model, calls, name):
        path = self.scratch / f"{name}.json"
        path.write_text("[\n" + ",\n".join(json.dumps(vars(call)) for call in calls) + "\n]\n")
        return subprocess.check_output([CHECKER, model, path, path.with_suffix(".html")], text=True).strip()

    def explain(self):
        calls = self.relax(self.workload.calls.copy())
        verdict = self.verdict(self.model, calls, "history")
        shutil.copytree(self.scratch, self.evidence, ignore=shutil.ignore_patterns("*.psk"), dirs_exist_ok=True)
        return f"The recorded history is {verdict}, with {history.coverage(calls)}. See {self.evidence}\n"

    def expect(self, expected, model, calls, name):
        verdict = self.verdict(model, calls, name)
        if verdict != expected:
            self.fail(f"{name}.json is {verdict} under the {model} model, not {expected}. {self.explain()}")

    def check(self, survivors=NODES):
        """Porcupine must accept the history, and reject each corruption of it under the same model and exemptions."""
        self.workload.overwrite_uncontended_key(self.running()[0])
        self.finish()
        if len(self.running()) != survivors:
            self.fail(f"{len(self.running())} nodes are running, not {survivors}. {self.explain()}")
        calls = self.workload.calls
        relaxed = self.relax(calls)
        failed, exempt = sum(bool(call.error) for call in calls), sum(bool(call.exemption) for call in relaxed)
        print(f"{len(calls)} calls, {failed} failed, {exempt} exempt", end=" ", file=sys.stderr)
        self.expect("Ok", self.model, relaxed, "history")
        for name, corrupted in (
            ("empty_reads", history.with_empty_reads(calls)),
            ("stale_read", history.with_stale_read(calls, self.membership.agreed)),
            ("lost_write", history.with_lost_write(calls)),
        ):
            self.expect("Illegal", self.model, self.relax(corrupted), name)


class StableScenarios:
    def check_stable(self):
        self.check()
        failed = [call for call in self.workload.calls if call.error and call.is_within(self.membership.agreed)]
        if failed:
            self.fail(f"calls failed in a stable cluster: {failed}. {self.explain()}")

    def test_guarantees_hold_in_a_stable_cluster(self):
        self.start_cluster()
        self.check_stable()

    def test_guarantees_hold_at_100_ms_rtt(self):
        self.start_cluster(rtt_seconds=0.1)
        self.check_stable()
        latency = statistics.median(call.end - call.start for call in self.workload.calls if call.kind == "set")
        self.assertGreaterEqual(latency, 0.1 * SECOND, "replication bypassed the slow link")


class ChurnScenarios:
    """A small delay keeps writes in flight when membership changes."""

    def test_guarantees_hold_through_a_crash(self):
        self.start_cluster(rtt_seconds=0.005)
        self.until(self.in_sync, "the map is in sync")
        self.nodes[1].kill()
        self.run_phase()
        self.check(survivors=NODES - 1)

    def test_guarantees_hold_through_a_join_and_a_graceful_leave(self):
        self.start_cluster(rtt_seconds=0.005)
        self.workload.add_clients(self.add_node())
        self.run_phase()
        self.until(self.in_sync, "the map is in sync")
        self.nodes[1].process.terminate()
        self.until(lambda: self.agree() and self.nodes[1].process.poll() == 0, "the node has left")
        self.run_phase()
        self.check()


class PartitionedCase(HistoryCase):
    def relax(self, calls):
        # Manual (docs/data.md): "With a write quorum of 2 or more, a read sees the latest acknowledged write as long as
        # the participants are connected and agree on membership."
        calls = history.allow_concurrent_values(calls)
        # Manual (docs/data.md): "Otherwise eventual consistency."
        return history.allow_stale_reads(calls, self.membership.agreed)


class PartitionedOneCopy(PartitionedCase):
    map_flag = f"{MAP}=1"

    def test_real_data_loss_is_rejected_despite_the_exemptions(self):
        self.start_cluster()
        self.until(lambda: self.agree() and len(self.workload.calls) >= 3 * MIN_CALLS, "there are keys for every node")
        self.nodes[1].kill()
        self.until(self.agree, "the nodes have noticed the crash")
        self.until(lambda: self.call("accept-loss", MAP).returncode == 0 and self.in_sync(), "the loss is accepted")
        self.finish()
        self.expect("Illegal", self.model, self.relax(self.workload.calls), "history")


class PartitionedTwoCopies(StableScenarios, ChurnScenarios, PartitionedCase):
    """Not linearizable even when stable: the backup serves reads too, and applies each write after the primary."""

    map_flag = f"{MAP}=2"


class PartitionedThreeCopies(StableScenarios, ChurnScenarios, PartitionedCase):
    """With a write quorum of 2 only the primary serves reads, so an undisturbed history must be linearizable."""

    map_flag = f"{MAP}=3"

    def relax(self, calls):
        # A retry can apply a write twice. It follows a membership change or partition_server's five-second timeout.
        if all(call.is_within(self.membership.agreed[-1:]) and call.end - call.start < 5 * SECOND for call in calls):
            return calls
        return super().relax(calls)


class ReplicatedConfirmedByAll(StableScenarios, HistoryCase):
    write_query = f"?confirm={NODES - 1}"

    def relax(self, calls):
        # Manual (docs/data.md): "Writes are pushed to the other replicas in the background, and anti-entropy repairs
        # anything they miss."
        return history.allow_concurrent_values(calls)


class ReplicatedConfirmedByOne(ChurnScenarios, HistoryCase):
    write_query = "?confirm=1"
    model = "replicas"

    def relax(self, calls):
        # Manual (docs/data.md): "Survives the writer's crash once `confirm` succeeds"
        crashed = {node.number for node in self.nodes if node.process.poll() == -signal.SIGKILL}
        return history.allow_unconfirmed_values(calls, crashed)


class Replicated(HistoryCase):
    model = "replicas"

    def test_a_network_partition_breaks_linearizability_but_not_the_guarantees(self):
        self.start_cluster(rtt_seconds=0.005)
        self.link.is_cut = True
        first = len(self.workload.calls)
        self.until(lambda: all(len(node.alive()) < NODES for node in self.nodes), "each node notices the cut")
        self.until(lambda: len(self.workload.calls) >= first + MIN_CALLS, "enough calls are made during the cut")
        during_cut = self.workload.calls[first:]
        self.link.is_cut = False
        self.run_phase()
        self.check()
        self.assertEqual([call for call in during_cut if call.error], [], "isolated nodes must keep serving")
        self.expect("Illegal", "register", self.workload.calls, "linearizable")
        self.expect("Illegal", "register", history.allow_concurrent_values(self.workload.calls), "regular")


if __name__ == "__main__":
    skipping.skip_unless_built(PROGRAM, CHECKER)
    if INSIDE not in os.environ:
        own_network()  # returns only if it fails
        skipping.skip("cannot create a network namespace")
    skipping.main(verbosity=2)
