# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The control plane of Kubernetes on loopback: etcd, the API server, and the controllers of StatefulSets and EndpointSlices.
"""No kubelet runs, so a test writes the status of pods itself. The ports are fixed: use a network namespace."""
import http.client
import json
import pathlib
import secrets
import ssl
import subprocess
import unittest
from typing import Any

from harness.certificates import make_certificate

PORT = 6443
ETCD = "http://127.0.0.1:2379"


class ControlPlane:
    def __init__(self, case: unittest.TestCase, programs: pathlib.Path, folder: pathlib.Path) -> None:
        self.case, self.programs, self.folder = case, programs, folder
        self.certificate, self.key = make_certificate(folder)
        self.token = secrets.token_hex(16)

    def start_server(self) -> None:
        (self.folder / "tokens.csv").write_text(f"{self.token},admin,admin,system:masters\n")
        self.start("etcd", "--data-dir=etcd", f"--listen-client-urls={ETCD}", f"--advertise-client-urls={ETCD}")
        self.start(
            "kube-apiserver", f"--etcd-servers={ETCD}", "--bind-address=127.0.0.1", f"--secure-port={PORT}",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", f"--tls-cert-file={self.certificate}",
            f"--tls-private-key-file={self.key}", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
            "--service-account-issuer=https://kubernetes.default.svc", f"--service-account-key-file={self.key}",
            f"--service-account-signing-key-file={self.key}", "--service-cluster-ip-range=10.96.0.0/24",
        )  # fmt: skip

    def start_controllers(self) -> None:
        cluster = {"server": f"https://127.0.0.1:{PORT}", "certificate-authority": str(self.certificate)}
        settings = {
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "admin", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}],
            "current-context": "test",
        }
        (self.folder / "admin.json").write_text(json.dumps(settings))
        self.start("kube-controller-manager", "--kubeconfig=admin.json", "--secure-port=0", "--leader-elect=false",
                   "--controllers=endpointslice-controller,statefulset-controller")  # fmt: skip

    def start(self, program: str, *flags: str) -> None:
        with (self.folder / f"{program}.log").open("w") as log:
            process = subprocess.Popen([self.programs / program, *flags], cwd=self.folder, stdout=log, stderr=log)
        self.case.addCleanup(process.wait)
        self.case.addCleanup(process.kill)

    def call(self, method: str, target: str, body: object = None) -> Any:
        """Returns the JSON of the answer. Raises OSError if there is none, or if the server refuses the request."""
        trust = ssl.create_default_context(cafile=self.certificate)
        connection = http.client.HTTPSConnection("127.0.0.1", PORT, context=trust, timeout=30)
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        try:
            headers = {"Authorization": f"Bearer {self.token}", "Content-Type": kind}
            connection.request(method, target, None if body is None else json.dumps(body), headers)
            answer = connection.getresponse()
            text = answer.read()
        finally:
            connection.close()
        if answer.status >= 300:
            raise OSError(f"{method} {target}: {answer.status} {text!r}")
        return json.loads(text) if text.startswith(b"{") else text

    def is_ready(self) -> bool:
        try:
            return bool(self.call("GET", "/readyz"))
        except OSError:
            return False

    def create(self, namespace: str, item: dict[str, Any]) -> None:
        """Does what `kubectl create` does. The server refuses fields that it does not know."""
        group = "/api/v1" if item["apiVersion"] == "v1" else f"/apis/{item['apiVersion']}"
        self.call("POST", f"{group}/namespaces/{namespace}/{item['kind'].lower()}s?fieldValidation=Strict", item)
