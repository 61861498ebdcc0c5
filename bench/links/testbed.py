# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Starts and times the processes of the link benchmarks. driver.hpp describes their protocol.
import contextlib
import itertools
import os
import select
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Callable

LOCALHOST, NEAR, FAR = "127.0.0.1", "192.0.2.1", "192.0.2.2"
TIMEOUT_S = 150
Sample = dict[str, float]
ports = itertools.count(9100)
running: list["Process"] = []


class Unavailable(Exception):
    """A prerequisite is missing, so the benchmark is skipped."""


def require(*programs: str) -> None:
    for program in programs:
        if not shutil.which(program):
            raise Unavailable(f"cannot find {program}")


def shell(script: str, prefix: Sequence[str] = ()) -> str:
    result = subprocess.run([*prefix, "sh", "-ec", script], capture_output=True, text=True)
    if result.returncode:
        raise RuntimeError(f"`{script}` failed: {result.stderr}")
    return result.stdout


def create_keys() -> None:
    """Writes peerkit's network key and the competitors' TLS certificates to the working directory."""
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
    shell(f"umask 077; openssl rand -hex 32 >network.key; {request} -subj /CN=ca -keyout ca.key -out ca.pem;"
          f"{request} -subj /CN=localhost -CA ca.pem -CAkey ca.key -keyout key.pem -out cert.pem "
          f"-addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost,IP:{LOCALHOST},IP:{NEAR}")


def check_running() -> None:
    for process in running:
        if process.child.poll() is not None:
            raise RuntimeError(f"{process.name} exited with status {process.child.returncode}")


def wait_until(condition: Callable[[], object], description: str, interval_s: float = 0.01) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not condition():
        check_running()
        if time.monotonic() > deadline:
            raise RuntimeError(f"timed out after {TIMEOUT_S} s waiting for {description}")
        time.sleep(interval_s)


@contextlib.contextmanager
def scope() -> Iterator[None]:
    """Kills the processes started within it, all of which must still be running."""
    first = len(running)
    try:
        yield
        check_running()
    finally:
        for process in running[first:]:  # stop them all first, so that none reports losing its peer
            process.child.send_signal(signal.SIGSTOP)
        while len(running) > first:
            with running.pop().child as child:
                child.kill()


class Process:
    def __init__(self, program: str, *args: object, prefix: Sequence[str] = ()) -> None:
        require(program)
        self.name = program
        self.child = subprocess.Popen([*prefix, program, *map(str, args)], bufsize=0,
                                      stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        running.append(self)

    def cpu_seconds(self) -> float:
        return time.clock_gettime((~self.child.pid << 3) | 2)  # what clock_getcpuclockid returns on Linux

    def peak_mb(self) -> float:
        status = Path(f"/proc/{self.child.pid}/status").read_text()
        return int(status.split("VmHWM:")[1].split()[0]) * 1024 / 1e6


def start_server(port: int, program: str, *args: object) -> Process:
    server = Process(program, *args)
    wait_until(lambda: shell(f"ss -Hltn sport = :{port}"), f"{program} to listen")
    return server


class Driver(Process):
    """One of the programs in this directory. Calling it runs a command and returns the response."""

    def __init__(self, name: str, *args: object, prefix: Sequence[str] = ()) -> None:
        super().__init__(f"link_{name}", *args, prefix=prefix)
        self.command = "start-up"
        self.response()

    def start(self, command: str, *args: int) -> None:
        assert self.child.stdin
        self.command = " ".join([command, *map(str, args)])
        self.child.stdin.write(f"{self.command}\n".encode())

    def response(self) -> list[float]:
        output = self.child.stdout
        assert output
        wait_until(lambda: select.select([output], [], [], 1)[0], f"`{self.command}` in {self.name}", interval_s=0)
        if not (line := output.readline()):
            raise RuntimeError(f"{self.name} exited with status {self.child.wait()} during `{self.command}`")
        return [float(word) for word in line.split()]

    def __call__(self, command: str, *args: int) -> list[float]:
        self.start(command, *args)
        return self.response()

    def poll_until(self, command: str, expected: int) -> None:
        wait_until(lambda: self(command) == [expected], f"`{command}` in {self.name} to reach {expected}")


class Link:
    """The addresses of two ends, and the command prefix that runs a program at the far one."""
    near = far = LOCALHOST
    far_prefix: Sequence[str] = ()


LOOPBACK = Link()


class EmulatedLink(Link):
    """A link whose queue by default holds one RTT, but at least 100 ms. TCP uses CUBIC. Only one may exist at a time."""
    near, far = NEAR, FAR

    def __init__(self, rtt_ms: int, mbit: float = 0, queue_ms: int = 0) -> None:
        if not os.path.exists("/dev/net/tun"):
            raise Unavailable("cannot find /dev/net/tun")
        self.mbit, self.queue_ms = mbit, queue_ms
        self.emulator = Driver("emulator")
        self.far_prefix = ["nsenter", "--net", f"--target={self.emulator.child.pid}"]
        self.set_rtt(rtt_ms)
        mtu = 1500 if mbit else 9000  # without a rate limit, small packets would make the emulator the bottleneck
        for device, local, remote, prefix in (("near", NEAR, FAR, []), ("far", FAR, NEAR, self.far_prefix)):
            shell(f"echo 1 >/proc/sys/net/ipv4/tcp_no_metrics_save; ip link set lo up;"
                  f"ip address add {local} dev {device}; ip link set {device} mtu {mtu} txqueuelen 10000 up;"
                  f"ip route add {remote} dev {device} congctl cubic", prefix)

    def set_rtt(self, rtt_ms: int) -> None:
        self.emulator("shape", rtt_ms, round(self.mbit * 1000), self.queue_ms or max(rtt_ms, 100))


class Stopwatch:
    """Measures elapsed time, and the total CPU time of some processes."""

    def __init__(self, *processes: Process) -> None:
        self.cpu_at_start = {process: process.cpu_seconds() for process in processes}
        self.start = time.monotonic()

    def sample(self, operations: int, bytes_each: int) -> Sample:
        rate = operations / (time.monotonic() - self.start)
        cpu = sum(process.cpu_seconds() - start for process, start in self.cpu_at_start.items())
        return {"per_s": rate, "mbit": rate * bytes_each * 8e-6, "cpu_us": cpu * 1e6 / operations}
