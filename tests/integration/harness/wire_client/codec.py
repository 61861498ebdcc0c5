# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Encodes and decodes integers, messages, announcement records and entries.
import enum
import struct
import time
from collections.abc import Iterator

u8, u16, u32, u64 = (struct.Struct(">" + code).pack for code in "BHIQ")


class Type(enum.IntEnum):
    PING = 1
    ACK = 2
    ANNOUNCE = 5
    SUSPECT = 6
    DEAD = 7
    WANT = 8
    HELLO = 9
    PROOF = 14
    EXCHANGE_BEGIN = 16
    EXCHANGE_END = 17
    DIGEST = 20
    BROADCAST = 32
    USER_MESSAGE = 33
    REQUEST = 34
    RESPONSE = 35
    ENTRY = 48
    ARRIVED = 129
    RELAYED = 132
    CONNECT = 133
    TIMESTAMP = 135


def clock() -> int:
    return time.time_ns() // 1000


def short(data: bytes) -> bytes:
    return u8(len(data)) + data


def varint(value: int) -> bytes:
    return u8(value) if value < 128 else u8(value & 127 | 128) + varint(value >> 7)


def text(data: bytes) -> bytes:
    return varint(len(data)) + data


def message(kind: int, body: bytes) -> bytes:
    """A message, or a block of a record, which has the same layout."""
    return u8(kind) + u16(len(body)) + body


class Reader:
    """Consumes fields from the front of `rest`."""

    def __init__(self, data: bytes) -> None:
        self.rest = data

    def take(self, size: int) -> bytes:
        if size > len(self.rest):
            raise ValueError(f"expected {size} bytes, got {len(self.rest)}")
        field, self.rest = self.rest[:size], self.rest[size:]
        return field

    def uint(self, size: int) -> int:
        return int.from_bytes(self.take(size), "big")

    def short(self) -> bytes:
        return self.take(self.uint(1))

    def varint(self) -> int:
        byte = self.uint(1)
        return byte if byte < 128 else byte & 127 | self.varint() << 7

    def text(self) -> bytes:
        return self.take(self.varint())


def messages(plaintext: bytes) -> Iterator[tuple[int, bytes]]:
    reader = Reader(plaintext)
    while reader.rest:
        yield reader.uint(1), reader.take(reader.uint(2))


class Record:
    """An announcement record. The caller verifies its signature."""

    def __init__(self, signed: bytes) -> None:
        self.signed = signed
        reader = Reader(signed[:-64])
        self.format, self.flags = reader.take(2)
        self.id, self.incarnation = reader.take(32), reader.uint(8)
        self.short_id = self.id[:8]
        self.port, self.api_port = reader.uint(2), reader.uint(2)
        self.name, self.version = reader.short(), reader.short()

        def items() -> range:
            return range(reader.uint(1))

        self.addresses = [(reader.take(4 if reader.uint(1) & 15 == 4 else 16), reader.uint(2)) for _ in items()]
        self.roles = [reader.short() for _ in items()]
        self.capabilities = [reader.short() for _ in items()]
        self.labels = {reader.short(): reader.short() for _ in items()}
        self.services = {
            reader.short(): (reader.uint(2), reader.uint(1), reader.uint(4), reader.short()) for _ in items()
        }
        self.blocks = dict(messages(reader.rest))
        self.run_key = self.blocks.get(1, b"")[2:34]


class Entry:
    """An entry. The caller verifies its signature."""

    def __init__(self, signed: bytes) -> None:
        self.signed = signed
        reader = Reader(signed[:-64])
        self.owner, self.version, flags = reader.take(8), reader.uint(8), reader.uint(1)
        self.key = reader.short()
        self.value = reader.take(reader.uint(2)) if flags & 2 else reader.rest
