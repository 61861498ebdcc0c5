#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Networks of `peerkit-node compose` run in real containers.
"""Needs root, podman with netavark, and PEERKIT_EXAMPLES_DIR with peerkit-node; exits with 77 if something is missing, but with
1 where CI=true. podman-compose is installed from PyPI into PEERKIT_BUILD_DIR/containers. Images, containers and networks are in
namespaces of this test: it does not see those of the machine, and nothing of it stays."""
import json
import os
import pathlib
import re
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

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")).resolve() / "peerkit-node"
BUILD = pathlib.Path(os.environ.get("PEERKIT_BUILD_DIR", "build/gcc-debug")).resolve() / "containers"
INSIDE = "PEERKIT_TEST_INSIDE"
PATIENCE = 120  # seconds
ENGINE = """
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
[engine]
runtime = "runc"  # crun refuses machines that mount both versions of cgroups
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
"""
# Names that are no container's go to a name server that does not exist, at an address of this namespace.
NAMESPACE = """
mount -t proc proc /proc
for folder in /run /dev/shm; do mount -t tmpfs tmpfs $folder; done
rm -rf "$0/storage" "$0/networks"
mkdir -p /var/lib/containers "$0/storage" "$0/networks" /etc/containers/networks
mount --bind "$0/storage" /var/lib/containers
mount --bind "$0/networks" /etc/containers/networks
echo 'nameserver 192.0.2.53' >"$0/resolv.conf"
mount --bind "$0/resolv.conf" /etc/resolv.conf
ip link set lo up
ip address add 192.0.2.53/32 dev lo
exec "$@"
"""


def run(*command: object, **options: object) -> subprocess.CompletedProcess:
    """The finished command; fails the test if it does."""
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, timeout=PATIENCE, **options)
    if done.returncode != 0:
        raise AssertionError(f"{command} ended with {done.returncode}\n{done.stdout}{done.stderr}")
    return done


def make_image(name: str, *command: object) -> None:
    """An image that runs this command, and holds the program, the libraries it needs, and nothing else."""
    program = pathlib.Path(str(command[0]))
    with tempfile.TemporaryDirectory(dir=BUILD) as folder:
        root = pathlib.Path(folder) / "root"
        needed = re.findall(r"(/\S+) \(0x", run("ldd", program).stdout)
        needed.append("/etc/ld.so.cache")  # a newer compiler's libraries are outside the loader's default folders
        for source, target in [(program, f"/bin/{program.name}"), *((library, library) for library in needed)]:
            copy = pathlib.Path(f"{root}{target}")
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, copy)
        archive = shutil.make_archive(str(root), "tar", root)
        entrypoint = json.dumps([program.name, *command[1:]])
        run("podman", "import", "--change", "ENV PATH=/bin", "--change", f"ENTRYPOINT {entrypoint}", archive, name)


def left() -> "dict[str, str]":
    """Containers, volumes and networks, without those that podman has always."""
    return {
        "containers": run("podman", "ps", "--all", "--quiet").stdout,
        "volumes": run("podman", "volume", "ls", "--quiet").stdout,
        "networks": run("podman", "network", "ls", "--quiet").stdout.replace("podman\n", ""),
        "folders": "".join(map(str, pathlib.Path(os.environ["TMPDIR"]).glob("peerkit-test.*"))),
    }


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="pk-", dir=os.environ["TMPDIR"])
        self.addCleanup(folder.cleanup)
        self.scratch = pathlib.Path(folder.name)

    def write(self, name: str, text: str) -> pathlib.Path:
        path = self.scratch / name
        path.write_text(text)
        path.chmod(0o755)
        return path

    def until(self, condition, what: str) -> None:
        deadline = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), deadline, f"not so in {PATIENCE} s: {what}")
            time.sleep(0.5)


