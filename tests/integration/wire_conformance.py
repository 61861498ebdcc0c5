#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A Python client that follows docs/internals/wire.md works with real nodes.
"""Needs PEERKIT_EXAMPLES_DIR, the directory that contains peerkit-node."""
import os

from harness.wire_case import WireCase, dial, discover, eventually
from harness.wire_client import data
from harness.wire_client.client import ANSWERED, BY_STREAM, REFUSED, Datagrams
from harness.wire_client.codec import Reader, Type, clock, message, short, u8, u32, u64
from harness.wire_client.hashes import MASK, mix, siphash, splitmix
from replaced_nodes import main


def settled(call):
    """Retries a map call after the errors that the page describes as temporary."""

    def attempt():
        try:
            return [call()]
        except data.DataError as error:
            if error.args[0] not in (data.OWNERS_CHANGING, data.WRITE_IS_LATE):
                raise
            return None

    return eventually(attempt, "the owner accepts the call")[0]


class Membership(WireCase):
    def test_the_client_joins_a_named_network_and_decodes_the_nodes_record(self):
        node = self.network.node("db1", "--network", "lab", "--role", "db", "--label", "rack=7", "--service", "sql=80")
        client, path = self.member(node, network=b"lab")
        record = client.members[path.peer]
        self.assertEqual((record.id.hex(), record.name, record.port), (node.id, b"db1", node.listen))
        self.assertEqual((record.roles, record.labels, record.services[b"sql"][0]), ([b"db"], {b"rack": b"7"}, 80))
        eventually(lambda: len(client.find(Type.PING)) >= 3 and node.state_of(client) == "alive", "it answers probes")

    def test_a_member_that_shakes_hands_like_release_0_3_is_removed_and_reported(self):
        node = self.network.node("a")
        client, _ = self.member(node)
        self.assertIn(client.credentials.id.hex().encode(), node.http("GET", "/members"))
        client.credentials.proof_flags = 3
        client.dial(node.listen)
        advice = b"127.0.0.1:%d runs a release before 0.4: upgrade every node to 0.4" % client.record.port
        eventually(lambda: advice in node.http("GET", "/health"), "the node reports it")
        self.assertNotIn(client.credentials.id.hex().encode(), node.http("GET", "/members"))
        self.assertRegex(node.http("GET", "/metrics"), rb'refused_total\{reason="release_too_old"\} [1-9]')

    def test_the_digest_sums_records_entries_and_revocations(self):
        node = self.network.node("a")
        node.put("/entries/colour", b"green")
        client, path = self.member(node)
        revocation = self.network.client().credentials.revocation()
        client.ping(path, preceded_by=message(Type.ANNOUNCE, revocation.signed))

        def fingerprint(version, signed):
            return splitmix(splitmix(version) ^ siphash(0, 0, signed[-64:]))

        def sums_agree():
            client.exchange(node.listen)
            total = sum(fingerprint(entry.version, entry.signed) for entry in list(client.entries.values()))
            for record in client.record, client.members[path.peer], revocation:
                total += fingerprint(splitmix(Reader(record.id).uint(8)) ^ record.incarnation, record.signed)
            path.send(message(Type.DIGEST, u8(0) + u32(2) + u64(0) + u64(1)))
            return client.find(Type.DIGEST, u64(total & MASK))

        eventually(sums_agree, "the node reports the same sum")
        self.assertEqual(client.entries[path.peer, b"colour"].value, b"green")

    def test_entries_and_broadcasts_travel_in_both_directions(self):
        node = self.network.node("a")
        client, path = self.member(node)
        own = client.credentials
        client.ping(path, preceded_by=message(Type.ENTRY, own.entry(b"colour", b"green")))
        self.assertIn(b"green", node.http("GET", "/entries"))
        signed = own.broadcast(b"t", b"hello")
        client.ping(path, preceded_by=client.addressed(Type.BROADCAST, path.peer, u32(0) + signed))
        eventually(lambda: b"hello" in node.handled(), "the node delivers the broadcast")
        found = eventually(
            lambda: node.http("POST", "/events/news", b"hi") and client.find(Type.BROADCAST, short(b"news") + b"hi"),
            "the client receives a broadcast",
        )
        own.verify(bytes.fromhex(node.id), b"broadcast/1", found[0].body[12:])

    def test_a_node_signs_a_timestamp_for_its_broadcasts(self):
        node = self.network.node("a")
        client, path = self.member(node)
        self.assertEqual(client.members[path.peer].blocks.get(4), b"")
        eventually(lambda: node.http("POST", "/events/t", b"x") and client.find(Type.BROADCAST), "a broadcast arrives")
        broadcast = client.find(Type.BROADCAST)[0]
        timestamp = client.received[client.received.index(broadcast) - 1]
        self.assertEqual(timestamp.kind, Type.TIMESTAMP)
        client.credentials.verify(bytes.fromhex(node.id), b"timestamp/1", broadcast.body[12:36] + timestamp.body)

    def test_a_forwarded_broadcast_needs_a_timestamp_from_after_the_nodes_start(self):
        origin = self.network.client()
        node = self.network.node("a")
        client, path = self.member(node)
        signer = origin.credentials
        record = signer.record(signer.session + 1, origin.record.port, message(4, b""))
        client.ping(path, preceded_by=message(Type.ANNOUNCE, record.signed))
        for payload, time in (b"before", signer.session), (b"after", clock()):
            signed = signer.broadcast(b"t", payload)
            timestamp = message(Type.TIMESTAMP, signer.timestamp(signed, time))
            client.ping(path, preceded_by=timestamp + client.addressed(Type.BROADCAST, path.peer, u32(0) + signed))
        eventually(lambda: b"after" in node.handled(), "the later one is delivered")
        self.assertNotIn(b"before", node.handled())


