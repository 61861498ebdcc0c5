# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The keys of one run of a member: signs records, entries and broadcasts, and encrypts datagrams. No I/O.
import itertools
import os

from . import sodium
from .codec import Record, Type, clock, message, short, u8, u16, u64
from .hashes import blake2b, derive, key_id

STREAM, PAIRED = 0x20, 0x40  # frame flags
HEAD_SIZE, MAX_PLAINTEXT = 38, 1136


def _xor(left: bytes, right: bytes) -> bytes:
    return bytes(a ^ b for a, b in zip(left, right, strict=True))


class Credentials:
    """Encrypts with the first of `network_keys`, and accepts all of them. Without any, the network is open."""

    def __init__(
        self,
        network_keys: list[bytes],
        network: bytes = b"peerkit",
        seed: bytes = b"",
        capabilities: tuple[bytes, ...] = (),
    ) -> None:
        self._capabilities = sorted(capabilities)
        self.network_keys = network_keys
        self.network_id = blake2b(128, b"peerkit/network/1\0" + network)
        self.seed = seed or os.urandom(32)
        self.id, self._signing_key = sodium.signing_keys(self.seed)
        self.short_id = self.id[:8]
        self._run_secret = os.urandom(32)
        self.run_key = sodium.x25519(self._run_secret)
        self.session = clock()
        self.counter = 0
        self.proof_flags = 5  # of its handshakes: all but progress reports
        self._counters, self._sequences = itertools.count(1), itertools.count(1)
        self._versions = itertools.count(self.session)

    def sign(self, purpose: bytes, body: bytes) -> bytes:
        """Appends the signature to `body`."""
        return body + sodium.sign(self._signing_key, b"peerkit/%b\0" % purpose + self.network_id + body)

    def verify(self, signer: bytes, purpose: bytes, signed: bytes) -> None:
        sodium.verify(signer, b"peerkit/%b\0" % purpose + self.network_id + signed[:-64], signed[-64:])

    def record(self, incarnation: int, port: int, more_blocks: bytes = b"") -> Record:
        return self._record(0, incarnation, port, message(1, u8(2) + u8(2) + self.run_key) + more_blocks)

    def revocation(self, successor: bytes = b"") -> Record:
        return self._record(1, 2**63 - 1, 1, successor and message(2, successor))

    def entry(self, key: bytes, value: bytes) -> bytes:
        return self.sign(b"entry/1", self.short_id + u64(next(self._versions)) + u8(0) + short(key) + value)

    def broadcast(self, topic: bytes, payload: bytes) -> bytes:
        name = self.short_id + u64(self.session) + u64(next(self._sequences))
        return self.sign(b"broadcast/1", name + short(topic) + payload)

    def timestamp(self, broadcast: bytes, time: int) -> bytes:
        return self.sign(b"timestamp/1", broadcast[:24] + u64(time))[24:]

    def head(self, flags: int) -> bytes:
        self.counter = counter = next(self._counters)
        nonce = u64(self.session) + u64(counter) + os.urandom(8)
        suite, key = (1, key_id(self.network_keys[0])) if self.network_keys else (0, bytes(4))
        return u8(2) + u8(suite | flags) + key + self.short_id + nonce

    def network_key(self, head: bytes) -> bytes:
        for key in self.network_keys:
            if key_id(key) == head[2:6]:
                return key
        raise sodium.CryptoError("unknown network key")

    def seal(self, receiver: Record, plaintext: bytes) -> bytes:
        head = self.head(PAIRED)
        return head + self._encrypt(head, receiver, b"", plaintext)

    def seal_first_contact(self, receiver: "Record | None", plaintext: bytes) -> bytes:
        """Appends the proof, which fills the frame."""
        head = self.head(0)
        tag = self._encrypt(head, receiver, self.network_id + receiver.id, b"") if receiver else b""
        plaintext += message(Type.PROOF, tag.ljust(MAX_PLAINTEXT - len(plaintext) - 3, b"\0"))
        return head + self._encrypt(head, None, self.network_id + bytes(32), plaintext)

    def open(self, sender: "Record | None", frame: bytes) -> bytes:
        head, ciphertext = frame[:HEAD_SIZE], frame[HEAD_SIZE:]
        peer, context = (sender, b"") if head[1] & PAIRED else (None, self.network_id + bytes(32))
        if self.network_keys:
            return sodium.decrypt(self._key(head, peer), head[14:], head[:14] + context, ciphertext)
        if self._encrypt(head, peer, context, ciphertext[:-16]) != ciphertext:
            raise sodium.CryptoError("bad tag")
        return ciphertext[:-16]

    def _encrypt(self, head: bytes, peer: "Record | None", context: bytes, plaintext: bytes) -> bytes:
        """`context` is the additional data after the head. With a `peer`, only that pair can open the result."""
        nonce, additional = head[14:], head[:14] + context
        if self.network_keys:
            return sodium.encrypt(self._key(head, peer), nonce, additional, plaintext)
        if peer:
            additional += _xor(_xor(self.run_key, peer.run_key), self.network_id * 2)
        return plaintext + blake2b(128, nonce + u64(len(additional)) + additional + plaintext, self.network_id)

    def _key(self, head: bytes, peer: "Record | None") -> bytes:
        suite_key = derive(self.network_key(head), 1)
        if not peer:
            return suite_key
        ids, run_keys = zip(*sorted([(self.id, self.run_key), (peer.id, peer.run_key)]), strict=True)
        secret = sodium.x25519(self._run_secret, peer.run_key)
        return _xor(suite_key, blake2b(256, b"peerkit/pair/2\0" + self.network_id + secret + b"".join(ids + run_keys)))

    def _record(self, flags: int, incarnation: int, port: int, blocks: bytes) -> Record:
        record_format = 2 if blocks else 1
        body = u8(record_format) + u8(flags) + self.id + u64(incarnation) + u16(port) + u16(0)
        body += short(b"python-" + self.short_id.hex().encode()) + short(b"")
        body += u8(1) + u8(0x14) + bytes([127, 0, 0, 1]) + u16(0)  # one local IPv4 address
        body += u8(0)  # no roles
        body += u8(len(self._capabilities)) + b"".join(map(short, self._capabilities))
        body += bytes(2)  # no labels or services
        return Record(self.sign(b"announcement/%d" % record_format, body + blocks))
