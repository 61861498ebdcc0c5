# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A running peerkit-node, with its commands and HTTP API.
import json
import shlex

from loopback import ask, until

PORT, API_PORT = 26520, 26521


class Daemon:
    """Node number N listens on 127.0.0.N and keeps its state in nodeN."""

    def __init__(self, programs, number, flags):
        self.programs = programs
        self.api = f"127.0.0.{number}:{API_PORT}"
        flags += f" --network-key-file net.key --name n{number} --state-dir node{number}"
        flags += f" --bind 127.0.0.{number} --port {PORT} --api-port {API_PORT} --peers 127.0.0.1,127.0.0.2 --peer-port {PORT}"
        flags += f" --api-bind 127.0.0.{number}"  # upgrade step "API address"
        self.process = programs.start("peerkit-node", *flags.split())

    def request(self, method, path, body=None):
        return ask(method, self.api + path, body)

    def get(self, path):
        return json.loads(self.request("GET", path)[1])

    def run(self, command):
        return self.programs.run("peerkit-node", *shlex.split(command), PEERKIT_API=self.api)

    def is_synced_with(self, participants):
        maps = self.get("/health")["maps"]
        return self.request("GET", "/ready")[0] == 200 and all((m["holders"], m["lag"]) == (participants, 0) for m in maps)


def wait_for_sync(*nodes):
    if not until(lambda: all(node.is_synced_with(len(nodes)) for node in nodes)):
        raise TimeoutError("the maps did not sync:\n" + "".join(node.process.log.read_text() for node in nodes))
