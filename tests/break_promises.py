#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The checker of histories must notice a seeded bug for each promise.
"""usage: tests/break_promises.py [--jobs N] BUILD_TREE [text]

text  only promises that contain it

BUILD_TREE is configured with the preset test-gcc. Each bug of tests/sim/broken_promises.txt is compiled into the sweep, or into
the test with real sockets. That program must then name the promise that the bug breaks."""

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
SOCKETS = "tests/integration_promises"
MAIN = {SWEEP: "messaging_workloads.cpp.o", SOCKETS: "/promises.cpp.o"}
SEEDS = ["--seeds", "1..600"]
# Every known failure in these ranges is listed, so any other is due to the seeded bug.
MAP_PLANS = [["--seeds", "201..220"], ["--operations", "single", "--seeds", "1..200"]]
MAPS = [SWEEP, "--expect", str(mutate.ROOT / "tests/sim/maps/expected_failures.txt")]
CHECKERS = {
    "tests/support/promises.hpp": [SWEEP, "--traffic", *SEEDS],
    "tests/support/entry_promises.hpp": [SWEEP, "--entries", *SEEDS],
    "tests/support/sharing_promises.hpp": [SWEEP, "--sharing", *SEEDS],
    "tests/support/topic_promises.hpp": [SWEEP, "--topics", *SEEDS],
    "tests/sim/maps/checker.hpp": MAPS,
    "tests/support/helper_promises.hpp": [SOCKETS, "--abort-after=1"],
}


def read_promises() -> dict[str, list[str]]:
    """Returns the command that checks each promise."""
    promise = re.compile(r'^(?: +\{|inline constexpr std::string_view \w+ = )"([^"]+)"', re.MULTILINE)
    return {text: command for file, command in CHECKERS.items() for text in promise.findall((mutate.ROOT / file).read_text())}


def build(tests: mutate.Tests, program: str, bug: mutate.Mutation, room: pathlib.Path) -> pathlib.Path:
    changed = room / "peerkit" / bug.path
    changed.parent.mkdir(parents=True)
    changed.write_text(bug.text)
    main = next(word for word in tests.link[program] if word.endswith(MAIN[program]))
    if bug.path.endswith(".hpp"):
        tests.translate(main, room / "bug.o", first=["-I", str(room)])
        return tests.relink(program, {main: room / "bug.o"}, room)
    (room / "bug.cpp").write_text(f"#include <peerkit/{bug.path}>\n")
    tests.translate(main, room / "bug.o", room / "bug.cpp", ["-I", str(room)], ["-O1"])
    return tests.relink(program, {"": room / "bug.o"}, room)


def reports(command: list[str], name: str) -> bool:
    """Returns whether the command names this violation, other than for a seed that is expected to fail."""
    is_listed = False
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as checker:
        for line in checker.stdout or ():
            is_listed = line.startswith("It is listed with") or (is_listed and not line.startswith("FAILED:"))
            if f"broken: {name}: " in line and not is_listed:
                checker.kill()
                return True
    return False


def is_noticed(tests: mutate.Tests, bug: mutate.Mutation, command: list[str]) -> bool:
    kind = "--replicated" if "/replica/" in bug.path else "--partitioned"
    variants = [[kind, *plans] for plans in MAP_PLANS] if command is MAPS else [[]]
    with tempfile.TemporaryDirectory(dir=tests.build) as scratch:
        try:
            changed = build(tests, command[0], bug, pathlib.Path(scratch))
        except mutate.Broken as error:
            print(f"BROKEN: {bug.name}: {error}", flush=True)
            return False
        noticed = any(reports([str(changed), *command[1:], *variant], bug.name) for variant in variants)
    print(f"{'noticed' if noticed else 'SURVIVED'}: a bug against \"{bug.name}\" in {bug.path}", flush=True)
    return noticed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("text", nargs="?", default="")
    given = parser.parse_args()
    promises = {text: command for text, command in read_promises().items() if given.text in text}
    bugs = mutate.read_bugs(given.text, mutate.mutations.PROMISES)
    if unmatched := set(promises) ^ {bug.name for bug in bugs}:
        sys.exit(f"each promise needs a bug with its text as the name: {sorted(unmatched)}")
    tests = mutate.Tests(given.build.resolve(), given.jobs, list(MAIN), "-O1")
    with concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
        noticed = sum(pool.map(lambda bug: is_noticed(tests, bug, promises[bug.name]), bugs))
    print(f"the checker has noticed the bugs against {noticed} of {len(bugs)} promises")
    return 0 if bugs and noticed == len(bugs) else 1


if __name__ == "__main__":
    sys.exit(main())
