"""Clusters of real processes, in each configuration that the manual describes."""
from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
WW = ["dotnet", str(Path(os.environ.get("WETWARE_BIN", ROOT / "Cli/bin/Release/net11.0")) / "ww.dll")]
APP = str(ROOT / "tests/Alerts/App/bin/Release/net11.0/app.dll")
COLLECTOR = "127.0.0.1:9091"
PUSHING = {
    "OTEL_EXPORTER_OTLP_ENDPOINT": f"http://{COLLECTOR}",
    "OTEL_EXPORTER_OTLP_PROTOCOL": "http/protobuf",
    "OTEL_METRIC_EXPORT_INTERVAL": "2000",
    "OTEL_TRACES_EXPORTER": "none",
}
# A wait that takes longer has found a hang.
PATIENCE_SECONDS = 150
# A disk in memory takes only what is written.
DISK_BYTES = 20 << 30

_http = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@dataclass(frozen=True)
class Configuration:
    is_embedded: bool
    has_authority: bool
    pushes: bool


CONFIGURATIONS = {
    "ww-secret": Configuration(is_embedded=False, has_authority=False, pushes=False),
    "ww-authority": Configuration(is_embedded=False, has_authority=True, pushes=False),
    "ww-otlp": Configuration(is_embedded=False, has_authority=True, pushes=True),
    "embedded-scraped": Configuration(is_embedded=True, has_authority=True, pushes=False),
    "embedded-otlp": Configuration(is_embedded=True, has_authority=True, pushes=True),
}


class Failure(Exception):
    """A scenario has failed."""


def request(method: str, url: str, body: bytes | None = None, token: str | None = None, is_json: bool = False) -> bytes:
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    headers |= {"Content-Type": "application/json"} if is_json else {}
    try:
        with _http.open(urllib.request.Request(url, body, headers, method=method), timeout=30) as response:
            return response.read()
    except urllib.error.HTTPError as refusal:
        raise Failure(f"{method} {url}: {refusal.code} {refusal.read()[:300]!r}") from None
    except OSError as failure:
        raise Failure(f"{method} {url}: {failure}") from None


