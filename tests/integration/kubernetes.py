#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Nodes that start as examples/kubernetes describes find each other through the API server, and pass the probes.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node, root, openssl and PyYAML; exits with 77 if something is
missing, but with 1 where CI=true. With PEERKIT_FULL=1 the API server is a real one, from conda-forge; otherwise a script."""
import http.client
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from harness import kubernetes_api, skipping
from harness.certificates import make_certificate, serve_https
from harness.fetching import BUILD, from_conda

try:
    import yaml
except ImportError:
    yaml = None

ROOT = pathlib.Path(__file__).resolve().parents[2]
MANIFEST = ROOT / "examples/kubernetes/peerkit.yaml"
PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")).resolve() / "peerkit-node"
SERVERS = BUILD / "kubernetes_servers"
ACCOUNT = pathlib.Path("/var/run/secrets/kubernetes.io/serviceaccount")
FULL = os.environ.get("PEERKIT_FULL") == "1"
INSIDE = "PEERKIT_TEST_INSIDE"
PATIENCE = 60  # seconds, for the slowest of sanitizers
TOKEN = "fedcba9876543210" * 4
PODS = ("192.0.2.11", "192.0.2.12", "192.0.2.13")
MACHINE = f"""ip link set lo up; for pod in {" ".join(PODS)}; do ip address add $pod dev lo; done
mount -t tmpfs -o mode=755 tmpfs /run; exec "$0" -B "$@\""""


