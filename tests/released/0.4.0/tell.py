#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Reports what a release finds in the data that release 0.4.0 stored here.
"""./tell.py DIRECTORY_OF_PROGRAMS            prints the report
./tell.py DIRECTORY_OF_PROGRAMS --check    compares it with expected.txt, and exits with 1 if they differ

Requires peerkit-node, which opens only copies of the files."""

import pathlib
import shutil
import sys

# The helpers of earlier releases must be on the path before they are imported.
# ruff: noqa: E402
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / name) for name in ("0.3.0", ".", "d8fd2c26")]

from a76a4e4a.tell import replication, tell_map
from d8fd2c26.tell import main
from daemon import Daemon, wait_for_sync
from loopback import end, own_network, until

HERE = pathlib.Path(__file__).resolve().parent
FLAGS = "--profile wan --map cache=1,lossy=1,flags --map-wait-for-return 1h --map-keep-on-stop"


def tell_cluster(programs):
    nodes = [Daemon(programs, number, f"{FLAGS} --map into-replicated,into-partitioned=2") for number in (1, 2)]
    wait_for_sync(*nodes)
    for name in ("cache", "flags"):
        yield f"== {name}"
        yield from tell_map(nodes[0], name)
    yield f"== lost partitions of cache: {sum(replication(node)['lost'] for node in nodes)}"
    yield f"== keys of lossy: {[item['key'] for item in nodes[0].get('/maps/lossy')['values']]}"
    for name, file in (("into-replicated", "partitioned.backup"), ("into-partitioned", "replicated.backup")):
        yield f"== {file} {name}; exit status {nodes[0].run(f'restore {name} {file}').returncode}"
        yield from tell_map(nodes[0], name)
    for node in nodes:
        node.process.terminate()
    yield f"== exit statuses {[node.process.wait(120) for node in nodes]}"


def tell_alone(programs):
    """The roster names the node that has the other partitions."""
    node = Daemon(programs, 1, FLAGS)
    yield "== node1 alone"
    until(lambda: replication(node)["unavailable"])
    yield f"  waits for {replication(node)['absent']}"
    yield f"  status of a listing: {node.request('GET', '/maps/cache')[0]}"
    yield f"  exit status {end(node.process)}"


def tell(programs):
    shutil.copytree(programs.place / "node1", programs.place / "untouched")
    yield from tell_cluster(programs)
    (programs.place / "node1").rename(programs.place / "used")
    (programs.place / "untouched").rename(programs.place / "node1")
    yield from tell_alone(programs)
    yield f"quarantined files: {[file.name for file in programs.place.rglob('*quarantined*')]}"


if __name__ == "__main__":
    own_network()
    main(HERE, tell, __doc__)
