#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
"""cli.py PROGRAMS_DIR: checks the flags, commands, routes and metrics that the manual of release 0.5 is the first to show."""
import pathlib
import re
import sys

# The helpers of release 0.4 must be on the path before they are imported.
# ruff: noqa: E402
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / name) for name in (".", "b810400f")]

from b810400f.cli import FILES, faults, lacks, need, printed_settings
from loopback import Programs, Server, own_network, synced, until

SETTINGS = {
    "entry-memory": "128",
    "new-cluster": "yes",
    "serve-registry": "root",
    "registry-bind": "127.0.0.2",
    "tombstone-time": "1h30m",
}
STRATEGIES = ["mdns share=name,version,api,zone", "environment variable=PEERS format=plain"]


def check_settings(programs):
    flags = " ".join(f"--{name}={value}" for name, value in SETTINGS.items())
    variables = {"PEERKIT_" + name.upper().replace("-", "_"): value for name, value in SETTINGS.items()}
    command = "peerkit-node --check --network-key-file net.key --map flags --store memory"
    for way, done in {"flags": programs.run(f"{command} {flags}"), "variables": programs.run(command, **variables)}.items():
        need(set(SETTINGS.items()) <= printed_settings(done), f"peerkit-node takes settings from {way}: {done.stderr}")
    for strategy in STRATEGIES:
        need(programs.run(f"peerkit-discover --check '{strategy}'").returncode == 0, f"the strategy {strategy}")
    programs.write("peers.yaml", "- 127.0.0.7:9100\n")
    programs.write("peers", '["127.0.0.7:9100"]')
    for strategy in ("file path=peers.yaml", "file path=peers format=json"):
        need("127.0.0.7" in programs.run(f"peerkit-discover --json '{strategy}'").stdout, f"{strategy} finds a peer")


def check_routes(node, other):
    def names(query):
        return sorted(member["name"] for member in node.get(f"/members?{query}")["members"])

    need(node.get("/live")["status"] == node.get("/health")["status"], "GET /live")
    need(names("stable=yes") == ["n1", "n2"] and names("impaired=yes") == [], "the filters stable and impaired")
    need(names(f"id={other.get('/health')['id'][:8]}") == ["n2"], "the filter id")
    need('"members":[' not in node.call("GET", "/health", headers={"Prefer": "return=minimal"})[1], "Prefer: return=minimal")
    for path in ("/entries?departed=yes", "/history?last=1", f"/probes?around={node.get('/health')['id']}"):
        need(node.call("GET", path)[0] == 200, f"GET {path}")
    need('"name":"n2"' in node.call("GET", "/events?poll=yes")[1], "GET /events?poll=yes ends after the replay")
    need(re.search("^# TYPE peerkit_node_member_impaired ", node.call("GET", "/metrics")[1], re.M), "the metric of impairments")

    first = node.get("/changes")
    missing = [path for path in ("removed[]", "members[].name", "services[].port", "cursor") if lacks(first, path)]
    need(first["complete"] and not missing, f"GET /changes has the fields {missing}")
    other.run("set-label rack=7")
    until(lambda: names("filter=rack=7"))
    later = node.get(f"/changes?since={first['cursor']}")
    labels = {member["name"]: member["labels"] for member in later["members"]}
    need(not later["complete"] and labels.get("n2") == {"rack": "7"}, "GET /changes?since lists only changes")


def check_commands(node, other):
    def is_draining():
        return other.get("/health")["maps"][0].get("draining", False)

    need("n2" in node.run("members --stable").stdout, "members --stable")
    need("sql" in node.run("services --stable").stdout, "services --stable")
    need(other.run("drain").returncode == 0 and is_draining(), "drain")
    need(other.run("drain --cancel").returncode == 0 and not is_draining(), "drain --cancel")
    need(other.call("POST", "/drain/flags")[0] == 200 and is_draining(), "POST /drain")
    need(other.call("DELETE", "/drain/flags")[0] == 200 and not is_draining(), "DELETE /drain")


def main():
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    own_network()
    with Programs(sys.argv[1]) as programs:
        programs.write("net.key", FILES["net.key"])
        check_settings(programs)
        common = "peerkit-node --network-key-file net.key --map flags --peers 127.0.0.1,127.0.0.2"
        first = Server(programs, 1, f"{common} --name n1 --state-dir state1 --new-cluster")
        need(synced(first), "with --new-cluster, a node becomes ready although its seed is silent")
        second = Server(programs, 2, f"{common} --name n2 --state-dir state2 --service sql=5432")
        need(synced(first, second), "a second node joins")
        check_routes(first, second)
        check_commands(first, second)
    sys.exit(bool(faults))


if __name__ == "__main__":
    main()
