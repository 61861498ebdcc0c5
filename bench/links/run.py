#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compares peerkit with TCP, NATS, Zenoh and Redis over emulated links and on loopback.
"""Runs the link benchmarks in private network namespaces, and writes flat JSON to $PEERKIT_MEASURES. Needs root.

Every node, server and client is its own process, and CPU time is their sum, without the emulator. The two sides take
turns, and all but plain TCP encrypt. Ratios are peerkit / competitor. Lost data or a timeout fails the part."""
import argparse
import ctypes
import json
import os
import signal
import statistics
import sys
import tempfile
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Callable

import differential
import testbed
import workloads
from testbed import LOOPBACK, EmulatedLink, Link, Sample, Unavailable, scope
from workloads import ENDLESS, RECORD_SIZE, nats_topic, peerkit_store, peerkit_stream, peerkit_topic, tcp_stream

CLONE_NEWNET = 0x40000000


@dataclass
class Bench:
    scale: float
    rounds: int
    rtts: Sequence[int]
    results: dict[str, float] = field(default_factory=dict)

    def scaled(self, count: int) -> int:
        return max(round(count * self.scale), 2)

    def report(self, name: str, *values: float) -> None:
        """Records the median of the rounds, and the quartiles that bench/table.py uses to judge noise."""
        key = f"link.{name}"
        self.results[key] = statistics.median(values)
        if len(values) >= 3:
            q1, _, q3 = statistics.quantiles(values, method="inclusive")
            self.results |= {f"{key}.q1": q1, f"{key}.q3": q3, f"{key}.rounds": len(values)}
        raw = f"  ({', '.join(f'{value:.5g}' for value in values)})" if len(values) > 1 else ""
        print(f"{key:48} {self.results[key]:10.5g}{raw}", flush=True)

    def report_ratio(self, name: str, metric: str, rival: str, rounds: Sequence[tuple[Sample, Sample]]) -> None:
        self.report(f"{name}.{metric}", *(ours[metric] for ours, _ in rounds))
        self.report(f"{name}.{rival}_{metric}", *(theirs[metric] for _, theirs in rounds))
        self.report(f"{name}.vs_{rival}", *(ours[metric] / theirs[metric] for ours, theirs in rounds))

    def compare(self, name: str, metric: str, rival: str, *sides: Callable[[], Sample]) -> None:
        """Runs peerkit and its competitor alternately, and discards the first round as a warm-up."""
        ours, theirs = sides
        self.report_ratio(name, metric, rival, [(ours(), theirs()) for _ in range(self.rounds + 1)][1:])


def bulk_transfer(bench: Bench, name: str, transfer: Callable[[Link, int], Sample]) -> None:
    """Moves the same payload with new nodes and with a new TCP connection, once per RTT.

    Topics and streams are long-lived, so their main figure covers the second half, after slow start."""
    records = bench.scaled(48_000)  # eight seconds at 50 Mbit/s
    for rtt in bench.rtts:
        with scope():
            ours = transfer(EmulatedLink(rtt, 50), records)
        with scope():
            tcp = tcp_stream(EmulatedLink(rtt, 50)).run(records * RECORD_SIZE)
        key = f"{name}.rtt{rtt}"
        if "steady_mbit" in ours:
            bench.report_ratio(key, "steady_mbit", "tcp", [(ours, tcp)])
            key += ".cold"
        bench.report_ratio(key, "mbit", "tcp", [(ours, tcp)])


def topic(bench: Bench) -> None:
    """topic throughput / TCP at 50 Mbit/s"""
    bulk_transfer(bench, "topic", lambda link, records: peerkit_topic(link).run(records, RECORD_SIZE))


def sync(bench: Bench) -> None:
    """initial sync of a replicated map / TCP at 50 Mbit/s"""
    bulk_transfer(bench, "sync", workloads.initial_sync)


def handoff(bench: Bench) -> None:
    """handoff of a partitioned map / TCP at 50 Mbit/s"""
    bulk_transfer(bench, "handoff", workloads.handoff)


def stream(bench: Bench) -> None:
    """stream throughput / TCP at 50 Mbit/s"""
    bulk_transfer(bench, "stream", lambda link, records: peerkit_stream(link).run(records * RECORD_SIZE))


def parallel(bench: Bench) -> None:
    """throughput of 1 to 256 streams / as many TCP connections, from 32 kbit/s to 1 Gbit/s"""
    for name, case in differential.PARALLEL.items():
        bench.report_ratio(f"parallel.{name}", "mbit", "tcp", [differential.parallel_streams(case, bench.scale)])


def slow(bench: Bench) -> None:
    """throughput of a topic, a sync, a handoff and large requests / TCP at 128 kbit/s"""
    for name, ours, tcp in differential.slow_link(bench.scale):
        bench.report_ratio(f"slow.{name}", "mbit", "tcp", [(ours, tcp)])