class Requests(WireCase):
    def test_requests_work_in_datagrams_and_on_a_stream(self):
        node = self.network.node("a", "--on-query", "large=/usr/bin/head -c 901 /dev/zero")
        client, path = self.member(node)
        self.assertEqual(client.request(path, b"echo", b"small"), (ANSWERED, b"small"))
        self.assertEqual(client.request(path, b"unknown", b""), (REFUSED, b""))
        self.assertEqual(client.request(path, b"large", b""), (BY_STREAM, b""))
        stream = dial(client, node)
        for payload in b"small", os.urandom(61_440):
            self.assertEqual(client.request(stream, b"echo", payload), (ANSWERED, payload))

    def test_the_client_serves_requests_in_datagrams_and_on_a_stream_that_the_node_dials(self):
        node = self.network.node("a")
        client, _ = self.member(node)
        client.handlers[b"size"] = lambda payload: b"%d bytes" % len(payload)
        eventually(lambda: b"5 bytes" in node.http("POST", "/queries/size", b"x" * 5), "a small query works")
        eventually(lambda: b"5000 bytes" in node.http("POST", "/queries/size", b"x" * 5000), "a large query works")

    def test_requests_work_through_a_relay(self):
        relay = self.network.node("relay", "--relay")
        node = self.network.node("a", peer=relay)
        client, _ = self.member(relay)
        client.join(node.listen)
        path = Datagrams(client, node.short_id, relay.short_id)
        self.assertEqual(client.request(path, b"echo", b"datagram"), (ANSWERED, b"datagram"))

        def connect():
            path.send(message(Type.CONNECT, relay.short_id))
            return client.dial_through(relay.short_id, node.short_id)

        stream = eventually(connect, "the relay joins both streams")
        self.assertEqual(client.request(stream, b"echo", b"stream"), (ANSWERED, b"stream"))


