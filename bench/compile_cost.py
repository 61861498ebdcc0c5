#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Measures how long users of peerkit wait for their compiler.
"""What programs that use peerkit cost to compile, against an Asio coroutine echo server compiled in the same run.

usage: bench/compile_cost.py [--runs N] [--json FILE]

A project takes peerkit by add_subdirectory() with PEERKIT_COMPILE_ONCE. Its commands run again one at a time, in turns
with that of the echo server, and the least processor time of several runs counts. The library is what peerkit::node
compiles. The first build from nothing counts in seconds of the clock. Environment: CXX is the compiler (g++).
"""

import argparse
import json
import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parent.parent
PROGRAMS = {
    "hello": ROOT / "examples/hello.cpp",
    "sans_io": ROOT / "examples/sans_io.cpp",
    "strategy_text": ROOT / "bench/compile/strategy_text.cpp",
}
TARGETS = {"hello": "node", "sans_io": "node", "strategy_text": "discovery"}
ECHO = ROOT / "bench/compile/asio_echo.cpp"
ENVIRONMENT = {**os.environ, "CCACHE_DISABLE": "1"}


class Cost(NamedTuple):
    seconds: float
    megabytes: float


def run(command: list[str], where: pathlib.Path) -> None:
    done = subprocess.run(command, cwd=where, env=ENVIRONMENT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode != 0:
        sys.exit(f"compile_cost: {shlex.join(command)} failed:\n{done.stdout[-4000:]}")


def compile_once(command: list[str], where: pathlib.Path) -> Cost:
    started = subprocess.Popen(command, cwd=where, env=ENVIRONMENT)
    _, status, used = os.wait4(started.pid, 0)
    started.returncode = os.waitstatus_to_exitcode(status)
    if started.returncode != 0:
        sys.exit(f"compile_cost: {shlex.join(command)} failed")
    return Cost(used.ru_utime, used.ru_maxrss / 1024)


def least_in_turns(commands: list[list[str]], where: pathlib.Path, runs: int) -> list[Cost]:
    """Taking turns, all commands meet the same load of a shared machine."""
    turns = [[compile_once(command, where) for command in commands] for _ in range(runs)]
    return [min(costs) for costs in zip(*turns, strict=True)]


def write_project(where: pathlib.Path) -> None:
    programs = "".join(
        f"add_executable({name} EXCLUDE_FROM_ALL {source})\ntarget_link_libraries({name} PRIVATE peerkit::{TARGETS[name]})\n"
        for name, source in PROGRAMS.items()
    )
    (where / "CMakeLists.txt").write_text(
        "cmake_minimum_required(VERSION 3.24)\nproject(host LANGUAGES CXX)\n"
        f"set(CMAKE_EXPORT_COMPILE_COMMANDS ON)\nset(PEERKIT_COMPILE_ONCE ON)\nadd_subdirectory({ROOT} peerkit)\n{programs}"
    )


def measure(where: pathlib.Path, compiler: str, runs: int) -> dict[str, float]:
    write_project(where)
    build = where / "build"
    plain = [compiler, "-std=c++20", "-pthread", "-DASIO_STANDALONE", "-c", "-o", str(where / "out.o")]
    echo = [*plain, str(ECHO)]
    echo_before = compile_once([*echo, "-O0"], where).seconds
    began = time.monotonic()
    run(["cmake", "-S", str(where), "-B", str(build), "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={compiler}"], where)
    run(["cmake", "--build", str(build), "--target", "hello"], where)
    first_build = time.monotonic() - began
    echo_seconds = min(echo_before, compile_once([*echo, "-O0"], where).seconds)

    commands = {entry["file"]: shlex.split(entry["command"]) for entry in json.loads((build / "compile_commands.json").read_text())}
    program = {name: commands[str(source)] for name, source in PROGRAMS.items()}
    # Those that this program needed: the first build has left their object files.
    bodies = [
        command
        for file, command in commands.items()
        if file.startswith(str(ROOT / "include")) and (build / command[command.index("-o") + 1]).exists()
    ]

    def against_echo(level: str, *measured: list[str], runs: int = runs) -> float:
        # The last -O counts.
        unit, *costs = least_in_turns([[*command, level] for command in (echo, *measured)], build, runs)
        return sum(cost.seconds for cost in costs) / unit.seconds

    headers = [*plain, "-I", str(ROOT / "include"), str(PROGRAMS["hello"])]
    return {
        "compile.echo_s.O0": echo_seconds,
        "compile.hello.O0": against_echo("-O0", program["hello"]),
        "compile.hello.O2": against_echo("-O2", program["hello"]),
        "compile.sans_io.O0": against_echo("-O0", program["sans_io"]),
        "compile.strategy_text.O0": against_echo("-O0", program["strategy_text"]),
        "compile.library.O0": against_echo("-O0", *bodies),
        "compile.first_build": first_build / echo_seconds,
        "compile.header_only_hello.O0": against_echo("-O0", headers, runs=min(runs, 2)),
        "compile.hello_mb": compile_once([*program["hello"], "-O0"], build).megabytes,
    }


def main() -> None:
    options = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    options.add_argument("--runs", type=int, default=3)
    options.add_argument("--json", metavar="FILE")
    chosen = options.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        found = measure(pathlib.Path(scratch), os.environ.get("CXX", "g++"), max(1, chosen.runs))
    for key, value in found.items():
        print(f"{key:30} {value:.2f}")
    if chosen.json:
        pathlib.Path(chosen.json).write_text(json.dumps({key: round(value, 3) for key, value in found.items()}, indent=2) + "\n")


if __name__ == "__main__":
    main()
