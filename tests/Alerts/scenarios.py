"""A fault and its remedy for each alert. A scenario yields its cluster three times: while it is sound, after the fault, and after the remedy."""
import contextlib
import signal
import subprocess
import threading
from collections.abc import Callable, Generator
from dataclasses import dataclass

from nodes import DISK_BYTES, Cluster, Configuration, Failure, require, until
from prometheus import Prometheus

Steps = Generator[Cluster, None, None]
Story = Callable[[Cluster, Prometheus], Steps]


@dataclass(frozen=True)
class Scenario:
    name: str
    alerts: tuple[str, ...]
    steps: Story
    occurs: Callable[[Configuration], bool]


SCENARIOS: list[Scenario] = []


def scenario(*alerts: str, occurs: Callable[[Configuration], bool] = lambda _: True) -> Callable[[Story], None]:
    return lambda steps: SCENARIOS.append(Scenario(steps.__name__, alerts, steps, occurs))


@scenario("WetwareOldMessages", "WetwareDeadLetters")
def stuck_messages(trio: Cluster, prometheus: Prometheus) -> Steps:
    # These are older than the backlog, and must cause no alert. So is the cluster's own queue for the policy.
    (trio.site.folder / "policy.toml").write_text('[role.monitor]\nmember-admin.read = true\n')
    if trio.site.authority:
        trio.ww("policy", "set", "policy.toml")
    trio.call("PUT", "/v1/queues/stream", b'{"retention": "1d"}')
    trio.call("POST", "/v1/queues/stream/messages", b"kept")
    trio.call("PUT", "/v1/queues/later")
    trio.call("POST", "/v1/queues/later/messages?delay=1d", b"delayed")
    yield trio
    trio.call("PUT", "/v1/queues/failed")
    trio.call("PUT", "/v1/queues/poison", b'{"attempts": 1, "deadLetters": "failed"}')
    trio.call("POST", "/v1/queues/poison/messages", b"bad")
    settle(trio, "poison", "nack")
    trio.call("PUT", "/v1/queues/backlog")
    trio.call("POST", "/v1/queues/backlog/messages", b"waits")
    yield trio
    queues = [alert["labels"]["messaging_destination_name"] for alert in prometheus.active(trio, ["WetwareOldMessages"])]
    require(set(queues) <= {"backlog"}, f"queues with old messages: {queues}")
    settle(trio, "backlog", "ack")
    trio.call("POST", "/v1/queues/poison/dead/retry")
    settle(trio, "poison", "ack")
    yield trio


def settle(cluster: Cluster, queue: str, verb: str) -> None:
    [message] = cluster.call("POST", f"/v1/queues/{queue}/receive?wait=20s")["messages"]
    cluster.call("POST", f"/v1/receipts/{message['receipt']}/{verb}")


