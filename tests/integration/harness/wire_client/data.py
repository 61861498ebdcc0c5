# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The section "Topics and maps" of the wire format.
import itertools
import random
from typing import NamedTuple

from .client import ANSWERED, Client, Path, Request
from .codec import Reader, Type, clock, message, text, u8, u64, varint
from .hashes import MASK, mix, siphash, word_hash

BATCH, OPEN_COMPARISON, COMPARE_RANGES, READ_KEY, WRITE_KEY, LIST_KEYS, TAKE_CHANGES, WAKE = 1, 3, 4, 6, 7, 11, 12, 13
PING = 16
OWNERS_CHANGING, OTHER_RUN, MALFORMED, BUSY, BATCH_MISSING, WRITE_IS_LATE = 14, 17, 18, 19, 20, 21
SUCCESS = u8(0)

Call = tuple[int, bytes]  # a request's kind, and what follows the token


class DataError(Exception):
    """The arguments are the error's value and its detail."""


def result(response: bytes) -> Reader:
    reader = Reader(response)
    if error := reader.uint(1):
        raise DataError(error, reader.varint())
    return reader


class MapRecord(NamedTuple):
    flags: int
    stamp: int
    writer: int
    number: int
    deadline: int
    key: bytes
    value: bytes

    @classmethod
    def read(cls, reader: Reader) -> "MapRecord":
        flags, stamp, writer, number = reader.uint(1), reader.uint(8), reader.uint(8), reader.varint()
        return cls(flags, stamp, writer, number, reader.uint(8) if flags & 8 else 0, reader.text(), reader.text())


class Group:
    """The topics, or one map. Collects pushed (topic, payload) pairs in `messages`, and woken watchers in `woken`."""

    def __init__(self, client: Client, topic: bytes = b"peerkit/topics") -> None:
        self.client, self.topic = client, topic
        self.token = clock() // 3_600_000_000 << 44 | random.getrandbits(44)
        self.messages: list[tuple[bytes, bytes]] = []
        self.woken: list[int] = []
        self._expected: dict[tuple[int, bytes], int] = {}  # the next message number, by publisher and prefix
        client.handlers[topic] = self._on_request

    def participants(self) -> dict[bytes, bytes]:
        """The token and the rest of each member's first entry, by short id."""
        with self.client.lock:
            return {
                owner: entry.value[8:]
                for (owner, key), entry in self.client.entries.items()
                if key == self.topic + b"/0" and entry.value[:8] == self.client.members[owner].run_key[:8]
            }

    def subscribe(self, path: Path, prefix: bytes = b"") -> None:
        own = self.client.credentials
        entry = own.entry(self.topic + b"/0", own.run_key[:8] + u64(self.token) + text(prefix))
        self.client.ping(path, preceded_by=message(Type.ENTRY, entry))

    def send(self, path: Path, call: Call) -> Request:
        return self.client.send_request(path, self.topic, self._payload(path, call))

    def call(self, path: Path, call: Call) -> Reader:
        status, response = self.client.request(path, self.topic, self._payload(path, call))
        if status != ANSWERED:
            raise ValueError(f"response status {status}")
        return result(response)

    def batch(self, number: int, prefix: bytes, suffix: bytes, payload: bytes) -> Call:
        """One message. The offset only matters to subscribers that keep batches, so it is left at 0."""
        head = u64(self.token) + text(prefix) + varint(number) + varint(0) + varint(0) + varint(1) + u8(0)
        return BATCH, head + text(suffix) + text(payload)

    def _payload(self, path: Path, call: Call) -> bytes:
        return u8(call[0]) + self.participants()[path.peer][:8] + call[1]

    def _on_request(self, payload: bytes) -> bytes:
        reader = Reader(payload)
        kind, token = reader.uint(1), reader.uint(8)
        if (kind, token) == (PING, 0):  # this client stores no map
            return SUCCESS
        if token != self.token:
            return u8(OTHER_RUN) + varint(0)
        if kind == WAKE:
            self.woken.append(reader.varint())
            return SUCCESS
        return self._on_batch(reader) if kind == BATCH else u8(BUSY) + varint(0)

    def _on_batch(self, reader: Reader) -> bytes:
        publisher, prefix = reader.uint(8), reader.text()
        first, _offset, count = reader.varint() + reader.varint(), reader.varint(), reader.varint()
        if reader.uint(1) & 2:
            return u8(BATCH_MISSING) + varint(0)
        expected = max(first, self._expected.get((publisher, prefix), 0))
        self.messages += [(prefix + reader.text(), reader.text()) for _ in range(count)][expected - first :]
        self._expected[publisher, prefix] = max(expected, first + count)
        return SUCCESS + varint(self._expected[publisher, prefix])