class TestScript(Case):
    """examples/compose/test.sh"""

    def start(self, network: dict, *words: object, **variables: str) -> subprocess.Popen:
        file = self.write("network.json", json.dumps({"name": "lab", "nodes": [{}, {}, {}], **network}))
        command = [ROOT / "examples/compose/test.sh", "--config", file, *words]
        return subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                env={**os.environ, **variables}, start_new_session=True)  # fmt: skip

    def ended(self, process: subprocess.Popen) -> "tuple[int, str]":
        printed, _ = process.communicate(timeout=3 * PATIENCE)
        self.assertEqual(left(), NOTHING, printed)
        return process.returncode, printed

    def test_a_container_that_is_killed_is_declared_dead_and_alive_again_when_it_is_back(self):
        script = self.write("kill_and_start.sh", """#!/bin/bash
            set -eu
            becomes() {
                for _ in {1..60}; do
                    "$PEERKIT_NODE" members --api "${APIS%% *}" --departed >members
                    ! grep -q "^lab02 .* $1 " members || return 0
                    sleep 1
                done
                cat members
                exit 1
            }
            cd "$(mktemp -d)"
            $PEERKIT_COMPOSE kill lab02
            becomes dead
            $PEERKIT_COMPOSE start lab02
            becomes alive
            echo "$NODES: $APIS"
        """)  # fmt: skip
        for discovery in ({"discovery": "static"}, {"discovery": "dns_pattern", "domain": "example.test"}):
            with self.subTest(discovery):
                code, printed = self.ended(self.start(discovery, "--test-script", script))
                self.assertEqual(code, 0, printed)
                self.assertIn("lab01 lab02 lab03: 127.0.0.1:8001 127.0.0.1:8002 127.0.0.1:8003", printed)

    def test_a_script_that_fails_or_is_interrupted_leaves_no_container(self):
        script = self.write("fail.sh", "#!/bin/sh\nexit 7\n")
        code, printed = self.ended(self.start({"discovery": "static"}, "--test-script", script))
        self.assertEqual(code, 7, printed)
        script = self.write("wait.sh", "#!/bin/sh\necho it waits\nexec sleep 1000\n")
        process = self.start({"discovery": "static"}, "--test-script", script)
        while "it waits" not in process.stdout.readline():
            self.assertIsNone(process.poll())
        os.killpg(process.pid, signal.SIGINT)  # as Ctrl-C does
        self.assertEqual(self.ended(process)[0], 130)

    def test_the_log_of_a_node_that_does_not_join_is_printed(self):
        other_key = self.write("other_key.sh", f"""#!/bin/sh
            set -e
            {PROGRAM} "$@"
            {PROGRAM} psk new.key
            cat new.key >lab02/network.key
        """)  # fmt: skip
        code, printed = self.ended(self.start({"discovery": "static"}, "--wait", 10, PEERKIT_NODE=str(other_key)))
        self.assertEqual(code, 1, printed)
        self.assertIn("lab02: ", printed)
        self.assertRegex(printed, r"(?s)==== log of lab02\n.*another network key")


class ReadyNetwork(Case):
    """The network of examples/compose"""

    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "examples", self.scratch / "examples", ignore=shutil.ignore_patterns("*.cpp", "*.hpp"))
        self.folder = self.scratch / "examples/compose"
        run(self.folder / "setup.sh", env={**os.environ, "PEERKIT_NODE": ""})  # with the program of the image
        self.addCleanup(self.compose, "--profile", "monitoring", "down", "--volumes")

    def compose(self, *words: str) -> str:
        return run(os.environ["PEERKIT_COMPOSE"], *words, cwd=self.folder).stdout

    def healthy(self) -> bool:
        return subprocess.run([self.folder / "health.sh"], stdout=subprocess.DEVNULL, timeout=PATIENCE).returncode == 0

    def test_it_has_fixed_addresses_and_its_health_script_notices_a_node_that_stops(self):
        self.compose("up", "--detach")
        self.until(self.healthy, "health.sh ends with 0")
        with urllib.request.urlopen("http://127.0.0.1:8001/members", timeout=10) as answer:
            members = {one["name"]: one["endpoint"] for one in json.load(answer)["members"]}
        self.assertEqual(members, {f"lab0{i}": f"172.28.90.10{i}:9000" for i in (1, 2, 3)})
        self.compose("stop", "lab03")
        self.assertFalse(self.healthy())

    def test_a_node_that_crashes_starts_again(self):
        self.compose("up", "--detach")
        self.until(self.healthy, "health.sh ends with 0")
        container = "lab-production_lab02_1"
        run("podman", "healthcheck", "run", container)

        def process() -> int:
            return int(run("podman", "inspect", "--format", "{{.State.Pid}}", container).stdout)

        former = process()
        os.kill(former, signal.SIGKILL)
        self.until(lambda: process() not in (0, former), "the container runs again")
        self.until(self.healthy, "health.sh ends with 0 again")

    def test_the_profile_monitoring_watches_every_node(self):
        if shutil.which("prometheus") is None:
            self.skipTest("there is no prometheus")
        make_image("docker.io/prom/prometheus:v2.53.0", shutil.which("prometheus"),
                   "--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus")  # fmt: skip
        prometheus = self.folder / "prometheus.yml"
        prometheus.write_text(prometheus.read_text().replace("scrape_interval: 15s", "scrape_interval: 1s"))
        self.compose("--profile", "monitoring", "up", "--detach", "lab01", "lab02", "lab03", "prometheus")

        def watched() -> "set[str]":
            try:
                with urllib.request.urlopen("http://127.0.0.1:9090/api/v1/query?query=up", timeout=10) as answer:
                    found = json.load(answer)["data"]["result"]
            except (urllib.error.URLError, ConnectionError):
                return set()
            return {one["metric"]["node"] for one in found if one["value"][1] == "1"}

        self.until(lambda: watched() == {"lab01", "lab02", "lab03"}, "Prometheus reaches all nodes")
        for port in (9091, 9092, 9093):
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=10) as answer:
                self.assertIn(b"peerkit_node_info", answer.read())


