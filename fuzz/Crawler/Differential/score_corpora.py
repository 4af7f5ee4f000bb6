"""Scores the main text on two public corpora, each by the measure that its authors publish. The corpora are not in the repository."""

import argparse
import gzip
import json
import re
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from statistics import mean

from harness import crawl, serve

TRAFILATURA_F1_MIN = 0.91
NEWS_F1_MIN = 0.95
SHINGLE_WORDS = 4


def texts_of(bodies: Sequence[bytes], media_type: str, favor: str) -> list[str]:
    """A page without a row has an empty text."""
    with serve(lambda path, _: ([("Content-Type", media_type)], bodies[int(path[1:])])) as origin:
        rows = crawl([*(f"{origin}/{i}" for i in range(len(bodies))), "--depth=0", "--with=text", f"--favor={favor}"])
    found = {int(row["url"].rsplit("/", 1)[1]): row["text"] for row in rows}
    return [found.get(i, "") for i in range(len(bodies))]


def score_segments(clone: Path, favor: str) -> tuple[float, float]:
    """Each page has segments that its text must have, and segments that it must not have."""
    pages = list(json.loads((clone / "tests/evaldata.json").read_text()).values())
    files = [next(path for folder in ("cache", "eval") if (path := clone / "tests" / folder / page["file"]).exists()) for page in pages]
    hits: Counter[str] = Counter()
    for page, text in zip(pages, texts_of([file.read_bytes() for file in files], "text/html", favor), strict=True):
        line = " ".join(text.split())
        hits.update(kind for kind in ("with", "without") for segment in page[kind] if " ".join(segment.split()) in line)
    return hits["with"] / hits.total(), hits["with"] / sum(len(page["with"]) for page in pages)


def shingles(text: str) -> Counter[tuple[str, ...]]:
    words = re.findall(r"\w+", text)
    return Counter(tuple(words[i : i + SHINGLE_WORDS]) for i in range(max(1, len(words) - SHINGLE_WORDS + 1) if words else 0))


def score_bodies(clone: Path, favor: str) -> tuple[float, float]:
    """The means over pages of the shares of common runs of four words."""
    truth = json.loads((clone / "ground-truth.json").read_text())
    texts = texts_of([gzip.decompress((clone / f"html/{name}.html.gz").read_bytes()) for name in truth], "text/html; charset=utf-8", favor)
    pairs = [(shingles(page["articleBody"]), shingles(text)) for page, text in zip(truth.values(), texts, strict=True)]
    return (
        mean((wanted & found).total() / found.total() for wanted, found in pairs if found),
        mean((wanted & found).total() / wanted.total() for wanted, found in pairs if wanted),
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--trafilatura", type=Path, help="a clone of adbar/trafilatura")
    parser.add_argument("--news", type=Path, help="a clone of scrapinghub/article-extraction-benchmark")
    parser.add_argument("--favor", default="balance", choices=["balance", "precision", "recall"])
    options = parser.parse_args()
    if not (options.trafilatura or options.news):
        parser.error("name a corpus")
    failures = 0
    for clone, score, least in ((options.trafilatura, score_segments, TRAFILATURA_F1_MIN), (options.news, score_bodies, NEWS_F1_MIN)):
        if clone:
            precision, recall = score(clone, options.favor)
            f1 = 2 * precision * recall / (precision + recall)
            print(f"{clone}, {options.favor}: precision {precision:.3f}, recall {recall:.3f}, F1 {f1:.3f}", flush=True)
            failures += options.favor == "balance" and f1 < least
    raise SystemExit(failures > 0)


if __name__ == "__main__":
    main()
