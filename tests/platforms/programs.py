# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Starts the programs of several platforms for a test.
"""PEERKIT_EXAMPLES_DIR has the programs of this machine, and PEERKIT_PLATFORMS_DIR has a build tree for each platform."""
import json
import os
import pathlib
import subprocess
import tempfile
import time
import unittest
import urllib.request

EMULATORS = {"native": [], "musl": [], "windows": ["wine"], "arm64": ["qemu-aarch64"], "s390x": ["qemu-s390x"]}
PATIENCE = 90  # seconds
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("PEERKIT_", "TS_"))}


def path_of(platform, program):
    if platform == "native":
        return pathlib.Path(os.environ["PEERKIT_EXAMPLES_DIR"], program)
    folder = pathlib.Path(os.environ["PEERKIT_PLATFORMS_DIR"], platform, "peerkit/examples")
    return folder / (program + ".exe" if platform == "windows" else program)


def on_windows(path):
    """A path as a user of Windows writes it."""
    return "Z:" + str(path).replace("/", "\\")


def get(port, target):
    """The JSON of an API; None if it does not answer."""
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}{target}", timeout=10) as answer:
            return json.load(answer)
    except OSError:
        return None


def states(port):
    return {one["name"]: one["state"] for one in (get(port, "/members") or {"members": []})["members"]}


class PlatformCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="Gr\u00fc\u00dfe \u20ac ")))
        self.key = self.folder / "network.key"
        self.logs = []

    def command(self, platform, program, words):
        text = on_windows if platform == "windows" else str
        words = [text(word) if isinstance(word, pathlib.Path) else str(word) for word in words]
        return [*EMULATORS[platform], path_of(platform, program), *words]

    def call(self, platform, program, *words, status=0, **more):
        """Runs a program to its end, and returns all that it has printed."""
        more.setdefault("env", ENVIRONMENT)
        more.setdefault("input", b"")
        done = subprocess.run(self.command(platform, program, words), capture_output=True, timeout=PATIENCE, **more)
        printed = (done.stdout + done.stderr).decode()
        self.assertEqual(done.returncode, status, printed)
        return printed

    def start(self, platform, program, *words):
        """Returns the process. `said` returns what it has printed so far."""
        log = self.folder / f"{len(self.logs)}-{platform}-{program}.log"
        self.logs.append(log)
        with log.open("wb") as out:
            command = self.command(platform, program, words)
            process = subprocess.Popen(command, env=ENVIRONMENT, stdin=subprocess.PIPE, stdout=out, stderr=out, bufsize=0)
        process.said = log.read_text
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def node_flags(self, number):
        """A node at port 9000 + number, with its API at 9100 + number."""
        flags = ["--bind", "127.0.0.1", "--port", 9000 + number, "--api-port", 9100 + number, "--name", f"n{number}"]
        return [*flags, "--network-key-file", self.key]

    def until(self, condition, what):
        end = time.monotonic() + PATIENCE
        while not condition():
            if time.monotonic() > end:
                self.fail(f"not so in {PATIENCE} s: {what}\n" + "\n".join(f"{one.name}:\n{one.read_text()}" for one in self.logs))
            time.sleep(0.02)
