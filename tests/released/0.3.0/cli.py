#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Checks the settings, commands, HTTP routes and metrics that peerkit 0.3.0 introduced.
"""./cli.py DIRECTORY_OF_PROGRAMS    exits with 1 if any of them is missing or has changed

Requires peerkit-node. Later releases may add fields and metrics."""

import contextlib
import http.client
import json
import pathlib
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE.parent), str(HERE.parent / "d8fd2c26")]

from d8fd2c26.cli import becomes, check_settings, faults, need
from daemon import Daemon, wait_for_sync
from loopback import Programs, end, own_network


def run(node, command, status=0):
    done = node.run(command)
    need(done.returncode == status, f"{command} exits with {status}: {done.returncode} {done.stderr}")
    return done.stdout


@contextlib.contextmanager
def stream(node, path, **headers):
    with contextlib.closing(http.client.HTTPConnection(node.api, timeout=60)) as connection:
        connection.request("GET", path, headers=headers)
        yield connection.getresponse()


def check_values(node, name):
    node.programs.write("value", " two\nlines ")
    run(node, f"set {name} 'ann ' --file value")
    need(run(node, f"get {name} 'ann '") == " two\nlines ", "a value is stored byte for byte")
    run(node, f"get {name} ann --missing-status 3", 3)
    run(node, "get unknown ann --missing-status 3", 1)
    need(node.get(f"/maps/{name}/ann")["code"] == "no_such_key", "the code of a missing key")
    need(node.get("/maps/unknown/ann")["code"] == "no_such_map", "the code of a missing map")
    need(node.request("PUT", f"/maps/{name}?key=..", "dots")[0] == 200, "a key as a parameter")
    need(run(node, f"list {name} --null") == "..\0ann \0", "list --null")
    need(node.get(f"/maps/{name}?keys_only=yes&prefix=a")["values"] == [{"key": "ann "}], "keys_only")
    need(node.request("PUT", f"/ttl/{name}?key=..&ttl=3600")[0] == 200, "PUT /ttl")
    need(3000 < node.get(f"/ttl/{name}?key=..")["ttl"] <= 3600, "GET /ttl")


def check_counters(node, name):
    run(node, f"add {name} hits")
    run(node, f"add {name} hits -5")
    need(node.request("POST", f"/counters/{name}/hits", "10")[0] == 200, "POST /counters")
    need(run(node, f"count {name} hits") == "6\n", "count")
    run(node, f"erase {name} hits --counter")
    need(node.get(f"/counters/{name}/hits")["count"] == 0, "an erased counter is 0")


def check_watch(node, name):
    run(node, f"set {name} w/old 1")
    path = f"/maps/{name}?watch=yes&snapshot=yes&prefix=w/"
    with stream(node, path) as response:
        lines = map(json.loads, filter(bytes.strip, response))
        need(next(lines)["key"] == "w/old" and next(lines)["synced"], "a snapshot and its marker")
        run(node, f"set {name} w/new 2")
        need(next(lines)["value"] == "2", "a change after the marker")
    with stream(node, path, Accept="text/event-stream") as response:
        need(b'"w/' in next(line for line in response if line.startswith(b"data:")), "server-sent events")


def check_backup(node, name):
    run(node, f"set {name} saved before")
    run(node, f"backup {name} {name}.backup")
    run(node, f"set {name} saved after")
    run(node, f"restore {name} {name}.backup")
    need(run(node, f"get {name} saved") == "before", "a restore overwrites a key")


def check_monitoring(node):
    becomes(lambda: node.get("/health")["safe_to_stop"], True, "safe_to_stop")
    need({"published", "received", "lost", "queued_bytes", "prefixes"} <= node.get("/topic-stats").keys(), "/topic-stats")
    metrics = node.request("GET", "/metrics")[1]
    for name in ("full", "lost_partitions_total", "options_differ", "unavailable_partitions", "under_replicated_partitions"):
        need(f"\npeerkit_node_map_{name}{{" in metrics, f"the metric map_{name}")


def check_scale_in(staying, leaving):
    run(leaving, "set flags online yes --ephemeral --confirm 2")
    need(run(staying, "get flags online") == "yes", "an ephemeral key is replicated")
    run(leaving, "drain")
    cache = next(m for m in leaving.get("/health")["maps"] if m["name"] == "cache")
    need(cache["replication"]["outgoing"] == 0, "a drained node has nothing left to hand off")
    need(end(leaving.process) == 0, "a drained node exits with 0")
    need(run(staying, "get cache saved") == "before", "keys survive a drain")
    becomes(lambda: staying.request("GET", "/maps/flags/online")[0], 404, "an ephemeral key goes with its node")
    run(staying, "accept-loss cache")


def main():
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    own_network()
    with Programs(sys.argv[1]) as programs:
        programs.write("net.key", (HERE / "net.key").read_text())
        check_settings(programs, HERE)
        nodes = [Daemon(programs, number, "--map flags,cache=2") for number in (1, 2, 3)]
        wait_for_sync(*nodes)
        for name in ("flags", "cache"):
            for check in (check_values, check_counters, check_watch, check_backup):
                check(nodes[0], name)
        check_monitoring(nodes[0])
        check_scale_in(nodes[0], nodes[2])
    print(f"{len(faults)} faults")
    sys.exit(1 if faults else 0)


if __name__ == "__main__":
    main()
