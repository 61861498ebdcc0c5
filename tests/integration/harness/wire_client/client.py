# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A member, as in "A minimal client": joins, answers pings, and sends and serves requests on every kind of path.
import contextlib
import dataclasses
import itertools
import os
import random
import select
import socket
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import NamedTuple, Union

from .codec import Entry, Reader, Record, Type, message, messages, short, u8, u32, u64
from .credentials import PAIRED, Credentials
from .sodium import CryptoError
from .stream import Stream

HOST = "127.0.0.1"
TIMEOUT, RETRY_INTERVAL = 60, 0.3  # seconds
ANSWERED, CONFIRMED, REFUSED, BY_STREAM, OVERLOADED = 0, 1, 2, 4, 7  # response statuses
NUMBERED = u8(2)


class Datagrams(NamedTuple):
    """The UDP path to a member, optionally through a relay. Both are short ids."""

    client: "Client"
    peer: bytes
    relay: bytes = b""

    def send(self, plaintext: bytes) -> None:
        record = self.client.members[self.peer]
        with self.client.lock:  # frames must leave in the order of their counters
            frame = self.client.credentials.seal(record, plaintext)
            if self.relay:
                Datagrams(self.client, self.relay).send(message(Type.RELAYED, u8(0) + self.peer + frame))
            else:
                self.client.udp.sendto(frame, (HOST, record.port))


Path = Union[Datagrams, Stream]


class Received(NamedTuple):
    path: Path
    kind: int
    body: bytes


@dataclasses.dataclass
class Request:
    """`status` is None until the final response arrives."""

    plaintext: bytes
    status: "int | None" = None
    response: bytes = b""