class Pods(unittest.TestCase):
    """Processes in place of pods, with the user, group, arguments and mounts of the manifest."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(folder.cleanup)
        self.scratch = pathlib.Path(folder.name)
        self.scratch.chmod(0o755)
        (self.scratch / "log").touch()
        self.objects = {one["kind"]: one for one in yaml.safe_load_all(MANIFEST.read_text())}
        self.pod = self.objects["StatefulSet"]["spec"]["template"]["spec"]
        self.container = self.pod["containers"][0]

    def give_account(self, port: int, certificate: pathlib.Path, token: str) -> None:
        self.variables = {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(port)}
        ACCOUNT.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(certificate, ACCOUNT / "ca.crt")
        (ACCOUNT / "namespace").write_text("lab")
        (ACCOUNT / "token").write_text(token)

    def until(self, condition) -> None:
        deadline = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), deadline, (self.scratch / "log").read_text())
            time.sleep(0.1)

    def mount(self, address: str) -> "dict[str, pathlib.Path]":
        """Folders as the kubelet makes them: they belong to root and to the group `fsGroup`, and on k3s all users may write
        to them. Files that are there already are opened to the group, unless the policy forbids it."""
        group = self.pod["securityContext"]["fsGroup"]
        made = {}
        for volume in self.container["volumeMounts"]:
            folder = made[volume["mountPath"]] = self.scratch / address / volume["name"]
            folder.mkdir(parents=True, exist_ok=True)
            if self.pod["securityContext"].get("fsGroupChangePolicy") != "OnRootMismatch":
                for file in folder.rglob("*"):
                    file.chmod(file.stat().st_mode | 0o660)
            os.chown(folder, 0, group)
            folder.chmod(0o2777 if volume["name"] == "state" else 0o2770)
        for name, text in (("network.key", "0123456789abcdef" * 4), ("api.token", TOKEN)):
            secret = made["/keys"] / name
            secret.write_text(text)
            os.chown(secret, 0, group)
            secret.chmod(0o440)
        return made

    def start(self, address: str) -> subprocess.Popen:
        context = self.pod["securityContext"]
        words = [word.replace("0.0.0.0", address) for word in self.container["args"]]  # these pods share one interface
        variables = self.variables | {one["name"]: one["value"] for one in self.container["env"]}
        for path, folder in self.mount(address).items():
            words = [word.replace(f"={path}", f"={folder}") for word in words]
            variables = {name: str(folder) + value[len(path) :] if value.startswith(path) else value
                         for name, value in variables.items()}  # fmt: skip
        user = ["setpriv", f"--reuid={context['runAsUser']}", f"--regid={context['runAsGroup']}", "--clear-groups"]
        clean = {name: value for name, value in os.environ.items() if not name.startswith(("PEERKIT_", "TS_"))}
        with (self.scratch / "log").open("a") as log:
            node = subprocess.Popen([*user, PROGRAM, *words, "--bind", address, "--name", address], env=clean | variables,
                                    cwd=self.scratch, stdout=log, stderr=log)  # fmt: skip
        self.addCleanup(node.wait)
        self.addCleanup(node.kill)
        return node

    def probe(self, address: str, kind: str, path: str = "", **headers: str) -> str:
        """What the port of a probe responds to its path, or to another one. The kubelet sends no headers."""
        asked = self.container[kind]["httpGet"]
        port = {one["name"]: one["containerPort"] for one in self.container["ports"]}[asked["port"]]
        try:
            request = urllib.request.Request(f"http://{address}:{port}{path or asked['path']}", headers=headers)
            with urllib.request.urlopen(request, timeout=10) as answer:
                return answer.read().decode()
        except urllib.error.URLError as why:
            return str(why)

    def until_healthy(self, *pods: str) -> None:
        token = {"Authorization": f"Bearer {TOKEN}"}
        for address in pods:
            self.until(lambda at=address: f'"alive":{len(pods)},' in self.probe(at, "livenessProbe", "/health", **token))
            self.assertEqual(self.probe(address, "livenessProbe", **token), '{"status":"ok"}\n')

    def until_ready(self, *pods: str) -> None:
        self.until(lambda: all('"ready":true' in self.probe(address, "readinessProbe") for address in pods))

    def check_cold_start(self) -> "list[subprocess.Popen]":
        nodes = [self.start(address) for address in PODS]
        self.until_healthy(*PODS)
        self.until_ready(*PODS)
        return nodes


class Slices(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        endpoints = [{"addresses": [address], "conditions": {"ready": False}} for address in PODS]
        body = json.dumps({"kind": "EndpointSliceList", "items": [{"endpoints": endpoints}]}).encode()
        self.send_response(200 if self.headers["Authorization"] == "Bearer secret" else 401)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class WithScriptedServer(Pods):
    def setUp(self):
        super().setUp()
        files = make_certificate(self.scratch)
        self.give_account(serve_https(self, Slices, files).server_address[1], files[0], "secret")

    def test_nodes_find_each_other_and_pass_the_probes(self):
        self.check_cold_start()

    def test_the_map_survives_a_rollout_a_full_shutdown_and_scaling_in(self):
        def command(*words):
            arguments = [PROGRAM, *words, "--token-file", self.scratch / PODS[0] / "keys/api.token"]
            done = subprocess.run(arguments, capture_output=True, text=True, timeout=PATIENCE)
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stdout

        def stop(*stopped):
            for node in stopped:
                node.terminate()
            self.assertEqual([node.wait(timeout=PATIENCE) for node in stopped], [0] * len(stopped))

        nodes = self.check_cold_start()
        keys = [f"k{number}" for number in range(12)]
        for key in keys:
            command("set", "cache", key, key, "--api", PODS[0])
        for number, address in enumerate(PODS):
            stop(nodes[number])
            nodes[number] = self.start(address)
            self.until_ready(address)
        stop(*nodes)
        nodes = self.check_cold_start()
        command("drain", "--api", PODS[2])
        stop(nodes[2])
        self.assertEqual([command("get", "cache", key, "--api", PODS[1]) for key in keys], keys)

    def test_a_pod_that_is_replaced_leaves_in_time_and_keeps_its_identity_to_itself(self):
        former = self.start(PODS[0])
        self.until_healthy(PODS[0])
        identity = self.scratch / PODS[0] / "state/node/identity.key"
        before = identity.read_text()
        former.terminate()
        self.assertEqual(former.wait(timeout=self.pod["terminationGracePeriodSeconds"]), 0)
        self.start(PODS[0])
        self.until_healthy(PODS[0])
        self.assertEqual((identity.read_text(), identity.stat().st_mode & 0o077), (before, 0))

    def test_other_pods_get_only_the_verdicts_of_the_probes_even_through_a_sidecar(self):
        self.start(PODS[0])
        self.until_healthy(PODS[0])
        self.assertEqual(self.probe(PODS[0], "livenessProbe"), '{"status":"ok"}\n')
        for source in (PODS[1], "127.0.0.6", PODS[0]):  # directly, and as Istio and Linkerd connect
            for method, path in (("PUT", "/labels/zone"), ("GET", "/entries"), ("GET", "/members")):
                sidecar = http.client.HTTPConnection(PODS[0], 8000, timeout=10, source_address=(source, 0))
                self.addCleanup(sidecar.close)
                sidecar.request(method, path)
                self.assertEqual(sidecar.getresponse().status, 401)


class WithRealServer(Pods):
    """The server validates the manifest, and its controllers make the pods and their slices."""

    def setUp(self):
        super().setUp()
        self.api = kubernetes_api.ControlPlane(self, SERVERS / "bin", self.scratch)
        self.api.start_server()
        self.until(self.api.is_ready)
        restricted = {"pod-security.kubernetes.io/enforce": "restricted"}
        self.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "lab", "labels": restricted}})

    def apply(self, *kinds: str) -> None:
        for kind in kinds:
            self.api.create("lab", self.objects[kind])
        account = f"/api/v1/namespaces/lab/serviceaccounts/{self.pod['serviceAccountName']}"
        token = self.api.call("POST", f"{account}/token", {"spec": {}})["status"]["token"]
        self.give_account(kubernetes_api.PORT, self.api.certificate, token)

    def test_nodes_that_are_not_ready_find_each_other_from_a_cold_start(self):
        self.apply(*self.objects)
        self.api.start_controllers()
        pods = "/api/v1/namespaces/lab/pods"
        self.until(lambda: len(self.api.call("GET", pods)["items"]) == len(PODS))
        self.api.call("POST", "/api/v1/nodes", {"metadata": {"name": "machine"}})
        for number, address in enumerate(PODS):
            name = f"peerkit-{number}"
            self.api.call("POST", f"{pods}/{name}/binding", {"metadata": {"name": name}, "target": {"name": "machine"}})
            status = {"phase": "Running", "podIP": address, "podIPs": [{"ip": address}]}
            self.api.call("PATCH", f"{pods}/{name}/status", {"status": status})
        self.check_cold_start()

    def test_a_node_without_the_role_says_what_to_bind(self):
        self.apply("ServiceAccount", "Service")
        self.start(PODS[0])
        self.until(lambda: "cannot list resource" in (self.scratch / "log").read_text())
        self.assertIn("bind a Role", (self.scratch / "log").read_text())


def missing() -> "str | None":
    if not PROGRAM.exists():
        return f"{PROGRAM} was not built"
    if yaml is None:
        return "Python has no yaml"
    if subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode != 0:
        return "this needs root and permission to make namespaces"
    return None


if __name__ == "__main__":
    if why := missing():
        skipping.skip(why)
    if INSIDE not in os.environ:
        if FULL:
            from_conda(SERVERS, "kubernetes-server", "etcd")
            if not SERVERS.exists():
                skipping.skip("there is no micromamba to download the servers of Kubernetes")
        os.environ[INSIDE] = "1"
        os.execvp("unshare", ["unshare", "--net", "--mount", "sh", "-ec", MACHINE, sys.executable, *sys.argv])
    skipping.main(defaultTest="WithRealServer" if FULL else "WithScriptedServer", verbosity=2)
