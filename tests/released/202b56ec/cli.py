#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Checks that the settings, commands, HTTP routes and metrics that are new in commit 202b56ec still work.
"""./cli.py DIRECTORY_OF_PROGRAMS    exit status 1 if something is missing or means something else

Needs peerkit-node and peerkit-discover. Later releases may add fields and metrics."""

import contextlib
import http.client
import http.server
import json
import pathlib
import re
import shlex
import sys
import threading

HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE.parent), str(HERE.parent / "d8fd2c26")]

from d8fd2c26.cli import becomes, check_settings, faults, need
from loopback import Programs, ask, end, own_network

PORT, API = 26500, 26501


class ApiServer(http.server.BaseHTTPRequestHandler):
    """Has a service with a pod that is not ready, one that terminates, and one in another zone."""

    def do_GET(self):
        pods = [
            {"addresses": ["127.0.0.7"], "zone": "a", "conditions": {"ready": False}},
            {"addresses": ["127.0.0.8"], "zone": "a", "conditions": {"terminating": True}},
            {"addresses": ["127.0.0.9"], "zone": "b", "conditions": {"ready": True}},
        ]
        items = [{"addressType": "IPv4", "endpoints": pods, "ports": [{"name": "gossip", "port": 9100}]}]
        self.send_response(200 if "/namespaces/lab/endpointslices" in self.path else 404)
        self.end_headers()
        self.wfile.write(json.dumps({"kind": "EndpointSliceList", "metadata": {}, "items": items}).encode())

    def log_message(self, *_):
        pass


def check_kubernetes(programs):
    """The strategy kubernetes."""
    with http.server.HTTPServer(("127.0.0.1", 0), ApiServer) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        text = f"kubernetes service=db namespace=lab server=http://127.0.0.1:{server.server_port} where=zone=a"
        found = programs.run("peerkit-discover", "--json", text).stdout
        server.shutdown()
    need([one["addresses"] for one in json.loads(found)["found"]] == [["127.0.0.7:9100"]], f"kubernetes: {found}")


# ---- Nodes -----------------------------------------------------------------------------------------------------------


def call(method, path, body=None, n=1):
    return ask(method, f"127.0.0.{n}:{API}{path}", body)


def get(path, n=1):
    return json.loads(call("GET", path, n=n)[1])


def health():
    return {one["name"]: one["health"] for one in get("/services?name=n1")["services"]}


def follow(path):
    """Reads a stream of n2. Returns a function that says whether a line with the given fields has come."""
    connection = http.client.HTTPConnection(f"127.0.0.2:{API}")
    connection.request("GET", path)
    answer, lines = connection.getresponse(), []

    def read():
        with contextlib.suppress(OSError, http.client.HTTPException):
            for line in filter(bytes.strip, answer):
                lines.append(json.loads(line))

    threading.Thread(target=read, daemon=True).start()
    return lambda **fields: any(fields.items() <= line.items() for line in list(lines))


class Cluster:
    """Two nodes with two maps. n1 is a relay."""

    def __init__(self, programs):
        self.programs = programs
        self.nodes = {n: self.start(n) for n in (1, 2)}
        for n in self.nodes:
            becomes(lambda n=n: [one["holders"] for one in get("/health", n)["maps"]], [2, 2], "holders of the maps")

    def start(self, n):
        words = f"--network-key-file net.key --name n{n} --bind 127.0.0.{n} --port {PORT} --api-port {API}"
        words += f" --peers 127.0.0.1,127.0.0.2 --peer-port {PORT} --state-dir state{n} --map flags,cache=2 --map-size 1"
        return self.programs.start("peerkit-node", *words.split(), *["--relay"] * (n == 1))

    def command(self, line, status=0, n=1):
        """Runs a command, and returns its output."""
        done = self.programs.run("peerkit-node", *shlex.split(line), PEERKIT_API=f"127.0.0.{n}:{API}")
        need(done.returncode == status, f"{line} ends with {status}: {done.returncode} {done.stderr}")
        return done.stdout

    def prints(self, reader, writer, text):
        """Repeats the command `writer` at n1, until `reader` at n2 has printed the text."""
        process = self.programs.start("peerkit-node", *reader.split(), "--api", f"127.0.0.2:{API}")
        becomes(lambda: self.command(writer) is None or text in process.log.read_text(), True, f"{reader} prints {text}")
        end(process)


def check_topics(cluster):
    """Commands and routes of topics."""
    has = follow("/topics?prefix=orders/")
    cluster.prints("subscribe orders/", "publish orders/eu '3 apples'", "3 apples")
    need(call("POST", "/topics/other", "x")[0] == call("POST", "/topics/orders/us", b"\xff")[0] == 200, "POST /topics")
    becomes(lambda: has(topic="orders/us", payload_base64="/w=="), True, "GET /topics has bytes in base64")
    sender = {"from": get("/members?name=n1")["members"][0]["id"]}
    need(has(topic="orders/eu", payload="3 apples", **sender) and not has(topic="other"), "and text, by prefix")


