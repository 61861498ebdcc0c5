#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A real systemd runs the unit of examples/systemd, with all its restrictions.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node, root, and systemd, which need not be running; exits with 77 if something is
missing, but with 1 where CI=true. systemd sees this machine's files below an overlay, so it changes none of them."""
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from harness import skipping
from harness.machine_copy import MOUNT_COPY

ROOT = pathlib.Path(__file__).resolve().parents[2]
UNIT = ROOT / "examples/systemd/peerkit-node.service"
PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")).resolve() / "peerkit-node"
SYSTEMD = pathlib.Path("/lib/systemd/systemd")
INSIDE = "PEERKIT_TEST_INSIDE"
PATIENCE = 60  # seconds, for the slowest of sanitizers

# $0 is an empty folder. The control groups that systemd makes are below one that can be removed.
ENTER_GROUP = """
mount -t cgroup2 cgroup2 "$0"
mkdir "$0/${0##*/}"
echo $$ >"$0/${0##*/}/cgroup.procs"
umount "$0"
exec "$@"
"""
REMOVE_GROUP = """
mount -t cgroup2 cgroup2 "$0"
for _ in $(seq 100); do # the last processes may still be ending
    if find "$0/${0##*/}" -depth -type d -exec rmdir {} + 2>/dev/null; then exit 0; fi
    sleep 0.1
done
exit 1
"""

# $0 is an empty folder, $1 the unit, $2 the program, $3 the settings; what follows runs as the first process of the machine.
MACHINE = MOUNT_COPY + """
rm -rf etc/systemd/system
mkdir -p etc/systemd/system etc/peerkit usr/local/bin
cp "$1" etc/systemd/system
# The leak check of a sanitized program needs ptrace, which the unit forbids. It would change the exit status.
mkdir etc/systemd/system/peerkit-node.service.d
printf '[Service]\\nEnvironment=ASAN_OPTIONS=detect_leaks=0\\n' >etc/systemd/system/peerkit-node.service.d/sanitizer.conf
cp "$2" usr/local/bin/peerkit-node
printf 'name = unit\n%s' "$3" >etc/peerkit/node.conf
chroot . useradd --system peerkit
chroot . install --directory --owner peerkit --mode 700 /var/lib/peerkit
chroot . setpriv --reuid peerkit --clear-groups peerkit-node psk /var/lib/peerkit/network.key
shift 3
exec chroot . env -i container=test PATH=/usr/local/bin:/usr/sbin:/usr/bin "$@"
"""

# What programs of checks may do like those of any other user.
CHECKS = {
    "sees-processes": "ps -p 1",
    "copies": "cp --archive /etc/hostname /tmp",
    "gives-way": "nice true",
    "sees-homes": "test -x /home",
    "compiles": '/usr/bin/python3 -c "import mmap; mmap.mmap(-1, 4096, prot=7)"',  # as Java and Node.js do
}


