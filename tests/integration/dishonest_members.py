#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Checks guarantees and stated limits of docs/reference/threats.md on real nodes, with a peer that breaks the rules.
"""Needs PEERKIT_EXAMPLES_DIR, the directory that contains peerkit-node.

To show that something has no effect, a test follows it with an honest action and waits for the effect of that."""
import contextlib
import copy
import http.client
import json
import os
import socket

from harness.wire_case import WireCase, dial, discover, eventually, splice
from harness.wire_client import data
from harness.wire_client.client import ANSWERED, HOST, Datagrams
from harness.wire_client.codec import Reader, Type, message, short, text, u8, u32, u64
from harness.wire_client.hashes import key_id
from harness.wire_client.sodium import CryptoError
from harness.wire_client.stream import Stream
from node_program import PATIENCE, Running, call
from replaced_nodes import main


def announce(record):
    return message(Type.ANNOUNCE, record.signed)


class Case(WireCase):
    """A node, and a member that has joined it."""

    def start(self, *flags, client=None):
        self.node = self.network.node("node", *flags)
        self.client = client or self.network.client()
        self.path = self.client.join(self.node.listen)

    def deliver(self, plaintext):
        self.client.ping(self.path, preceded_by=plaintext)

    def user_message(self, payload):
        return self.client.addressed(Type.USER_MESSAGE, self.node.short_id, short(b"t") + payload)

    def handled(self):
        """Everything that the node has delivered so far."""
        marker = os.urandom(8).hex().encode()
        self.deliver(self.user_message(marker))
        eventually(lambda: marker in self.node.handled(), "an honest message is delivered")
        return self.node.handled()

    def forward_data(self, credentials, marker):
        """Forwards a broadcast and an entry, and returns whether the node accepted each."""
        signed = credentials.broadcast(b"t", marker)
        self.deliver(self.client.addressed(Type.BROADCAST, self.node.short_id, u32(0) + signed))
        self.deliver(message(Type.ENTRY, credentials.entry(marker, b"")))
        return marker in self.handled(), marker in self.node.http("GET", "/entries")

    def can_exchange(self, client):
        """Whether the node sends its members and entries over a new stream."""
        try:
            stream = client.dial(self.node.listen)
            stream.send(client.own_exchange(0))
        except ConnectionError:
            return False
        eventually(lambda: not stream.is_open, "the node closes the stream")
        return any(item.path is stream for item in client.find(Type.EXCHANGE_END))


