# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compares net::shared_state with a memberlist delegate: time, CPU time and traffic.
"""Five processes replicate a grow-only set of 100-byte lines, with default settings, in a private network namespace.

In the phase `join`, four of them fetch the state of the first. In `idle`, nothing changes for two minutes. In `burst`,
one publishes 2,000 lines. A replica's arguments are its port, its seed and a file of initial lines. It publishes each
line of its input, and answers an empty line with the size of its set."""
import contextlib
import pathlib
import random
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence

from failures import can_inject_faults
from mass_start import cpu_seconds
from network import Network

NODES, BURST, LINE_BYTES = 5, 2000, 100
TIMEOUT_S = 120
MEMBERLIST_MAX_BYTES = 20 << 20  # its maxPushStateBytes
QUICK, FULL = ({"100kb": 1000}, 2), ({"100kb": 1000, "10mb": 100_000, "100mb": 1_000_000}, 120)  # lines, idle seconds


def random_lines(count: int, seed: int) -> str:
    generator = random.Random(seed)
    return "".join(generator.randbytes(LINE_BYTES // 2).hex()[1:] + "\n" for _ in range(count))


def loopback_bytes() -> int:
    table = pathlib.Path("/proc/thread-self/net/dev").read_text()
    return int(table.partition(" lo:")[2].split()[0])


class Replicas(contextlib.ExitStack):
    def __init__(self, command: Sequence[str | pathlib.Path]) -> None:
        super().__init__()
        self.command = command
        self.processes: list[subprocess.Popen[str]] = []

    def start(self, initial: str) -> None:
        port, seed = 9000 + len(self.processes), "127.0.0.1:9000" if self.processes else ""
        process = subprocess.Popen([*self.command, str(port), seed, initial], stdin=subprocess.PIPE,
                                   stdout=subprocess.PIPE, text=True, bufsize=1)
        self.processes.append(self.enter_context(process))
        self.callback(process.kill)

    def send(self, index: int, text: str) -> None:
        print(text, end="", file=self.processes[index].stdin, flush=True)

    def size(self, index: int) -> int:
        self.send(index, "\n")
        return int(next(iter(self.processes[index].stdout or ())))

    def converge(self, size: int) -> bool:
        deadline = time.monotonic() + TIMEOUT_S
        for index in range(len(self.processes)):
            while self.size(index) != size:
                if time.monotonic() > deadline:
                    return False
                time.sleep(0.01)
        return True

    def measure(self, phase: Callable[[], bool]) -> dict[str, float]:
        """Returns nothing if the phase times out."""
        def totals() -> dict[str, float]:
            cpu_s = sum(cpu_seconds(process.pid) for process in self.processes)
            return {"s": time.monotonic(), "cpu_s": cpu_s, "mb": loopback_bytes() / 1e6}

        before = totals()
        return {name: value - before[name] for name, value in totals().items()} if phase() else {}


def run_phases(command: Sequence[str | pathlib.Path], lines: int, idle_s: float) -> dict[str, float]:
    Network()
    with tempfile.NamedTemporaryFile("w") as initial, Replicas(command) as replicas:
        print(random_lines(lines, 1), end="", file=initial, flush=True)
        replicas.start(initial.name)
        replicas.converge(lines)

        def join() -> bool:
            for _ in range(1, NODES):
                replicas.start("/dev/null")
            return replicas.converge(lines)

        def idle() -> bool:
            time.sleep(idle_s)
            return True

        def burst() -> bool:
            replicas.send(1, random_lines(BURST, 2))
            return replicas.converge(lines + BURST)

        figures: dict[str, float] = {}
        for phase in (join, idle, burst):
            measured = replicas.measure(phase)
            figures.update({f"{phase.__name__}.{name}": value for name, value in measured.items()})
            if not measured:
                return {**figures, f"{phase.__name__}.timeouts": 1}
        return figures


def compare(libraries: Mapping[str, pathlib.Path], effort: tuple[Mapping[str, int], float]) -> dict[str, float]:
    if not can_inject_faults():
        return {}
    commands: dict[str, list[str | pathlib.Path]] = {name: [program, "state"] for name, program in libraries.items()}
    commands["peerkit"] = [libraries["peerkit"].with_name("bench_shared_state_node")]
    sizes, idle_s = effort
    measured: dict[str, float] = {}
    for size, lines in sizes.items():
        for name, command in commands.items():
            if name == "memberlist" and lines * LINE_BYTES > MEMBERLIST_MAX_BYTES:
                continue
            figures = run_phases(command, lines, idle_s)
            print(f"{size:6}{name:11}", "  ".join(f"{key} {value:.3g}" for key, value in figures.items()), flush=True)
            measured.update({f"compare.{name}.state{size}.{key}": value for key, value in figures.items()})
    return measured