class ReplicatedMap(Group):
    def __init__(self, client: Client, name: bytes) -> None:
        super().__init__(client, b"peerkit/map/" + name)
        self._write_numbers = itertools.count(1)

    def summary(self, path: Path) -> tuple[int, int, int]:
        """The replica's writer, and the sum and count of its records."""
        reader = self.call(path, (OPEN_COMPARISON, varint(0) + u64(clock()) + u64(0) + varint(0) + u64(0)))
        _flags, _clock, writer, _floor = reader.uint(1), reader.uint(8), reader.uint(8), reader.varint()
        return writer, reader.uint(8), reader.varint()

    def records(self, path: Path, first: int = 0, last: int = MASK) -> list[MapRecord]:
        """All records in a range of key hashes, including tombstones."""
        writer, records = self.summary(path)[0], []
        while True:
            reader = self.call(path, self.read_range(writer, first, last))
            _floor = reader.varint()
            while reader.rest[0] != 0xFF:
                records.append(MapRecord.read(reader))
            _end_mark, is_complete = reader.take(2)
            if is_complete:
                return records
            first = reader.uint(8)

    def read_range(self, writer: int, first: int, last: int) -> Call:
        bounds = b"".join(varint(int.from_bytes(u64(bound), "little")) for bound in (first, last ^ MASK))
        return COMPARE_RANGES, varint(0) + u64(writer) + bounds + varint(1)

    def write(self, key: bytes, value: bytes) -> Call:
        number = next(self._write_numbers)
        record = u8(0) + u64(clock()) + u64(self.token) + varint(number) + text(key) + text(value)
        return self.batch(number - 1, b"", b"", record)


class PartitionedMap(Group):
    """Assumes that every holder is alive."""

    def __init__(self, client: Client, name: bytes) -> None:
        super().__init__(client, b"peerkit/shards/" + name)

    def holders(self) -> dict[bytes, bytes]:
        return {member: entry for member, entry in sorted(self.participants().items()) if entry[11]}

    def view(self) -> bytes:
        return u64(word_hash(self.client.members[holder].id + entry for holder, entry in self.holders().items()))

    def primary(self, key: bytes) -> bytes:
        partition_hash = word_hash([b"%d" % (siphash(0, 0, key) % 1024)])
        return max(
            (mix(partition_hash ^ Reader(holder).uint(8) ^ mix(draw)), holder)
            for holder, entry in self.holders().items()
            for draw in range(entry[10])  # the weight
        )[1]

    def get(self, path: Path, key: bytes) -> "bytes | None":
        reader = self.call_bundle(path, self.read(key))
        return reader.rest if reader.uint(1) else None

    def call_bundle(self, path: Path, call: Call) -> Reader:
        """Returns the result of a bundle's only call."""
        reader = self.call(path, call)
        _index = reader.uint(1)
        return result(reader.text())

    def call_page(self, path: Path, call: Call) -> dict[bytes, "bytes | None"]:
        reader, page = self.call(path, call), {}
        while len(reader.rest) > 1:
            has_value, key = reader.uint(1), reader.text()
            page[key] = reader.text() if has_value else None
        return page

    def read(self, key: bytes) -> Call:
        return READ_KEY, text(u8(0) + text(key))

    def write(self, key: bytes, value: bytes) -> Call:
        return WRITE_KEY, text(u64(clock()) + u8(0) + varint(0) + text(key) + text(value))

    def list_keys(self, prefix: bytes, limit: int) -> Call:
        return LIST_KEYS, self.view() + text(prefix) + text(b"") + varint(limit)

    def watch(self, watcher: int, prefix: bytes) -> Call:
        return TAKE_CHANGES, u8(1) + varint(watcher) + varint(1) + self.view() + u64(self.token) + text(prefix)

    def take_changes(self, watcher: int) -> Call:
        return TAKE_CHANGES, u8(0) + varint(watcher) + varint(1)
