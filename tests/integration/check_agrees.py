#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# --check accepts exactly the settings and stored state with which a program starts, and changes nothing.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import os
import pathlib
import random
import shutil
import subprocess
import time
from collections.abc import Callable

from harness.node_case import NodeCase
from replaced_nodes import BASE, PATIENCE, PROGRAM, Node, main

REGISTRY = PROGRAM.with_name("peerkit-registry")
Words = list[str | pathlib.Path]


def overwrite(name: str, content: bytes) -> Callable[[pathlib.Path], object]:
    return lambda state: (state / name).write_bytes(content)


def replace_with_directory(name: str) -> Callable[[pathlib.Path], object]:
    return lambda state: ((state / name).unlink(), (state / name).mkdir())


DAMAGE: dict[str, Callable[[pathlib.Path], object]] = {
    "none": lambda _: None,
    "open to all": lambda state: state.chmod(0o777),
    **{f"{name} overwritten": overwrite(name, b"nonsense " * 1000)
       for name in ("flags.map", "cache.shards", "registry.sqlite", "gossip_state.json", "services.json")},
    **{f"{name} is a directory": replace_with_directory(name) for name in ("flags.map", "registry.sqlite")},
}


def random_flags(rng: random.Random) -> Words:
    """Settings of which some are just within a limit, and some beyond it."""
    choices: list[Words] = [
        [f"--label=note{i}={'x' * 120}" for i in range(rng.randint(5, 9))],
        [f"--service=s{i}={80 + i}={'x' * 100}" for i in range(rng.randint(1, 8))],
        ["--advertise", rng.choice(["127.0.0.1", "224.0.0.1", "0.0.0.0", "192.0.2.1"])],
        ["--map", rng.choice(["flags", "flags=2", "cache=1", "cache", ",".join(f"m{i}" for i in range(20))])],
        ["--network", rng.choice(["peerkit", "other"])],
        ["--serve-registry", "root"],
        ["--metrics-port", str(BASE + 30), "--bind", rng.choice(["127.0.0.1", "192.0.2.1"])],
        ["--dns-port", str(BASE + 31), "--dns-suffix", "a." * rng.choice([3, 100]) + "test"],
    ]
    return [word for flags in rng.sample(choices, rng.randint(1, 3)) for word in flags]


