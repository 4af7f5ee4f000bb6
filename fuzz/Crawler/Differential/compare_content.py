"""Compares the main text with the expected content, and renders the Markdown with cmark-gfm."""

import argparse
import json
import re
import subprocess
from collections import Counter
from statistics import mean

from harness import Element, Page, corpus, scrape, start
from lxml import etree, html

RECALL_MIN = 0.97
PRECISION_MIN = 0.93
INLINE = set("a abbr acronym b bdi big cite code del dfn em font i ins kbd label mark nobr q s samp small span strike strong time tt u var wbr".split())
UNSEEN = "//head|//script|//style|//noscript|//svg|//template|//iframe|//select|//a[@class='headerlink']"


def tree(text: str) -> Element:
    # lxml drops what follows </html>. A browser adds it to the body.
    text = re.sub(r"(?i)</(body|html)\s*>", "", text)
    root = html.document_fromstring((text.strip() or "<p>").encode(), html.HTMLParser(encoding="utf-8", remove_comments=True))
    for element in root.xpath(UNSEEN):
        element.drop_tree()
    return root


def shown(element: Element) -> str:
    """The text with a gap around all that is not in the line. Unknown elements are in it, as in a browser."""
    is_inline = element.tag in INLINE or element.tag not in html.defs.tags | {"main"}
    gap = "" if is_inline else " " if element.tag in ("sup", "sub") else "\n"
    return gap + (element.text or "") + "".join(shown(child) + (child.tail or "") for child in element) + gap


def words(text: str) -> list[str]:
    """Runs of letters, and runs of digits."""
    return re.findall(r"\d+|[^\W\d_]+", text)


def parts(root: Element) -> dict[str, Counter[str]]:
    """What Markdown must keep. A table without headers may only arrange the page, so its cells count as words."""
    cells = root.xpath(".//table[not(.//table)][.//th]//*[self::td or self::th]")
    blocks = root.xpath(".//pre[not(ancestor::td or ancestor::pre or .//sup or .//sub)]")
    lines = (line.replace("\xa0", " ").rstrip() for block in blocks for line in shown(block).split("\n"))
    return {
        "words": Counter(words(shown(root))),
        "cells": Counter(filter(None, (" ".join(words(shown(cell))) for cell in cells))),
        "lines of code": Counter(filter(None, lines)),
    }


def render(markdown: str) -> Element:
    command = ["cmark-gfm", "--unsafe", "-e", "table", "-e", "strikethrough", "-e", "autolink"]
    return tree(subprocess.run(command, input=markdown.encode(), capture_output=True, check=True, timeout=60).stdout.decode())


def expected(page: Page) -> Element:
    root = tree(page.expected or page.html)
    if page.name.startswith("python"):
        root = root.xpath("//*[@role='main']|//body")[-1]
    # The menus and the tables of contents of the manuals, and diagrams that a button shows.
    for element in [] if page.expected else root.xpath(".//nav|.//button|.//div[@class='nosearch']|.//*[contains(@style,'display:none')]"):
        element.drop_tree()
    return root


def score(label: str, pages: list[Page], texts: list[str]) -> tuple[float, float]:
    """Prints and returns the means of recall and precision."""
    scores = []
    for page, text in zip(pages, texts, strict=True):
        wanted, found = Counter(words(shown(expected(page)))), Counter(words(text))
        scores.append([(wanted & found).total() / whole.total() if whole else 1 for whole in (wanted, found)])
        if label.startswith("ww") and page.expected and min(scores[-1]) < 0.9:
            print(f"  {page.name}: recall {scores[-1][0]:.2f}, precision {scores[-1][1]:.2f}")
    recall, precision = (mean(column) for column in zip(*scores))
    print(f"{label}: recall {recall:.3f}, precision {precision:.3f} on {len(pages)} pages")
    return recall, precision


def losses(label: str, pages: list[Page], rendered: list[Element]) -> Counter[str]:
    """Prints and returns what the rendered Markdown lacks of the expected content."""
    lost: Counter[str] = Counter()
    whole: Counter[str] = Counter()
    for page, root in zip(pages, rendered, strict=True):
        found = parts(root)
        for kind, wanted in parts(expected(page)).items():
            missing = wanted - found[kind]
            whole[kind] += wanted.total()
            lost[kind] += missing.total()
            if missing and label.startswith("ww"):
                print(f"  {page.name} lacks {missing.total()} {kind}: {list(missing)!r:.120}")
    print(f"{label}: Markdown lacks " + ", ".join(f"{lost[kind]} of {count} {kind}" for kind, count in whole.items()))
    return lost


def is_faithful(page: Page, text: str, rendered: Element) -> bool:
    """Whether no word is glued, and the Markdown shows the characters of the text."""
    glued = set(words(text)) - set(words(shown(tree(page.html))))
    changed = next((pair for pair in zip([*text.split(), ""], [*shown(rendered).split(), ""]) if pair[0] != pair[1]), None)
    if glued or changed:
        print(f"  {page.name}: glued {sorted(glued)[:5]}, changed by Markdown {changed!r:.160}")
    return not glued and not changed


def measure_libraries(bench: str, group: str, pages: list[Page]) -> None:
    lines = [json.dumps([page.html, etree.tostring(expected(page), method="html", encoding="unicode", with_tail=False)]) for page in pages]
    output = subprocess.run([bench, "content-libraries"], input="\n".join(lines), text=True, capture_output=True, check=True, timeout=1800).stdout
    results = [json.loads(line) for line in output.splitlines() if line.startswith("[")]
    score(f"SmartReader, {group}", pages, [shown(tree(article)) for article, _ in results])
    losses(f"ReverseMarkdown, {group}", pages, [render(markdown) for _, markdown in results])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pages", type=int, default=100, help="pages of each manual")
    parser.add_argument("--bench", help="the program bench, to measure SmartReader and ReverseMarkdown alone")
    options, chance = start(parser)
    failures = 0
    for group, pages in corpus(chance, options.pages).items():
        items = [item for (item,) in scrape(pages, ["--with", "text,markdown"])]
        rendered = [render(item["markdown"]) for item in items]
        recall, precision = score(f"ww, {group}", pages, [item["text"] for item in items])
        lost = losses(f"ww, {group}", pages, rendered)
        failures += recall < RECALL_MIN or (group == "articles" and precision < PRECISION_MIN)
        failures += lost["cells"] + lost["lines of code"]
        failures += sum(not is_faithful(page, item["text"], root) for page, item, root in zip(pages, items, rendered))
        if options.bench:
            measure_libraries(options.bench, group, pages)
    print(f"{failures} failures")
    raise SystemExit(failures > 0)


if __name__ == "__main__":
    main()