class Outsiders(Case):
    def check_ignored(self, outsider):
        for receiver in None, self.client.members[self.node.short_id]:
            outsider.hello(self.node.listen, os.urandom(8), receiver)
        self.assertFalse(self.can_exchange(outsider))
        eventually(lambda: self.can_exchange(self.client), "a member is served")
        self.assertEqual((outsider.received, outsider.undecryptable, self.node.state_of(outsider)), ([], [], None))

    def test_a_wrong_key_or_network_name_gets_nothing(self):
        self.start()
        self.check_ignored(self.network.client(network=b"other"))
        self.network.keys.insert(0, os.urandom(32))
        self.check_ignored(self.network.client())

    def test_an_unlisted_key_holder_learns_only_the_nodes_id(self):
        listed, outsider = self.network.client(), self.network.client()
        self.start("--allow-file", self.network.write("allowed", listed.record.id), client=listed)
        self.deliver(outsider.announcement())
        self.check_ignored(outsider)
        self.assertEqual(dial(outsider, self.node).peer, self.node.short_id)

    def test_without_an_allow_list_a_key_holder_reads_entries_without_joining(self):
        self.start()
        self.node.put("/entries/colour", b"green")
        outsider = self.network.client()
        dial(outsider, self.node).send(message(Type.EXCHANGE_BEGIN, u8(0)) + message(Type.EXCHANGE_END, u32(0)))
        outsider.wait(lambda: outsider.find(Type.ENTRY, b"green"))
        self.assertIsNone(self.node.state_of(outsider))

    def test_an_unlisted_key_holder_can_read_a_recorded_first_contact(self):
        listed, eavesdropper = self.network.client(), self.network.client()
        self.start("--allow-file", self.network.write("allowed", listed.record.id), client=listed)
        hello = listed.announcement() + listed.greeting(Type.HELLO, os.urandom(8))
        with socket.socket(type=socket.SOCK_DGRAM) as tap:
            tap.settimeout(PATIENCE)
            tap.sendto(listed.credentials.seal_first_contact(None, hello), (HOST, self.node.listen))
            self.assertIn(bytes.fromhex(self.node.id), eavesdropper.credentials.open(None, tap.recv(1200)))

    def test_a_denied_key_holder_can_return_under_a_new_identity(self):
        denied = self.network.client()
        self.start("--deny-file", self.network.write("denied", denied.record.id))
        self.check_ignored(denied)
        self.assertEqual(self.node.state_of(self.client), "alive")

    def test_a_replayed_or_modified_datagram_is_not_delivered(self):
        self.start()
        with self.client.lock:  # keeps the frames inside the replay window
            repeated, modified = (
                self.client.credentials.seal(self.client.members[self.node.short_id], self.user_message(payload))
                for payload in (b"repeated", b"modified")
            )
            flipped = [modified[:at] + u8(modified[at] ^ 1) + modified[at + 1 :] for at in range(len(modified))]
            for frame in repeated, repeated, *flipped:
                self.client.udp.sendto(frame, (HOST, self.node.listen))
        payloads = [json.loads(line)["payload"] for line in self.handled().splitlines()]
        self.assertEqual([payload for payload in payloads if len(payload) == 8], ["repeated"])

    def test_a_short_api_token_is_refused(self):
        run = call("--open-network", "--api-token-file", self.network.write("token", os.urandom(7)), "--check")
        self.assertEqual(run.returncode, 2)
        self.assertIn("16", run.stderr)

    def test_a_rebound_host_name_reads_members_and_entries_only_with_api_read_all(self):
        for readers in "local", "all":
            node = self.network.node(readers, "--api-read", readers)
            node.put("/entries/colour", b"green")
            headers = {"Host": "rebound.example"}
            self.assertEqual(node.id.encode() in node.http("GET", "/members", headers=headers), readers == "all")
            self.assertEqual(b"green" in node.http("GET", "/entries", headers=headers), readers == "all")


class ForgerCase(Case):
    """The forger has the victim's public values, but the secrets of another member."""

    def start_with_victim(self):
        self.start()
        self.victim, self.victims_path = self.member(self.node)
        self.forger = copy.copy(self.client.credentials)
        self.forger.id, self.forger.short_id = self.victim.record.id, self.victim.record.short_id
        self.forger.session = self.victim.credentials.session + 1
        self.forger.run_key = self.victim.record.run_key

    def check_signatures(self):
        self.assertEqual(self.forward_data(self.victim.credentials, b"genuine"), (True, True))
        self.assertEqual(self.forward_data(self.forger, b"forged"), (False, False))
        self.deliver(announce(self.forger.record(2**62, self.client.record.port)) + announce(self.forger.revocation()))
        self.assertEqual(self.victim.request(self.victims_path, b"echo", b"x"), (ANSWERED, b"x"))


class OpenNetwork(ForgerCase):
    def test_datagrams_can_be_forged_but_signatures_cannot(self):
        self.network.keys.clear()
        self.start_with_victim()
        self.check_signatures()
        frame = self.forger.seal(self.client.members[self.node.short_id], self.user_message(b"forged"))
        self.client.udp.sendto(frame, (HOST, self.node.listen))
        self.assertIn(b'"from":"%b","payload":"forged"' % self.victim.record.name, self.handled())


