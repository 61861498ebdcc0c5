# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs the same workload over peerkit and over plain TCP, on links that are slow, crowded or changing.
import statistics
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

import workloads
from testbed import EmulatedLink, Link, Sample, Stopwatch, scope
from workloads import ENDLESS, RECORD_SIZE, Stream, peerkit_stream, tcp_stream

Comparison = tuple[Sample, Sample]  # peerkit, then TCP
SETTLE_S = 10  # for the traffic of joining to end


class Path(NamedTuple):
    rtt_ms: int
    mbit: float
    queue_ms: int = 0

    def bytes_in(self, seconds: float) -> int:
        return round(self.mbit * 125_000 * seconds)


class Parallel(NamedTuple):
    path: Path
    seconds: int  # at the link's full rate
    streams: int
    members: int = 1


PARALLEL = {
    "32kbit": Parallel(Path(600, 0.032, 2000), 60, 1),
    "64kbit": Parallel(Path(40, 0.064, 750), 60, 16),
    "1mbit_shallow": Parallel(Path(40, 1, 30), 30, 256),
    "2mbit_members": Parallel(Path(40, 2, 200), 20, 48, members=24),
    "20mbit_deep": Parallel(Path(100, 20, 1000), 15, 64),
    "1gbit": Parallel(Path(1, 1000, 10), 5, 16),
}
CHANGES = {
    "rtt_rise": (Path(2, 50), Path(250, 50)),
    "rate_drop": (Path(40, 10), Path(40, 0.25)),
    "rate_rise": (Path(40, 0.25), Path(40, 10)),
}


def on_new_link(path: Path, measure: Callable[[EmulatedLink], Sample]) -> Sample:
    with scope():
        return measure(EmulatedLink(*path))


def parallel_streams(case: Parallel, scale: float) -> Comparison:
    """Measures throughput before either side can finish, because TCP's last connections may back off for minutes."""
    size = case.path.bytes_in(case.seconds * scale) // case.streams

    def measure(stream: Stream) -> Sample:
        stopwatch = Stopwatch()
        stream.start(size, case.streams)
        time.sleep(case.seconds * scale)
        return stopwatch.sample(1, round(stream.received()))

    def measure_streams(link: Link) -> Sample:
        stream = peerkit_stream(link, case.members)
        time.sleep(SETTLE_S)
        sample = measure(stream)
        stream.sender.response()  # every stream must complete
        return sample

    return on_new_link(case.path, measure_streams), on_new_link(case.path, lambda link: measure(tcp_stream(link)))


def large_requests(link: Link, records: int) -> Sample:
    size = 60 * RECORD_SIZE
    count = max(records // 60, 1)
    client, server = workloads.cluster(link)
    server("serve_requests")
    stopwatch = Stopwatch()
    client("request", count, 1, count, size)
    return stopwatch.sample(count, size)


def slow_link(scale: float) -> Iterator[tuple[str, Sample, Sample]]:
    """Compares everything that shares a connection with streams."""
    path = Path(100, 0.128, 500)
    records = path.bytes_in(30 * scale) // RECORD_SIZE
    tcp = on_new_link(path, lambda link: tcp_stream(link).run(records * RECORD_SIZE))
    yield "topic", on_new_link(path, lambda link: workloads.peerkit_topic(link).run(records, RECORD_SIZE)), tcp
    yield "sync", on_new_link(path, lambda link: workloads.initial_sync(link, records)), tcp
    yield "handoff", on_new_link(path, lambda link: workloads.handoff(link, records)), tcp
    yield "requests", on_new_link(path, lambda link: large_requests(link, records)), tcp


def changing_link(change: tuple[Path, Path]) -> Comparison:
    before, after = change

    def measure(link: EmulatedLink, stream: Stream) -> Sample:
        stream.start(ENDLESS)
        time.sleep(3)
        link.mbit = after.mbit
        link.set_rtt(after.rtt_ms)
        time.sleep(10)
        stopwatch, received = Stopwatch(), stream.received()
        time.sleep(20 if after.mbit < 1 else 5)
        return stopwatch.sample(1, round(stream.received() - received))

    return (on_new_link(before, lambda link: measure(link, peerkit_stream(link))),
            on_new_link(before, lambda link: measure(link, tcp_stream(link))))


def request_beside_bulk(mbit: int) -> Comparison:
    flows = 8

    def measure(link: Link, over_tcp: bool) -> Sample:
        streams = peerkit_stream(link)
        streams.receivers[0]("serve_requests")
        if over_tcp:
            tcp_stream(link).start(ENDLESS, flows)
        else:
            streams.expect(ENDLESS, flows)
            streams.sender("start_sending", ENDLESS, flows)
        time.sleep(4)
        latencies = []
        for _ in range(31):
            start = time.monotonic()
            streams.sender("request", 1, 1, 1, 2000)
            latencies.append(time.monotonic() - start)
            time.sleep(0.05)
        return {"latency_ms": statistics.median(latencies) * 1000}

    path = Path(40, mbit, 200)
    return on_new_link(path, lambda link: measure(link, False)), on_new_link(path, lambda link: measure(link, True))
