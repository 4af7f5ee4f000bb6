"""Two hosts, as network namespaces with a link between them, and their users."""
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
OUTPUT = "bin/Release/net11.0"
WW = Path(os.environ.get("WETWARE_BIN", ROOT / "Cli" / OUTPUT))
SERVER, OTHER = "192.0.2.1", "192.0.2.2"
# The programs are mounted here, because other users may have no access to the repository.
BUILDS = "/mnt/builds"
# A wait that takes longer has found a hang.
PATIENCE_SECONDS = 150


class Failure(Exception):
    """A way of running has failed the test."""


def require(holds: object, otherwise: str) -> None:
    if not holds:
        raise Failure(otherwise)


def until(what: Callable[[], str], holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not holds():
        require(time.monotonic() < deadline, f"waited for {what()}")
        time.sleep(0.3)


def run_checks(checks: dict[str, Callable[[], None]]) -> None:
    failed = 0
    for name, check in checks.items():
        try:
            check()
            print(f"ok {name}", flush=True)
        except Failure as failure:
            failed += 1
            print(f"FAILED {name}: {failure}", flush=True)
    print(f"{len(checks) - failed} passed, {failed} failed")
    sys.exit(failed > 0)


def isolate(builds: dict[str, Path]) -> None:
    """Runs this program again in namespaces of its own. Only that run returns. Its network is the server's."""
    if os.getpid() != 1:
        # All processes of a PID namespace end with its first one.
        unshare = ["setpriv", "--pdeathsig=KILL", "unshare", "--mount", "--net", "--pid", "--mount-proc", "--kill-child"]
        sys.exit(subprocess.run([*unshare, *sys.argv]).returncode)
    script = f"""
        mount -t tmpfs tmpfs /mnt; mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns
        ip netns add other; ip link add near type veth peer name far netns other
        ip link set lo up; ip link set near up; ip address add {SERVER}/24 dev near
        ip -n other link set lo up; ip -n other link set far up; ip -n other address add {OTHER}/24 dev far
    """
    subprocess.run(["sh", "-ec", script], check=True)
    for name, folder in builds.items():
        subprocess.run(["mount", "--mkdir", "--bind", folder, f"{BUILDS}/{name}"], check=True)


class User:
    """A user with an empty home, on the server or on the other host."""

    def __init__(self, name: str, number: int, is_remote: bool = False) -> None:
        self.name = name
        self.is_remote = is_remote
        self.home = Path("/mnt", name)
        self.home.mkdir(mode=0o700, parents=True)
        os.chown(self.home, number, number)
        network = ["nsenter", "--net=/run/netns/other"] if is_remote else []
        self._become = [*network, "setpriv", f"--reuid={number}", f"--regid={number}", "--clear-groups"]
        self._variables = {name: value for name, value in os.environ.items() if name.startswith("DOTNET_")}
        self._variables |= {"HOME": str(self.home), "PATH": f"{BUILDS}/ww:/usr/sbin:/usr/bin:/sbin:/bin"}

    def run(self, *command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        """Returns both kinds of output as stdout."""
        return subprocess.run(
            [*self._become, *command], cwd=self.home, env=self._variables | variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )

    def require(self, *command: str, **variables: str) -> str:
        ended = subprocess.run([*self._become, *command], cwd=self.home, env=self._variables | variables, capture_output=True, text=True)
        require(ended.returncode == 0, f"{self.name}: {' '.join(command)}: {ended.stdout}{ended.stderr}")
        return ended.stdout.strip()

    def write(self, name: str, text: str) -> None:
        (self.home / name).write_text(text)

    def status_of(self, url: str, *options: str) -> int:
        """The status of an HTTP request; 0 if nothing listens."""
        return int(self.run("curl", "-s", "-m", "60", "-o", "/dev/null", "-w", "%{http_code}", *options, url).stdout)

    @contextmanager
    def start(self, *command: str, **variables: str) -> Iterator[Callable[[], str]]:
        """Runs a program during a block, which gets a function that reads the program's output."""
        log = self.home / f"{time.monotonic_ns()}.log"
        with log.open("w") as output:
            process = subprocess.Popen([*self._become, *command], cwd=self.home, env=self._variables | variables, stdout=output, stderr=output)

        def read() -> str:
            require(process.poll() is None, f"{self.name}: {' '.join(command)} has ended: {log.read_text()[-1500:]}")
            return log.read_text()

        try:
            yield read
        finally:
            process.terminate()
            process.wait(PATIENCE_SECONDS)
