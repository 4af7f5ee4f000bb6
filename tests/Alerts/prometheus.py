"""Prometheus with the shipped rules. Only their times differ."""
import json
import re
import subprocess
import urllib.parse
from collections.abc import Collection
from typing import Any

from collector import start_collector
from nodes import COLLECTOR, ROOT, Cluster, Site, request, require, until

RULES = (ROOT / "deploy/prometheus/alerts.yml").read_text()
ADDRESS = "127.0.0.1:9090"
UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}


def rule_names() -> list[str]:
    return re.findall(r"\balert: *(\w+)", RULES)


def shorten(rules: str) -> str:
    """Divides times by 30, within bounds. A window must hold several scrapes, and outlast the longest 'for'."""

    def scaled(number: str, unit: str, least: int, most: int) -> int:
        return max(least, min(int(number) * UNIT_SECONDS[unit] // 30, most))

    rules = re.sub(r"\bfor: (\d+)([smhd])$", lambda it: f"for: {scaled(it[1], it[2], 2, 6)}s", rules, flags=re.MULTILINE)
    rules = re.sub(r"\[(\d+)([smhd])\]", lambda it: f"[{scaled(it[1], it[2], 20, 120)}s]", rules)
    return re.sub(r"(_age_seconds\) > )(\d+)", lambda it: f"{it[1]}{scaled(it[2], 's', 2, 6)}", rules)


class Prometheus:
    def __init__(self, site: Site) -> None:
        job: dict[str, Any] = {"job_name": "nodes", "file_sd_configs": [{"files": ["targets.json"], "refresh_interval": "1s"}]}
        if site.configuration.pushes:
            start_collector(COLLECTOR)
            job = {"job_name": "collector", "honor_labels": True, "static_configs": [{"targets": [COLLECTOR]}]}
        elif site.configuration.has_authority:
            site.ww("auth", "issue", "prometheus.pem", "--role", "monitor")
            job["authorization"] = {"credentials": site.ww("auth", "token", "--identity", "prometheus.pem")}
        else:
            job["authorization"] = {"credentials": site.ww("auth", "token", "--metrics")}
        settings = {"global": {"scrape_interval": "2s", "evaluation_interval": "1s"}, "rule_files": ["alerts.yml"], "scrape_configs": [job]}
        (site.folder / "alerts.yml").write_text(shorten(RULES))
        (site.folder / "prometheus.yml").write_text(json.dumps(settings))
        options = ["--config.file=prometheus.yml", "--storage.tsdb.path=samples", f"--web.listen-address={ADDRESS}", "--log.level=error"]
        subprocess.Popen(["prometheus", *options], cwd=site.folder, env=site.environment)
        until("Prometheus", lambda: request("GET", f"http://{ADDRESS}/-/ready"))

    def _get(self, path: str) -> Any:
        return json.loads(request("GET", f"http://{ADDRESS}/api/v1/{path}"))["data"]

    def count(self, query: str) -> int:
        """The number of series that a query returns."""
        return len(self._get(f"query?query={urllib.parse.quote(query)}")["result"])

    def active(self, cluster: Cluster, names: Collection[str]) -> list[dict[str, Any]]:
        """The pending and firing alerts. A rule that cannot be evaluated has none, so that is a failure."""
        rules = [rule for group in self._get("rules")["groups"] for rule in group["rules"]]
        broken = {rule["name"]: rule.get("lastError") for rule in rules if rule["health"] != "ok"}
        require(rules and not broken, f"rules are not evaluated: {broken}")
        return [alert for rule in rules if rule["name"] in names for alert in rule["alerts"] if alert["labels"]["job"] == cluster.job]

    def await_firing(self, cluster: Cluster, names: Collection[str]) -> None:
        summaries: dict[str, str] = {}

        def check() -> None:
            for alert in self.active(cluster, names):
                if alert["state"] == "firing":
                    summaries[alert["labels"]["alertname"]] = alert["annotations"]["summary"]
            require(len(summaries) == len(names), f"only these have fired: {list(summaries)}")

        until(f"{', '.join(names)} to fire", check)
        for summary in summaries.values():
            require(not re.search(r"^ |  | \.|<no value>|<error", summary), f"a label is missing in: {summary}")

    def await_clear(self, cluster: Cluster, names: Collection[str]) -> None:
        """An alert also ends if its metrics vanish. So all nodes must report that they are ready, since before the last evaluation."""
        ready = f'wetware_node_ready{{job="{cluster.job}"}}'

        def check() -> None:
            count = self.count(f"{ready} == 1 and {ready} offset 3s == 1")
            require(count == len(cluster.nodes), f"{count} of {len(cluster.nodes)} nodes report that they are ready")
            alerts = self.active(cluster, names)
            require(not alerts, f"active: {[alert['labels'] for alert in alerts]}")

        until("the alerts to be clear", check)