def check_maps(cluster):
    """Commands and routes of both kinds of map."""
    for name, flag, parameter in (("flags", "--confirm 1", "confirm=1"), ("cache", "", "")):
        path = f"/maps/{name}"
        has = follow(path + "?watch=yes&prefix=k/")
        cluster.command(f"set {name} k/1 dark --ttl 3600 {flag}")
        becomes(lambda p=path: call("GET", p + "/k/1", n=2), (200, "dark"), f"GET {path}/KEY")
        need(cluster.command(f"get {name} k/1", n=2) == "dark", "get prints the value alone")
        need(call("PUT", f"{path}/k/2?{parameter}", b"\xff")[0] == 200, f"PUT {path}/KEY")
        first, second = (get(f"{path}?prefix=k/&{more}", 2)["values"] for more in ("limit=1", "after=k/1"))
        need([(one["key"], one["value"]) for one in first] == [("k/1", "dark")], f"a page: {first}")
        need([(one["key"], one["value_base64"]) for one in second] == [("k/2", "/w==")], f"the next page: {second}")
        becomes(lambda h=has: h(key="k/1", value="dark"), True, "a watcher gets a value")
        cluster.command(f"erase {name} k/1 {flag}")
        cluster.command(f"get {name} k/1", 1, n=2)
        becomes(lambda h=has: h(key="k/1", erased=True), True, "and its erasure")
        need(call("DELETE", f"{path}/k/2?{parameter}")[0] == 200 and call("GET", path + "/k/2", n=2)[0] == 404, "DELETE")
        need(call("PUT", path + "/brief?ttl=1", "x")[0] == 200, "PUT with ttl")
        becomes(lambda p=path: call("GET", p + "/brief")[0], 404, "the value expires")
        cluster.prints(f"watch {name}", f"set {name} colour purple", "purple")
    need(call("GET", "/maps/none/k")[0] == 404, "an unknown map")
    need(507 in (call("PUT", f"/maps/flags/large{i}", "x" * 60_000)[0] for i in range(20)), "a full map")


def check_reports(_):
    """New fields and metrics."""
    becomes(lambda: get("/members?name=n2")["members"][0]["path"], "direct", "the path to a member")
    for one in get("/health")["maps"]:
        need({"name", "keys", "bytes", "holders", "lag"} <= one.keys(), f"fields of a map in /health: {one}")
    text = call("GET", "/metrics")[1]
    for name in ("relayed_bytes", "relayed_streams", "topic_published", "topic_received", "topic_lost"):
        need(f"# TYPE peerkit_node_{name}_total counter\n" in text, f"the counter {name}")
    need("# TYPE peerkit_node_topic_queued_bytes gauge\n" in text, "the gauge topic_queued_bytes")
    for name in ("keys", "bytes", "holders", "lag", "disk_failing"):
        need(re.search(rf'^peerkit_node_map_{name}{{.*map="cache"', text, re.M), f"the gauge map_{name}")


def check_services(cluster):
    """Services that report their health, and changes that are kept."""
    cluster.command("set-service job --check ttl:10m --keep")
    need(call("PUT", "/services/mail?check=ttl:10m&keep=yes", "25")[0] == 200, "PUT /services with check and keep")
    becomes(health, {"job": "critical", "mail": "critical"}, "before a report")
    cluster.command("set-health job passing")
    need(call("PUT", "/checks/mail", "warning slow")[0] == 200, "PUT /checks/NAME")
    becomes(health, {"job": "passing", "mail": "warning"}, "after a report")
    cluster.command("set-service brief --check none")
    reloaded = json.loads(call("POST", "/reload")[1])
    need("brief" in str(reloaded["undone"]) and "warnings" in reloaded, f"POST /reload: {reloaded}")
    cluster.command("maintenance on job --reason disk --keep")
    need(call("PUT", "/maintenance/mail?keep=yes", "disk")[0] == 200, "PUT /maintenance with keep")
    need(end(cluster.nodes[1]) == 0, "n1 ends")
    cluster.nodes[1] = cluster.start(1)
    becomes(lambda: ["disk" in one["reason"] for one in get("/services?name=n1")["services"]], [True] * 2, "all is kept")


def main():
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    own_network()
    with Programs(sys.argv[1]) as programs:
        programs.write("net.key", "77" * 30 + "beef")

        def run(check, *arguments):
            try:
                check(*arguments)
            except (OSError, LookupError, ValueError, http.client.HTTPException) as why:
                need(False, f"{check.__doc__} Ended early: {why!r}")

        run(check_settings, programs, HERE)
        run(check_kubernetes, programs)
        cluster = Cluster(programs)
        for check in (check_topics, check_maps, check_reports, check_services):
            run(check, cluster)
    print(f"{len(faults)} faults")
    sys.exit(1 if faults else 0)


if __name__ == "__main__":
    main()
