#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A removed member that keeps trying gets no service: every kind of removal against every route.
"""Needs PEERKIT_EXAMPLES_DIR, the directory that contains peerkit-node.

Each kind of removal has its own cluster. Only the node under test removes the member; the relay keeps it, unless it is
revoked, so that neither can hide a leak in the other. The node is a relay too, towards a client that accepts everyone.

Every route carries a unique marker. Before the removal, the member must get each one through. Afterwards it tries
again, for at least as long as a bystander needs to get its own markers through, and none may arrive."""
import collections
import contextlib
import copy
import fcntl
import functools
import os
import socket
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness.wire_case import Network, WireCase, dial, discover, eventually, splice
from harness.wire_client import data
from harness.wire_client.client import HOST, Datagrams
from harness.wire_client.codec import Type, clock, message, short, u32, u64
from harness.wire_client.hashes import key_id, siphash
from harness.wire_client.sodium import CryptoError
from harness.wire_client.stream import Stream
from replaced_nodes import main


class Member:
    """A client that uses all routes. A route makes one attempt, and returns a function that tells whether it worked."""

    def __init__(self, cluster, client):
        self.client, self.node, self.relay, self.neighbour = client, cluster.node, cluster.relay, cluster.neighbour
        self.direct = client.join(self.node.listen)
        client.join(self.relay.listen)
        self.topics = data.Group(client)
        self.replica = discover(data.ReplicatedMap(client, b"replicated"), self.node)
        self.shards = discover(data.PartitionedMap(client, b"partitioned"), self.node)
        self.writer = self.replica.summary(self.direct)[0]
        self.topics.subscribe(self.direct)
        self.replica.subscribe(self.direct)
        self.streams, self.spliced = {}, []
        self.paths = {
            "datagrams": lambda: self.direct,
            "open stream": self.kept(lambda: client.dial(self.node.listen)),
            "new stream": self.new_stream,
            "stream dialled by the node": self.kept(self.dialled_by_node),
            "relayed datagrams": lambda: Datagrams(client, self.node.short_id, self.relay.short_id),
            "relayed stream": self.kept(self.relayed_stream),
        }

    def kept(self, connect):
        """Uses a stream for as long as it stays open, and then tries to replace it."""

        def path():
            if connect not in self.streams or not self.streams[connect].is_open:
                self.streams[connect] = connect()
            return self.streams[connect]

        return path

    def new_stream(self):
        if previous := self.streams.pop("new", None):
            previous.close()
        return self.streams.setdefault("new", self.client.dial(self.node.listen))

    def dialled_by_node(self):
        for path, _, _ in self.client.find(Type.CONNECT):
            is_unused = isinstance(path, Stream) and path.is_open and path not in self.streams.values()
            if is_unused and path.peer == self.node.short_id:
                return path
        self.direct.send(message(Type.CONNECT, self.client.record.short_id))
        raise ConnectionError("the node has not dialled yet")

    def relayed_stream(self):
        self.direct.send(message(Type.CONNECT, self.relay.short_id))
        return self.client.dial_through(self.relay.short_id, self.node.short_id)

    def keep_alive(self):
        for stream in [*self.streams.values(), *self.spliced]:
            with contextlib.suppress(OSError):
                stream.send(self.client.greeting(Type.PING, os.urandom(8)))

    def received(self, marker):
        """Ignores what the relay passes on by gossip, because it still admits the member."""
        return lambda: any(path.peer == self.node.short_id and marker in body for path, _, body in self.client.received)

    def handled(self, marker):
        return lambda: marker in self.node.handled()

    def stored(self, url, marker):
        return lambda: marker in self.node.http("GET", url)

    # What a member can ask for, on each path.

    def query(self, path, marker):
        self.client.send_request(path, b"echo", marker)
        return self.handled(marker)

    def send_message(self, path, marker):
        path.send(self.client.addressed(Type.USER_MESSAGE, path.peer, short(b"t") + marker))
        return self.handled(marker)

    def send_broadcast(self, path, marker):
        signed = self.client.credentials.broadcast(b"t", marker)
        path.send(self.client.addressed(Type.BROADCAST, path.peer, u32(0) + signed))
        return self.handled(marker)

    def put_entry(self, path, marker):
        path.send(message(Type.ENTRY, self.client.credentials.entry(marker, b"")))
        return self.stored("/entries?departed=yes", marker)

    def read_partitioned(self, path, marker):
        self.node.put(f"/maps/partitioned/{marker.decode()}", marker)
        request = self.shards.send(path, self.shards.read(marker))
        return lambda: marker in request.response

    def write_partitioned(self, path, marker):
        self.shards.send(path, self.shards.write(marker, marker))
        return self.stored(f"/maps/partitioned/{marker.decode()}", marker)

    def read_replicated(self, path, marker):
        self.node.put(f"/maps/replicated/{marker.decode()}", marker)
        key_hash = siphash(0, 0, marker)
        request = self.replica.send(path, self.replica.read_range(self.writer, key_hash, key_hash))
        return lambda: marker in request.response

    def write_replicated(self, path, marker):
        self.replica.send(path, self.replica.write(marker, marker))
        return self.stored(f"/maps/replicated/{marker.decode()}", marker)

    def poll_watcher(self, path, marker):
        """Polls the session that the previous attempt opened, which may date from before the removal."""
        self.node.put("/maps/partitioned/polled", marker)
        request = self.shards.send(path, self.shards.take_changes(1))
        self.shards.send(path, self.shards.watch(1, b"polled"))
        return lambda: b"polled" in request.response

    ON_EACH_PATH = (query, send_message, send_broadcast, put_entry, read_partitioned, write_partitioned,
                    read_replicated, write_replicated, poll_watcher)

    # Routes with a path of their own, or one that the node chooses.

    def subscription(self, marker):
        self.node.http("POST", "/topics/t", marker)
        return self.received(marker)

    def large_subscription(self, marker):
        return self.subscription(marker * 100)

    def replicated_push(self, marker):
        self.node.put("/maps/replicated/pushed", marker)
        return self.received(marker)

    def large_replicated_push(self, marker):
        return self.replicated_push(marker * 100)

    def watcher_wakeup(self, marker):
        earlier = len(self.shards.woken)
        self.node.put("/maps/partitioned/watched", marker)
        self.shards.send(self.direct, self.shards.watch(2, b"watched"))
        return lambda: 2 in self.shards.woken[earlier:]

    def receive_broadcast(self, marker):
        self.node.http("POST", "/events/t", marker)
        return self.received(marker)

    def receive_query(self, marker):
        self.node.http("POST", "/queries/t?timeout=1", marker)
        return self.received(marker)

    def exchange(self, marker):
        self.node.put(f"/entries/{marker.decode()}", b"x")
        self.client.dial(self.node.listen).send(self.client.own_exchange(0))
        return self.received(marker)

    def ping(self, _marker):
        nonce = os.urandom(8)
        self.direct.send(self.client.greeting(Type.PING, nonce))
        return self.received(nonce)

    def first_contact(self, _marker):
        nonce = os.urandom(8)
        for receiver in None, self.client.members[self.node.short_id]:
            self.client.hello(self.node.listen, nonce, receiver)
        return self.received(nonce)

    def datagram_to_neighbour(self, marker):
        return self.forwarded(Datagrams(self.client, self.neighbour.record.short_id, self.node.short_id), marker)

    def datagram_from_neighbour(self, marker):
        return self.forwarded(Datagrams(self.neighbour, self.client.record.short_id, self.node.short_id), marker)

    def stream_to_neighbour(self, marker):
        return self.forwarded(self.neighbour_stream()[0], marker)

    def stream_from_neighbour(self, marker):
        return self.forwarded(self.neighbour_stream()[1], marker)

    ON_OWN_PATH = (subscription, large_subscription, replicated_push, large_replicated_push, watcher_wakeup,
                   receive_broadcast, receive_query, exchange, ping, first_contact, datagram_to_neighbour,
                   datagram_from_neighbour, stream_to_neighbour, stream_from_neighbour)

    def forwarded(self, path, marker):
        path.send(message(Type.USER_MESSAGE, bytes(8) + short(b"t") + marker))
        return lambda: any(client.find(Type.USER_MESSAGE, marker) for client in (self.client, self.neighbour))

    def neighbour_stream(self):
        if not (self.spliced and self.spliced[0].is_open):
            self.spliced = splice(self.node, self.client, self.neighbour)
        return self.spliced


