#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Reports what a release finds in the data that release 0.5.0 stored here.
"""./tell.py DIRECTORY_OF_PROGRAMS            prints the report
./tell.py DIRECTORY_OF_PROGRAMS --check    compares it with expected.txt, and exits with 1 if they differ

Requires peerkit-node, which opens only copies of the files."""

import pathlib
import sys

# The helpers of earlier releases must be on the path before they are imported.
# ruff: noqa: E402
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / name) for name in ("0.3.0", ".", "d8fd2c26")]

from d8fd2c26.tell import main
from daemon import Daemon
from loopback import end, own_network, until

HERE = pathlib.Path(__file__).resolve().parent
MAPS = "--profile wan --map flags,cache=1 --map-keep-on-stop"
SETTINGS = "--service web=80,mail=25,sql=5432 --label zone=a --label rack=1"
ALONE = "--network alone --new-cluster --map flags"


def values(node, name):
    return {item["key"]: item["value"] for item in node.get(f"/maps/{name}")["values"]}


def is_ready(node):
    return node.request("GET", "/ready")[0] == 200


def tell_cluster(programs):
    nodes = [Daemon(programs, 1, f"{MAPS} {SETTINGS}"), Daemon(programs, 2, MAPS)]
    yield f"== two nodes; ready: {until(lambda: all(map(is_ready, nodes)))}"
    for node in nodes:
        health = node.get("/health")
        maps = {one["name"]: (one["keys"], one["draining"]) for one in health["maps"]}
        yield f"  {health['name']} {health['id'][:16]}: {health['memory']['recalled']} peers recalled; keys and drain {maps}"
    for name in ("flags", "cache"):
        yield f"  {name}: {values(nodes[0], name)}"
    yield f"  labels of n1: {nodes[0].get('/members?name=n1')['members'][0]['labels']}"
    for service in sorted(nodes[0].get("/services?name=n1")["services"], key=lambda service: service["name"]):
        yield f"  service {service['name']}, port {service['port']}: in maintenance {'new disk' in service.get('reason', '')}"
    yield f"  exit statuses {[end(node.process) for node in reversed(nodes)]}"


def tell_damaged(programs):
    node = Daemon(programs, 3, ALONE)
    names_damage = until(lambda: "damaged" in node.request("GET", "/ready")[1])
    yield f"== a node that has found its file damaged; says so: {names_damage}; ready: {is_ready(node)}"
    yield f"  accept-loss exits with {node.run('accept-loss flags').returncode}; ready: {until(lambda: is_ready(node))}"
    yield f"  flags: {sorted(values(node, 'flags'))}"
    yield f"  exit status {end(node.process)}"


def tell(programs):
    yield from tell_cluster(programs)
    yield from tell_damaged(programs)
    yield f"quarantined files: {[file.name for file in programs.place.rglob('*quarantined*')]}"


if __name__ == "__main__":
    own_network()
    main(HERE, tell, __doc__)