class CheckAgrees(NodeCase):
    def start_status(self, words: Words) -> tuple[int, str]:
        """Returns 0 if the program gets as far as running, or else its exit status and its last line."""
        log = self.scratch / "start.log"
        with log.open("w") as output, subprocess.Popen(words, stdout=output, stderr=output) as program:
            deadline = time.monotonic() + PATIENCE
            started = "listens on" if words[0] == REGISTRY else "discovery-started"
            while program.poll() is None and started not in log.read_text() and time.monotonic() < deadline:
                time.sleep(0.02)
            status = program.poll()
            program.terminate()
        return (0, "") if status is None else (status, log.read_text().splitlines()[-1])

    def compare(self, words: Words, state: pathlib.Path) -> int:
        def files() -> dict[pathlib.Path, bytes]:
            return {path: path.read_bytes() for path in state.rglob("*") if path.is_file()}

        before = files()
        check = subprocess.run([*words, "--check"], capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(files(), before)
        complaint = check.stderr.splitlines()[-1] if check.returncode else ""
        self.assertEqual((check.returncode, complaint), self.start_status(words))
        return check.returncode

    def node_words(self, state: pathlib.Path) -> Words:
        return [PROGRAM, "--open-network", "--state-dir", state, "--port", str(BASE), "--api-port", str(BASE + 1),
                "--output", "all"]

    def fresh_copy(self, original: pathlib.Path) -> pathlib.Path:
        shutil.rmtree(self.scratch / "state", ignore_errors=True)
        return shutil.copytree(original, self.scratch / "state")

    def test_a_node(self) -> None:
        original = self.scratch / "original"
        everything: Words = ["--map", "flags,cache=1", "--serve-registry", "root"]
        node = Node(self.scratch, 0)
        node.api = BASE + 1
        node.command = [*self.node_words(original), "--new-cluster", *everything]
        self.launch(node)
        for name in ("flags", "cache"):
            self.until(lambda name=name: self.call("set", name, "key", "value").returncode == 0)
        self.assertEqual(subprocess.run([*map(str, node.command), "--check"], capture_output=True, check=False).returncode, 0)
        node.process.terminate()
        node.process.wait(timeout=PATIENCE)

        rng = random.Random(1)
        cases = [(damage, everything) for damage in DAMAGE]
        cases += [(rng.choice([*DAMAGE, *["none"] * 9]), random_flags(rng)) for _ in range(40)]
        statuses = set()
        for damage, flags in cases:
            with self.subTest(damage=damage, flags=[str(flag)[:40] for flag in flags]):
                state = self.fresh_copy(original)
                DAMAGE[damage](state)
                statuses.add(self.compare([*self.node_words(state), *flags], state))
        self.assertEqual(statuses, {0, 1, 2})

    def test_a_registry(self) -> None:
        original = self.scratch / "original"
        words: Words = [REGISTRY, "--port", str(BASE), "--db"]
        self.assertEqual(self.start_status([*words, original / "registry.sqlite"]), (0, ""))
        for damage, flags, is_valid in (
            ("none", [], True),
            ("none", ["--network", "other"], False),
            ("none", ["--restore", self.scratch / "net.psk"], False),
            ("registry.sqlite overwritten", [], False),
        ):
            with self.subTest(damage=damage, flags=flags):
                state = self.fresh_copy(original)
                DAMAGE[damage](state)
                self.assertEqual(self.compare([*words, state / "registry.sqlite", *flags], state) == 0, is_valid)

    def test_a_registry_whose_database_has_no_place(self) -> None:
        for path, is_valid in (("new/r.db", True), ("no/such/r.db", False), ("net.psk/r.db", False)):
            with self.subTest(path):
                words: Words = [REGISTRY, "--port", str(BASE), "--db", self.scratch / path]
                self.assertEqual(self.compare(words, self.scratch / "new") == 0, is_valid)

    def test_it_warns_of_state_that_a_start_would_not_use(self) -> None:
        state = self.scratch / "state"
        state.mkdir()
        (state / "gossip_state.json").write_text('{"x')
        words = [*self.node_words(state), "--check"]
        for mode, warning in ((0o700, "gossip_state.json is damaged"), (0o777, "would run without saved state")):
            state.chmod(mode)
            self.assertIn(warning, subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, check=True).stderr)

    def test_it_fails_if_it_cannot_check_the_stored_state(self) -> None:
        environment = {**os.environ, "TMPDIR": str(self.scratch / "missing")}
        for words in (self.node_words(self.scratch / "state"), [REGISTRY, "--db", self.scratch / "r.db"]):
            check = subprocess.run([*words, "--check"], capture_output=True, text=True, timeout=PATIENCE, check=False,
                                   env=environment)
            self.assertEqual(check.returncode, 1)
            self.assertIn("writable directory in TMPDIR", check.stderr)

    def test_a_long_map_name_is_refused_with_its_length_and_the_limit(self) -> None:
        words = [*self.node_words(self.scratch / "state"), "--check", "--map", "m" * 41]
        check = subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertRegex(check.stderr, "up to 40 .* has 41")

    def test_an_oversized_record_is_refused_with_its_size_and_the_limit(self) -> None:
        words = [PROGRAM, "--open-network", "--check", *(f"--label=note{i}={'x' * 120}" for i in range(10))]
        check = subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertRegex(check.stderr, r"1\d\d\d bytes; the limit is 1024 \(labels\)")


if __name__ == "__main__":
    main()
