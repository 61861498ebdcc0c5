#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Checks that a relay or an eavesdropper cannot tamper with or replay the streams of a real node.
"""Needs PEERKIT_EXAMPLES_DIR, the directory that contains peerkit-node."""
import contextlib
import itertools
import socket

from harness.wire_case import WireCase, eventually
from harness.wire_client.client import HOST, NUMBERED
from harness.wire_client.codec import Reader, Type, message, messages, short, u8, u32, u64
from harness.wire_client.stream import Stream
from node_program import PATIENCE
from replaced_nodes import main


class TappedStream(Stream):
    """Records the frames that it sends, and lets a test replace them after encryption."""

    def __init__(self, credentials, connection, is_dialer):
        self.recording = []
        self.tamper = lambda frame: [frame]
        super().__init__(credentials, connection, is_dialer)
        connection.settimeout(PATIENCE)

    def _write(self, frame):
        for forwarded in self.tamper(frame):
            super()._write(forwarded)
        self.recording.append(frame)


class Case(WireCase):
    def setUp(self):
        super().setUp()
        self.node = self.network.node("node")
        self.client, self.path = self.member(self.node)
        self.request_ids = map(u64, itertools.count())

    def connect(self):
        return self.network.enter_context(socket.create_connection((HOST, self.node.listen), PATIENCE))

    def request(self, request_id):
        body = request_id + NUMBERED + u32(60_000) + short(b"echo") + b"x"
        return self.client.addressed(Type.REQUEST, self.node.short_id, body)

    def is_served(self, stream, requests=1):
        """True once the node responds to any of the new requests, and false once it closes the stream."""
        request_ids = [next(self.request_ids) for _ in range(requests)]
        try:
            for request_id in request_ids:
                stream.send(self.request(request_id))
            while not any(kind == Type.RESPONSE and body[:8] in request_ids for kind, body in messages(stream.receive())):
                pass
        except ConnectionError:
            return False
        return True


class DishonestRelay(Case):
    """The test plays both the relay and the member behind it."""

    def setUp(self):
        super().setUp()
        self.hops = []
        self.relay = self.network.client(capabilities=(b"peerkit/relay",))
        self.relay.serve = self.accept_hop
        self.relay.join(self.node.listen)

    def accept_hop(self, hop):
        self.addCleanup(hop.close)
        if (Type.CONNECT, self.client.record.short_id) in messages(hop.receive()):
            self.hops.append(hop)

    def open_relayed(self, credentials):
        """Has the node call the member through the relay, and runs the inner handshake with these credentials."""
        request = message(Type.CONNECT, self.relay.record.short_id)
        eventually(lambda: self.hops or self.path.send(request), "the node dials the relay")
        self.hop = self.hops.pop()
        return TappedStream(credentials, self.hop.connection, self.client.record.short_id < self.node.short_id)

    def working_stream(self):
        def attempt():
            stream = self.open_relayed(self.client.credentials)
            return self.is_served(stream) and stream

        return eventually(attempt, "the node responds through an honest relay")

    def test_a_modified_frame_closes_the_stream(self):
        stream = self.working_stream()
        # The last byte before the tag is payload, so the plaintext would still parse.
        stream.tamper = lambda frame: [frame[:-17] + u8(frame[-17] ^ 1) + frame[-16:]]
        self.assertFalse(self.is_served(stream))

    def test_a_repeated_frame_closes_the_stream(self):
        stream = self.working_stream()
        stream.tamper = lambda frame: [stream.recording[-1], frame]
        self.assertFalse(self.is_served(stream))

    def test_reordered_frames_close_the_stream(self):
        stream = self.working_stream()
        sent = len(stream.recording)
        stream.tamper = lambda frame: [frame, stream.recording[-1]] if len(stream.recording) > sent else []
        self.assertFalse(self.is_served(stream, requests=2))

    def test_a_frame_encrypted_with_the_relays_keys_closes_the_stream(self):
        stream = self.working_stream()
        self.hop.send(self.request(next(self.request_ids)))
        self.assertFalse(self.is_served(stream))

    def test_a_relay_cannot_take_the_members_place_in_the_handshake(self):
        def impersonate():
            with contextlib.suppress(ConnectionError):  # a node that dials hangs up during the handshake
                self.assertFalse(self.is_served(self.open_relayed(self.relay.credentials)))
            return True

        eventually(impersonate, "the node closes the stream")
        self.working_stream()


class Eavesdropper(Case):
    def test_a_node_uses_a_new_ephemeral_key_for_each_stream_in_either_role(self):
        keys = [eventually(lambda: self.client.dial(self.node.listen), "it accepts").peer_ephemeral for _ in range(3)]

        def accept(stream):
            keys.append(stream.peer_ephemeral)
            stream.close()

        self.client.serve = accept
        request = message(Type.CONNECT, self.client.record.short_id)
        eventually(lambda: len(keys) >= 6 or self.path.send(request), "the node dials three times")
        self.assertEqual(len(set(keys[:6])), 6)

    def test_a_replayed_stream_gets_only_a_handshake_response(self):
        def record():
            stream = TappedStream(self.client.credentials, self.connect(), True)
            return self.is_served(stream) and [u32(len(frame)) + frame for frame in stream.recording]

        def replay(opening, *rest):
            """What the node sends after its handshake response, in a list that is empty if it sent no response."""
            connection = self.connect()
            with connection.makefile("rb") as incoming:
                connection.sendall(opening)
                if not (prefix := incoming.read(4)):
                    return []
                incoming.read(Reader(prefix).uint(4))
                connection.sendall(b"".join(rest))
                return [incoming.read(1)]

        frames = eventually(record, "the node responds on the original stream")
        self.assertEqual(eventually(lambda: replay(*frames), "the node handles the replay"), [b""])


if __name__ == "__main__":
    main()
