"""Debian's Chromium, driven over WebDriver. Elements are named by XPath, and each call waits for its element."""
import base64
import json
import os
import subprocess
from pathlib import Path
from typing import Any

from nodes import request, until

PORT = 9515
FLAGS = "headless disable-gpu disable-quic no-first-run disable-background-networking disable-component-update disable-sync no-proxy-server"


class Browser:
    def __init__(self, folder: Path, screenshots: Path | None) -> None:
        self._screenshots = screenshots
        self._url = f"http://127.0.0.1:{PORT}"
        subprocess.Popen(["chromedriver", f"--port={PORT}", "--silent"], stdout=subprocess.DEVNULL)
        until("ChromeDriver", lambda: self._call("GET", "/status"))
        flags = [*FLAGS.split(), f"user-data-dir={folder / 'chromium'}", "window-size=1500,1500", *(["no-sandbox"] if os.geteuid() == 0 else [])]
        wanted = {"goog:chromeOptions": {"args": [f"--{flag}" for flag in flags]}}
        self._url += "/session/" + self._call("POST", "/session", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]

    def open(self, url: str) -> None:
        self._call("POST", "/url", {"url": url})

    def see(self, path: str) -> None:
        until(path, lambda: self._find(path))

    def click(self, path: str) -> None:
        until(path, lambda: self._call("POST", f"/element/{self._find(path)}/click", {}))

    def capture(self, name: str) -> None:
        if self._screenshots:
            self._screenshots.mkdir(parents=True, exist_ok=True)
            (self._screenshots / f"{name}.png").write_bytes(base64.b64decode(self._call("GET", "/screenshot")))

    def _find(self, path: str) -> str:
        [reference] = self._call("POST", "/element", {"using": "xpath", "value": path}).values()
        return str(reference)

    def _call(self, method: str, path: str, body: object = None) -> Any:
        return json.loads(request(method, self._url + path, None if body is None else json.dumps(body).encode()))["value"]
