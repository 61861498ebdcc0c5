#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Tells what a release finds in the state saved here by peerkit 0.2.0 (commit 202b56ec).
"""./tell.py DIRECTORY_OF_PROGRAMS            prints it
./tell.py DIRECTORY_OF_PROGRAMS --check    compares it with expected.txt; exit status 1 and a diff if it differs

Needs peerkit-node and the program replay. Only copies are opened. ../library/stored.cpp reads the counters of the maps."""

import json
import pathlib
import shutil
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE.parent), str(HERE.parent / "d8fd2c26")]

from d8fd2c26.tell import main
from loopback import ask, end, own_network, until

API = "127.0.0.1:26511"


def get(path):
    until(lambda: ask("GET", API + path)[0] == 200)
    return json.loads(ask("GET", API + path)[1])


def tell_node(programs, maps):
    """What a node finds in the folder `node`, with the files of that folder of maps."""
    state = programs.place / f"with-{maps}"
    for part in ("node", maps):
        shutil.copytree(programs.place / part, state, dirs_exist_ok=True)
    words = "--network-key-file net.key --bind 127.0.0.1 --port 26510 --api-port 26511 --map flags,cache=2,compacted"
    # Upgrade step "New clusters": without it, the node leaves it to its stored peer to create a map that has no file.
    words += "" if (state / "compacted.map").exists() else " --new-cluster"
    node = programs.start("peerkit-node", *words.split(), "--state-dir", state)
    for name in ("flags", "cache", "compacted"):
        for one in get(f"/maps/{name}")["values"]:
            yield f"  {name}: {one.get('key', one.get('key_base64'))} = {one.get('value', one.get('value_base64'))!r}"
    yield from (f"  member {one['name']} {one['id']}" for one in get("/members")["members"])
    yield f"  job has a ttl check: {ask('PUT', API + '/checks/job', 'passing')[0] == 200}"
    until(lambda: get("/services?service=job&passing")["services"])
    for one in sorted(get("/services")["services"], key=lambda one: one["name"]):
        reasons = [text for text in ("new disk", "new index") if text in one.get("reason", "")]
        yield f"  service {one['name']} {one['port']} {one['info']!r} {one['health']} {reasons}"
    yield f"  exit status {end(node)}"
    yield f"  files taken for damaged: {[file.name for file in state.glob('*quarantined*')]}"


def tell(programs):
    for maps in ("maps", "maps-behind"):
        yield f"== node with {maps}"
        yield from tell_node(programs, maps)
    yield "== node.rec"
    replayed = programs.run("replay", "--check", "node.rec")
    yield f"  can be replayed: {replayed.returncode in (0, 1)}"  # 1: this release acts differently, which it may


if __name__ == "__main__":
    own_network()
    main(HERE, tell, __doc__)
