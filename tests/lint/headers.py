#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# cmake/peerkitHeaders.cmake assigns each header to the right component; the version is the same everywhere.
"""Checks that every header has a component, and needs, through everything it includes, no more than its component has."""
import fnmatch
import json
import re
import sys

import tree

# First path component of an include -> the dependency it belongs to.
LIBRARY = {
    "tl": "expected",
    "sodium": "sodium",
    "sodium.h": "sodium",
    "simdjson": "simdjson",
    "simdjson.h": "simdjson",
    "asio": "asio",
    "ares.h": "cares",
    "lz4.h": "lz4",
    "openssl": "openssl",
    "sqlite3.h": "sqlite3",
    "yaml.h": "yaml",
}
RULES = {
    "unlisted": "every header matches a pattern of cmake/peerkitHeaders.cmake",
    "gone": "every pattern assigns a header",
    "uncompiled": "one source file compiles each .ipp file: one of the component whose header includes it, or of a required one",
    "entry": "the component of an entry header compiles every .ipp file that the header reaches",
    "component": "what a header reaches through its includes belongs to its component or one that component requires",
    "idle": "a header of a component with a dependency of its own reaches that dependency; else it belongs to core",
    "version": "detail/config.hpp states the version; the vcpkg port agrees",
}


def check(root):
    lists = tree.component_lists(root)
    requires, dependencies = tree.component_table(root)

    def closure(component):
        found = {component}
        for lower in requires.get(component, []):
            found |= closure(lower)
        return found

    def reach(header, seen):
        """Every header and library reached from `header`: name -> the include chain that leads there."""
        for _, _, name in tree.includes(root / "include" / header):
            if name in seen:
                continue
            if name.startswith("peerkit/"):
                if (root / "include" / name).is_file():
                    seen[name] = seen[header] + [name]
                    reach(name, seen)
            else:
                library = LIBRARY.get(name.split("/")[0])
                if library:
                    seen[name] = seen[header] + [name]
        return seen

    shown = "cmake/peerkitHeaders.cmake"
    owner = {header: component for component, listed in lists.items() for header in listed}
    for component, patterns in tree.component_patterns(root).items():
        for pattern in patterns:
            if not any(fnmatch.fnmatchcase(header, pattern) for header in lists[component]):
                yield tree.Finding("gone", shown, 1, f"{pattern} assigns no header to {component}")
    compiled = {}
    for component, sources in tree.component_sources(root).items():
        for source in sources:
            for _, _, name in tree.includes(root / "include" / source):
                compiled.setdefault(name, []).append(component)
    included_by = {}
    for header in tree.headers(root):
        for _, _, name in tree.includes(root / "include" / header):
            if name.endswith(".ipp"):
                included_by.setdefault(name, []).append(header)

    def component_of_bodies(body):
        """That of the header which includes the file, perhaps through another file of bodies."""
        for user in included_by.get(body, []):
            for header in [user, *included_by.get(user, [])]:
                if header in owner:
                    return owner[header]
        return None

    for header in tree.headers(root):
        if header.endswith(".ipp"):
            component = component_of_bodies(header)
            places = compiled.get(header, ["nothing"])
            if component is None or len(places) != 1 or places[0] not in closure(component):
                yield tree.Finding(
                    "uncompiled", "include/" + header, 1, f"is compiled by {', '.join(places)}, not by {component}"
                )
        elif header not in owner:
            yield tree.Finding("unlisted", "include/" + header, 1, "belongs to no component")

    for entry, component in tree.ENTRY_HEADERS.items():
        header = "peerkit/" + entry
        if header in owner:
            for name in reach(header, {header: [header]}):
                if name.endswith(".ipp") and not closure(component).intersection(compiled.get(name, [])):
                    yield tree.Finding("entry", "include/" + header, 1, f"peerkit::{component} does not compile <{name}>")

    for header, component in owner.items():
        components = closure(component)
        libraries = {library for c in components for library in dependencies.get(c, [])}
        reached = reach(header, {header: [header]})
        for name, chain in reached.items():
            library = LIBRARY.get(name.split("/")[0])
            wrong = owner.get(name, component) not in components or (library and library not in libraries)
            if wrong and len(chain) > 1 and not any(
                owner.get(step, component) not in components for step in chain[1:-1]
            ):
                via = "" if len(chain) == 2 else " through " + ", ".join(chain[1:-1])
                yield tree.Finding(
                    "component", "include/" + header, 1, f"is in component {component} but reaches <{name}>{via}"
                )
        own = set(dependencies.get(component, []))
        # The Asio layers are the net component, even where a header needs no Asio.
        if own and component not in ("core", "net") and not own & {LIBRARY.get(name.split("/")[0]) for name in reached}:
            yield tree.Finding(
                "idle", "include/" + header, 1, f"is in component {component} but needs no {', '.join(sorted(own))}"
            )

    config = (root / "include/peerkit/detail/config.hpp").read_text()
    version = dict(re.findall(r"^#define PEERKIT_VERSION_(MAJOR|MINOR|PATCH) ([0-9]+)$", config, re.MULTILINE))
    if len(version) != 3:
        yield tree.Finding("version", "include/peerkit/detail/config.hpp", 1, "does not state the version")
        return
    port = root / "cmake/packaging/vcpkg/ports/peerkit/vcpkg.json"
    if port.is_file():
        wanted = f"{version['MAJOR']}.{version['MINOR']}.{version['PATCH']}"
        stated = json.loads(port.read_text()).get("version")
        if stated != wanted:
            yield tree.Finding(
                "version", port.relative_to(root).as_posix(), 1, f"states version {stated}, the header {wanted}"
            )


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