def until(what: str, check: Callable[[], object]) -> None:
    """Waits for a state: until the check no longer raises a Failure."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            check()
            return
        except Failure as failure:
            if time.monotonic() > deadline:
                raise Failure(f"waited for {what}: {failure}") from None
        time.sleep(0.5)


def isolate() -> None:
    """Runs this program again in namespaces of its own, with only loopback and a new TMPDIR. Only that run returns."""
    if os.getpid() != 1:
        # All processes of a PID namespace end with its first one.
        unshare = ["setpriv", "--pdeathsig=KILL", "unshare", "--map-root-user", "--mount", "--net", "--pid", "--mount-proc", "--kill-child"]
        with tempfile.TemporaryDirectory() as folder:
            sys.exit(subprocess.run([*unshare, *sys.argv], env={**os.environ, "TMPDIR": folder}).returncode)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def require(holds: object, otherwise: str) -> None:
    if not holds:
        raise Failure(otherwise)


class Site:
    """The nodes of one run, with their authority and the list of targets that Prometheus reads."""

    def __init__(self, configuration: Configuration, folder: Path) -> None:
        self.configuration = configuration
        self.folder = folder
        self.nodes: list[Node] = []
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("WW_", "OTEL_"))}
        self.environment |= {"XDG_CONFIG_HOME": str(folder), "XDG_CACHE_HOME": str(folder), "no_proxy": "*"}
        self.authority: str | None = None
        self.list_targets()
        if configuration.has_authority:
            self.authority = self.ww("auth", "init")
            self.ww("auth", "issue", "operator.pem", "--role", "admin")
            self.token = self.ww("auth", "token", "--identity", "operator.pem")
        else:
            self.token = self.ww("auth", "token")

    def ww(self, *arguments: str) -> str:
        ran = subprocess.run([*WW, *arguments], cwd=self.folder, env=self.environment, capture_output=True, text=True)
        require(ran.returncode == 0, f"ww {' '.join(arguments)}: exit code {ran.returncode}: {ran.stderr}")
        return ran.stdout.strip()

    def found(self, count: int) -> Cluster:
        cluster = Cluster(self)
        cluster.grow(1)
        cluster.grow(count - 1)
        return cluster

    def list_targets(self) -> None:
        targets = [{"targets": [node.http], "labels": {"job": node.cluster.job}} for node in self.nodes if node in node.cluster.nodes]
        (self.folder / "targets.new").write_text(json.dumps(targets))
        (self.folder / "targets.new").replace(self.folder / "targets.json")

    def end_nodes(self) -> str:
        """Returns the ends of their logs."""
        members = [node for node in self.nodes if node in node.cluster.nodes]
        for node in members:
            node.discard()
        return "\n".join(f"{node.log.name}: {line[:300]}" for node in members for line in node.log.read_text().splitlines()[-6:])


class Cluster:
    def __init__(self, site: Site) -> None:
        self.site = site
        # Applications have names of their own.
        self.job = f"{'shop' if site.configuration.is_embedded else 'wetware'}-{len(site.nodes)}"
        self.nodes: list[Node] = []

    def grow(self, count: int, certificate_days: int = 365) -> None:
        for _ in range(count):
            node = Node(self, len(self.site.nodes), certificate_days)
            self.site.nodes.append(node)
            self.nodes.append(node)
            node.start()
        self.site.list_targets()
        for node in self.nodes:
            node.await_ready()

    def ww(self, *arguments: str) -> str:
        identity = ["--identity", "operator.pem"] if self.site.authority else []
        return self.site.ww(*arguments, "--join", self.nodes[0].address, "--timeout", "60", *identity)

    def call(self, method: str, path: str, body: bytes | None = None) -> Any:
        return self.nodes[0].call(method, path, body)


class Node:
    def __init__(self, cluster: Cluster, number: int, certificate_days: int) -> None:
        self.cluster = cluster
        self.site = cluster.site
        self.address = f"/ip4/127.0.0.1/tcp/{7000 + number}"
        self.http = f"127.0.0.1:{8000 + number}"
        self.disk = self.site.folder / f"disk-{number}"
        self.data = self.disk / "data"
        self.log = self.site.folder / f"node-{number}.log"
        self.process: subprocess.Popen[bytes] | None = None
        self.disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "tmpfs", self.disk], check=True)
        if self.site.authority:
            self.site.ww("auth", "issue", str(self.data / "identity.pem"), "--role", "node", "--days", str(certificate_days))

    def start(self, **more: str) -> None:
        configuration = self.site.configuration
        first = self.cluster.nodes[0]
        # Elections must not depend on the load of the machine.
        options = {"data-folder": str(self.data), "listen": self.address, "found-after": "0s", "raft-tick": "200ms", "scrub-interval": "2s"}
        options |= {} if first is self else {"join": first.address}
        options |= {"authority": self.site.authority} if self.site.authority else {}
        options |= more
        environment = self.site.environment | {"DOTNET_STARTUP_HOOKS": APP, "OTEL_SERVICE_NAME": self.cluster.job}
        if configuration.pushes:
            environment |= PUSHING
        if configuration.is_embedded:
            lists = ("listen", "join", "advertise")
            command = ["dotnet", APP, f"--urls=http://{self.http}", "--Logging:LogLevel:Default=Warning"]
            command += [f"--Wetware:{name}{':0' if name in lists else ''}={value}" for name, value in options.items()]
        else:
            command = [*WW, "start", "--http", f"http://{self.http}"]
            command += [f"--{name}={value}" for name, value in options.items()]
        with self.log.open("a") as log:
            self.process = subprocess.Popen(command, cwd=self.disk, env=environment, stdout=log, stderr=log)

    def await_ready(self) -> None:
        until(f"{self.http} to be ready", lambda: request("GET", f"http://{self.http}/readyz"))

    def call(self, method: str, path: str, body: bytes | None = None) -> Any:
        return json.loads(request(method, f"http://{self.http}{path}", body, self.site.token) or "null")

    def name(self) -> str:
        return self.call("GET", "/api/node")["name"]

    def send(self, number: signal.Signals) -> None:
        assert self.process is not None
        self.process.send_signal(number)

    def kill(self) -> None:
        assert self.process is not None
        self.process.kill()
        self.process.wait()

    def restart(self, **more: str) -> None:
        self.kill()
        self.start(**more)

    def leave_free(self, free_bytes: int) -> None:
        """Resizes its disk."""
        disk = os.statvfs(self.disk)
        size = (disk.f_blocks - disk.f_bfree) * disk.f_frsize + free_bytes
        subprocess.run(["mount", "--options-source", "disable", "-o", f"remount,size={size}", "tmpfs", self.disk], check=True)

    def discard(self) -> None:
        self.kill()
        self.cluster.nodes.remove(self)
        self.site.list_targets()
