# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A web server that serves the page of a node with API answers that a test has written.
"""For states of the page that real nodes reach only slowly or in large numbers."""
import hashlib
import http.server
import json
import threading
import time
import urllib.parse
from typing import Any

Json = dict[str, Any]


def service(name: str, port: int, health: str = "passing", reason: str = "", since_s: int = 600) -> Json:
    return {"name": name, "port": port, "info": "", "health": health, "reason": reason, "since_s": since_s}


def member(number: int, **changes: Any) -> Json:
    """Member 1 is the node that serves the page."""
    address = f"192.0.2.{number % 250}:{9000 + number // 250}"
    return {
        "name": f"lab{number:02}", "id": hashlib.sha256(str(number).encode()).hexdigest(), "state": "alive",
        "self": number == 1, "in_state_s": 7200, "endpoint": address, "addresses": [address],
        "round_trip_us": 300 + number * 37 % 900, "version": "shop 2.4.1", "roles": [], "capabilities": [],
        "labels": {"zone": "abc"[number % 3], "rack": f"r{number % 5}"}, "services": [service("web", 8080)],
    } | changes  # fmt: skip


def sample(number: int, alive: int, dead: int = 0, start: float = 1.8e9) -> Json:
    """The node sends 1,000 bytes a second."""
    return {
        "time_ms": int(start + 5 * number) * 1000, "alive": alive, "suspect": 0, "dead": dead, "left": 0,
        "bytes_sent": 5000 * number, "bytes_received": 4000 * number,
        "round_trips": 5 * number, "round_trips_us": 2000 * number,
    }  # fmt: skip


class ScriptedApi(http.server.ThreadingHTTPServer):
    """Serves `page` under `policy`, its Content-Security-Policy. Tests change the attributes that `reset` sets."""

    def __init__(self, page: bytes, policy: str) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.page, self.policy = page, policy
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.reset([])
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def reset(self, members: list[Json], **health: Any) -> None:
        self.members, self.health = members, health
        self.samples: list[Json] = []
        self.sent: dict[str, list[Json]] = {}  # the members behind each cursor
        self.bytes_sent = 0  # of JSON documents
        self.statuses: dict[str, int] = {}  # routes that answer with an error
        self.events: list[str] = []
        self.run = time.monotonic_ns()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def send(self, kind: str, data: Json) -> None:
        """Adds a server-sent event."""
        data = {"time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())} | data
        self.events.append(f"id: {self.run}-{len(self.events) + 1}\nevent: {kind}\ndata: {json.dumps(data)}\n\n")

    def events_after(self, last_id: str) -> str:
        run, _, number = last_id.partition("-")
        return "".join(self.events[int(number) if run == str(self.run) else 0 :])

    def message(self, payload: str) -> None:
        self.send("message", {"topic": "deploy", "from": "lab02", "payload": payload})

    def event(self, kind: str, name: str, text: str = "", **fields: Any) -> None:
        line = f"{kind}  {name} [0123456789abcdef]  {text}"
        self.send("event", {"event": kind, "name": name, "text": line} | fields)

    def services(self, members: list[Json]) -> list[Json]:
        listed = []
        for one in members:
            for offered in one["services"] if one["state"] != "left" and "replaced_by" not in one else []:
                entry = offered | {"member": one["name"], "id": one["id"], "state": one["state"]}
                if one["state"] == "dead":
                    entry |= {"health": "critical", "reason": "its member is dead"}
                listed.append(entry | {"usable": entry["health"] != "critical"})
        return listed

    def changes(self, since: str) -> Json:
        members, cursor = list(self.members), str(time.monotonic_ns())
        known = {m["id"]: m for m in self.sent.get(since, [])}
        changed = [m for m in members if known.pop(m["id"], None) != m]
        self.sent[cursor] = members
        document = {"complete": since not in self.sent, "removed": list(known), "members": changed,
                    "services": self.services(changed), "cursor": cursor}  # fmt: skip
        return document | ({} if since in self.sent else {"candidates": self.health.get("candidates", [])})

    def document(self, route: str, parameters: dict[str, str]) -> Json:
        if route == "changes":
            return self.changes(parameters.get("since", ""))
        if route == "probes":
            ring = sorted(m["id"] for m in self.members if m["state"] in ("alive", "suspect"))
            if "around" in parameters:
                at = ring.index(parameters["around"])
                ring = [ring[(at + step) % len(ring)] for step in (-1, 0, 1)]
            return {"order": ring}
        if route == "history":
            return {"every_s": 5, "samples": self.samples[-int(parameters.get("last", 720)) :]}
        if route == "topic-stats":
            counts = {"published": int(time.monotonic() * 100), "received": 0, "lost": 12, "queued_bytes": 2000}
            return counts | {"prefixes": [counts | {"prefix": "orders/", "subscribers": 2}]}
        if route == "members":
            return {"text": "the explanation"}
        return {
            "status": "ok", "id": member(1)["id"], "name": "lab01", "network": "shop", "open": False,
            "uptime_s": 7200, "troubles": [],
        } | self.health  # fmt: skip


class Handler(http.server.BaseHTTPRequestHandler):
    server: ScriptedApi

    def log_message(self, *_: Any) -> None:
        pass

    def begin(self, status: int, kind: str) -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Security-Policy", self.server.policy)
        self.end_headers()

    def do_GET(self) -> None:
        api, (route, _, query) = self.server, self.path[1:].partition("?")
        try:
            if route in api.statuses:
                self.begin(api.statuses[route], "application/json")
                self.wfile.write(b'{"error":"scripted"}')
            elif route == "":
                self.begin(200, "text/html; charset=utf-8")
                self.wfile.write(api.page)
            elif route == "events":
                self.begin(200, "text/event-stream")
                self.wfile.write(api.events_after(self.headers.get("Last-Event-ID", "")).encode())
            else:
                document = json.dumps(api.document(route, dict(urllib.parse.parse_qsl(query)))).encode()
                api.bytes_sent += len(document)
                self.begin(200, "application/json")
                self.wfile.write(document)
        except ConnectionError:
            pass  # the browser has opened another page
