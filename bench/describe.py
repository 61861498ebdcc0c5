#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Describes the machine of a benchmark run, without its name or any path.
"""usage: bench/describe.py quick|full

Prints a JSON object of texts, for bench/run.sh --describe. What cannot be found out is left out. CXX is the compiler (g++)."""
import json
import os
import pathlib
import platform
import re
import subprocess
import sys


def field(path: str, pattern: str) -> str:
    """Returns the group of the first match in a file, or an empty text."""
    file = pathlib.Path(path)
    found = re.search(pattern, file.read_text(), re.MULTILINE) if file.exists() else None
    return " ".join(found[1].split()) if found else ""


def output(*command: str) -> str:
    """Returns what a command prints, or an empty text if it fails."""
    try:
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()
    except (OSError, subprocess.CalledProcessError):
        return ""


def compiler() -> str:
    program = os.environ.get("CXX", "g++")
    clang = re.search(r"clang version ([0-9.]+)", output(program, "--version"))
    return f"clang {clang[1]}" if clang else f"g++ {output(program, '-dumpfullversion')}"


def describe(run: str) -> dict[str, str]:
    virtual = field("/proc/cpuinfo", r"^flags.* (hypervisor)\b")
    redis = re.search(r"v=([0-9.]+)", output("redis-server", "--version"))
    texts = {
        "run": f"one {run} run",
        "machine": "a virtual machine" if virtual else "a machine",
        "processor": field("/proc/cpuinfo", r"^model name\s*:(.*)$") or platform.machine(),
        "cores": output("nproc") or str(os.cpu_count()),
        "system": field("/etc/os-release", r'^PRETTY_NAME="(.*)"$') or platform.system(),
        "compiler": compiler(),
        "libsodium": output("pkg-config", "--modversion", "libsodium"),
        "grpc": output("pkg-config", "--modversion", "grpc++"),
        "redis": redis[1] if redis else "",
    }
    return {f"about.{name}": text for name, text in texts.items() if text}


if __name__ == "__main__":
    if sys.argv[1:] not in (["quick"], ["full"]):
        sys.exit(__doc__)
    print(json.dumps(describe(sys.argv[1]), indent=2))
