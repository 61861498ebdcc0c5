#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The unit tests must notice each seeded bug of tests/mutations.txt.
"""usage: tests/mutate.py [--jobs N] [--part K N] BUILD_TREE [text]

--part K N  only every Nth bug, beginning with the Kth
text        only bugs whose name contains it

BUILD_TREE is configured with the preset test-gcc. This builds the tests of the engine, of topics and maps, of the registry and
of the stores there, once. Then each bug is compiled into one object file, of which the linker takes the changed functions
before those that were built. If a program misses the bug that way, its files that include the changed header are
recompiled."""

import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from typing import NamedTuple
from xml.etree import ElementTree

ROOT = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "tests/lint"))
import mutations  # noqa: E402

PROGRAMS = CORE, GOSSIP, DATA, REGISTRY = [f"tests/peerkit_unit_{name}" for name in ("core", "gossip", "data", "registry")]
# The programs that may notice a bug in each layer, the most likely one first.
NEAR = {
    "core": (CORE,),
    "wire": (CORE, DATA),
    "gossip": (GOSSIP,),
    "node": (GOSSIP,),
    "services": (GOSSIP,),
    "data": (DATA, CORE),
    "registry": (REGISTRY,),
    "registry_server": (REGISTRY, CORE),
    "store": (CORE,),
}
# The first definition wins. gold links these programs in half the time.
LINK = ["-fuse-ld=gold", "-Wl,--allow-multiple-definition"]


class Mutation(NamedTuple):
    name: str
    path: str  # below include/peerkit/
    text: str  # of the whole header with the bug


class Case(NamedTuple):
    name: str
    file: str
    seconds: float  # without a bug


class Broken(Exception):
    """The bug does not compile."""


def run(command: list[str], where: pathlib.Path, seconds: int = 900) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=where, capture_output=True, text=True, timeout=seconds)