class Trial:
    """One member's attempts on all routes, with fresh markers."""

    def __init__(self, member):
        self.member = member
        self.blocked = [(path, route) for path in member.paths for route in Member.ON_EACH_PATH]
        self.blocked += [("other", route) for route in Member.ON_OWN_PATH]
        self.markers = {key: os.urandom(8).hex().encode() for key in self.blocked}
        self.checks = collections.defaultdict(list)

    def attempt(self):
        """Tries each route that has not worked yet. Returns True if there is none."""
        self.update()
        for name in dict(self.blocked):
            self.member.keep_alive()
            with contextlib.suppress(OSError, CryptoError):
                path = [self.member.paths[name]()] if name in self.member.paths else []
                for key in (key for key in self.blocked if key[0] == name):
                    with contextlib.suppress(OSError, CryptoError):
                        self.checks[key].append(key[1](self.member, *path, self.markers[key]))
        return not self.blocked

    def update(self):
        self.blocked = [key for key in self.blocked if not any(check() for check in self.checks[key])]

    def complete(self, description):
        try:
            eventually(self.attempt, description)
        except AssertionError as error:
            raise AssertionError(f"{error}; blocked: {self.describe(self.blocked)}") from None

    def working(self):
        self.update()
        return self.describe(key for key in self.markers if key not in self.blocked)

    @staticmethod
    def describe(keys):
        return [f"{path}: {route.__name__}" for path, route in keys]