class Client:
    """Receives on background threads until `close`. Waiting calls raise TimeoutError after TIMEOUT seconds."""

    def __init__(self, credentials: Credentials) -> None:
        self.credentials = credentials
        self.udp, self._listener = _bind_port_pair()
        self.record = credentials.record(credentials.session, self.udp.getsockname()[1])
        self.members: dict[bytes, Record] = {}  # by short id
        self.entries: dict[tuple[bytes, bytes], Entry] = {}  # by owner and key
        self.handlers: dict[bytes, Callable[[bytes], bytes]] = {}  # by request topic
        self.received: list[Received] = []
        self.undecryptable: list[bytes] = []
        self.lock = threading.Condition()
        self._requests: dict[bytes, dict[int, Request]] = defaultdict(dict)  # in flight, by peer and id
        self._request_ids: dict[bytes, Iterator[int]] = defaultdict(lambda: itertools.count(random.getrandbits(62)))
        self._streams: list[Stream] = []
        self._is_open = True
        self._thread = threading.Thread(target=self._listen, daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._is_open = False
        self._thread.join()
        for stream in self._streams:
            stream.close()
        self.udp.close()
        self._listener.close()

    def wait(self, condition: Callable[[], object], retry: Callable[[], object] = lambda: None) -> None:
        """Calls `retry` periodically until received messages make `condition` true."""
        deadline = time.monotonic() + TIMEOUT
        while time.monotonic() < deadline:
            with self.lock:
                if self.lock.wait_for(condition, RETRY_INTERVAL):
                    return
            retry()
        raise TimeoutError(f"no answer within {TIMEOUT} s")

    def find(self, kind: int, containing: bytes = b"") -> list[Received]:
        return [item for item in self.received if item.kind == kind and containing in item.body]

    def greeting(self, kind: int, nonce: bytes) -> bytes:
        """A ping, ack or hello."""
        return message(kind, nonce + u64(self.record.incarnation) + u32(0))

    def announcement(self) -> bytes:
        return message(Type.ANNOUNCE, self.record.signed)

    def hello(self, port: int, nonce: bytes, receiver: "Record | None") -> None:
        plaintext = self.announcement() + self.greeting(Type.HELLO, nonce)
        self.udp.sendto(self.credentials.seal_first_contact(receiver, plaintext), (HOST, port))

    def join(self, port: int) -> Datagrams:
        def contact(receiver: "Record | None") -> Record:
            nonce = os.urandom(8)
            self.hello(port, nonce, receiver)
            self.wait(lambda: self.find(Type.ACK, nonce), lambda: self.hello(port, nonce, receiver))
            return self.members[self.find(Type.ACK, nonce)[0].path.peer]

        return Datagrams(self, contact(contact(None)).short_id)

    def ping(self, path: Path, preceded_by: bytes = b"") -> None:
        """Waits for the ack, which also shows that the messages in `preceded_by` have arrived."""
        nonce = os.urandom(8)
        plaintext = preceded_by + self.greeting(Type.PING, nonce)
        path.send(plaintext)
        self.wait(lambda: self.find(Type.ACK, nonce), lambda: path.send(plaintext))

    def dial(self, port: int) -> Stream:
        return self.serve(Stream(self.credentials, socket.create_connection((HOST, port)), True))

    def dial_through(self, relay: bytes, peer: bytes) -> Stream:
        """The peer must dial the relay too; a connect datagram asks it to."""
        stream = Stream(self.credentials, socket.create_connection((HOST, self.members[relay].port)), True)
        stream.send(message(Type.CONNECT, peer))
        is_dialer = self.credentials.short_id < peer
        stream.handshake(is_dialer)
        if is_dialer:
            stream.send(message(Type.CONNECT, peer))
        return self.serve(stream)

    def serve(self, stream: Stream) -> Stream:
        """Handles the messages of this stream in the background."""

        def receive() -> None:
            with contextlib.closing(stream), contextlib.suppress(OSError):
                while True:
                    self._on_packet(stream, stream.receive())

        self._streams.append(stream)
        threading.Thread(target=receive, daemon=True).start()
        return stream

    def exchange(self, port: int) -> None:
        """Fetches all records and entries."""
        stream = self.dial(port)
        stream.send(self.own_exchange(0))
        self.wait(lambda: any(item.path is stream for item in self.find(Type.EXCHANGE_END)))

    def own_exchange(self, flags: int) -> bytes:
        return message(Type.EXCHANGE_BEGIN, u8(flags)) + self.announcement() + message(Type.EXCHANGE_END, u32(1))

    def addressed(self, kind: int, peer: bytes, body: bytes) -> bytes:
        """A broadcast, user message or request. All three start with the receiver's run."""
        return message(kind, u64(self.members[peer].incarnation) + body)

    def send_request(self, path: Path, topic: bytes, payload: bytes) -> Request:
        """Sends one copy, and does not wait."""
        with self.lock:
            in_flight, request_id = self._requests[path.peer], next(self._request_ids[path.peer])
            arrived = message(Type.ARRIVED, u64(min(in_flight, default=request_id)) + u8(0))
            body = u64(request_id) + NUMBERED + u32(TIMEOUT * 1000) + short(topic) + payload
            request = in_flight[request_id] = Request(arrived + self.addressed(Type.REQUEST, path.peer, body))
        path.send(request.plaintext)
        return request

    def request(self, path: Path, topic: bytes, payload: bytes) -> tuple["int | None", bytes]:
        """Returns the response's status and payload."""
        request = self.send_request(path, topic, payload)
        self.wait(lambda: request.status is not None, lambda: path.send(request.plaintext))
        return request.status, request.response

    def _listen(self) -> None:
        while self._is_open:
            readable = select.select([self.udp, self._listener], [], [], 0.1)[0]
            if self.udp in readable:
                self._on_datagram(self.udp.recv(1200))
            if self._listener in readable:
                threading.Thread(target=self._accept, args=[self._listener.accept()[0]], daemon=True).start()

    def _accept(self, connection: socket.socket) -> None:
        with contextlib.suppress(OSError, CryptoError):
            self.serve(Stream(self.credentials, connection, False))

    def _on_datagram(self, frame: bytes, relay: bytes = b"") -> None:
        sender = frame[6:14]
        try:
            plaintext = self.credentials.open(self.members.get(sender), frame)
        except CryptoError:
            self.undecryptable.append(frame)
            return
        if plaintext[0] == Type.RELAYED and frame[1] & PAIRED:
            self._on_datagram(plaintext[12:], relay=sender)
        else:
            self._on_packet(Datagrams(self, sender, relay), plaintext)

    def _on_packet(self, path: Path, plaintext: bytes) -> None:
        replies = []
        with self.lock:
            for kind, body in messages(plaintext):
                replies.append(self._on_message(path.peer, kind, Reader(body)))
                self.received.append(Received(path, kind, body))
            self.lock.notify_all()
        for reply in filter(None, replies):
            path.send(reply)

    def _on_message(self, peer: bytes, kind: int, body: Reader) -> bytes:
        """Returns the reply, if any."""
        if kind in (Type.PING, Type.HELLO):
            return self.greeting(Type.ACK, body.take(8))
        if kind in (Type.SUSPECT, Type.DEAD, Type.WANT) and body.take(8) == self.record.short_id:
            if kind != Type.WANT and body.uint(8) == self.record.incarnation:
                self.record = self.credentials.record(self.record.incarnation + 1, self.record.port)
            return self.announcement()
        if kind == Type.EXCHANGE_BEGIN and not body.uint(1) & 2:
            return self.own_exchange(2)
        if kind == Type.REQUEST:
            _run, request_id, _flags, _patience = body.take(8), body.take(8), body.take(1), body.take(4)
            handler = self.handlers.get(body.short())
            return message(Type.RESPONSE, request_id + (u8(ANSWERED) + handler(body.rest) if handler else u8(REFUSED)))
        if kind == Type.RESPONSE:
            self._on_response(peer, body)
        elif kind == Type.ANNOUNCE:
            self._on_record(Record(body.rest))
        elif kind == Type.ENTRY:
            self._on_entry(Entry(body.rest))
        return b""

    def _on_response(self, peer: bytes, body: Reader) -> None:
        request_id, status = body.uint(8), body.uint(1)
        if status not in (CONFIRMED, OVERLOADED) and (request := self._requests[peer].pop(request_id, None)):
            request.response, request.status = body.rest, status

    def _on_record(self, record: Record) -> None:
        self.credentials.verify(record.id, b"announcement/%d" % record.format, record.signed)
        if record.run_key and record.incarnation >= self.members.get(record.short_id, record).incarnation:
            self.members[record.short_id] = record

    def _on_entry(self, entry: Entry) -> None:
        if entry.owner in self.members and entry.version >= self.entries.get((entry.owner, entry.key), entry).version:
            self.credentials.verify(self.members[entry.owner].id, b"entry/1", entry.signed)
            self.entries[entry.owner, entry.key] = entry


def _bind_port_pair() -> tuple[socket.socket, socket.socket]:
    while True:
        listener, udp = socket.create_server((HOST, 0)), socket.socket(type=socket.SOCK_DGRAM)
        try:
            udp.bind(listener.getsockname())
            return udp, listener
        except OSError:  # the port is free for TCP only
            udp.close()
            listener.close()
