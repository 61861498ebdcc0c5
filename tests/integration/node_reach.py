#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs nodes that do not reach each other: each must name the cause, and /ready fails for what waiting cannot mend.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import functools
import json
import shutil
import socket
import threading
import urllib.error
import urllib.request

from harness import skipping
from node_program import PROGRAM, Case, call, until


def ask(node, route, method="GET"):
    """Status and document of a route."""
    request = urllib.request.Request(f"http://127.0.0.1:{node.api}{route}", method=method)
    try:
        with urllib.request.urlopen(request, timeout=10) as got:
            return got.status, got.read()
    except urllib.error.HTTPError as refused:
        return refused.code, refused.read()


def readiness(node):
    status, document = ask(node, "/ready")
    return status, json.loads(document)["reasons"]


def logged(node, *words):
    return any(all(word in line for word in ("warning", *words)) for line in list(node.log))


class Port:
    """A port of 127.0.0.1 that closes each connection at once, as a forwarder without a server does."""

    def __init__(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.number = self.listener.getsockname()[1]
        self.thread = threading.Thread(target=self._run)
        self.thread.start()

    def _run(self):
        while True:
            try:
                self.listener.accept()[0].close()
            except OSError:
                return

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
        self.thread.join()


class Reach(Case):
    def mismatch(self, cause, *words, **more):
        """A node that is told of one in another network; both must name the cause."""
        first = self.node("--name", "first")
        other = self.node("--name", "other", "--peers", f"127.0.0.1:{first.listen}", *words, **more)
        until(lambda: readiness(other)[0] == 503, "the node that was told of a peer is not ready", first, other)
        until(lambda: logged(first, f"127.0.0.1:{other.listen}", cause), "the other side names the cause", first, other)
        self.assertEqual(readiness(first), (200, []))
        self.assertIn(f"127.0.0.1:{first.listen}", readiness(other)[1][0])
        until(lambda: logged(other, f"127.0.0.1:{first.listen}", "another network key or name"), "a warning", other)
        return first, other

    def test_a_node_with_another_network_key_is_not_ready_and_both_sides_say_why(self):
        key = self.scratch / "other.psk"
        call("psk", key)
        first, other = self.mismatch("uses another network key", key=key)
        self.assertEqual((ask(other, "/health")[0], ask(other, "/health", "HEAD")), (200, (200, b"")))
        self.assertEqual(ask(other, "/ready", "HEAD"), (503, b""))
        self.assertIn("--network-key-file", " ".join(other.health()["troubles"]))
        status = call("status", "--api", f"127.0.0.1:{other.api}")
        self.assertEqual((status.returncode, json.loads(status.stdout)["name"]), (1, "other"))
        self.assertIn("is not ready", status.stderr)
        self.assertEqual(call("status", "--api", f"127.0.0.1:{first.api}").returncode, 0)

    def test_a_node_with_another_network_name_is_not_ready_and_both_sides_say_why(self):
        self.mismatch("uses another network name", "--network", "elsewhere")

    def test_a_node_whose_peer_does_not_run_yet_is_ready_and_names_the_peer(self):
        late = Port()
        late.close()
        node = self.node("--peers", f"127.0.0.1:{late.number}")
        refused = f"127.0.0.1:{late.number} refuses the connection"
        until(lambda: any(refused in line for line in node.health()["troubles"]), "the cause is named", node)
        self.assertEqual(readiness(node), (200, []))

    def test_a_port_that_closes_at_once_does_not_make_a_node_unready(self):
        forwarder = Port()
        self.addCleanup(forwarder.close)
        node = self.node("--peers", f"127.0.0.1:{forwarder.number}")
        until(lambda: "closes the connection at once" in str(node.health()["troubles"]), "the cause is named", node)
        self.assertEqual(readiness(node), (200, []))

    def test_a_host_name_that_does_not_resolve_is_named(self):
        node = self.node("--peers", "no-such-host.invalid")
        until(lambda: "no-such-host.invalid" in str(node.health()["troubles"]), "the name is there", node)
        self.assertEqual(readiness(node), (200, []))

    def test_a_node_does_not_call_itself_by_another_loopback_address(self):
        port = Port()
        port.close()
        own = f"127.0.0.1:{port.number},127.0.1.1:{port.number}"
        node = self.node("--bind", "0.0.0.0", "--port", port.number, "--peers", own, "--format", "json")
        found = lambda: [e for e in node.events() if e["event"] == "discovery-found"]  # noqa: E731
        until(found, "the list is read", node)
        self.assertNotIn("count", found()[0]) # nobody is left of it


class CopiedIdentity(Case):
    def test_both_nodes_with_one_identity_say_where_the_other_is_and_the_original_returns_when_the_copy_ends(self):
        seed = self.node("--name", "seed")
        peers = ("--peers", f"127.0.0.1:{seed.listen}")
        state, copy = self.scratch / "state", self.scratch / "copy"
        state.mkdir(mode=0o700)
        self.assertEqual(call("keygen", state / "identity.key").returncode, 0)
        shutil.copytree(state, copy)
        original = self.node("--name", "original", "--state-dir", state, *peers)
        until(lambda: "original" in seed.states(), "the original is a member", seed, original)
        clone = self.node("--name", "clone", "--state-dir", copy, *peers)
        for node, other in ((original, clone), (clone, original)):
            until(lambda node=node: readiness(node)[0] == 503, "copied identities are not ready", seed, original, clone)
            place = f"127.0.0.1:{other.listen}"
            self.assertIn(f"{place} uses the identity of this node", readiness(node)[1][0])
            warned = functools.partial(logged, node, place, "delete the clone's identity file")
            until(warned, "a warning says what to do", node)
        clone.process.terminate()
        self.assertEqual(clone.ended(), 0)
        until(lambda: seed.states().get("original") == "alive", "the original is a member again", seed, original)
        until(lambda: readiness(original)[0] == 200, "the original is ready again", seed, original)


if __name__ == "__main__":
    skipping.skip_unless_built(PROGRAM)
    skipping.main(verbosity=2)