def changes(bench: Bench) -> None:
    """stream throughput / TCP, ten seconds after the RTT or the rate changes"""
    for name, change in differential.CHANGES.items():
        bench.report_ratio(f"change.{name}", "mbit", "tcp", [differential.changing_link(change)])


def overtake(bench: Bench) -> None:
    """median latency of a 2 kB request beside eight streams / beside eight TCP connections"""
    for name, mbit in (("1mbit", 1), ("20mbit", 20)):
        bench.report_ratio(f"overtake.{name}", "latency_ms", "tcp", [differential.request_beside_bulk(mbit)])


def copy(bench: Bench) -> None:
    """a 1 GB stream on loopback / an encrypted TCP copy, and the peak RSS of the larger node"""
    sides = peerkit_stream(LOOPBACK), tcp_stream(LOOPBACK, "encrypted")
    bench.report("copy.idle_mb", max(node.peak_mb() for node in sides[0].nodes))
    bench.compare("copy", "mbit", "encrypted_tcp", *(partial(side.run, bench.scaled(10**9)) for side in sides))
    bench.report("copy.peak_mb", max(node.peak_mb() for node in sides[0].nodes))


def nats(bench: Bench) -> None:
    """throughput of 1 KB messages / NATS at 20 ms RTT, without a rate limit"""
    link = EmulatedLink(20)
    sides = peerkit_topic(link), nats_topic(link, "buffered")
    bench.compare("topic.unlimited", "mbit", "nats",
                  *(partial(side.run, bench.scaled(200_000), 1000) for side in sides))


def latency(bench: Bench) -> None:
    """median latency of 100 B messages / NATS: 20,000 per second on loopback, 2,000 at 20 ms RTT"""
    for name, rtt, rate in (("loopback", 0, 20_000), ("rtt20", 20, 2000)):
        with scope():
            link = EmulatedLink(rtt) if rtt else LOOPBACK
            sides = peerkit_topic(link), nats_topic(link, "immediate")
            bench.compare(f"latency.{name}", "latency_us", "nats",
                          *(partial(side.run, bench.scaled(rate), 100, rate) for side in sides))


def zenoh(bench: Bench) -> None:
    """CPU time per delivery with co_await publish / Zenoh, on loopback"""
    sides = peerkit_topic(LOOPBACK), workloads.zenoh_topic()
    for name, size, count in (("100b", 100, 600_000), ("1kb", 1000, 160_000), ("32kb", 32_000, 6000)):
        bench.compare(f"delivery.{name}", "cpu_us", "zenoh",
                      *(partial(side.run, bench.scaled(count), size) for side in sides))


def report_tcp_share(bench: Bench, name: str, link: EmulatedLink, delivered: Callable[[], float]) -> None:
    """Adds a TCP flow to a link that peerkit saturates. `delivered` returns peerkit's payload bytes so far."""
    capacity = link.mbit * 1448 / 1500  # TCP payload per packet
    flow = tcp_stream(link)
    flow.start(ENDLESS)
    time.sleep(6 * bench.scale)
    start, our_bytes, tcp_bytes = time.monotonic(), delivered(), flow.received()
    time.sleep(20 * bench.scale)
    our_bytes, tcp_bytes = delivered() - our_bytes, flow.received() - tcp_bytes
    to_mbit = 8e-6 / (time.monotonic() - start)
    testbed.check_running()
    if not our_bytes:
        raise RuntimeError(f"the {name} load stalled beside a TCP flow")
    bench.report(f"fairness.{name}.mbit", our_bytes * to_mbit)
    bench.report(f"fairness.{name}.tcp_mbit", tcp_bytes * to_mbit)
    bench.report(f"fairness.{name}.tcp_share", tcp_bytes * to_mbit / capacity)


def fairness(bench: Bench) -> None:
    """TCP's share at 30 ms RTT: of 2 Mbit/s beside 200 concurrent 800 B requests, of 10 Mbit/s beside a topic"""
    with scope():
        link = EmulatedLink(30, 2)
        client, server = workloads.cluster(link)
        server("serve_requests")
        client.start("request", ENDLESS, 200, 1000, 800)
        report_tcp_share(bench, "requests", link, lambda: server("request_counters")[0] * 800)
    link = EmulatedLink(30, 10)
    load = peerkit_topic(link)
    load.start(ENDLESS, RECORD_SIZE)
    report_tcp_share(bench, "topic", link, lambda: load.subscriber("progress")[0])


