#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A header includes only its own layer and lower ones, and third-party libraries only where they belong.
"""Checks the layers of include/peerkit: folder = layer."""
import sys

import tree

LAYERS = [
    "detail", "core", "sys", "wire", "crypto", "membership", "gossip", "discovery", "registry", "node", "data", "sim",
    "store", "net", "simnet",
]
# Besides everything above it, a layer may not touch these lower ones.
NOT = {
    "wire": {"sys"},
    "membership": {"sys"},
    "gossip": {"sys"},
    "discovery": {"sys", "membership", "gossip"},
    "registry": {"sys"},
    "node": {"sys"},
    "data": {"sys"},
    "sim": {"sys"},
    "store": {"sim"},
    "net": {"sim"},
}
# The subjects of net/ -> the other subjects that each may use. A private file is in detail/<subject>/ or impl/<subject>/.
NET_SUBJECTS = {
    "io": set(),
    "http": {"io"},
    "discovery": {"io", "http"},
    "node": {"io", "http", "discovery"},
    "services": {"io", "http", "discovery", "node"},
    "api": {"io", "http", "node", "services"},
    "registry": {"io", "http"},
}
# The subject of each public header of net/. Others belong to "node".
NET_HEADERS = {
    "io": "any_resolver cancellation convert datagram_transport error file_read framed_stream interface_monitor "
    "interfaces listen_options node_timer port_pair resolver system system_resolver traffic udp_transport",
    "http": "any_http_client http_client http_get http_server_options pem_file",
    "discovery": "cares_options cares_resolver child_input command coroutine_strategy discovery_driver local_link "
    "mdns mdns_local_link mdns_sockets",
    "services": "dns_server health_checks key_owners partitioned_map pubsub replicated_map service_check shared_map "
    "streams thread_streams "
    "subscription thread_map thread_owners thread_partitioned_map thread_pubsub thread_replicated_map",
    "api": "event_writer node_api node_health node_json node_metrics node_page",
    "registry": "registry_journal registry_server registry_thread",
}
# First path component of an include -> layers that may have it. The component lists are headers.py's business.
THIRD_PARTY = {
    "asio": {"sys", "net", "simnet"},
    "asio.hpp": set(),
    "sodium": {"crypto"},
    "sodium.h": {"crypto"},
    "simdjson": {"discovery", "registry", "store"},
    "simdjson.h": {"discovery", "registry", "store"},
    "ares.h": {"net"},
    "lz4.h": {"wire"},
    "openssl": {"net"},
    "sqlite3.h": {"store"},
    "yaml.h": {"discovery"},
    "boost": set(),
    "doctest": set(),
    "benchmark": set(),
}
RULES = {
    "layer": "a header includes only its own layer and lower ones; neither store nor net the simulator; "
    "discovery neither membership nor gossip; sys is for crypto, store and net",
    "subject": "a file of net/ uses only the subjects below its own, and only the node uses the node's private files",
    "unknown-layer": "every header lies in one of the folders " + ", ".join(LAYERS),
    "umbrella": "entry headers such as node.hpp are for applications and never included by our own headers",
    "third-party": "Asio only in sys, net and simnet (its parts, never <asio.hpp>), libsodium only in crypto, simdjson only in "
    "discovery, registry and store",
    "own-include": "our own headers are included as <peerkit/layer/name.hpp>",
    "missing": "an included header of ours exists",
    "impl": "<layer>/impl/ holds bodies of headers of that layer: no other layer and no umbrella includes them, and each "
    "is included by a header of its layer, or by the bodies of one",
}


def subject_of(header: str) -> str:
    """The subject of a file of net/."""
    parts = header.split("/")
    if len(parts) == 5:
        return parts[3]
    return next((name for name, listed in NET_HEADERS.items() if parts[-1].removesuffix(".hpp") in listed.split()), "node")


def may_use(header: str, included: str) -> bool:
    """Whether a file of net/ may include another one."""
    own, other = subject_of(header), subject_of(included)
    private_to_node = other == "node" and included.count("/") > 2
    return own == other or (other in NET_SUBJECTS.get(own, set()) and not private_to_node)


def check(root):
    bodies = {}
    for header in tree.headers(root):
        if header.split("/")[2:3] == ["impl"]:
            bodies.setdefault(header, False)
        path = root / "include" / header
        shown = "include/" + header
        parts = header.split("/")
        umbrella = len(parts) == 2
        layer = None if umbrella else parts[1]
        if (umbrella and parts[1] not in {*tree.ENTRY_HEADERS, "src.hpp"}) or (not umbrella and layer not in LAYERS):
            yield tree.Finding("unknown-layer", shown, 1, "lies in no layer")
            continue
        if parts[1] == "src.hpp":  # includes the source files of all layers
            continue
        allowed = set(LAYERS if umbrella else LAYERS[: LAYERS.index(layer) + 1]) - NOT.get(layer, set())
        for line, bracket, name in tree.includes(path):
            top = name.split("/")
            if bracket == '"':
                yield tree.Finding("own-include", shown, line, f'"{name}" is included in quotes')
            elif name.removeprefix("peerkit/") in tree.ENTRY_HEADERS:
                yield tree.Finding("umbrella", shown, line, f"includes the entry header <{name}>")
            elif top[0] == "peerkit":
                if len(top) < 3 or not (root / "include" / name).is_file():
                    yield tree.Finding("missing", shown, line, f"<{name}> does not exist")
                elif top[1] not in allowed:
                    yield tree.Finding("layer", shown, line, f"layer {layer} may not include <{name}>")
                elif layer == top[1] == "net" and not may_use(header, name):
                    yield tree.Finding("subject", shown, line, f"subject {subject_of(header)} may not include <{name}>")
                elif top[2] == "impl" and top[1] != layer:
                    yield tree.Finding("impl", shown, line, f"<{name}> is the business of layer {top[1]}")
                elif top[2] == "impl" and (parts[2] != "impl" or header.endswith(".ipp")):
                    bodies[name] = True
            elif top[0] in THIRD_PARTY and layer not in THIRD_PARTY[top[0]]:
                yield tree.Finding("third-party", shown, line, f"<{name}> has no place in layer {layer or 'umbrella'}")
    for body, used in bodies.items():
        if not used:
            yield tree.Finding("impl", "include/" + body, 1, "is included by no header of its layer")


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
