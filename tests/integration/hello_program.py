#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The example hello reads its key from a file, explains what it refuses, and ends at a signal.
import os
import pathlib
import secrets
import signal
import subprocess
import sys
import tempfile

from harness import skipping

HELLO = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")) / "hello"
KEY = secrets.token_hex(32)


def check(holds: bool, what: str) -> None:
    if not holds:
        sys.exit(f"hello_program: {what}")


def check_refusal(key_file: str, port: str, reason: str) -> None:
    refused = subprocess.run([HELLO, key_file, port, ""], capture_output=True, text=True, timeout=30)
    check(refused.returncode == 1, f"'{key_file}' with port '{port}' ends with status {refused.returncode}, not 1")
    check(reason in refused.stderr, f"'{key_file}' with port '{port}' is refused without '{reason}': {refused.stderr}")


def check_run(key_file: str) -> None:
    with subprocess.Popen([HELLO, key_file, "0", ""], stdout=subprocess.PIPE, text=True) as node:
        assert node.stdout is not None
        try:
            check(any(line.startswith("listening") for line in node.stdout), "the node ended before it listened")
            node.send_signal(signal.SIGTERM)
            said, _ = node.communicate(timeout=30)
        finally:
            node.kill()
        check("self-left" in said, f"the node left without saying so: {said}")
        check(node.returncode == 0, f"the node ended with status {node.returncode}")


def main() -> None:
    skipping.skip_unless_built(HELLO)
    with tempfile.NamedTemporaryFile("w") as key_file:
        print(KEY, file=key_file, flush=True)
        for port in ("70000", "9x", ""):
            check_refusal(key_file.name, port, "from 1 to 65535")
        check_refusal(key_file.name + ".missing", "0", "key file")
        check_run(key_file.name)


if __name__ == "__main__":
    main()
