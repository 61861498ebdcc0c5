#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The checker of histories must notice a seeded bug for each promise.
"""usage: tests/break_promises.py [--jobs N] BUILD_TREE [text]

text  only promises that contain it

BUILD_TREE is configured with the preset test-gcc. Each bug of tests/sim/broken_promises.txt is compiled into the sweep,
which must then name the promise that the bug breaks."""

import argparse
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import tempfile

import mutate

SWEEP = "tests/peerkit_sweep"
SEEDS = "1..150"
CHECKERS = {"--traffic": "tests/support/promises.hpp", "--sharing": "tests/support/sharing_promises.hpp"}


def read_promises() -> dict[str, str]:
    """Returns the flag of the sweep that checks each promise."""
    promise = re.compile(r'^(?: +\{|inline constexpr std::string_view \w+ = )"([^"]+)"', re.MULTILINE)
    return {text: flag for flag, file in CHECKERS.items() for text in promise.findall((mutate.ROOT / file).read_text())}


def build_sweep(tests: mutate.Tests, bug: mutate.Mutation, room: pathlib.Path) -> pathlib.Path:
    changed = room / "peerkit" / bug.path
    changed.parent.mkdir(parents=True)
    changed.write_text(bug.text)
    main = next(word for word in tests.link[SWEEP] if word.endswith("sweep/main.cpp.o"))
    if bug.path.endswith(".hpp"):
        tests.translate(main, room / "bug.o", first=["-I", str(room)])
        return tests.relink(SWEEP, {main: room / "bug.o"}, room)
    (room / "bug.cpp").write_text(f"#include <peerkit/{bug.path}>\n")
    tests.translate(main, room / "bug.o", room / "bug.cpp", ["-I", str(room)], ["-O1"])
    return tests.relink(SWEEP, {"": room / "bug.o"}, room)


def is_noticed(tests: mutate.Tests, bug: mutate.Mutation, flag: str) -> bool:
    with tempfile.TemporaryDirectory(dir=tests.build) as scratch:
        command = [str(build_sweep(tests, bug, pathlib.Path(scratch))), flag, "--seeds", SEEDS]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as sweep:
            noticed = any(f"broken: {bug.name}: " in line for line in sweep.stdout or ())
            sweep.kill()
    print(f"{'noticed' if noticed else 'SURVIVED'}: a bug against \"{bug.name}\"", flush=True)
    return noticed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("text", nargs="?", default="")
    given = parser.parse_args()
    promises = {text: flag for text, flag in read_promises().items() if given.text in text}
    bugs = mutate.read_bugs(given.text, mutate.mutations.PROMISES)
    if unmatched := set(promises) ^ {bug.name for bug in bugs}:
        sys.exit(f"each promise needs a bug with its text as the name: {sorted(unmatched)}")
    tests = mutate.Tests(given.build.resolve(), given.jobs, [SWEEP], "-O1")
    with concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
        noticed = sum(pool.map(lambda bug: is_noticed(tests, bug, promises[bug.name]), bugs))
    print(f"the checker has noticed the bugs against {noticed} of {len(bugs)} promises")
    return 0 if bugs and noticed == len(bugs) else 1


if __name__ == "__main__":
    sys.exit(main())