def retransmits(bench: Bench) -> None:
    """retransmissions per 100 requests on a loss-free link: at 20 ms RTT, and after a jump to 100 ms"""
    link = EmulatedLink(20)
    client, server = workloads.cluster(link)
    server("serve_requests")
    count = bench.scaled(500)
    for name, rtt in (("steady", 20), ("rtt_jump", 100)):
        link.set_rtt(rtt)
        before = server("request_counters")[1]
        client("request", count, rtt // 20, count, 100)  # 50 per second
        time.sleep(rtt / 1000)  # duplicates may still be in flight
        bench.report(f"retransmits.{name}.percent", 100 * (server("request_counters")[1] - before) / count)


def gets(bench: Bench) -> None:
    """partitioned gets per second at 100 ms RTT and 50 Mbit/s, with 2,048 in flight"""
    store = peerkit_store(EmulatedLink(100, 50), bench.scaled(10_000))
    rates = [store.run("get", bench.scaled(40_960), 2048)["per_s"] for _ in range(bench.rounds + 1)]
    bench.report("gets.rtt100.per_s", *rates[1:])


def redis(bench: Bench) -> None:
    """CPU time per partitioned get and set with 64 in flight / pipelined Redis with a replica, on loopback"""
    keys = bench.scaled(100_000)
    sides = peerkit_store(LOOPBACK, keys), workloads.redis_store(keys)
    for command in ("set", "get"):
        bench.compare(f"partitioned.{command}", "cpu_us", "redis",
                      *(partial(side.run, command, bench.scaled(80_000)) for side in sides))


def threads(bench: Bench) -> None:
    """CPU time from a thread: replicated get / a locked unordered_map, and publish_now / the event loop"""
    store = workloads.Store(workloads.cluster(LOOPBACK, 1)[0], (), bench.scaled(100_000))
    store.client("open_replicated")
    store.run("replicated_set", store.keys)
    store.run("locked_set", store.keys)
    bench.compare("thread.get", "cpu_us", "shared_mutex",
                  *(partial(store.run, command, bench.scaled(10**6)) for command in ("replicated_get", "locked_get")))
    sides = peerkit_topic(LOOPBACK, "thread_publish_now"), peerkit_topic(LOOPBACK, "publish_now")
    bench.compare("thread.publish_now", "cpu_us", "loop",
                  *(partial(side.run, bench.scaled(400_000), 100) for side in sides))


PARTS = {part.__name__: part for part in (topic, sync, handoff, stream, parallel, slow, changes, overtake, copy, nats,
                                          latency, zenoh, fairness, retransmits, gets, redis, threads)}
LONG_PARTS = ("parallel", "slow", "changes", "overtake", "copy", "fairness", "retransmits")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="parts:\n" + "\n".join(f"  {name:12} {part.__doc__}" for name, part in PARTS.items()))
    parser.add_argument("--programs", metavar="DIR", type=Path, required=True, help="location of the link_* programs")
    parser.add_argument("--quick", action="store_true",
                        help=f"three rounds, --scale 0.25 and --rtt 20, without {', '.join(LONG_PARTS)}")
    parser.add_argument("--scale", type=float, help="multiplies the size of each workload")
    parser.add_argument("--rtt", metavar="MS", type=int, action="append",
                        help="RTT of the 50 Mbit/s comparisons with TCP; may be repeated (default: 1, 20, 100, 250)")
    parser.add_argument("parts", metavar="PART", nargs="*", help="default: all")
    options = parser.parse_args()
    if unknown := [name for name in options.parts if name not in PARTS]:
        parser.error(f"unknown part {unknown[0]}; choose from {', '.join(PARTS)}")
    if not (options.programs / "link_peerkit").exists():
        parser.error(f"{options.programs} has no link_peerkit; build the target peerkit_bench")
    options.parts = options.parts or [name for name in PARTS if not (options.quick and name in LONG_PARTS)]
    return options


def run_part(bench: Bench, name: str) -> bool:
    """Returns false if the part failed."""
    print(f"\n{name}: {PARTS[name].__doc__}", flush=True)
    try:
        with scope():
            PARTS[name](bench)
    except Unavailable as reason:
        print(f"skipped {name}: {reason}")
    except (RuntimeError, OSError) as failure:
        print(f"FAILED: {name}: {failure}", file=sys.stderr)
        return False
    return True


def main() -> int:
    options = parse_options()
    scale, rounds, rtts = (0.25, 3, [20]) if options.quick else (1, 5, [1, 20, 100, 250])
    bench = Bench(options.scale or scale, rounds, options.rtt or rtts)
    output = Path(os.environ.get("PEERKIT_MEASURES") or os.devnull).absolute()
    os.environ["PATH"] = os.pathsep.join([str(options.programs.resolve()), os.environ["PATH"], "/usr/sbin"])
    try:
        testbed.require("ip", "ss", "nsenter", "openssl")
        if os.geteuid() != 0 or ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
            raise Unavailable("cannot create a network namespace, which needs root")
    except Unavailable as reason:
        print(f"skipped the link benchmarks: {reason}")
        return 0
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # unwinds the scopes, which kill their processes
    succeeded = True
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        testbed.shell("ip link set lo up")
        testbed.create_keys()
        for name in options.parts:
            succeeded &= run_part(bench, name)
            output.write_text(json.dumps(bench.results, indent=2, sort_keys=True) + "\n")
    return 0 if succeeded else 1


if __name__ == "__main__":
    sys.exit(main())