class SeveralMachines(Case):
    """Each address stands for a machine. Containers reach each other through the published ports only."""

    def test_the_nodes_find_each_other_and_every_address_for_prometheus_answers(self):
        addresses = ["192.0.2.1", "192.0.2.2"]
        nodes = [{"address": one, "gossip_port": 9100 + i} for i, one in enumerate(addresses)]
        file = self.write("network.json", json.dumps({"name": "lab", "discovery": "static", "publish_api": True, "nodes": nodes}))
        run(PROGRAM, "compose", file, "--mode", "test", "--out", self.scratch / "lab")
        for number, address in enumerate(addresses, 1):
            run("ip", "address", "add", f"{address}/32", "dev", "lo")
            self.addCleanup(run, "ip", "address", "delete", f"{address}/32", "dev", "lo")
            compose = [os.environ["PEERKIT_COMPOSE"], "--project-name", f"machine{number}"]
            self.addCleanup(run, *compose, "down", cwd=self.scratch / "lab")
            run(*compose, "up", "--detach", f"lab0{number}", cwd=self.scratch / "lab")

        def targets(api_port: int) -> "list[str]":
            try:
                with urllib.request.urlopen(f"http://127.0.0.1:{api_port}/sd", timeout=10) as answer:
                    return sorted(target for one in json.load(answer) for target in one["targets"])
            except (urllib.error.URLError, ConnectionError):
                return []

        expected = ["192.0.2.1:8001", "192.0.2.2:8002"]
        try:
            self.until(lambda: targets(8001) == targets(8002) == expected, f"both nodes name {expected}")
        except AssertionError as failed:
            raise AssertionError(f"the nodes name {targets(8001)} and {targets(8002)}") from failed
        for target in expected:
            with urllib.request.urlopen(f"http://{target}/metrics", timeout=10) as answer:
                self.assertIn(b"peerkit_node_info", answer.read())


def missing() -> "str | None":
    if not PROGRAM.exists():
        return f"{PROGRAM} was not built"
    if os.geteuid() != 0 or subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode != 0:
        return "containers need root and permission to make namespaces"
    for program in ("podman", "iptables", "curl"):
        if shutil.which(program) is None:
            return f"there is no {program}"
    return None


def enter_namespaces() -> None:
    """Runs this file again in namespaces, with podman-compose."""
    (BUILD / "tmp").mkdir(parents=True, exist_ok=True)
    if not (BUILD / "bin/podman-compose").exists():
        pinned = re.search(r"^podman-compose==.*", (ROOT / "tests/requirements.txt").read_text(), re.M)
        subprocess.run([sys.executable, "-m", "venv", BUILD], check=True)
        subprocess.run([BUILD / "bin/pip", "install", "--quiet", "--disable-pip-version-check", pinned[0]], check=True)
    (BUILD / "containers.conf").write_text(ENGINE)
    os.environ.update({
        INSIDE: "1",
        "CONTAINERS_CONF": str(BUILD / "containers.conf"),
        "PEERKIT_COMPOSE": str(BUILD / "bin/podman-compose"),
        "PEERKIT_NODE": str(PROGRAM),
        "TMPDIR": str(BUILD / "tmp"),
    })  # fmt: skip
    for name in ("TS_AUTHKEY", "COMPOSE_FILE", "COMPOSE_PROJECT_NAME"):
        os.environ.pop(name, None)
    flags = ["--net", "--mount", "--pid", "--fork", "--kill-child"]
    command = ["unshare", *flags, "sh", "-ec", NAMESPACE, BUILD, sys.executable, "-B", *sys.argv]
    os.execvp(command[0], list(map(str, command)))


if __name__ == "__main__":
    if why := missing():
        skipping.skip(why)
    if INSIDE not in os.environ:
        enter_namespaces()
    make_image("localhost/peerkit-node", PROGRAM)
    NOTHING = left()
    skipping.main(verbosity=2)
