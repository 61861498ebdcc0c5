#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Takes the pictures of the status page for the manual.
"""Starts nine nodes on loopback, kills one, and writes page.png and page-phone.png. Takes about three minutes.

Needs chromedriver, and peerkit-node in PEERKIT_EXAMPLES_DIR (default: build/gcc-debug/examples)."""
import argparse
import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1]))
from tests.integration.harness.browser import DRIVER, Browser  # noqa: E402

PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")) / "peerkit-node"
NAMES = ("api1", "api2", "cache1", "cache2", "db1", "db2", "web1", "web2", "web3")
SERVICE_PORTS = {"api": 8080, "cache": 6379, "db": 5432, "web": 443}
FIRST_PORT, FIRST_API_PORT = 9000, 9016
PAGE = f"http://127.0.0.1:{FIRST_API_PORT}/"


def start_node(name: str, key: pathlib.Path, cleanup: contextlib.ExitStack) -> "subprocess.Popen[bytes]":
    number, service = NAMES.index(name), name[:-1]
    check = f"{PAGE}missing" if name == "web2" else "command:true"
    command = [str(PROGRAM), "--name", name, "--network", "shop", "--network-key-file", str(key), "--profile", "local"]
    command += ["--bind", "127.0.0.1", "--port", str(FIRST_PORT + number), "--api-port", str(FIRST_API_PORT + number)]
    command += ["--peers", f"127.0.0.1:{FIRST_PORT}", "--label", f"zone={'abc'[number % 3]}"]
    command += ["--service", f"{service}={SERVICE_PORTS[service]}", "--check-service", f"{service}={check}"]
    command += ["--check-failures", "1", "--map", "flags,sessions=3", "--map-size", "4", "--store", "memory"]
    environment = {"PATH": os.environ["PATH"]}  # without the settings of the user's own node
    node = cleanup.enter_context(subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL))
    cleanup.callback(node.kill)
    return node


def use_cluster(stop: threading.Event) -> None:
    """Fills the maps and publishes orders, so that their tables have something to show."""

    def send(method: str, path: str, size: int) -> None:
        urllib.request.urlopen(urllib.request.Request(PAGE + path, b"x" * size, method=method)).close()

    for key in range(2000):
        send("PUT", f"maps/{'sessions' if key % 10 else 'flags'}/{key}", 2000)
    with urllib.request.urlopen(PAGE + "topics?prefix=orders/") as orders:
        while not stop.wait(0.04):
            send("POST", "topics/orders/eu", 20)
            orders.readline()


def take_picture(browser: Browser, file: pathlib.Path) -> None:
    browser.open(PAGE)
    drawn = "return !!document.querySelector('.line.alive') && document.body.innerText.includes('db2 has been dead')"
    deadline = time.monotonic() + 60
    while not browser.execute(drawn):
        if time.monotonic() > deadline:
            sys.exit(f"{PAGE} does not show the charts and the dead member db2 after 60 s")
        time.sleep(0.1)
    time.sleep(4)  # rates need two readings
    browser.screenshot(file)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", nargs="?", type=pathlib.Path, default=HERE, help="default: docs/images")
    folder = parser.parse_args().folder
    if DRIVER is None:
        sys.exit("there is no chromedriver (Debian: chromium-driver)")
    if not PROGRAM.exists():
        sys.exit(f"{PROGRAM} was not built")
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch, contextlib.ExitStack() as cleanup:
        key = pathlib.Path(scratch) / "network.key"
        subprocess.run([PROGRAM, "psk", key], check=True)
        nodes = {name: start_node(name, key, cleanup) for name in NAMES}
        time.sleep(10)
        stop = threading.Event()
        cleanup.callback(stop.set)
        threading.Thread(target=use_cluster, args=(stop,)).start()
        time.sleep(100)  # the charts need something to show
        nodes["db2"].kill()
        time.sleep(25)
        browser = cleanup.enter_context(contextlib.closing(Browser(height=1460)))
        take_picture(browser, folder / "page.png")
        browser.prefer_dark(True)
        browser.resize(390, 800)
        take_picture(browser, folder / "page-phone.png")


if __name__ == "__main__":
    main()
