#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The examples that are built on a cluster go on when one of their processes is killed.
import contextlib
import filecmp
import http.client
import os
import pathlib
import secrets
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest

from harness import skipping

EXAMPLES = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples"))
VALUES = 100_000 if os.environ.get("PEERKIT_FULL") == "1" else 2_560  # ten times as many as may be under way
FILE_MEGABYTES = 1_000 if os.environ.get("PEERKIT_FULL") == "1" else 60


def free_ports(count: int) -> list[int]:
    """They lie below the ports that the system gives to outgoing connections, so no process takes that of another."""
    ports: list[int] = []
    port = 20000 + secrets.randbelow(10000)
    while len(ports) < count:
        port += 1
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            ports.append(port)
    return ports


class ExamplesCase(unittest.TestCase):
    def setUp(self) -> None:
        key_file = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print(secrets.token_hex(32), file=key_file, flush=True)
        self.key = key_file.name
        ports = free_ports(6)
        self.ports, self.web_ports = ports[:3], ports[3:]
        self.peers = ",".join(f"127.0.0.1:{port}" for port in self.ports)

    def start(self, name: str | pathlib.Path, number: int, *more: str, seeds: bool = True) -> "subprocess.Popen[str]":
        command = [EXAMPLES / name, self.key, str(self.ports[number]), self.peers if seeds else "", *more]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        for pipe in (process.stdin, process.stdout):
            self.addCleanup(pipe.close)
        return process

    def ask(self, process: "subprocess.Popen[str]", line: str) -> str:
        process.stdin.write(line + "\n")
        return process.stdout.readline().rstrip("\n")

    def until(self, holds, what: str, seconds: int = 30) -> None:
        end = time.monotonic() + seconds
        while not holds():
            self.assertLess(time.monotonic(), end, what)
            time.sleep(0.1)