class Cluster:
    def __init__(self, network):
        self.network = network
        target = network.client()
        network.keys.append(os.urandom(32))  # the next key, which the target never gets
        bystander, self.neighbour = network.client(), network.client()
        self.relay = network.node("relay", "--relay")
        self.staying = [bytes.fromhex(self.relay.id), bystander.record.id, self.neighbour.record.id]
        self.gate = network.enter_context((network.directory / "gate").open("w"))
        fcntl.flock(self.gate, fcntl.LOCK_EX)
        self.started = network.write("started")
        slow = network.directory / "slow.sh"
        slow.write_text(f"tee -a {self.started} && flock --shared {self.gate.name} true\n")
        self.node = network.node(
            "node", "--relay", "--map", "replicated,partitioned=1", "--on-query", f"slow=/bin/sh {slow}",
            "--event-timeout", "600", "--deny-file", network.write("denied"),
            "--allow-file", network.write("allowed", *self.staying, target.record.id), peer=self.relay,
        )
        self.node.put("/maps/replicated/ready", b"x")
        for node in self.node, self.relay:
            self.neighbour.join(node.listen)
        self.target, self.bystander = Member(self, target), Member(self, bystander)
        for client in target, bystander:
            self.neighbour.members[client.record.short_id] = client.record

    def hold_query(self, member, path_name):
        """Starts a query whose handler runs until the gate opens."""
        marker = os.urandom(8).hex().encode()
        request = None

        def is_running():
            nonlocal request
            path = member.paths[path_name]()
            if not request or request.status is not None:
                request = member.client.send_request(path, b"slow", marker)
            path.send(request.plaintext)
            return marker in self.started.read_bytes()

        eventually(is_running, f"a slow query runs, over {path_name}")
        return request

    # Each kind of removal returns a function that tells whether the node has applied it.

    def remove_key(self):
        old, new = self.network.keys
        for client in self.bystander.client, self.neighbour:
            client.credentials.network_keys = [new, old]
        self.network.write("relay.key", new, old)
        self.network.write("node.key", new)
        return lambda: key_id(old).hex().encode() not in self.node.http("GET", "/keys")

    def revoke(self):
        revocation = message(Type.ANNOUNCE, self.target.client.credentials.revocation().signed)
        self.bystander.client.ping(self.bystander.direct, preceded_by=revocation)
        return lambda: self.node.state_of(self.target.client) == "left"

    def deny(self):
        self.network.write("denied", self.target.client.record.id)
        return lambda: self.node.state_of(self.target.client) is None

    def disallow(self):
        self.network.write("allowed", *self.staying)
        return lambda: self.node.state_of(self.target.client) is None

    def disguise(self):
        """Moves the target to a stream that matches neither the session nor the address in its record."""
        client = self.target.client
        credentials = copy.copy(client.credentials)
        credentials.session = 2**62
        connect = functools.partial(socket.create_connection, (HOST, self.node.listen), source_address=("127.0.0.2", 0))
        self.target.paths["open stream"] = self.target.kept(lambda: client.serve(Stream(credentials, connect(), True)))


