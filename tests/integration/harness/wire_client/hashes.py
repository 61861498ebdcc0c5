# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The section "Hash functions" of the wire format.
import hashlib
import struct
from collections.abc import Iterable

from . import sodium

MASK = 2**64 - 1
GOLDEN_RATIO = 0x9E3779B97F4A7C15


def blake2b(bits: int, data: bytes, key: bytes = b"") -> bytes:
    return hashlib.blake2b(data, digest_size=bits // 8, key=key).digest()


def derive(network_key: bytes, subkey: int) -> bytes:
    return hashlib.blake2b(digest_size=32, key=network_key, salt=struct.pack("<Q", subkey), person=b"peerkit1").digest()


def key_id(network_key: bytes) -> bytes:
    return blake2b(128, b"peerkit/key-id/1\0", network_key)[:4]


def siphash(k0: int, k1: int, data: bytes) -> int:
    return int.from_bytes(sodium.siphash24(struct.pack("<QQ", k0, k1), data), "little")


def mix(z: int) -> int:
    z &= MASK
    z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9 & MASK
    z = (z ^ z >> 27) * 0x94D049BB133111EB & MASK
    return z ^ z >> 31


def splitmix(z: int) -> int:
    return mix(z + GOLDEN_RATIO)


def word_hash(strings: Iterable[bytes]) -> int:
    lanes = [0x243F6A8885A308D3, 0x13198A2E03707344, 0xA4093822299F31D0, 0x082EFA98EC4E6C89]

    def absorb(lane: int, word: int) -> None:
        value = (lanes[lane] ^ word * 0xC2B2AE3D27D4EB4F) & MASK
        lanes[lane] = (value << 29 | value >> 35) * GOLDEN_RATIO & MASK

    for string in strings:
        for index, (word,) in enumerate(struct.iter_unpack("<Q", string + bytes(8 - len(string) % 8))):
            absorb(index % 4, word)
        absorb(3, len(string))
    return mix(mix(mix(mix(lanes[0]) ^ lanes[1]) ^ lanes[2]) ^ lanes[3])