class Impersonation(ForgerCase):
    def setUp(self):
        super().setUp()
        self.start_with_victim()

    def test_a_member_cannot_send_datagrams_in_anothers_name(self):
        record, plaintext = self.client.members[self.node.short_id], self.user_message(b"forged")
        hello = self.victim.announcement() + self.victim.greeting(Type.HELLO, os.urandom(8))
        for frame in self.forger.seal(record, plaintext), self.forger.seal_first_contact(record, hello + plaintext):
            self.victim.udp.sendto(frame, (HOST, self.node.listen))
        self.assertNotIn(b"forged", self.handled())
        self.assertEqual(self.victim.request(self.victims_path, b"echo", b"x"), (ANSWERED, b"x"))

    def test_a_member_cannot_open_a_stream_in_anothers_name(self):
        stream = eventually(
            lambda: Stream(self.forger, socket.create_connection((HOST, self.node.listen)), True), "the node answers"
        )
        with contextlib.closing(stream), self.assertRaises(ConnectionError):
            stream.send(self.user_message(b"forged") + self.client.greeting(Type.PING, os.urandom(8)))
            stream.receive()
        self.assertNotIn(b"forged", self.handled())

    def test_a_member_cannot_sign_for_another(self):
        self.check_signatures()

    def test_a_member_cannot_decrypt_datagrams_for_another(self):
        listener = self.victim.udp.dup()
        self.addCleanup(listener.close)
        self.victim.close()
        listener.settimeout(PATIENCE)
        record = self.client.members[self.node.short_id]
        ping = self.victim.greeting(Type.PING, os.urandom(8))
        listener.sendto(self.victim.credentials.seal(record, ping), (HOST, self.node.listen))
        frame = listener.recv(1200)
        self.assertTrue(self.victim.credentials.open(record, frame))
        # Even the victim's identity and the network key are not enough without the secret of that run.
        thief = self.network.client(seed=self.victim.credentials.seed).credentials
        thief.run_key = self.victim.record.run_key
        self.assertRaises(CryptoError, thief.open, record, frame)

    def test_a_member_cannot_force_out_one_that_is_running(self):
        accused = self.victim.record
        accusers, forced_out = u8(1) + self.client.record.short_id, u8(1)
        self.deliver(message(Type.DEAD, accused.short_id + u64(accused.incarnation) + accusers + forced_out))
        self.victim.wait(lambda: self.victim.record.incarnation > accused.incarnation)
        eventually(lambda: self.node.state_of(self.victim) == "alive", "the accusation is refuted")

    def test_a_member_that_is_not_a_key_operator_is_refused(self):
        status, response = self.client.request(self.path, b"peerkit/keys", u8(1) + short(b"") + bytes(8))
        self.assertEqual((status, response[:2]), (ANSWERED, u8(1) + u8(1)))
        self.assertNotIn(key_id(self.network.keys[0]), response)


class KeyChanges(Case):
    def setUp(self):
        super().setUp()
        self.identity, self.new_key = self.network.directory / "operator.id", os.urandom(32)
        self.operator = call("keygen", self.identity).stdout.strip()

    def rotate(self, node, *flags):
        flags += "--network-key-file", self.network.write("old", *self.network.keys)
        flags += "--new-key-file", self.network.write("new", self.new_key)
        flags += "--bind", HOST, "--peers", f"{HOST}:{node.listen}"
        flags += () if "--allow-file" in flags else ("--everyone",)
        return call("rotate-key", "--identity-file", self.identity, *flags)

    def test_a_member_outside_the_operators_allow_list_is_not_offered_the_new_key(self):
        self.start("--key-operators", self.operator)
        allowed = self.network.write("allowed", bytes.fromhex(self.operator), bytes.fromhex(self.node.id))
        run = self.rotate(self.node, "--allow-file", allowed)
        self.assertEqual(self.client.find(Type.REQUEST, b"peerkit/keys"), [])
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertFalse(self.can_exchange(self.client))

    def test_a_node_with_a_piped_key_uses_the_new_one_and_the_command_fails(self):
        reading, writing = os.pipe()
        self.addCleanup(os.close, reading)
        with open(writing, "w") as pipe:
            pipe.write(self.network.keys[0].hex())
        flags = "--network-key-file", "-", "--key-operators", self.operator, "--discover", "none"
        node = Running(*flags, profile="lan", stdin=reading)
        self.addCleanup(node.close)
        run = self.rotate(node)
        self.assertEqual(run.returncode, 1)
        self.assertIn("could not store it", run.stdout + run.stderr)
        self.network.keys = [self.new_key]
        self.member(node)