def leaks_after(remove, disguised=False):
    """Returns the routes that still work for the removed member."""
    with Network() as network:
        cluster = Cluster(network)
        target, bystander = cluster.target, cluster.bystander
        Trial(target).complete("all routes work before the removal")
        if disguised:
            cluster.disguise()  # from here on, the node ignores requests with the real session
        names = ["open stream"] if disguised else ["datagrams", "open stream", "relayed datagrams", "relayed stream"]
        held = {name: cluster.hold_query(target, name) for name in names}
        control = cluster.hold_query(bystander, "datagrams")

        is_applied = remove(cluster)
        eventually(lambda: target.keep_alive() or is_applied(), "the node has applied the removal")
        bystander.client.ping(bystander.direct)
        fcntl.flock(cluster.gate, fcntl.LOCK_UN)
        bystander.client.wait(lambda: control.response, lambda: bystander.direct.send(control.plaintext))

        trial = Trial(target)
        for _ in range(2):
            trial.attempt()
            Trial(bystander).complete("all routes work for the bystander")
        return trial.working() + [f"{name}: slow query" for name, request in held.items() if request.response]


class Removal(unittest.TestCase):
    maxDiff = None

    def test_no_route_works_after_any_kind_of_removal(self):
        with ThreadPoolExecutor(5) as pool:
            cases = {
                "key removal": pool.submit(leaks_after, Cluster.remove_key),
                "revocation": pool.submit(leaks_after, Cluster.revoke),
                "revocation with a disguised stream": pool.submit(leaks_after, Cluster.revoke, disguised=True),
                "deny list": pool.submit(leaks_after, Cluster.deny),
                "allow list": pool.submit(leaks_after, Cluster.disallow),
            }
        for name, leaks in cases.items():
            with self.subTest(name):
                # The answer to its first contact is how a revoked node learns that it has to leave.
                self.assertEqual(leaks.result(), ["other: first_contact"] if "revocation" in name else [])


class OldBroadcasts(WireCase):
    def start(self, name, peer=None):
        return self.network.node(name, "--identity-file", self.network.directory / f"{name}.id", peer=peer)

    def check_replay(self, restart_origin):
        origin = self.start("origin")
        worker = self.start("worker", origin)
        client, _ = self.member(origin)

        def broadcast(payload):
            return origin.http("POST", "/events/command", payload) and payload in worker.handled()

        eventually(lambda: broadcast(b"restart") and client.find(Type.BROADCAST, b"restart"), "both have the broadcast")
        recorded = client.find(Type.BROADCAST, b"restart")[0].body[12:]
        worker.close()
        if restart_origin:
            origin.close()
            origin = self.start("origin")
        # The replay must arrive before honest members report the true age, so the worker starts without peers.
        worker = self.network.node("restarted", "--identity-file", self.network.directory / "worker.id")
        client.join(origin.listen)
        client.join(worker.listen)
        replay = client.addressed(Type.BROADCAST, worker.short_id, u32(0) + recorded)
        timestamps = [item.body for item in client.find(Type.TIMESTAMP)[:1]]
        timestamps += [u64(clock()) + genuine[8:] for genuine in timestamps]
        timestamps.append(client.credentials.timestamp(recorded, clock()))
        replay += b"".join(message(Type.TIMESTAMP, timestamp) + replay for timestamp in timestamps)
        client.ping(dial(client, worker), message(Type.ANNOUNCE, client.members[origin.short_id].signed) + replay)
        eventually(lambda: broadcast(b"first news"), "a new broadcast is delivered")
        client.ping(Datagrams(client, worker.short_id), preceded_by=replay)
        eventually(lambda: broadcast(b"second news"), "another one is delivered")
        self.assertNotIn(b'"restart"', worker.handled())

    def test_a_broadcast_with_a_false_age_does_not_reach_a_restarted_node(self):
        self.check_replay(restart_origin=False)

    def test_a_broadcast_from_an_earlier_run_of_its_origin_does_not_reach_a_restarted_node(self):
        self.check_replay(restart_origin=True)


if __name__ == "__main__":
    main()
