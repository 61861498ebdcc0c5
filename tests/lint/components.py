#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The engine's components form an order.
"""Checks the folders of include/peerkit/gossip. Their engine_*.ipp files belong to engine_core, which is above all."""
import pathlib
import re
import sys
from collections.abc import Iterator

import tree

LEVELS = {"members": 0, "connections": 1, "nat": 1, "dissemination": 2, "messaging": 3, "detection": 4}
RULES = {
    "upwards": "a component declares, and includes, only those of its own level and lower ones; `upcalls` reaches the others",
    "state": "only `transitions` changes the state of another member",
}
COMPONENT = re.compile(r"\bcomponent<([^>]*)>")
CLASS = re.compile(r"^class (\w+)\b[^;{]*\{", re.MULTILINE)
SET_STATE = re.compile(r"\btable(?:_|\(\))\.set_state\((?!self_\b)")


def check(root: pathlib.Path) -> Iterator[tree.Finding]:
    gossip = root / "include/peerkit/gossip"
    files = sorted(gossip.glob("*/*.[hi]pp"))
    level_of = {name: LEVELS.get(path.parent.name, 0) for path in files for name in CLASS.findall(tree.code(path))}
    for path in files:
        shown, text = path.relative_to(root).as_posix(), tree.code(path)
        for change in SET_STATE.finditer(text) if path.stem != "transitions" else ():
            yield tree.Finding("state", shown, text.count("\n", 0, change.start()) + 1, "changes a member's state")
        if path.parent.name not in LEVELS or path.name.startswith("engine_"):
            continue
        level = LEVELS[path.parent.name]
        for base in COMPONENT.finditer(text):
            for name in re.findall(r"\w+", base[1]):
                if level_of.get(name, 0) > level:
                    yield tree.Finding("upwards", shown, text.count("\n", 0, base.start()) + 1, f"depends on {name}")
        for line, _, name in tree.includes(path):
            if name.startswith("peerkit/gossip/") and LEVELS.get(name.split("/")[2], 0) > level:
                yield tree.Finding("upwards", shown, line, f"includes <{name}>")


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
