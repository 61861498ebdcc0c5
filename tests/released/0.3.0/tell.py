#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Reports what a release finds in the data that peerkit 0.3.0 stored here.
"""./tell.py DIRECTORY_OF_PROGRAMS            prints the report
./tell.py DIRECTORY_OF_PROGRAMS --check    compares it with expected.txt, and exits with 1 if they differ

Requires peerkit-node and replay, which open only copies of the files."""

import pathlib
import re
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE.parent), str(HERE.parent / "d8fd2c26")]

from d8fd2c26.tell import main
from daemon import Daemon, wait_for_sync
from loopback import end, own_network

FLAGS = "--map flags,cache=1,restored --map-keep-on-stop --service job --check-service job=ttl:10m"


def describe_map(node, name):
    yield f"== {name}"
    for entry in node.get(f"/maps/{name}")["values"]:
        yield f"  {entry.get('key_base64', entry.get('key'))!r} = {entry.get('value_base64', entry.get('value'))!r}"
    for key in ("lasting", "persisted"):
        yield f"  {key} expires: {node.get(f'/ttl/{name}/{key}')['ttl'] > 0}"
    for counter in ("hits", "erased"):
        yield f"  counter {counter}: {node.get(f'/counters/{name}/{counter}')['count']}"
    node.run(f"add {name} hits 2")
    yield f"  counter hits after adding 2: {node.get(f'/counters/{name}/hits')['count']}"


def tell(programs):
    reports = programs.place / "node1/health.json"
    reports.write_text(re.sub(r'(?<="time_ms":)\d+', str(int(time.time() * 1000)), reports.read_text()))
    first, second = (Daemon(programs, number, FLAGS) for number in (1, 2))
    wait_for_sync(first, second)
    yield f"restore exits with {first.run('restore restored cache.backup').returncode}"
    for name in ("flags", "cache", "restored"):
        yield from describe_map(first, name)
    yield "== nodes"
    for service in first.get("/services?name=n1")["services"]:
        yield f"  service {service['name']}: {service['health']}, {service['reason']}"
    yield f"  exit statuses: {end(first.process)}, {end(second.process)}"
    yield f"  quarantined files: {[file.name for file in programs.place.rglob('*quarantined*')]}"
    replayed = programs.run("replay", "--check", "node.rec")
    yield f"  the recording opens: {replayed.returncode in (0, 1)}"  # a later release may diverge, and exit with 1


if __name__ == "__main__":
    own_network()
    main(HERE, tell, __doc__)
