# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A certificate for a server of a test.
"""Needs the program openssl."""
import http.server
import pathlib
import ssl
import subprocess
import threading
import unittest


def make_certificate(folder: pathlib.Path, names: str = "IP:127.0.0.1") -> tuple[pathlib.Path, pathlib.Path]:
    """Returns the files of a self-signed certificate, and of its key."""
    certificate, key = folder / "server.crt", folder / "server.key"
    new = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=server"]
    files = ["-keyout", str(key), "-out", str(certificate)]
    subprocess.run([*new, *files, "-addext", f"subjectAltName={names}"], check=True, capture_output=True)
    return certificate, key


def serve_https(case: unittest.TestCase, handler: type[http.server.BaseHTTPRequestHandler],
                files: tuple[pathlib.Path, pathlib.Path]) -> http.server.HTTPServer:  # fmt: skip
    """Serves at a free port of 127.0.0.1 until the test ends."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    settings = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    settings.load_cert_chain(*files)
    server.socket = settings.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    case.addCleanup(server.server_close)
    case.addCleanup(server.shutdown)
    return server