class Relays(Case):
    def test_a_relay_does_not_serve_a_key_holder_that_has_not_joined(self):
        self.start("--relay")
        outsider = self.network.client()
        outsider.members.update(self.client.members)
        self.assertRaises(OSError, splice, self.node, outsider, self.client)
        outsider.join(self.node.listen)
        eventually(lambda: splice(self.node, outsider, self.client), "the relay serves the new member")

    def test_a_member_cannot_request_a_connection_to_a_forbidden_address(self):
        clients = {}
        for name, prefix in ("forbidden", "127.0.0.2/32"), ("allowed", f"{HOST}/32"):
            client, path = self.member(self.network.node(name, "--dial-only", prefix))
            client.ping(path, preceded_by=message(Type.CONNECT, client.record.short_id))
            clients[name] = client
        client.wait(lambda: client.find(Type.CONNECT), lambda: path.send(message(Type.CONNECT, client.record.short_id)))
        self.assertEqual([item for item in clients["forbidden"].received if isinstance(item.path, Stream)], [])

    def test_a_member_gets_about_a_quarter_of_a_relays_connections(self):
        self.start("--relay")
        partner, *bystanders = (self.member(self.node)[0] for _ in range(3))
        share = 512 // 4 + 1
        streams = eventually(lambda: splice(self.node, self.client, partner), "the relay serves the member")[:1]
        for _ in range(share + 5):
            with contextlib.suppress(OSError):
                streams.append(splice(self.node, self.client, partner)[0])
        eventually(lambda: splice(self.node, *bystanders), "the relay serves other members")
        self.assertLessEqual(sum(stream.is_open for stream in streams), share)