class ClusterExamples(ExamplesCase):
    def test_a_cache_keeps_its_values_when_one_process_is_killed(self) -> None:
        nodes = [self.start("cache", number) for number in range(3)]

        def shares_a_value(writer: "subprocess.Popen[str]") -> bool:
            key = secrets.token_hex(8)
            return self.ask(writer, f"set {key} x") == "ok" and all(self.ask(n, f"get {key}") == "x" for n in nodes)

        # The program does not print its members. Many keys cover every order of owners.
        self.until(lambda: all(map(shares_a_value, nodes * 50)), "the processes do not share their values")
        for number in range(30):
            self.assertEqual(self.ask(nodes[0], f"set key{number} value {number}"), "ok")
        nodes[1].kill()
        for number in range(30):
            self.assertEqual(self.ask(nodes[2], f"get key{number}"), f"value {number}")
        self.assertEqual(self.ask(nodes[2], "get other"), "")
        self.assertEqual(self.ask(nodes[2], "set empty"), "ok")
        self.assertEqual(self.ask(nodes[2], "get empty"), "")

    def test_a_cache_loses_no_value_when_a_process_joins_leaves_or_is_killed(self) -> None:
        def ask_for_each(process: "subprocess.Popen[str]", form: str) -> list[str]:
            lines = [form.format(number) + "\n" for number in range(VALUES)]
            writer = threading.Thread(target=process.stdin.writelines, args=(lines,))
            writer.start()
            answers = [process.stdout.readline().rstrip("\n") for _ in lines]
            writer.join()
            return answers

        def read_back(process: "subprocess.Popen[str]", after: str) -> None:
            values = [f"value {number}" for number in range(VALUES)]
            self.until(lambda: ask_for_each(process, "get key{0}") == values, f"values are lost after {after}", 300)

        first = self.start("cache", 0, seeds=False)
        self.until(lambda: self.ask(first, "set key0 value 0") == "ok", "the first process owns no key")
        self.assertEqual(set(ask_for_each(first, "set key{0} value {0}")), {"ok"})
        second = self.start("cache", 1)
        read_back(second, "the second process has joined")
        third = self.start("cache", 2)
        read_back(third, "the third process has joined")
        first.stdin.close()
        self.assertEqual(first.wait(), 0)
        read_back(third, "a process has left")
        second.kill()
        read_back(third, "a process was killed")

    def test_alerts_are_sent_once_and_their_log_survives_a_kill_a_rolling_restart_and_a_split(self) -> None:
        nodes = [self.start("alert_sender", number) for number in range(3)]
        sent: list[str] = []

        def log_of(node: "subprocess.Popen[str]") -> list[str]:
            """The records, and then the node's status."""
            node.stdin.write("?\n")
            lines: list[str] = []
            while not lines or not lines[-1].startswith("members "):
                line = node.stdout.readline()
                self.assertTrue(line, "the process has exited")
                (sent if line.startswith("notify ") else lines).append(line.rstrip("\n"))
            return lines

        def agree(records: int) -> bool:
            logs = [log_of(node) for node in nodes]
            return logs[0] == logs[1] == logs[2] and logs[0][records:] == ["members 3 ready 1"]

        def fire() -> None:
            for node in nodes:
                node.stdin.write("".join(f"alert {number}\n" for number in range(2000)))
            time.sleep(5)  # the last node's turn is over
            self.until(lambda: agree(2000), "all have logged the alerts")
            self.assertEqual(len(sent), 2000)

        self.until(lambda: agree(0), "the nodes are ready")
        fire()
        nodes[0].kill()
        for number in (0, 1, 2, 0):
            nodes[number].stdin.close()
            nodes[number].wait()
            nodes[number] = self.start("alert_sender", number)
            self.until(lambda: agree(2000), "the restarted node has the log", 60)
        fire()

        # Each side gets the alert while the other is stopped.
        for running, stopped in ((nodes[:1], nodes[1:]), (nodes[1:], nodes[:1])):
            for node in stopped:
                node.send_signal(signal.SIGSTOP)
            for node in running:
                node.send_signal(signal.SIGCONT)
            size = f"members {len(running)} "
            self.until(lambda node=running[0], size=size: log_of(node)[-1].startswith(size), "it is cut off", 60)
            running[0].stdin.write("split\n")
            time.sleep(3)
            self.until(lambda node=running[0]: len(log_of(node)) == 2002, "it has notified")
            if running == nodes[:1]:
                earlier = log_of(nodes[0])[-2]
        nodes[0].send_signal(signal.SIGCONT)
        self.until(lambda: agree(2001), "the logs have merged", 90)
        self.assertEqual(log_of(nodes[1])[-2], earlier)

    def test_a_job_queue_does_more_jobs_than_may_be_under_way(self) -> None:
        self.start("job_queue", 0, "work")
        asking = self.start("job_queue", 1)
        answers, _ = asking.communicate("20000\n" * 600, timeout=300)
        self.assertEqual(answers.splitlines(), ["20000: 2262"] * 600)
        self.assertEqual(asking.returncode, 0)

    def test_jobs_of_a_worker_that_is_killed_are_done_by_another(self) -> None:
        workers = [self.start("job_queue", number, "work") for number in range(2)]
        asking = self.start("job_queue", 2)
        asking.stdin.write("".join(f"{limit}\n" for limit in range(1_000_000, 1_000_010)))
        asking.stdin.close()
        answers = [asking.stdout.readline()]  # the others are under way now
        workers[0].kill()
        answers += asking.stdout
        self.assertEqual(len(answers), 10)
        for line in answers:
            self.assertRegex(line, r"^10000\d\d: 7849[89]$")

    def test_a_file_transfer_resumes_after_the_receiver_is_killed(self) -> None:
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        original, copy, partial = folder / "original", folder / "copy", folder / "copy.part"
        with original.open("wb") as file:
            for _ in range(FILE_MEGABYTES):
                file.write(secrets.token_bytes(1_000_000))
        receiver = self.start("send_file", 0, "receive", str(copy))
        sender = self.start("send_file", 1, "send", str(original))
        while not partial.exists() or partial.stat().st_size < original.stat().st_size / 3:
            self.assertIsNone(sender.poll())
            time.sleep(0.005)
        peaks = [pathlib.Path(f"/proc/{process.pid}/status").read_text() for process in (sender, receiver)]
        receiver.kill()
        receiver.wait()
        kept = partial.stat().st_size
        receiver = self.start("send_file", 0, "receive", str(copy))
        self.assertEqual(sender.stdout.readline(), f"resuming at byte {kept}\n")
        self.assertEqual((sender.wait(300), receiver.wait(30)), (0, 0))
        self.assertTrue(filecmp.cmp(original, copy, shallow=False))
        if FILE_MEGABYTES >= 1_000:
            self.assertLess(max(int(status.split("VmHWM:")[1].split()[0]) for status in peaks), 64_000)

    def test_a_file_that_changes_after_it_was_hashed_is_hashed_again(self) -> None:
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        original, copy = folder / "original", folder / "copy"
        original.write_bytes(secrets.token_bytes(200_000))
        sender = self.start("send_file", 1, "send", str(original))
        while int(pathlib.Path(f"/proc/{sender.pid}/io").read_text().split()[1]) < 200_000:  # bytes read
            time.sleep(0.01)
        time.sleep(0.5)  # it reads the end of the file after its last byte
        with original.open("ab") as file:
            file.write(b"one more line\n")
        receiver = self.start("send_file", 0, "receive", str(copy))
        self.assertEqual((sender.wait(30), receiver.wait(30)), (0, 0))
        self.assertTrue(filecmp.cmp(original, copy, shallow=False))

    def test_a_player_whose_process_is_killed_leaves_the_lobby(self) -> None:
        players = [self.start("lobby", number, name) for number, name in enumerate(("ann", "bob", "cy"))]
        for player in players:
            player.stdin.write("blue\n")
        teams = (line for line in players[0].stdout if line.startswith("blue:"))
        self.assertIn("bob", next(line for line in teams if len(line.split()) == 4))
        players[1].kill()
        self.assertNotIn("bob", next(line for line in teams if len(line.split()) == 3))

    def test_a_rate_limiter_answers_every_request_while_a_process_is_killed(self) -> None:
        web = self.web_ports
        nodes = [self.start("rate_limiter", number, str(web[number])) for number in range(3)]
        connections = [http.client.HTTPConnection("127.0.0.1", port, timeout=30) for port in web]
        for connection in connections:
            self.addCleanup(connection.close)

        def take(key: str, number: int = 0) -> int:
            connections[number].request("GET", f"/take?key={key}")
            answer = connections[number].getresponse()
            answer.read()
            return answer.status

        def listens(number: int) -> bool:
            try:
                return take("first", number) in (200, 429)
            except OSError:
                connections[number].close()
                return False

        def shares_a_limit() -> bool:
            """A process with a bucket of its own would allow all ten requests."""
            key = secrets.token_hex(8)
            answers = [[take(key, number) for _ in range(10)] for number in range(3)]
            return 429 in answers[1] and 429 in answers[2]

        self.until(lambda: all(map(listens, range(3))), "no answer")
        self.until(lambda: all(shares_a_limit() for _ in range(10)), "the processes do not share their limits")
        answers = [take("often") for _ in range(20)]
        self.assertEqual(answers[:10], [200] * 10)
        self.assertIn(429, answers)
        nodes[1].kill()
        self.assertEqual({take(f"key{number}") for number in range(200)}, {200})


if __name__ == "__main__":
    skipping.skip_unless_built(EXAMPLES / "cache")
    skipping.main()