@scenario("WetwareLeaderFlaps")
def changing_leaders(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    names = [node.name() for node in trio.nodes]
    for turn in range(1, 10):
        trio.call("POST", f"/api/members/{names[turn % 3]}/transfer")
    yield trio
    yield trio


@scenario("WetwareDiskSpaceLow")
def filling_disk(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    trio.nodes[2].leave_free(400 << 20)
    yield trio
    trio.nodes[2].leave_free(DISK_BYTES)
    yield trio


@scenario("WetwareDiskBlocked")
def full_disk(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    trio.nodes[2].leave_free(1 << 20)
    # The node accepts writes while its log has room. If it leads, it then refuses some.
    for _turn in range(12):
        with contextlib.suppress(Failure):
            trio.call("PUT", "/v1/keys/load", bytes(256 << 10))
    yield trio
    trio.nodes[2].leave_free(DISK_BYTES)
    yield trio


@scenario("WetwareSlowDisk")
def slow_disk(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    node = trio.nodes[2]
    assert node.process is not None
    # The log can be open with O_DSYNC, so that a write is its own sync.
    calls = "fsync,fdatasync,pwrite64,pwritev"
    delay = ["-e", f"trace={calls}", "-e", f"inject={calls}:delay_exit=300000"]
    tracer = subprocess.Popen(["strace", "-f", "-qq", "-o", "/dev/null", *delay, "-p", str(node.process.pid)])
    done = threading.Event()

    def write() -> None:
        while not done.wait(0.5):
            try:
                trio.call("PUT", "/v1/keys/load", b"x")
            except Failure as failure:
                print(f"a write has failed: {failure}")

    threading.Thread(target=write, daemon=True).start()
    try:
        yield trio
        tracer.terminate()
        yield trio
    finally:
        done.set()
        tracer.terminate()
        tracer.wait()


@scenario("WetwareNoLeader", "WetwareCondition")
def lost_majority(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    for node in trio.nodes[1:]:
        node.send(signal.SIGSTOP)
    yield trio
    for node in trio.nodes[1:]:
        node.send(signal.SIGCONT)
    yield trio


# A node that is scraped is reported as down instead.
@scenario("WetwareNoMetrics", occurs=lambda configuration: configuration.pushes)
def silent_cluster(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    for node in trio.nodes:
        node.send(signal.SIGSTOP)
    yield trio
    for node in trio.nodes:
        node.send(signal.SIGCONT)
    yield trio


@scenario("WetwareNodeDown")
def crashed_node(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    trio.nodes[2].kill()
    yield trio
    trio.nodes[2].start()
    yield trio


@scenario("WetwareUnreachable")
def wrong_address(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    trio.nodes[2].restart(advertise="/ip4/127.0.0.1/tcp/6999")
    yield trio
    trio.nodes[2].restart()
    yield trio


@scenario("WetwareDigestMismatch")
def diverged_replica(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    # App/StartupHook.cs changes its state. The node then replaces that by the state of the majority.
    trio.nodes[2].send(signal.SIGUSR1)
    for _turn in range(3):
        trio.call("PUT", "/v1/keys/after", b"x")
    yield trio
    yield trio


@scenario("WetwareStateDamaged")
def damaged_message(trio: Cluster, _: Prometheus) -> Steps:
    # Other members would repair it.
    single = trio.site.found(1)
    [node] = single.nodes
    payload = b"the only copy of this message " * 40
    single.call("PUT", "/v1/queues/letters")
    single.call("POST", "/v1/queues/letters/messages", payload)
    single.call("PUT", "/v1/keys/after", b"x")
    yield single
    node.kill()
    files = [file for file in (node.data / "log").iterdir() if file.is_file() and payload in file.read_bytes()]
    require(files, "no file has the message")
    for file in files:
        file.write_bytes(file.read_bytes().replace(payload, payload.replace(b"only", b"lost", 1)))
    node.start()
    yield single
    single.ww("queue", "drop", "letters", "0")
    yield single
    node.discard()


@scenario("WetwareSecondCluster")
def second_cluster(trio: Cluster, _: Prometheus) -> Steps:
    other = trio.site.found(1)
    [node] = other.nodes
    for cluster in (trio, other):
        cluster.call("PUT", "/v1/queues/own")
    yield trio
    node.restart(join=trio.nodes[0].address)
    yield trio
    node.discard()
    yield trio


@scenario("WetwareCertificateExpiring", "WetwareCertificateExpiryImminent", occurs=lambda configuration: configuration.has_authority)
def node_certificate(trio: Cluster, _: Prometheus) -> Steps:
    # A running node keeps the certificate that ends last.
    single = Cluster(trio.site)
    yield single
    single.grow(1, certificate_days=2)
    yield single
    trio.site.ww("auth", "renew", "--join", single.nodes[0].address, "--timeout", "60")
    yield single
    single.nodes[0].discard()


@scenario("WetwareCertificateExpiring", occurs=lambda configuration: configuration.has_authority)
def client_certificate(trio: Cluster, _: Prometheus) -> Steps:
    yield trio
    for days in ("20", "365"):
        trio.site.ww("auth", "issue", "client.pem", "--role", "monitor", "--days", days)
        trio.site.ww("whoami", "--identity", "client.pem", "--join", trio.nodes[0].address, "--timeout", "60")
        yield trio


# This scenario runs last, because it leaves five nodes.
@scenario("WetwareQueueWithoutLeader")
def group_without_majority(trio: Cluster, prometheus: Prometheus) -> Steps:
    trio.grow(2)
    trio.ww("group", "grow", "2")
    trio.ww("group", "move", "2", *(node.name() for node in trio.nodes[2:]))
    trio.ww("queue", "create", "bills", "--placement-group", "2")
    replicas = f'wetware_queue_leading{{job="{trio.job}",messaging_destination_name="bills"}}'
    until("three replicas", lambda: require(prometheus.count(replicas) == 3, f"there are {prometheus.count(replicas)}"))
    yield trio
    for node in trio.nodes[3:]:
        node.send(signal.SIGSTOP)
    yield trio
    for node in trio.nodes[3:]:
        node.send(signal.SIGCONT)
    yield trio
