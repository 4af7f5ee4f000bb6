"""Stands in for the OpenTelemetry Collector, which Debian lacks: it receives OTLP over HTTP, and serves the samples to Prometheus.

Names and labels follow OpenTelemetry's "Prometheus and OpenMetrics Compatibility". Field numbers are those of metrics.proto.
"""
import contextlib
import itertools
import json
import re
import struct
import threading
import time
from collections import defaultdict
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# For how long the samples of a silent node are served. The Collector's default is 5 minutes.
EXPIRATION_SECONDS = 10

Labels = dict[str, str]
Message = defaultdict[int, list[bytes]]


def decode(data: bytes) -> Message:
    """The fields of a protobuf message by number. A varint is given as its decimal digits."""
    fields: Message = defaultdict(list)
    at = 0

    def varint() -> int:
        nonlocal at
        value, shift = 0, 0
        while True:
            value |= (data[at] & 0x7F) << shift
            at, shift = at + 1, shift + 7
            if data[at - 1] < 0x80:
                return value

    while at < len(data):
        number, kind = divmod(varint(), 8)
        if kind == 0:
            fields[number].append(b"%d" % varint())
        else:
            length = varint() if kind == 2 else {1: 8, 5: 4}[kind]
            fields[number].append(data[at : at + length])
            at += length
    return fields


def identifier(name: bytes) -> str:
    return re.sub(r"\W", "_", name.decode())


def attributes(pairs: list[bytes]) -> Labels:
    return {identifier(pair[1][0]): next(iter(decode(pair[2][0]).values()), [b""])[0].decode() for pair in map(decode, pairs)}


def numbers(code: str, values: list[bytes]) -> list[float]:
    return [value for (value,) in struct.iter_unpack(code, b"".join(values))]


def samples(metric: Message) -> Iterator[tuple[str, Labels, float]]:
    unit = {b"s": "_seconds", b"By": "_bytes"}.get(b"".join(metric[3]), "")
    name = identifier(metric[1][0]) + unit
    for series in map(decode, metric[5] + metric[7]):
        for point in map(decode, series[1]):
            [value] = numbers("<d", point[4]) + numbers("<q", point[6])
            yield name + ("_total" if series[3] == [b"1"] else ""), attributes(point[7]), value
    for histogram in map(decode, metric[9]):
        for point in map(decode, histogram[1]):
            for bound, count in zip([*numbers("<d", point[7]), "+Inf"], itertools.accumulate(numbers("<Q", point[6])), strict=True):
                yield name + "_bucket", attributes(point[9]) | {"le": str(bound)}, count


class Collector(BaseHTTPRequestHandler):
    exports: dict[tuple[str, str], tuple[float, str]] = {}

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        for export in map(decode, decode(body)[1] if self.path == "/v1/metrics" else []):
            resource = attributes(decode(export[1][0])[1])
            job, instance = resource["service_name"], resource["service_instance_id"]
            metrics = [decode(metric) for scope in export[2] for metric in decode(scope)[2]]
            text = ""
            for name, labels, value in itertools.chain.from_iterable(map(samples, metrics)):
                pairs = [f"{key}={json.dumps(label)}" for key, label in (labels | {"job": job, "instance": instance}).items()]
                text += f"{name}{{{','.join(pairs)}}} {value}\n"
            self.exports[job, instance] = (time.monotonic(), text)
        self._answer("application/x-protobuf", "")

    def do_GET(self) -> None:
        since = time.monotonic() - EXPIRATION_SECONDS
        self._answer("text/plain; version=0.0.4", "".join(text for at, text in list(self.exports.values()) if at > since))

    def log_message(self, *_: object) -> None:
        """Requests are routine."""

    def _answer(self, media_type: str, text: str) -> None:
        # The client can have died or timed out.
        with contextlib.suppress(ConnectionError):
            self.send_response(200)
            self.send_header("Content-Type", media_type)
            self.end_headers()
            self.wfile.write(text.encode())


def start_collector(address: str) -> None:
    host, port = address.split(":")
    threading.Thread(target=ThreadingHTTPServer((host, int(port)), Collector).serve_forever, daemon=True).start()
