# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Sets up peerkit and its competitors behind common interfaces. Data flows from a link's near end to its far end.
import json
import os
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from testbed import LOCALHOST, Driver, Link, Process, Sample, Stopwatch, ports, start_server

ENDLESS = 10**12
KEY_SIZE = 20
RECORD_SIZE = 1000  # of a message, or a key with its value, in a bulk transfer


def cluster(link: Link, size: int = 2) -> list[Driver]:
    """Starts one node at the near end and the others at the far end."""
    port = next(ports)
    nodes = [Driver("peerkit", "network.key", port, "")]
    nodes += [Driver("peerkit", "network.key", next(ports), f"{link.near}:{port}", prefix=link.far_prefix)
              for _ in range(size - 1)]
    for node in nodes:
        node.poll_until("members", size)
    return nodes


class Topic(NamedTuple):
    publisher: Driver
    subscriber: Driver
    brokers: Sequence[Process] = ()
    command: str = "publish"

    def start(self, count: int, size: int, per_second: int = 0) -> None:
        self.subscriber("expect", count * size, int(per_second > 0))
        self.publisher.start(self.command, count, size, per_second)

    def run(self, count: int, size: int, per_second: int = 0) -> Sample:
        stopwatch = Stopwatch(self.publisher, self.subscriber, *self.brokers)
        self.start(count, size, per_second)
        steady_mbit, latency_us = self.subscriber("wait")
        self.publisher.response()
        return stopwatch.sample(count, size) | {"steady_mbit": steady_mbit, "latency_us": latency_us}


def peerkit_topic(link: Link, command: str = "publish") -> Topic:
    publisher, subscriber = cluster(link)
    # publish_now has no backpressure, so its queue must hold a whole round.
    queue_bytes = [] if command == "publish" else [128 << 20]
    publisher("open_thread_topics" if command == "thread_publish_now" else "open_topics", *queue_bytes)
    subscriber("open_topics")
    subscriber("subscribe")
    publisher.poll_until("subscribers", 1)
    return Topic(publisher, subscriber, command=command)


def nats_topic(link: Link, mode: str) -> Topic:
    """The server runs beside the publisher. The mode "buffered" favours throughput, and "immediate" latency."""
    port = next(ports)
    # With the default max_pending, the server would disconnect a subscriber that falls 64 MB behind.
    Path("nats.conf").write_text('max_pending: 1GB\ntls {cert_file: "cert.pem", key_file: "key.pem"}\n')
    server = start_server(port, "nats-server", "-c", "nats.conf", "-a", link.near, "-p", port, "-l", "nats.log")
    publisher, subscriber = (Driver("nats", mode, f"tls://{link.near}:{port}", prefix=prefix)
                             for prefix in ((), link.far_prefix))
    subscriber("subscribe")
    return Topic(publisher, subscriber, [server])


def zenoh_topic() -> Topic:
    """A direct TLS connection on loopback, without a router."""
    endpoints = {"endpoints": [f"tls/{LOCALHOST}:{next(ports)}"]}
    tls = {"root_ca_certificate": "ca.pem", "listen_private_key": "key.pem", "listen_certificate": "cert.pem"}
    config = {"scouting": {"multicast": {"enabled": False}, "gossip": {"enabled": False}},
              "transport": {"shared_memory": {"enabled": False}, "link": {"tls": tls}}}
    publisher = Driver("zenoh", json.dumps({"mode": "peer", "listen": endpoints, **config}))
    subscriber = Driver("zenoh", json.dumps({"mode": "client", "connect": endpoints, **config}))
    subscriber("subscribe")
    publisher.poll_until("subscribers", 1)
    return Topic(publisher, subscriber)


