# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Starts nodes of any of the compared libraries and tracks their membership events.
"""`PROGRAM serve NODES FIRST COUNT` runs COUNT nodes of a cluster of NODES until its stdin closes.

The nodes listen on port 7946 of consecutive addresses from 127.1.0.FIRST, and join through 127.1.0.1. The program prints
their ids on one line, and then a line per event: `UNIX_TIME up|dead OBSERVER_ID SUBJECT_ID`."""
import collections
import subprocess
import threading
import time
from collections.abc import Callable
from typing import NamedTuple, Optional


class Library(NamedTuple):
    program: str
    options: tuple[str, ...] = ()


class Death(NamedTuple):
    time: float
    observer: str
    subject: str


def address(host: int) -> str:
    return f"127.1.0.{host}"


def wait_until(condition: Callable[[], bool], timeout: float) -> bool:
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.1)
    return True


class Nodes:
    """One process with `count` nodes, and what they have reported so far."""

    def __init__(self, library: Library, cluster_size: int, first: int, count: int) -> None:
        command = [library.program, "serve", str(cluster_size), str(first), str(count), *library.options]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert self._process.stdout
        self._events = self._process.stdout
        self.ids = self._events.readline().split()
        if len(self.ids) != count:
            raise RuntimeError(f"{' '.join(command)} did not start")
        self.deaths: list[Death] = []
        self._alive_at: dict[str, set[str]] = collections.defaultdict(set)
        self._reader = threading.Thread(target=self._read_events)
        self._reader.start()

    def _read_events(self) -> None:
        for line in self._events:
            timestamp, kind, observer, subject = line.split()
            if kind == "up":
                self._alive_at[subject].add(observer)
            else:
                self.deaths.append(Death(float(timestamp), observer, subject))
                self._alive_at[subject].discard(observer)

    def listed_by(self, subject: str) -> frozenset[str]:
        """The ids of these nodes that list `subject` as alive or suspected."""
        if self._process.poll() is not None:
            raise RuntimeError(f"{self._process.args!r} exited with status {self._process.returncode}")
        return frozenset(self._alive_at[subject])

    def observers(self, subject: str) -> int:
        return len(self.listed_by(subject))

    def missing_share(self) -> float:
        """The share of ordered pairs of these nodes in which one does not list the other."""
        return 1 - sum(map(self.observers, self.ids)) / (len(self.ids) * (len(self.ids) - 1))

    def wait_for_convergence(self, timeout: float) -> bool:
        return wait_until(lambda: self.missing_share() == 0, timeout)

    def wait_for_join(self, subject: str, timeout: float) -> bool:
        return wait_until(lambda: self.observers(subject) == len(self.ids), timeout)

    def wait_for_death(self, subject: str, timeout: float) -> Optional[float]:
        """Returns the Unix time at which the last node reported `subject` dead, or None after a timeout."""
        if not wait_until(lambda: self.observers(subject) == 0, timeout):
            return None
        return max(death.time for death in self.deaths if death.subject == subject)

    def close(self) -> None:
        """Sends SIGKILL."""
        self._process.kill()
        self._process.wait()
        self._reader.join()
