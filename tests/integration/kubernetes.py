#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What examples/kubernetes describes fits the schemas of Kubernetes, and nodes that start so find each other and pass the probes.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node, root, and PyYAML (Debian: python3-yaml); exits with 77 if something is missing,
but with 1 where CI=true. With PEERKIT_FULL=1 it installs kubernetes-validate from PyPI into PEERKIT_BUILD_DIR/kubernetes."""
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from harness import skipping

try:
    import yaml
except ImportError:
    yaml = None

ROOT = pathlib.Path(__file__).resolve().parents[2]
MANIFEST = ROOT / "examples/kubernetes/peerkit.yaml"
PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")).resolve() / "peerkit-node"
BUILD = pathlib.Path(os.environ.get("PEERKIT_BUILD_DIR", "build/gcc-debug")).resolve() / "kubernetes"
VALIDATE = BUILD / "bin/kubernetes-validate"
INSIDE = "PEERKIT_TEST_INSIDE"
PATIENCE = 60  # seconds, for the slowest of sanitizers
PODS = ("127.0.0.11", "127.0.0.12", "127.0.0.13")


class Pods(unittest.TestCase):
    """Processes in place of pods, with the user, group, arguments and mounts of the manifest."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(folder.cleanup)
        self.scratch = pathlib.Path(folder.name)
        self.scratch.chmod(0o755)
        service, stateful = yaml.safe_load_all(MANIFEST.read_text())
        self.assertEqual(service["metadata"]["name"], stateful["spec"]["serviceName"])
        self.pod = stateful["spec"]["template"]["spec"]
        self.container = self.pod["containers"][0]
        # DNS answers for the service with the addresses of its pods.
        hosts = self.scratch / "hosts"
        hosts.write_text("".join(f"{address} {service['metadata']['name']}\n" for address in PODS))
        subprocess.run(["mount", "--bind", hosts, "/etc/hosts"], check=True)
        self.addCleanup(subprocess.run, ["umount", "/etc/hosts"], check=True)

    def mount(self, address: str) -> "dict[str, pathlib.Path]":
        """Folders as the kubelet makes them: they belong to root and to the group `fsGroup`. Files that are there already are
        opened to the group, unless the policy forbids it."""
        group = self.pod["securityContext"]["fsGroup"]
        made = {}
        for volume in self.container["volumeMounts"]:
            folder = made[volume["mountPath"]] = self.scratch / address / volume["name"]
            folder.mkdir(parents=True, exist_ok=True)
            if self.pod["securityContext"].get("fsGroupChangePolicy") != "OnRootMismatch":
                for file in folder.iterdir():
                    file.chmod(file.stat().st_mode | 0o660)
            os.chown(folder, 0, group)
            folder.chmod(0o2770)
        secret = made["/keys"] / "network.key"
        secret.write_text("0123456789abcdef" * 4)
        os.chown(secret, 0, group)
        secret.chmod(0o440)
        return made

    def start(self, address: str) -> subprocess.Popen:
        context = self.pod["securityContext"]
        words = self.container["args"]
        for path, folder in self.mount(address).items():
            words = [word.replace(f"={path}", f"={folder}") for word in words]
        user = ["setpriv", f"--reuid={context['runAsUser']}", f"--regid={context['runAsGroup']}", "--clear-groups"]
        clean = {name: value for name, value in os.environ.items() if not name.startswith(("PEERKIT_", "TS_"))}
        with (self.scratch / "log").open("a") as log:
            node = subprocess.Popen([*user, PROGRAM, *words, "--bind", address, "--name", address], env=clean,
                                    cwd=self.scratch, stdout=log, stderr=log)  # fmt: skip
        self.addCleanup(node.wait)
        self.addCleanup(node.kill)
        return node

    def probe(self, address: str, kind: str) -> str:
        """What the kubelet gets from the path and port of a probe."""
        asked = self.container[kind]["httpGet"]
        port = {one["name"]: one["containerPort"] for one in self.container["ports"]}[asked["port"]]
        try:
            with urllib.request.urlopen(f"http://{address}:{port}{asked['path']}", timeout=10) as answer:
                return answer.read().decode()
        except urllib.error.URLError as why:
            return str(why)

    def until_healthy(self, *pods: str) -> None:
        deadline = time.monotonic() + PATIENCE
        while not all(f'"alive":{len(pods)},' in self.probe(address, "livenessProbe") for address in pods):
            self.assertLess(time.monotonic(), deadline, (self.scratch / "log").read_text())
            time.sleep(0.1)

    def test_a_pod_that_is_replaced_leaves_in_time_and_keeps_its_identity_to_itself(self):
        former = self.start(PODS[0])
        self.until_healthy(PODS[0])
        identity = self.scratch / PODS[0] / "state/identity.key"
        before = identity.read_text()
        former.terminate()
        self.assertEqual(former.wait(timeout=self.pod["terminationGracePeriodSeconds"]), 0)
        self.start(PODS[0])
        self.until_healthy(PODS[0])
        self.assertEqual((identity.read_text(), identity.stat().st_mode & 0o077), (before, 0))

    def test_nodes_find_each_other_through_the_service_and_pass_the_probes(self):
        for address in PODS:
            self.start(address)
        self.until_healthy(*PODS)
        for address in PODS:
            self.assertIn('"ready":true', self.probe(address, "readinessProbe"))


if os.environ.get("PEERKIT_FULL") == "1":

    class Schema(unittest.TestCase):
        def test_the_manifest_fits_the_schemas_of_kubernetes(self):
            done = subprocess.run([VALIDATE, "--strict", MANIFEST], capture_output=True, text=True, timeout=PATIENCE)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


def install_validate() -> None:
    pinned = re.search(r"^kubernetes-validate==.*", (ROOT / "tests/requirements.txt").read_text(), re.M)
    subprocess.run([sys.executable, "-m", "venv", BUILD], check=True)
    subprocess.run([BUILD / "bin/pip", "install", "--quiet", "--disable-pip-version-check", pinned[0]], check=True)


def missing() -> "str | None":
    if not PROGRAM.exists():
        return f"{PROGRAM} was not built"
    if yaml is None:
        return "Python has no yaml (Debian: python3-yaml)"
    if subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode != 0:
        return "this needs root and permission to make namespaces"
    return None


if __name__ == "__main__":
    if why := missing():
        skipping.skip(why)
    if INSIDE not in os.environ:
        if os.environ.get("PEERKIT_FULL") == "1" and not VALIDATE.exists():
            install_validate()
        os.environ[INSIDE] = "1"
        ready = 'ip link set lo up && exec "$0" -B "$@"'
        os.execvp("unshare", ["unshare", "--net", "--mount", "sh", "-c", ready, sys.executable, *sys.argv])
    skipping.main(verbosity=2)