class Tests:
    """The tests as they were built, and how."""

    def __init__(self, build: pathlib.Path, jobs: int, programs: Sequence[str] = PROGRAMS, level: str = "-O0") -> None:
        self.build, self.level = build, level
        self.must(["cmake", "--build", str(build), "-j", str(jobs), "--target", *(p.split("/")[1] for p in programs)])
        entries = json.loads((build / "compile_commands.json").read_text())
        commands = [shlex.split(entry["command"]) for entry in entries]
        self.compile = {command[command.index("-o") + 1]: command for command in commands}
        self.cases: dict[str, list[Case]] = {}
        self.link = {}
        for program in programs:
            last = self.must(["ninja", "-t", "commands", program]).splitlines()[-1]
            words = shlex.split(last.removeprefix(": && ").split(" && ")[0])  # without the steps after linking
            self.link[program] = [word for word in words if "_bodies.dir/" not in word]  # self.bodies replace these
        self.readers: dict[str, set[str]] = {}
        for block in self.must(["ninja", "-t", "deps"]).split("\n\n"):
            output, *read = block.splitlines() or [""]
            for line in read:
                header = os.path.normpath(build / line.strip())
                self.readers.setdefault(header, set()).add(output.split(":")[0])

        # g++ lets functions of the library call each other directly, not the changed ones.
        bodies = [output for output in self.compile if "_bodies.dir/" in output and (build / output).exists()]
        self.bodies = {output: build / (output + ".open" + level) for output in bodies}
        with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
            list(pool.map(self.open_calls, bodies))

    def open_calls(self, output: str) -> None:
        made = self.bodies[output]
        if not made.exists() or made.stat().st_mtime < (self.build / output).stat().st_mtime:
            self.translate(output, made, last=["-fsemantic-interposition", self.level])

    def must(self, command: list[str]) -> str:
        done = run(command, self.build if self.build.exists() else ROOT, 3600)
        if done.returncode != 0:
            sys.exit(f"{shlex.join(command)} failed:\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
        return done.stdout

    def translate(
        self, like: str, to: pathlib.Path, source: pathlib.Path | None = None, first: Sequence[str] = (), last: Sequence[str] = ()
    ) -> None:
        """Compiles the source of the object file `like`, or another one, with its flags and more before or behind them."""
        command = list(self.compile[like])
        command[command.index("-o") + 1] = str(to)
        if source:
            command[command.index("-c") + 1] = str(source)
        done = run([command[0], *first, *command[1:], "-w", "-O0", *last], self.build)
        if done.returncode != 0:
            raise Broken(done.stderr[-2000:])

    def has(self, program: str, output: str) -> bool:
        """Whether the program contains this object file, maybe as part of a library."""
        library = output.split(".dir/")[0].split("/")[-1]
        return output in self.link[program] or any(
            word.split("/")[-1] == f"lib{library}.a" for word in self.link[program]
        )

    def relink(self, program: str, replaced: dict[str, pathlib.Path], room: pathlib.Path) -> pathlib.Path:
        """Links the program with these object files."""
        link = [str(replaced.pop(word, word)) for word in self.link[program]]
        changed = room / "changed"
        link[link.index("-o") + 1] = str(changed)
        bodies = [output for output in self.bodies if output not in replaced and self.has(program, output)]
        before = [*replaced.values(), *(self.bodies[output] for output in bodies)]
        done = run([link[0], *LINK, *map(str, before), *link[1:]], self.build)
        if done.returncode != 0:
            raise Broken(done.stderr[-2000:])
        return changed

    def passes(self, program: pathlib.Path, case: str) -> bool:
        pattern = re.sub(r"[,\\]", "?", case)
        done = run([str(program), "--abort-after=1", "--no-colors", f"--test-case={pattern}"], self.build / "tests", 300)
        return done.returncode == 0 or "Status: SUCCESS" in done.stdout  # a skipped case has a nonzero status too

    def time_cases(self, program: str) -> None:
        """Runs each case on its own, as `complaint` will, and exits if one fails."""
        listing = run([str(self.build / program), "--list-test-cases", "--reporters=xml"], self.build).stdout
        self.cases[program] = []
        for listed in ElementTree.fromstring(listing).iter("TestCase"):
            name, started = listed.attrib["name"], time.monotonic()
            if not self.passes(self.build / program, name):
                sys.exit(f"{program} fails without any bug: {name}")
            self.cases[program].append(Case(name, listed.attrib["filename"], time.monotonic() - started))

    def complaint(self, program: str, replaced: dict[str, pathlib.Path], bug: Mutation, room: pathlib.Path) -> str | None:
        """Runs the changed program. Returns the first test that fails."""
        changed = self.relink(program, replaced, room)
        for case in prioritise(self.cases[program], bug):
            try:
                if not self.passes(changed, case.name):
                    return case.name
            except subprocess.TimeoutExpired:
                return f"{case.name}; it does not end"
        return None


def prioritise(cases: list[Case], bug: Mutation) -> list[Case]:
    """Sorts the cases by their estimated chance of failing per second. The likeliest are those of the header's own test
    file, and those whose names share rare words with the bug's."""
    own_file = re.sub(r"^engine_\w+", "engine_core", pathlib.PurePath(bug.path).stem)
    chances = {case: 1 / len(cases) for case in cases}
    groups = [(3, [case for case in cases if f"/{own_file}" in case.file])]
    groups += [(1, [case for case in cases if stem in case.name]) for stem in re.findall(r"\b\w{3,6}", bug.name)]
    for weight, group in groups:
        for case in group:
            chances[case] += weight / len(group)
    return sorted(cases, key=lambda case: case.seconds / chances[case])


def notice(tests: Tests, bug: Mutation) -> str | None:
    """Returns the test that notices the bug, or None."""
    with tempfile.TemporaryDirectory(dir=tests.build) as scratch:
        room = pathlib.Path(scratch)
        changed = room / "peerkit" / bug.path
        changed.parent.mkdir(parents=True)
        changed.write_text(bug.text)
        stage = '#include "support/compiled_stage.cpp"\n' if "gossip/" in bug.path and bug.path.endswith(".hpp") else ""
        # The files of the engine use one another.
        whole = re.sub(r"\w+/engine_(?!context)\w+\.ipp$", "detail/engine_core.ipp", bug.path)
        (room / "bug.cpp").write_text(f"#include <peerkit/{whole}>\n{stage}")
        options = ["-I", str(room), *(["-fkeep-inline-functions"] if bug.path.endswith(".hpp") else [])]
        readers = tests.readers.get(str(ROOT / "include/peerkit" / bug.path), set()) & set(tests.compile)
        some = NEAR[bug.path.split("/")[0]]
        programs = [program for program in some if any(tests.has(program, output) for output in readers)]
        like = next(word for word in tests.link[some[0]] if word in tests.compile and "/generated/" in word)
        tests.translate(like, room / "bug.o", room / "bug.cpp", options)
        objects = {output: room / f"{number}.o" for number, output in enumerate(sorted(readers))}
        attempts = [(program, recompiles) for program in programs for recompiles in (False, True)]
        if not bug.path.endswith(".hpp"):  # bug.o lacks only templates, which are rare outside headers
            attempts.sort(key=lambda attempt: attempt[1])
        for program, recompiles in attempts:
            linked = {"": room / "bug.o"}
            if recompiles:
                linked = {output: made for output, made in objects.items() if tests.has(program, output)}
            for output, made in linked.items():
                if not made.exists():
                    tests.translate(output, made, first=["-I", str(room)])
            if found := tests.complaint(program, linked, bug, room):
                return f"{found}; after recompiling" if recompiles else found
    return None


def read_bugs(wanted: str, file: str = mutations.FILE) -> list[Mutation]:
    found = []
    for name, path, old, new in mutations.read(ROOT, file):
        if wanted not in name:
            continue
        text = (ROOT / "include/peerkit" / path).read_text()
        places = list(re.finditer(r"\s*".join(re.escape(c) for c in old if not c.isspace()), text))
        if len(places) != 1:
            sys.exit(f"{name}: its text is {len(places)} times in {path}")
        found.append(Mutation(name, path, text[: places[0].start()] + new + text[places[0].end() :]))
    return found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    parser.add_argument("--part", type=int, nargs=2, default=(1, 1), metavar=("K", "N"))
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("text", nargs="?", default="")
    given = parser.parse_args()
    part, parts = given.part
    if not 1 <= part <= parts:
        parser.error("--part K N: K must be between 1 and N")
    bugs = read_bugs(given.text)[part - 1 :: parts]
    tests = Tests(given.build.resolve(), given.jobs)

    def look(bug: Mutation) -> bool:
        try:
            found = notice(tests, bug)
        except Broken as why:
            print(f"BROKEN: {bug.name}: {why}", flush=True)
            return False
        print(f"noticed: {bug.name} ({found})" if found else f"SURVIVED: {bug.name}", flush=True)
        return found is not None

    with concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
        list(pool.map(tests.time_cases, PROGRAMS))
        noticed = sum(pool.map(look, bugs))
    print(f"{noticed} of {len(bugs)} seeded bugs noticed")
    return 0 if bugs and noticed == len(bugs) else 1


if __name__ == "__main__":
    sys.exit(main())