class Stream(NamedTuple):
    sender: Driver
    receivers: Sequence[Driver]

    @property
    def nodes(self) -> list[Driver]:
        return [self.sender, *self.receivers]

    def expect(self, size: int, count: int) -> None:
        for receiver in self.receivers:
            receiver("expect", size * count // len(self.receivers), 0)
            receiver("accept", size, count // len(self.receivers))

    def start(self, size: int, count: int = 1) -> None:
        """Starts `count` parallel transfers of `size` bytes, divided evenly among the receivers."""
        self.expect(size, count)
        self.sender.start("send", size, count)

    def received(self) -> float:
        return sum(receiver("progress")[0] for receiver in self.receivers)

    def run(self, size: int, count: int = 1) -> Sample:
        stopwatch = Stopwatch(*self.nodes)
        self.start(size, count)
        steady_mbit = sum(receiver("wait")[0] for receiver in self.receivers)
        sample = stopwatch.sample(count, size)
        self.sender.response()
        return sample | {"steady_mbit": steady_mbit}


def peerkit_stream(link: Link, members: int = 1) -> Stream:
    sender, *receivers = cluster(link, 1 + members)
    sender("open_streams")
    for receiver in receivers:
        receiver("open_streams")
        receiver("listen")
    return Stream(sender, receivers)


def tcp_stream(link: Link, mode: str = "plain") -> Stream:
    args = (mode, link.far, next(ports))
    receiver = Driver("tcp", *args, prefix=link.far_prefix)
    receiver("listen")
    return Stream(Driver("tcp", *args), [receiver])


class Store(NamedTuple):
    client: Driver
    servers: Sequence[Process]
    keys: int
    value_size: int = 100

    def run(self, command: str, count: int, in_flight: int = 64) -> Sample:
        stopwatch = Stopwatch(self.client, *self.servers)
        self.client(command, count, in_flight, self.keys, self.value_size)
        return stopwatch.sample(count, KEY_SIZE + self.value_size)


def peerkit_store(link: Link, keys: int) -> Store:
    """A partitioned map with two replicas, and a client that stores nothing."""
    client, *replicas = nodes = cluster(link, 3)
    for node in nodes:
        node("open_partitioned", 2, int(node is not client))
    for node in nodes:
        node.poll_until("participants", 2)
        node.poll_until("is_balanced", 1)
    Store(replicas[0], (), keys).run("set", keys)
    return Store(client, replicas, keys)


def redis_store(keys: int) -> Store:
    """A primary and a replica on loopback."""
    options = (f"--bind {LOCALHOST} --port 0 --logfile {os.devnull} --repl-diskless-sync-delay 0 "
               "--tls-cert-file cert.pem --tls-key-file key.pem --tls-ca-cert-file ca.pem --tls-auth-clients no "
               "--tls-replication yes").split()
    primary_port = next(ports)
    servers = [start_server(port, "redis-server", "--tls-port", port, "--save", "", *options, *role)
               for port, role in ((primary_port, ()), (next(ports), ("--replicaof", LOCALHOST, primary_port)))]
    store = Store(Driver("redis", f"{LOCALHOST}:{primary_port}"), servers, keys)
    store.run("set", keys)
    return store


def initial_sync(link: Link, keys: int) -> Sample:
    """Times a new replica from opening the map until it has every key."""
    source, target = cluster(link)
    source("open_replicated")
    Store(source, (), keys, RECORD_SIZE - KEY_SIZE).run("replicated_set", keys)
    stopwatch = Stopwatch(source, target)
    target("open_replicated")
    target.poll_until("replicated_keys", keys)
    sample = stopwatch.sample(keys, RECORD_SIZE)
    Store(target, (), keys, RECORD_SIZE - KEY_SIZE).run("replicated_get", keys)
    return sample


def handoff(link: Link, keys: int) -> Sample:
    """Times the replacement of a map's only node, from the new one opening the map until the old one has drained."""
    source, target = cluster(link)
    source("open_partitioned", 1, 1)
    Store(source, (), keys, RECORD_SIZE - KEY_SIZE).run("set", keys)
    stopwatch = Stopwatch(source, target)
    target("open_partitioned", 1, 1)
    source.poll_until("participants", 2)
    source("hand_over")
    sample = stopwatch.sample(keys, RECORD_SIZE)
    if (received := target("partitioned_keys")[0]) != keys:
        raise RuntimeError(f"the handoff finished with {received:.0f} of {keys} keys transferred")
    Store(target, (), keys, RECORD_SIZE - KEY_SIZE).run("get", keys)
    return sample