class Unit(unittest.TestCase):
    def machine(self, *command: object, settings: str = "") -> subprocess.Popen:
        folder = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(folder.cleanup)
        flags = ["--mount", "--pid", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child"]
        words = ["unshare", "--mount", "sh", "-ec", ENTER_GROUP, folder.name]
        words += ["unshare", *flags, "sh", "-ec", MACHINE, folder.name, UNIT, PROGRAM, settings, *command]
        machine = subprocess.Popen(list(map(str, words)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=subprocess.STDOUT, text=True)  # fmt: skip
        self.addCleanup(subprocess.run, ["unshare", "--mount", "sh", "-ec", REMOVE_GROUP, folder.name], check=True)
        self.addCleanup(machine.communicate)
        self.addCleanup(machine.kill)
        return machine

    def health(self) -> "dict | None":
        try:
            with urllib.request.urlopen("http://127.0.0.1:8000/health", timeout=10) as answer:
                return json.load(answer)
        except (urllib.error.URLError, OSError):
            return None

    def until_well(self) -> dict:
        """Waits until a node answers, and returns its health."""
        deadline = time.monotonic() + PATIENCE
        while not (found := self.health()):
            self.assertLess(time.monotonic(), deadline, f"no node answers within {PATIENCE} s")
            time.sleep(0.1)
        return found

    def start(self, settings: str = "") -> dict:
        """What a node says that systemd has started."""
        self.machine(SYSTEMD, "--system", "--unit=peerkit-node.service", settings=settings)
        return self.until_well()

    def node(self) -> int:
        here = ["--ns", str(os.getpid()), "--nslist", "net"]  # not the nodes of other tests
        return int(subprocess.run(["pgrep", *here, "--exact", "peerkit-node"], capture_output=True).stdout)

    def systemd(self) -> str:
        """The process id of the systemd that has started the node."""
        return pathlib.Path(f"/proc/{self.node()}/status").read_text().split("PPid:\t")[1].split("\n")[0]

    def inside(self, systemd: str) -> "list[str]":
        return ["nsenter", "--target", systemd, "--mount", "--pid", "--root", "--wd"]

    def scratch(self) -> pathlib.Path:
        folder = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(folder.cleanup)
        return pathlib.Path(folder.name)

    def run_well(self, *words: object) -> str:
        done = subprocess.run(list(map(str, words)), capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout.strip()

    def test_systemd_finds_no_fault_and_little_exposure(self):
        unit = "/etc/systemd/system/peerkit-node.service"
        machine = self.machine("sh", "-c", f"systemd-analyze verify {unit} && "
                                           f"systemd-analyze security --offline=yes --threshold=20 {unit}")  # fmt: skip
        printed, _ = machine.communicate(timeout=PATIENCE)
        self.assertEqual(machine.returncode, 0, printed)
        self.assertTrue(printed.lstrip().startswith("NAME"), printed)  # without a warning before the table

    def test_a_node_runs_with_the_restrictions_and_starts_again_after_a_crash(self):
        first = self.start()
        self.assertEqual((first["name"], first["memory"]["store"]), ("unit", "file"))
        node = self.node()
        status = dict(line.split(":\t", 1) for line in pathlib.Path(f"/proc/{node}/status").read_text().splitlines())
        self.assertEqual((status["Seccomp"], status["NoNewPrivs"], int(status["CapBnd"], 16)), ("2", "1", 0))
        os.kill(node, signal.SIGKILL)
        self.assertEqual(self.until_well()["id"], first["id"])
        self.assertNotEqual(self.node(), node)

    def test_systemctl_waits_until_the_node_listens_and_reports_a_start_that_fails(self):
        self.start()
        systemd = self.systemd()
        systemctl = [*self.inside(systemd), "systemctl"]
        self.run_well(*systemctl, "restart", "peerkit-node")
        self.assertIsNotNone(self.health())
        self.assertNotEqual(self.run_well(*systemctl, "show", "--value", "--property=StatusText", "peerkit-node"), "")
        pathlib.Path(f"/proc/{systemd}/root/etc/peerkit/node.conf").write_text("port = none\n")
        self.assertNotEqual(subprocess.run([*systemctl, "restart", "peerkit-node"], capture_output=True).returncode, 0)

    def test_checks_can_do_what_an_ordinary_user_can(self):
        lines = "".join(f"service = {name}\ncheck-service = {name}=command:{line}\n" for name, line in CHECKS.items())
        self.start(f"check-interval = 1\ncheck-failures = 1\n{lines}")
        deadline = time.monotonic() + PATIENCE
        found: "dict[str, str]" = {}
        while len(found) < len(CHECKS):
            self.assertLess(time.monotonic(), deadline, found)
            time.sleep(0.1)
            with urllib.request.urlopen("http://127.0.0.1:8000/services", timeout=10) as answer:
                services = json.load(answer)["services"]
            found = {one["name"]: one["health"] for one in services if one.get("reason") != "no check has passed yet"}
        self.assertEqual(found, dict.fromkeys(CHECKS, "passing"))

    def test_the_node_replaces_its_key_records_and_finishes_its_programs(self):
        where = self.scratch()
        operator = self.run_well(PROGRAM, "keygen", where / "operator.key")
        program = 'sh -c "sleep 1; touch finished"'
        self.start(f"key-operators = {operator}\nrecord = node.rec\non-event = message={program}\n")
        systemd = self.systemd()
        state = pathlib.Path(f"/proc/{systemd}/root/var/lib/peerkit")
        shutil.copy(state / "network.key", where / "net.key")
        self.run_well(PROGRAM, "rotate-key", "--everyone", "--identity-file", where / "operator.key", "--network-key-file",
                      where / "net.key", "--new-key-file", where / "next.key", "--peers", "127.0.0.1")  # fmt: skip
        self.assertEqual((state / "network.key").read_text(), (where / "next.key").read_text())
        self.run_well(PROGRAM, "event", "begin", "")
        self.run_well(*self.inside(systemd), "systemctl", "stop", "peerkit-node")
        self.assertLessEqual({"finished", "node.rec"}, {one.name for one in state.iterdir()})

    def test_a_node_with_a_revoked_identity_does_not_start_again(self):
        where = self.scratch()
        self.start()
        systemd = self.systemd()
        for name in ("identity.key", "network.key"):
            shutil.copy(f"/proc/{systemd}/root/var/lib/peerkit/{name}", where)
        words = ["--network-key-file", where / "network.key", "--peers"]
        command = [PROGRAM, "--name", "other", "--port", "9001", "--api-port", "8001", *words, "127.0.0.1"]
        other = subprocess.Popen(list(map(str, command)), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(other.wait)
        self.addCleanup(other.kill)
        deadline = time.monotonic() + PATIENCE
        while self.health()["counts"]["alive"] != 2:
            self.assertLess(time.monotonic(), deadline, "the other node does not join")
            time.sleep(0.1)
        self.run_well(PROGRAM, "revoke", "--identity-file", where / "identity.key", *words, "127.0.0.1:9001")
        deadline = time.monotonic() + PATIENCE
        while subprocess.run([*self.inside(systemd), "systemctl", "--quiet", "is-failed", "peerkit-node"]).returncode:
            self.assertLess(time.monotonic(), deadline, "systemd starts the node again and again")
            time.sleep(0.1)


def missing() -> "str | None":
    if not PROGRAM.exists():
        return f"{PROGRAM} was not built"
    if not SYSTEMD.exists() or shutil.which("systemd-analyze") is None:
        return "there is no systemd"
    if subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode != 0:
        return "this needs root and permission to make namespaces"
    return None


if __name__ == "__main__":
    if why := missing():
        skipping.skip(why)
    if INSIDE not in os.environ:
        os.environ[INSIDE] = "1"
        ready = 'ip link set lo up && exec "$0" -B "$@"'
        os.execvp("unshare", ["unshare", "--net", "sh", "-c", ready, sys.executable, *sys.argv])
    skipping.main(verbosity=2)
