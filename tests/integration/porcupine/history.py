# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Recorded map calls, the reads that the manual exempts, and corruptions that a checker must detect.
"""All times are nanoseconds on the test process's monotonic clock."""
import collections
import dataclasses
import itertools

MISSING = ""
Interval = tuple[int, int]


@dataclasses.dataclass(frozen=True)
class Call:
    client: int
    node: int
    kind: str  # get, set or erase
    key: str
    value: str  # written or returned; each set has a unique one
    start: int
    end: int
    error: str = ""
    exemption: str = ""  # why the model need not explain this read
    final: bool = False  # a read after the clients have stopped and the replicas have converged

    def overlaps(self, other: "Call") -> bool:
        return self.start <= other.end and other.start <= self.end

    def is_within(self, intervals: list[Interval]) -> bool:
        return any(start <= self.start and self.end <= end for start, end in intervals)

    def is_checked_read(self) -> bool:
        return self.kind == "get" and not self.error and not self.exemption


def writes_by_key(calls: list[Call]) -> dict[str, list[Call]]:
    """Each list is in order of invocation."""
    writes = collections.defaultdict(list)
    for call in sorted(calls, key=lambda call: call.start):
        if call.kind != "get":
            writes[call.key].append(call)
    return writes


def _reads_with_sources(calls: list[Call]) -> list[tuple[Call, list[Call]]]:
    """Pairs each checked read with the writes that could have produced its value."""
    writes = writes_by_key(calls)
    return [(read, [write for write in writes[read.key] if write.value == read.value and write.start <= read.end])
            for read in calls if read.is_checked_read()]


def _exempt(calls: list[Call], reads: set[Call], reason: str) -> list[Call]:
    return [dataclasses.replace(call, exemption=reason) if call in reads else call for call in calls]


def allow_concurrent_values(calls: list[Call]) -> list[Call]:
    """Weakens an atomic register to a regular one: a write's value may come and go while that write is in flight."""
    reads = {read for read, sources in _reads_with_sources(calls) if any(map(read.overlaps, sources))}
    return _exempt(calls, reads, "returned a write in flight")


def allow_stale_reads(calls: list[Call], agreed: list[Interval]) -> list[Call]:
    """Outside these intervals a read may be stale, but may neither invent a value nor miss a key that was set and never
    erased. Writes are never exempt."""
    writes = writes_by_key(calls)

    def may_be_absent(read: Call) -> bool:
        earlier = [write for write in writes.get(read.key, []) if write.start < read.end]
        return any(write.kind == "erase" for write in earlier) or all(
            write.error or write.end > read.start for write in earlier)

    reads = {read for read, sources in _reads_with_sources(calls)
             if not read.is_within(agreed) and (may_be_absent(read) if read.value == MISSING else sources)}
    return _exempt(calls, reads, "membership was changing")


def allow_unconfirmed_values(calls: list[Call], crashed: set[int]) -> list[Call]:
    """A node may read its own unconfirmed write, and then lose it by crashing."""
    reads = {read for read, sources in _reads_with_sources(calls)
             if read.node in crashed and any(write.error and write.node == read.node for write in sources)}
    return _exempt(calls, reads, "returned an unconfirmed write before crashing")


def coverage(calls: list[Call]) -> dict[str, int]:
    """Counts the successful, unexempted calls that make a history worth checking."""
    calls = [call for call in calls if not call.error and not call.exemption and not call.final]
    writes = writes_by_key(calls)
    return {
        "sets": sum(call.kind == "set" for call in calls),
        "erases": sum(call.kind == "erase" for call in calls),
        "reads of another node's value": sum(
            read.value != MISSING and any(write.node != read.node for write in sources)
            for read, sources in _reads_with_sources(calls)),
        "calls overlapping another node's write": sum(
            any(write.node != call.node and write.overlaps(call) for write in writes[call.key]) for call in calls),
    }


def with_empty_reads(calls: list[Call]) -> list[Call]:
    return [dataclasses.replace(call, value=MISSING) if call.kind == "get" else call for call in calls]


def with_stale_read(calls: list[Call], agreed: list[Interval]) -> list[Call]:
    """One read within these intervals returns a value that its own node had already overwritten."""
    writes = writes_by_key([call for call in calls if not call.error])
    for read in reversed(calls):
        if not read.is_checked_read() or read.final or not read.is_within(agreed):
            continue
        for old, new in itertools.combinations(writes[read.key], 2):
            if old.kind == "set" and old.end < new.start and new.end < read.start and new.node == read.node:
                return [dataclasses.replace(call, value=old.value) if call is read else call for call in calls]
    raise AssertionError("no read follows two consecutive writes")


def with_lost_write(calls: list[Call]) -> list[Call]:
    """One key's last write is acknowledged but never applied, so its readers get the previous value."""
    for *earlier, lost in writes_by_key(calls).values():
        is_last = all(not write.error and write.end < lost.start for write in earlier)
        if earlier and is_last and lost.kind == "set" and not lost.error:
            return [dataclasses.replace(call, value=earlier[-1].value)
                    if call.kind == "get" and call.value == lost.value else call for call in calls]
    raise AssertionError("no key ends with an uncontended set")