class TopicsAndMaps(WireCase):
    def test_a_subscriber_gets_the_messages_with_its_prefix_in_order(self):
        node = self.network.node("a")
        client, path = self.member(node)
        topics = data.Group(client)
        topics.subscribe(path, b"fruit/")
        eventually(lambda: node.http("POST", "/topics/fruit/probe", b"") and topics.messages, "it is subscribed")
        expected = [(b"fruit/apple", b"1"), (b"fruit/melon", os.urandom(20_000)), (b"fruit/pear", b"3")]
        for topic, payload in [(b"other", b"0"), *expected]:
            self.assertTrue(node.http("POST", f"/topics/{topic.decode()}", payload))
        client.wait(lambda: expected[-1] in topics.messages)
        self.assertEqual([item for item in topics.messages if item[0] != b"fruit/probe"], expected)

    def test_a_replicated_map_is_read_in_pages_and_by_key_hash(self):
        node = self.network.node("a", "--map", "m")
        expected = {b"key%d" % index: os.urandom(8000) for index in range(20)}
        for key, value in expected.items():
            node.put(f"/maps/m/{key.decode()}?ttl=3600", value)
        self.assertTrue(node.http("DELETE", f"/maps/m/{expected.popitem()[0].decode()}"))
        client, _ = self.member(node)
        replica, stream = discover(data.ReplicatedMap(client, b"m"), node), dial(client, node)
        records = replica.records(stream)
        live = {record.key: record.value for record in records if not record.flags & 1 and record.deadline > clock()}
        self.assertEqual(live, expected)
        total = sum(mix(mix(record.writer) + record.number) for record in records) & MASK
        self.assertEqual(replica.summary(stream)[1:], (total, 20))
        key_hash = siphash(0, 0, b"key7")
        self.assertEqual([record.key for record in replica.records(stream, key_hash, key_hash)], [b"key7"])

    def test_writes_to_a_replicated_map_are_pushed_in_both_directions(self):
        node = self.network.node("a", "--map", "m")
        client, path = self.member(node)
        replica = discover(data.ReplicatedMap(client, b"m"), node)
        self.assertEqual(replica.call(path, replica.write(b"ours", b"1")).varint(), 1)
        eventually(lambda: node.http("GET", "/maps/m/ours") == b"1", "the node has the value")
        replica.subscribe(path)
        eventually(lambda: node.put("/maps/m/theirs", b"2") or replica.messages, "a write is pushed")
        record = data.MapRecord.read(Reader(replica.messages[0][1]))
        self.assertEqual((record.key, record.value), (b"theirs", b"2"))

    def test_the_client_computes_the_owner_of_each_key_in_a_partitioned_map(self):
        nodes = [self.network.node("a", "--map", "m=1")]
        nodes += [self.network.node(name, "--map", "m=1", peer=nodes[0]) for name in "bc"]
        client = self.network.client()
        shards = data.PartitionedMap(client, b"m")
        paths = {node.short_id: client.join(node.listen) for node in nodes}
        for node in nodes:
            discover(shards, node)
        expected = {b"key%d" % index: b"value%d" % index for index in range(30)}
        for key, value in expected.items():
            nodes[0].put(f"/maps/m/{key.decode()}", value)
        for owner, path in paths.items():
            listed = settled(lambda path=path: shards.call_page(path, shards.list_keys(b"key", 100)))
            self.assertEqual(listed, {key: value for key, value in expected.items() if shards.primary(key) == owner})
        for key in *expected, b"missing":
            self.assertEqual(settled(lambda key=key: shards.get(paths[shards.primary(key)], key)), expected.get(key))

    def test_a_watcher_is_woken_by_a_write_to_a_partitioned_map(self):
        node = self.network.node("a", "--map", "m=1")
        client, path = self.member(node)
        shards = discover(data.PartitionedMap(client, b"m"), node)
        self.assertEqual(settled(lambda: shards.call_page(path, shards.watch(7, b"user"))), {})
        settled(lambda: shards.call_bundle(path, shards.write(b"user1", b"ann")))
        self.assertEqual(node.http("GET", "/maps/m/user1"), b"ann")
        client.wait(lambda: 7 in shards.woken)
        self.assertEqual(shards.call_page(path, shards.take_changes(7)), {b"user1": b"ann"})
        for call, expected in (shards.take_changes(8), data.OTHER_RUN), ((99, b""), data.MALFORMED):
            with self.assertRaises(data.DataError) as raised:
                shards.call(path, call)
            self.assertEqual(raised.exception.args[0], expected)


if __name__ == "__main__":
    main()