class TopicsAndMaps(Case):
    def test_a_member_can_write_to_a_map_as_another_writer_without_opening_it(self):
        self.start("--map", "m")
        other = self.network.node("other", "--map", "m", peer=self.node)
        replica = discover(discover(data.ReplicatedMap(self.client, b"m"), self.node), other)
        replica.token = writer = replica.summary(self.client.join(other.listen))[0]
        replica.call(self.path, replica.write(b"key", b"forged"))
        self.assertEqual([(item.writer, item.value) for item in replica.records(self.path)], [(writer, b"forged")])

    def test_a_message_is_attributed_to_its_sender_whatever_token_it_names(self):
        self.start()
        subscription = http.client.HTTPConnection(HOST, self.node.api, timeout=PATIENCE)
        self.addCleanup(subscription.close)
        subscription.request("GET", "/topics?prefix=t")
        with subscription.getresponse() as lines:
            topics = discover(data.Group(self.client), self.node)
            topics.token = int.from_bytes(topics.participants()[self.node.short_id][:8], "big")
            topics.call(self.path, topics.batch(0, b"t", b"", b"hello"))
            line = next(line for line in lines if b"hello" in line)
        self.assertIn(self.client.record.short_id.hex(), json.loads(line)["from"])

    def test_a_member_cannot_grow_a_map_beyond_its_limit(self):
        self.start("--map", "m", "--map-size", "1")
        replica, stream = discover(data.ReplicatedMap(self.client, b"m"), self.node), dial(self.client, self.node)
        for index in range(60):
            replica.call(stream, replica.write(b"%d" % index, bytes(50_000)))
        self.assertEqual(len(replica.records(stream)), 2**20 // 50_000)

    def test_truncated_requests_get_an_error(self):
        self.start("--map", "replicated,partitioned=1")
        replica = discover(data.ReplicatedMap(self.client, b"replicated"), self.node)
        shards = discover(data.PartitionedMap(self.client, b"partitioned"), self.node)
        for group, (kind, body) in (replica, replica.write(b"k", b"v")), (shards, shards.write(b"k", b"v")):
            for size in range(len(body)):
                with self.subTest(kind=kind, size=size):
                    self.assertRaises(data.DataError, group.call, self.path, (kind, body[:size]))
        kind, batch = shards.write(b"k", b"v")
        write = Reader(batch).text()
        for size in range(len(write)):
            with self.subTest("inside a well-formed batch", size=size):
                self.assertRaises(data.DataError, shards.call_bundle, self.path, (kind, text(write[:size])))


class Revocations(Case):
    def setUp(self):
        super().setUp()
        self.client, self.stolen, self.successor = (self.network.client() for _ in range(3))
        self.flags = "--allow-file", self.allow(self.stolen), "--state-dir", self.network.directory / "state"
        self.start(*self.flags, client=self.client)
        self.stolen.join(self.node.listen)

    def allow(self, *clients):
        return self.network.write("allowed", *(client.record.id for client in (self.client, *clients)))

    def revoke(self, successor=b""):
        self.deliver(announce(self.stolen.credentials.revocation(successor)))

    def test_what_a_revoked_identity_signs_is_refused_even_if_a_member_forwards_it(self):
        self.assertEqual(self.forward_data(self.stolen.credentials, b"before"), (True, True))
        self.revoke()
        self.deliver(announce(self.stolen.credentials.record(2**63 - 1, self.stolen.record.port)))
        self.assertEqual(self.forward_data(self.stolen.credentials, b"after"), (False, False))
        self.assertEqual(self.node.state_of(self.stolen), "left")

    def test_what_an_unlisted_identity_signs_is_refused_even_if_a_member_forwards_it(self):
        self.allow()
        eventually(lambda: not self.node.state_of(self.stolen), "the member is dropped")
        self.deliver(announce(self.stolen.credentials.record(2**62, self.stolen.record.port)))
        self.assertEqual(self.forward_data(self.stolen.credentials, b"after"), (False, False))

    def test_a_revocation_overrides_a_record_with_the_highest_incarnation(self):
        self.deliver(announce(self.stolen.credentials.record(2**63 - 1, self.stolen.record.port)))
        stream = dial(self.stolen, self.node)
        self.assertEqual(self.stolen.request(stream, b"echo", b"x"), (ANSWERED, b"x"))
        self.revoke()
        self.check_cut_off(self.stolen, stream)

    def test_a_revocation_without_a_successor_removes_the_successor_that_a_thief_named(self):
        self.revoke(self.successor.record.id)
        self.successor.join(self.node.listen)
        stream = dial(self.successor, self.node)
        self.assertEqual(self.successor.request(stream, b"echo", b"x"), (ANSWERED, b"x"))
        self.revoke()
        self.check_cut_off(self.successor, stream)

    def test_a_revocation_that_keeps_the_run_key_cuts_the_member_off(self):
        stream, own = dial(self.stolen, self.node), self.stolen.credentials
        self.assertEqual(self.stolen.request(stream, b"echo", b"x"), (ANSWERED, b"x"))
        body = own.record(2**63 - 1, self.stolen.record.port).signed[:-64]
        self.deliver(message(Type.ANNOUNCE, own.sign(b"announcement/2", body[:1] + u8(1) + body[2:])))  # flag: left
        self.revoke()  # loses the tie, because its bytes sort first
        self.check_cut_off(self.stolen, stream)

    def check_cut_off(self, client, stream):
        with contextlib.suppress(OSError):
            stream.send(self.user_message(b"late, by stream"))
        Datagrams(client, self.node.short_id).send(self.user_message(b"late, by datagram"))
        self.assertFalse(self.can_exchange(client))
        self.assertNotIn(b"late", self.handled())

    def test_a_revocation_survives_a_restart_with_a_state_directory(self):
        self.revoke()
        self.node.process.terminate()
        self.node.ended()
        self.start(*self.flags, client=self.client)
        self.assertFalse(self.can_exchange(self.stolen))

    def test_a_revocation_is_kept_while_the_lists_exclude_its_identity(self):
        self.revoke()
        self.assertFalse(self.can_exchange(self.stolen))
        self.allow(self.successor)
        self.successor.join(self.node.listen)
        self.allow(self.stolen)
        eventually(lambda: not self.node.state_of(self.successor), "the new list is in force")
        self.assertFalse(self.can_exchange(self.stolen))
        self.assertEqual(self.node.state_of(self.stolen), "left")


if __name__ == "__main__":
    main()
