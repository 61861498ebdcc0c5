#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A header includes only its own layer and lower ones, and third-party libraries only where they belong.
"""Checks the layers of include/peerkit. Each subject's folder is a layer, and so are its subfolders disk/ and io/.

The headers in net/ are facades, with no layer of their own: including one counts as including all that it does."""
import sys

import tree

LAYERS = [
    *tree.SANS_IO[:2], "sys", *tree.SANS_IO[2:],
    "store", "data/disk", "registry_server/disk",
    "io", "http", "discovery/io", "node/io", "data/io", "services/io", "registry_server/io", "http_api", "simnet",
]
ASIO_LAYERS = {"sys", "net", *LAYERS[LAYERS.index("io") :]}
# An optional product -> the other subjects that may use it.
PRODUCTS = {
    "data": {"http_api", "simnet"},
    "services": {"http_api", "simnet"},
    "registry_server": set(),
    "http_api": set(),
    "sim": {"simnet"},
}
# Besides everything above it, a layer may not touch these lower ones.
NOT = {
    **{layer: {"sys"} for layer in tree.SANS_IO if layer != "crypto"},
    "discovery": {"sys", "gossip"},
    "registry_server/io": {"discovery/io", "node/io"},
}
# First path component of an include -> layers that may have it. The component lists are headers.py's business.
THIRD_PARTY = {
    "asio": ASIO_LAYERS,
    "asio.hpp": set(),
    "sodium": {"crypto"},
    "sodium.h": {"crypto"},
    "simdjson": {"discovery", "registry", "registry_server", "store"},
    "simdjson.h": {"discovery", "registry", "registry_server", "store"},
    "ares.h": {"discovery/io", "net"},
    "lz4.h": {"wire"},
    "openssl": {"http"},
    "sqlite3.h": {"store"},
    "yaml.h": {"discovery"},
    "boost": set(),
    "doctest": set(),
    "benchmark": set(),
}
RULES = {
    "layer": "a header includes only its own layer and lower ones; discovery not gossip; of the sans-I/O layers, only "
    "crypto uses sys",
    "product": "the core uses no optional product, and only the HTTP API and simnet use products other than their own",
    "node": "other layers use a node through its facades, not through node/io",
    "unknown-layer": "every header lies in net or one of the folders " + ", ".join(LAYERS),
    "umbrella": "entry headers such as node.hpp are for applications and never included by our own headers",
    "third-party": "Asio only in sys and from io upwards (its parts, never <asio.hpp>), libsodium only in crypto, simdjson "
    "only in discovery, the registry and store",
    "own-include": "our own headers are included as <peerkit/layer/name.hpp>",
    "missing": "an included header of ours exists",
    "bodies": "a .ipp file lies in a subfolder. A header of its layer or a facade includes it, or the bodies of one, and "
    "nothing else does",
}


def layers_behind(root, header, seen):
    """The layers that including `header` touches: its own, or those behind all that a facade includes."""
    layer = tree.layer_of(header)
    if layer != "net":
        return {layer}
    seen.add(header)
    names = [name for _, _, name in tree.includes(root / "include" / header) if (root / "include" / name).is_file()]
    return set().union(*(layers_behind(root, name, seen) for name in names if name not in seen))


def objection(layer, used):
    """The rule that forbids a layer to use another one, or None."""
    subject, product = layer.split("/")[0], used.split("/")[0]
    if layer == "net":
        return "layer" if used in ("sim", "simnet") else None
    if used not in LAYERS[: LAYERS.index(layer) + 1] or used in NOT.get(layer, ()):
        return "layer"
    return "product" if product != subject and subject not in PRODUCTS.get(product, {subject}) else None


def check(root):
    bodies = {header: False for header in tree.headers(root) if header.endswith(".ipp")}
    for header in tree.headers(root):
        shown = "include/" + header
        layer = tree.layer_of(header)
        if header == "peerkit/src.hpp":  # includes the source files of all layers
            continue
        if layer not in [*LAYERS, "net"] and header.removeprefix("peerkit/") not in tree.ENTRY_HEADERS:
            yield tree.Finding("unknown-layer", shown, 1, "lies in no layer")
            continue
        for line, bracket, name in tree.includes(root / "include" / header):
            top = name.split("/")
            if bracket == '"':
                yield tree.Finding("own-include", shown, line, f'"{name}" is included in quotes')
            elif name.removeprefix("peerkit/") in tree.ENTRY_HEADERS:
                yield tree.Finding("umbrella", shown, line, f"includes the entry header <{name}>")
            elif top[0] != "peerkit":
                if top[0] in THIRD_PARTY and layer not in THIRD_PARTY[top[0]]:
                    yield tree.Finding("third-party", shown, line, f"<{name}> has no place in {layer or 'an entry header'}")
            elif len(top) < 3 or not (root / "include" / name).is_file():
                yield tree.Finding("missing", shown, line, f"<{name}> does not exist")
            elif name in bodies and layer not in (tree.layer_of(name), "net"):
                yield tree.Finding("bodies", shown, line, f"<{name}> is the business of {tree.layer_of(name)}")
            elif layer:
                if name in bodies:
                    bodies[name] = True
                rules = {objection(layer, used) for used in layers_behind(root, name, set())} - {None}
                if not rules and tree.layer_of(name) == "node/io" and layer not in ("node/io", "net", "simnet"):
                    rules = {"node"}
                for rule in sorted(rules):
                    yield tree.Finding(rule, shown, line, f"{layer} may not include <{name}>")
    for body, used in bodies.items():
        if not used or body.count("/") < 3:
            yield tree.Finding("bodies", "include/" + body, 1, "is on a first level, or is included by no header")


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
