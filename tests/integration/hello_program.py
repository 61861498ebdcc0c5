#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The program of the README refuses a port that does not exist, says why, and ends at a signal.
import os
import pathlib
import secrets
import signal
import subprocess
import sys

from harness import skipping

HELLO = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")) / "hello"
KEY = secrets.token_hex(32)


def check(holds: bool, what: str) -> None:
    if not holds:
        sys.exit(f"hello_program: {what}")


def main() -> None:
    skipping.skip_unless_built(HELLO)
    for port in ("70000", "9x", ""):
        refused = subprocess.run([HELLO, KEY, port, ""], capture_output=True, text=True, timeout=30)
        check(refused.returncode == 1, f"port '{port}' ends with status {refused.returncode}, not 1")
        check("from 1 to 65535" in refused.stderr, f"port '{port}' is refused without what is accepted: {refused.stderr}")

    with subprocess.Popen([HELLO, KEY, "0", ""], stdout=subprocess.PIPE, text=True) as node:
        assert node.stdout is not None
        try:
            check(any(line.startswith("listening") for line in node.stdout), "the node ended before it listened")
            node.send_signal(signal.SIGTERM)
            said, _ = node.communicate(timeout=30)
        finally:
            node.kill()
        check("self-left" in said, f"the node left without saying so: {said}")
        check(node.returncode == 0, f"the node ended with status {node.returncode}")


if __name__ == "__main__":
    main()
