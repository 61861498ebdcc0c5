#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Checks the settings, commands, HTTP routes and metrics that are new in release 0.4.0.
"""./cli.py DIRECTORY_OF_PROGRAMS    exits with 1 if any of them is missing or has changed

Requires peerkit-node and peerkit-registry. Later releases may add fields and metrics."""

import json
import pathlib
import re
import subprocess
import sys

# The helpers of earlier releases must be on the path before they are imported.
# ruff: noqa: E402
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / name) for name in ("0.3.0", ".", "d8fd2c26")]

from a76a4e4a.cli import id_of, start, status_of
from cli import run, stream
from d8fd2c26.cli import becomes, check_settings, faults, need
from daemon import Daemon
from loopback import Programs, ask, end, own_network, until

HERE = pathlib.Path(__file__).resolve().parent
DATE = "Thu, 01 Jan 2026 00:00:00 GMT"
CONDITIONS = {"If-Match": '"1"', "If-None-Match": "*", "If-Unmodified-Since": DATE, "Content-Range": "bytes 0-2/9"}


def metric(node, name):
    """Returns the value of a metric's first series, or None."""
    found = re.search(rf"^peerkit_node_{name}(?:{{.*}})? (\S+)$", node.request("GET", "/metrics")[1], re.M)
    return found and float(found[1])


def pipe(node, command, data=b""):
    words = [node.programs.folder / "peerkit-node", *command.split(), "--api", node.api]
    return subprocess.run(words, input=data, capture_output=True, cwd=node.programs.place, timeout=60)


def check_reports(node):
    """The fields and metrics of a node that is alone."""
    becomes(lambda: any("static" in line for line in node.get("/health")["alone"]), True, "alone names the source")
    need(node.get("/health").get("load_factor") == metric(node, "load_factor") == 1, "load_factor")
    for name in ("late_timers", "late_acks", "verdicts_withdrawn", "sessions_renewed"):
        need(metric(node, f"{name}_total") is not None, f"the metric {name}_total")


def check_backups(node):
    """Pipes, verification and the guard against empty backups."""
    run(node, "set flags saved before")
    backup = pipe(node, "backup flags --stdout").stdout
    need(backup.startswith(b"peerkitB"), "backup --stdout")
    need(pipe(node, "restore cache --stdin", backup[:-1]).returncode == 1, "a truncated backup is refused")
    (node.programs.place / "kept").write_bytes(backup)
    run(node, "backup cache kept", 1)
    need((node.programs.place / "kept").read_bytes() == backup, "an empty backup replaces no other")
    need(pipe(node, "restore cache --stdin", backup).returncode == 0, "restore --stdin")
    need(node.request("GET", "/maps/cache/saved") == (200, "before"), "the key is restored")

    stored = (HERE / "replicated.backup").read_bytes()
    frame = stored[10 : 26 + int.from_bytes(stored[10:14], "big")]
    need(pipe(node, "restore cache --stdin", stored[:10] + stored[10 + len(frame) :]).returncode == 1, "a lost frame")
    for query, missing in (("?verify=yes", 17), ("?verify=yes", 17), ("", None), ("?verify=yes", 1)):
        response = json.loads(node.request("POST", f"/restore/cache{query}", frame)[1])
        need(missing is None or response.get("missing") == missing, f"verify finds {missing} keys missing: {response}")


def check_conditions(node):
    """A conditional write is refused, not applied blindly."""
    run(node, "set flags guarded old")
    url = f"{node.api}/maps/flags/guarded"
    for header in CONDITIONS.items():
        need(ask("PUT", url, "new", [header])[0] == 400, f"PUT with {header[0]} gets 400")
    need(ask("GET", url, None, {"If-Modified-Since": DATE}) == (200, "old"), "a cache gets the unchanged value")


def check_lagged(node):
    """A client that resumes from an earlier run is told that it may have missed events."""
    with stream(node, "/events", **{"Last-Event-ID": "1-1"}) as lines:
        first = json.loads(next(line for line in lines if line.startswith(b"data:"))[5:])
    need(first.get("event") == "lagged" and "count" not in first, f"the replay starts with lagged: {first}")


def check_evictions(node):
    for number in range(30):
        node.request("PUT", f"/maps/pages/{number}", "x" * 60_000)
    status = status_of(node, "pages")
    need(0 < 30 - status["keys"] == status.get("evictions") == metric(node, "map_evictions_total"), f"{status}")


def check_lone_node(programs):
    (node,) = start(programs, 1, "--map flags,cache=1 --max-load-factor 1")
    for check in (check_reports, check_backups, check_conditions, check_lagged):
        check(node)


def check_full_map(programs):
    check_evictions(*start(programs, 1, "--map pages --map-size 1 --map-evict"))


def check_pruning(programs):
    """The command and the route each remove a departed member."""
    nodes = [Daemon(programs, number, "--profile local") for number in (1, 2, 3)]

    def names():
        return sorted(member["name"] for member in nodes[0].get("/members?departed=yes")["members"])

    becomes(names, ["n1", "n2", "n3"], "the members")
    need("alone" not in nodes[0].get("/health"), "a member of a cluster is not alone")
    third = id_of(nodes[2])
    for node in nodes[1:]:
        end(node.process)
    run(nodes[0], "force-leave n2 --prune")
    becomes(names, ["n1", "n3"], "force-leave --prune")
    need(nodes[0].request("POST", f"/prune/{third}")[0] == 200, "POST /prune")
    becomes(names, ["n1"], "the members after POST /prune")


def check_registry(programs):
    url = "127.0.0.1:26522/api/nodes"
    programs.start("peerkit-registry", "--bind", "127.0.0.1", "--port", 26522)
    need(until(lambda: ask("GET", url)[0] == 200), "the registry starts")
    need(ask("GET", url, None, {"If-Match": '"1"'})[0] == 400, "the registry refuses If-Match")


def check_options(programs):
    check_settings(programs, HERE)


def main():
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    own_network()
    for check in (check_options, check_lone_node, check_full_map, check_pruning, check_registry):
        with Programs(sys.argv[1]) as programs:
            programs.write("net.key", (HERE / "net.key").read_text())
            check(programs)
    print(f"{len(faults)} faults")
    sys.exit(1 if faults else 0)


if __name__ == "__main__":
    main()
