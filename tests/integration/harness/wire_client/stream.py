# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A TCP stream: length-prefixed frames, the handshake, and Noise transport messages.
import contextlib
import socket
import threading

from .codec import Reader, u8, u32, u64
from .credentials import HEAD_SIZE, STREAM, Credentials
from .hashes import derive
from .noise import Handshake

HANDSHAKE_MARK = u8(41)
HANDSHAKE_SECONDS = 3


class Stream:
    """The constructor runs the handshake. Any thread may send, and one may receive."""

    def __init__(self, credentials: Credentials, connection: socket.socket, is_dialer: bool) -> None:
        self._credentials, self.connection, self._lock = credentials, connection, threading.Lock()
        self.is_open = True
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.handshake(is_dialer)

    def handshake(self, is_dialer: bool) -> None:
        """Sets `peer` to the other side's short id. A relayed stream has a second handshake."""
        self.connection.settimeout(HANDSHAKE_SECONDS)
        try:
            if is_dialer:
                head = self._credentials.head(STREAM)
                noise = self._begin(True, head)
                self._write(head + noise.write(HANDSHAKE_MARK + bytes(127)))
                self._read_proof(noise)
                self._write_proof(noise)
            else:
                opening = Reader(self._read())
                noise = self._begin(False, opening.take(HEAD_SIZE))
                noise.read(opening.rest)
                self._write_proof(noise)
                self._read_proof(noise)
        except Exception:
            self.close()
            raise
        self.connection.settimeout(None)
        self._sending, self._receiving = noise.split()

    def send(self, plaintext: bytes) -> None:
        with self._lock:
            if not self.is_open:
                raise ConnectionError("the stream is closed")
            self._write(self._sending.encrypt(plaintext))

    def receive(self) -> bytes:
        return self._receiving.decrypt(self._read())

    def close(self) -> None:
        self.is_open = False
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_RDWR)  # wakes the receiving thread
        with self._lock:
            self.connection.close()

    def _begin(self, is_dialer: bool, head: bytes) -> Handshake:
        stream_key = derive(self._credentials.network_key(head), 18)
        return Handshake(is_dialer, stream_key, b"peerkit/stream/2\0" + head + self._credentials.network_id)

    def _write_proof(self, noise: Handshake) -> None:
        own = self._credentials
        signature = own.sign(b"stream-key/2", noise.local["s"])[-64:]
        proof = HANDSHAKE_MARK + own.id + signature + u64(own.session) + u64(own.counter) + u8(own.proof_flags)
        self._write(noise.write(proof))

    def _read_proof(self, noise: Handshake) -> None:
        proof = Reader(noise.read(self._read())[1:])
        node_id = proof.take(32)
        self._credentials.verify(node_id, b"stream-key/2", noise.remote["s"] + proof.take(64))
        self.peer, self.peer_ephemeral = node_id[:8], noise.remote["e"]

    def _write(self, frame: bytes) -> None:
        self.connection.sendall(u32(len(frame)) + frame)

    def _read(self) -> bytes:
        return self._read_exactly(Reader(self._read_exactly(4)).uint(4))

    def _read_exactly(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            chunk = self.connection.recv(size - len(data))
            if not chunk:
                raise ConnectionError("the peer closed the stream")
            data += chunk
        return data
