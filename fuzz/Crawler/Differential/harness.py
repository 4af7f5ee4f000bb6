"""Real pages, a server for them on loopback, and ww as users run it."""

import argparse
import json
import os
import random
import subprocess
import tarfile
import tempfile
import threading
import warnings
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import html5lib
from lxml import etree

ROOT = Path(__file__).resolve().parents[3]
WW = Path(os.environ.get("WETWARE_BIN", ROOT / "Cli/bin/Release/net11.0")) / "ww"
CONFORMANCE = ROOT / os.environ.get("WW_CONFORMANCE", "../shared/conformance")
MANUALS = {"python": Path("/usr/share/doc/python3-doc/html"), "sqlite": Path("/usr/share/doc/sqlite3")}
# Larger pages of the manuals are indexes, whose values exceed the limit of an item.
PAGE_BYTES_MAX = 800_000

type Element = etree._Element
type Answer = Callable[[str, Message], tuple[list[tuple[str, str]], str | bytes]]


@dataclass(frozen=True)
class Page:
    name: str
    html: str
    expected: str = ""


def start(parser: argparse.ArgumentParser) -> tuple[argparse.Namespace, random.Random]:
    """Reads the options, and prints the seed."""
    parser.add_argument("--seed", default=os.environ.get("WW_RUN_SEED", str(random.getrandbits(32))))
    options = parser.parse_args()
    print(f"--seed {options.seed}", flush=True)
    return options, random.Random(options.seed)


def corpus(chance: random.Random, count: int) -> dict[str, list[Page]]:
    """All articles, and some pages of each manual."""
    with tarfile.open(CONFORMANCE / "crawler/articles.tar.xz") as archive:
        texts = {one.name: file.read().decode(errors="replace") for one in archive if (file := archive.extractfile(one))}
    folders = sorted(name.removesuffix("/source.html") for name in texts if name.endswith("/source.html"))
    groups = {"articles": [Page(name, texts[name + "/source.html"], texts[name + "/expected.html"]) for name in folders]}
    for name, folder in MANUALS.items():
        files = sorted(file for file in folder.rglob("*.html") if file.stat().st_size < PAGE_BYTES_MAX)
        if not files:
            raise SystemExit(f"{folder} has no pages; install python3-doc and sqlite3-doc")
        chosen = chance.sample(files, min(count, len(files)))
        groups[name] = [Page(f"{name}/{file.relative_to(folder)}", file.read_text(errors="replace")) for file in chosen]
    return groups


def browser_tree(html: str) -> Element:
    """The tree of WHATWG HTML, with names as lxml's own parser has them."""
    with warnings.catch_warnings(action="ignore"):
        root = html5lib.parse(html.removeprefix("\ufeff"), treebuilder="lxml", namespaceHTMLElements=False).getroot()
    for element in list(root.iter(etree.Element)):
        # html5lib leaves empty texts, which XPath would select.
        element.text, element.tail = element.text or None, element.tail or None
        element.tag = etree.QName(element).localname.lower()
        for name in [name for name in element.attrib if name != name.lower()]:
            element.set(name.lower(), element.attrib.pop(name))
        if element.tag == "template":
            element.text = None
            del element[:]
    return root


@contextmanager
def serve(answer: Answer) -> Iterator[str]:
    """Yields the origin of a server."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        wbufsize = -1

        def do_GET(self) -> None:
            headers, text = answer(self.path, self.headers)
            body = text if isinstance(text, bytes) else text.encode()
            media_type = [] if "Content-Type" in dict(headers) else [("Content-Type", "text/html; charset=utf-8")]
            self.send_response(302 if "Location" in dict(headers) else 200)
            for name, value in [*headers, *media_type, ("Content-Length", str(len(body)))]:
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: Any) -> None:
            """Requests are not logged."""

    class Server(ThreadingHTTPServer):
        request_queue_size = 128

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def crawl(arguments: Sequence[str]) -> list[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as data:
        # A lost page is printed, and its caller finds no item for it. Generated selectors may match nothing on any page.
        command = [WW, "crawl", "--data", data, "--ignore-robots", "--accept-loss=100%", "--accept-drop=100%", "--out", "-", *arguments]
        ended = subprocess.run(command, capture_output=True, timeout=1800)
    if ended.returncode != 0:
        raise SystemExit(ended.stderr.decode())
    for line in ended.stderr.decode().splitlines():
        if line.startswith("ww: missing") and not line.endswith(("--each", "has no value")):
            print(line)
    return [json.loads(line) for line in ended.stdout.splitlines()]


def scrape(pages: Sequence[Page], arguments: Sequence[str]) -> list[list[dict[str, Any]]]:
    """The items of each page. No link is followed."""
    items: list[list[dict[str, Any]]] = [[] for _ in pages]
    with serve(lambda path, _: ([], pages[int(path[1:])].html)) as origin:
        for item in crawl([*(f"{origin}/{i}" for i in range(len(pages))), "--depth=0", *arguments]):
            items[int(item["url"].rsplit("/", 1)[1])].append(item)
    return items
