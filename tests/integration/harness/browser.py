# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A headless Chromium, driven over the W3C WebDriver protocol by its chromedriver.
"""For tests of web pages. Debian: chromium-driver. Host names that end with .test lead to this machine."""
import base64
import json
import pathlib
import re
import shutil
import subprocess
import urllib.request
from typing import Any

DRIVER = shutil.which("chromedriver")


class Browser:
    """One window. `execute` runs JavaScript there, with `return` for its result."""

    def __init__(self, width: int = 1440, height: int = 1160) -> None:
        assert DRIVER is not None
        self.driver = subprocess.Popen([DRIVER, "--port=0"], stdout=subprocess.PIPE, text=True)
        assert self.driver.stdout is not None
        self.port = 0
        for line in self.driver.stdout:
            if started := re.search(r"started successfully on port (\d+)", line):
                self.port = int(started[1])
                break
        options = {
            "args": [
                "--headless=new", "--no-sandbox", "--hide-scrollbars", f"--window-size={width},{height}",
                "--host-resolver-rules=MAP *.test 127.0.0.1",
                # These save processor time: no emulated GPU, and no new process for each page.
                "--disable-gpu", "--disable-site-isolation-trials", "--disable-features=BackForwardCache,RenderDocument",
            ]
        }  # fmt: skip
        self.session = ""
        self.session = self._call("", {"capabilities": {"alwaysMatch": {"goog:chromeOptions": options}}})["sessionId"]
        self.resize(width, height)

    def _call(self, path: str, body: dict[str, Any] | None, method: str = "POST") -> Any:
        session = f"/{self.session}" if self.session else ""
        url = f"http://127.0.0.1:{self.port}/session{session}{path}"
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(url, data, {"Content-Type": "application/json"}, method=method)
        with urllib.request.urlopen(request, timeout=120) as answer:
            return json.load(answer)["value"]

    def _devtools(self, command: str, **parameters: Any) -> None:
        self._call("/goog/cdp/execute", {"cmd": command, "params": parameters})

    def resize(self, width: int, height: int) -> None:
        """The size of the page without the window around it. Narrow ones are phones."""
        self._devtools(
            "Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600
        )

    def prefer_dark(self, dark: bool) -> None:
        feature = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
        self._devtools("Emulation.setEmulatedMedia", features=[feature])

    def open(self, url: str) -> None:
        self._call("/url", {"url": url})

    def back(self) -> None:
        self._call("/back", {})

    def current_tab(self) -> str:
        return str(self._call("/window", None, "GET"))

    def new_tab(self) -> str:
        """Opens an empty tab and switches to it."""
        tab = str(self._call("/window/new", {"type": "tab"})["handle"])
        self.switch_to(tab)
        return tab

    def switch_to(self, tab: str) -> None:
        self._call("/window", {"handle": tab})

    def close_tab(self, tab: str) -> None:
        """Switch to another tab afterwards."""
        self.switch_to(tab)
        self._call("/window", None, "DELETE")

    def execute(self, script: str, *arguments: Any) -> Any:
        """The script finds its `arguments` under that name. If it returns a promise, this waits for the result."""
        return self._call("/execute/sync", {"script": script, "args": arguments})

    def script_errors(self) -> list[str]:
        """The uncaught exceptions and the violations of the Content-Security-Policy since the last call."""
        lines = self._call("/se/log", {"type": "browser"})
        return [line["message"] for line in lines if line["level"] == "SEVERE" and line["source"] != "network"]

    def press(self, key: str) -> None:
        """A key where the focus is. Special keys have the codes of the WebDriver standard."""
        actions = [{"type": kind, "value": key} for kind in ("keyDown", "keyUp")]
        self._call("/actions", {"actions": [{"type": "key", "id": "keyboard", "actions": actions}]})

    def screenshot(self, to: pathlib.Path) -> None:
        to.write_bytes(base64.b64decode(self._call("/screenshot", None, "GET")))

    def close(self) -> None:
        try:
            self._call("", None, "DELETE")
        finally:
            self.driver.kill()
            self.driver.wait()
            assert self.driver.stdout is not None
            self.driver.stdout.close()
