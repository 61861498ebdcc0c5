#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
"""Checks that the C++ in the manual of a release still compiles. It generates no code.

names     the headers, names and fragments
programs  the complete programs and examples
modes     one example without the compiled library: header-only, and with separate compilation"""
import argparse
import pathlib
import re
import subprocess
import sys
import time

from run import EXPECTED

HERE = pathlib.Path(__file__).resolve().parent
INCLUDE = re.compile(r"^#include <.*>.*\n", re.M)
FLAGS = ["-std=c++20", "-w", "-fsyntax-only", "-DASIO_HAS_CO_AWAIT", "-DASIO_HAS_STD_COROUTINE"]  # the macros are for clang
COMPILED = ["-DNDEBUG", "-DASIO_STANDALONE", "-DPEERKIT_COMPILED", "-DSIMDJSON_THREADS_ENABLED=1"]


def flattened(file):
    """The text of a file, with the headers beside it pasted in."""
    text = re.sub(r'^#include "(.*)".*$', lambda found: flattened(file.parent / found[1]), file.read_text(), flags=re.M)
    return text.replace("#pragma once", "")


def batches(files):
    """Programs that include the same peerkit headers share a source file, each in a namespace of its own."""
    groups = {}
    for file in files:
        text = flattened(file)
        groups.setdefault(frozenset(re.findall(r"^#include <peerkit/.*>", text, re.M)), []).append((file, text))
    for group in groups.values():
        includes = dict.fromkeys(line for _, text in group for line in INCLUDE.findall(text))
        bodies = [f'namespace program_{n} {{\n#line 1 "{file.name}"\n{INCLUDE.sub(chr(10), text)}}}\n' for n, (file, text) in enumerate(group)]
        yield " ".join(file.name for file, _ in group), "".join([*includes, *bodies])


def units(release, part, folder):
    """Yields the title, source file and flags of each compilation."""
    fragments = release / "manual/fragments.cpp"
    if part == "names":
        yield from ((file.name, file, COMPILED) for file in (release / "names.cpp", fragments))
    elif part == "modes":
        yield "header-only", HERE / "examples/members.cpp", []
        yield "separate compilation", HERE / "examples/members.cpp", ["-DPEERKIT_SEPARATE_COMPILATION"]
    else:
        linked = {HERE / f"examples/{name}.cpp" for name in EXPECTED}  # CMake builds these
        folder.mkdir(parents=True, exist_ok=True)
        for title, text in batches(sorted(set(release.glob("*/*.cpp")) - linked - {fragments})):
            batch = folder / title.split()[0]
            if not batch.exists() or batch.read_text() != text:  # ccache does not cache a file that has just changed
                batch.write_text(text)
            yield title, batch, COMPILED


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("include", type=pathlib.Path, help="the include directory of a checkout")
    parser.add_argument("part", choices=("names", "programs", "modes"))
    parser.add_argument("--folder", type=pathlib.Path, required=True, help="for generated source files")
    parser.add_argument("--release", type=pathlib.Path, default=HERE, help="the `programs` of a later release than 0.4")
    parser.add_argument("--compiler", default="g++")
    parser.add_argument("--launcher", default="", help="such as ccache")
    given = parser.parse_args()
    faults = [name for name in (given.release / "headers.txt").read_text().split() if not (given.include / name).exists()]
    command = [*filter(None, given.launcher.split(";")), given.compiler, *FLAGS, f"-I{given.include}"]
    for title, source, flags in units(given.release, given.part, given.folder):
        began = time.monotonic()
        done = subprocess.run([*command, *flags, source], stdin=subprocess.DEVNULL, capture_output=True, text=True)
        print(f"{time.monotonic() - began:4.0f} s  {title}\n{done.stderr[:6000]}", end="", flush=True)
        faults += [title] * (done.returncode != 0)
    sys.exit(f"missing or broken: {', '.join(faults)}" if faults else 0)


if __name__ == "__main__":
    main()
