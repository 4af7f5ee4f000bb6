"""Each shipped way of running a node, as one process. The commands and variables come from the shipped files."""
import json
import re
import shlex
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml
from hosts import BUILDS, ROOT, SERVER, User

DEPLOY = ROOT / "deploy"
LOOPBACK = "127.0.0.1"
# These name the other nodes of a deployment, which do not run.
OF_PEERS = ("WW_JOIN", "WW_EXPECTED_NODES", "WW_ADVERTISE", "WW_LEAVE_ON_STOP")


@dataclass(frozen=True)
class Node:
    command: list[str]
    variables: dict[str, str] = field(default_factory=dict)
    host: str = LOOPBACK
    """Where it listens, at port 8822."""
    http: str | None = None
    """The port and path of its HTTP API."""
    client: dict[str, str] = field(default_factory=dict)
    """The variables that its manual gives to the owner's ww."""


def secret_of(owner: User, path: str = "ww.secret") -> dict[str, str]:
    owner.require("ww", "auth", "secret", path)
    return {"WW_SECRET_FILE": str(owner.home / path)}


def in_home(owner: User, text: str) -> str:
    """Moves the folders of a container or a unit into the owner's home."""
    return re.sub(r"(?<![\w/])/(data|keys|tmp|var/lib/ww|var/cache/ww)\b", rf"{owner.home}/\1", text)


def container(owner: User, variables: dict[str, str], command: list[str], client: dict[str, str]) -> Node:
    image = re.search(r"^ENV (WW_.*)", (DEPLOY / "Dockerfile").read_text(), re.MULTILINE)
    assert image is not None
    given = dict(pair.split("=") for pair in image[1].split()) | variables
    kept = {name: in_home(owner, value) for name, value in given.items() if name not in OF_PEERS and name.startswith(("WW_", "POD"))}
    return Node([in_home(owner, word) for word in command], kept, SERVER, ":8823", client)


def pod_of(file: str) -> Any:
    return list(yaml.safe_load_all((DEPLOY / "kubernetes" / file).read_text()))[-1]["spec"]["template"]["spec"]["containers"][0]


def ww_on_loopback(_: User) -> Node:
    return Node(["ww", "start", "--http", "http://127.0.0.1:8823"], http=":8823")


def ww_on_a_network(owner: User) -> Node:
    secret = secret_of(owner)
    return Node(["ww", "start", "--listen", ":8822", "--http", "http://0.0.0.0:8823"], secret, SERVER, ":8823", secret)


def service_on_loopback(_: User) -> Node:
    return Node([f"{BUILDS}/web/web", "--urls=http://127.0.0.1:8081", "--Wetware:Listen=127.0.0.1:8822"])


def service_on_a_network(owner: User) -> Node:
    secret = secret_of(owner)
    return Node([f"{BUILDS}/web/web", "--urls=http://0.0.0.0:8081", f"--Wetware:Listen={SERVER}:8822"], secret, SERVER, client=secret)


def template(_: User) -> Node:
    program = next(Path(f"{BUILDS}/template").glob("*.runtimeconfig.json")).name.removesuffix(".runtimeconfig.json")
    options = [f"--contentRoot={BUILDS}/template", "--environment=Development", "--urls=http://0.0.0.0:8081", "--Wetware:DataFolder=data"]
    return Node([f"{BUILDS}/template/{program}", *options], http=":8081/wetware")


def scheduler(_: User) -> Node:
    return Node([f"{BUILDS}/scheduler/scheduler", "--listen", "/ip4/127.0.0.1/tcp/8822"])


def systemd(owner: User) -> Node:
    unit = (DEPLOY / "systemd/ww.service").read_text()
    owner.write("ww.toml", (DEPLOY / "systemd/ww.toml").read_text())
    start = re.findall(r"^ExecStart=/opt/ww/(.*)", unit, re.MULTILINE)[0].replace("/etc/", "")
    variables = dict(re.findall(r"^Environment=(\w+)=(.*)", in_home(owner, unit), re.MULTILINE))

    # The manual makes the data folder the home of the unit's user.
    home = {"HOME": in_home(owner, "/var/lib/ww")}
    owner.require("install", "-d", "-m", "700", home["HOME"])
    return Node(shlex.split(in_home(owner, start)), variables | home, http=":8823", client=home)


def compose(owner: User) -> Node:
    services = yaml.safe_load((DEPLOY / "compose.yaml").read_text())["services"]
    owner.require("sh", "-ec", "mkdir -m 700 keys; cd keys; " + services["keys"]["command"][0])
    node = container(owner, services["node1"]["environment"], ["ww", "start"], {})
    return Node(node.command, node.variables, node.host, node.http, client=node.variables)


def scheduler_of_compose(owner: User) -> Node:
    service = yaml.safe_load((DEPLOY / "compose.yaml").read_text())["services"]["scheduler"]
    entry = json.loads(re.findall(r'^ENTRYPOINT (\["scheduler".*)', (DEPLOY / "Dockerfile").read_text(), re.MULTILINE)[0])
    secret = secret_of(owner, "keys/secret")
    variables = {name: in_home(owner, value) for name, value in service["environment"].items()}
    arguments = [in_home(owner, word) for word in entry[1:] + service["command"][: service["command"].index("--join")]]
    return Node([f"{BUILDS}/scheduler/scheduler", *arguments], variables, SERVER, client=secret)


def kubernetes(owner: User) -> Node:
    pod = pod_of("wetware.yaml")
    given = {"POD": "ww-0", "WW_AUTHORITY": owner.require("ww", "auth", "init")}
    owner.require("mkdir", "keys", "tmp")
    owner.require("ww", "auth", "issue", "keys/ww-0.pem", "--role", "node")
    owner.require("ww", "auth", "issue", "operator.pem", "--role", "admin")
    variables = {one["name"]: one.get("value", given.get(one["name"], "")) for one in pod["env"]}
    return container(owner, variables, pod["command"], {"WW_IDENTITY_FILE": "operator.pem"})


def kubernetes_without_volumes(owner: User) -> Node:
    pod = pod_of("ephemeral.yaml")
    return container(owner, {one["name"]: one["value"] for one in pod["env"]}, ["ww", *pod["args"]], secret_of(owner, "keys/secret"))


WAYS: list[Callable[[User], Node]] = [
    ww_on_loopback,
    ww_on_a_network,
    service_on_loopback,
    service_on_a_network,
    template,
    scheduler,
    systemd,
    compose,
    scheduler_of_compose,
    kubernetes,
    kubernetes_without_volumes,
]
