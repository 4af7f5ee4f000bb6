"""Compares generated selectors with parsel's, on whole pages and under --each."""

import argparse
import json
import random
import re
from collections import Counter
from functools import cache
from typing import Any

from harness import Element, Page, browser_tree, corpus, scrape, start
from lxml import etree
from parsel import Selector

FIELDS = 40
EQUAL_MIN = 0.995
# Below the limit of the items of a page, with room for escapes and names.
ITEM_BYTES_MAX = 1_200_000
NAME = re.compile(r"[A-Za-z][\w-]*\Z", re.ASCII)
PSEUDO_CLASSES = ":first-child :last-child :nth-child(2n+1) :nth-of-type(2) :last-of-type :only-child :not([class]) :not(:first-child)".split()


def compound(chance: random.Random, element: Element) -> str:
    tag = element.tag if NAME.match(element.tag) else "div"
    pseudo_class = chance.choice(PSEUDO_CLASSES)
    # In Selectors Level 4, the root is an only child. parsel counts the children of a parent element, and so finds none.
    if (tag, pseudo_class) == ("html", ":only-child"):
        pseudo_class = ":first-child"
    forms = [tag, tag, tag.upper(), tag + pseudo_class]
    forms += [chance.choice(["", tag]) + "." + name for name in element.get("class", "").split()[:2] if NAME.match(name)]
    for name, value in element.items()[:2]:
        if NAME.match(name) and re.fullmatch(r"[\w /.:#-]{1,40}", value):
            tests = [f"[{name}]", f'[{name}="{value}"]', f'[{name}^="{value[:3]}"]', f"[{name}$='{value[-3:]}']", f'[{name}*="{value[1:4]}"]']
            forms.append("#" + value if name == "id" and NAME.match(value) else tag + chance.choice(tests))
    return chance.choice(forms)


def path(chance: random.Random, element: Element, steps: int) -> str:
    above = list(element.iterancestors())[:4]
    before = list(element.itersiblings(etree.Element, preceding=True))[:3]
    ways = [(sign, others) for sign, others in [(" ", above), (" > ", above[:1]), ("+", before[:1]), (" ~ ", before)] if others]
    if steps == 0 or not ways:
        return compound(chance, element)
    sign, others = chance.choice(ways)
    return path(chance, chance.choice(others), steps - 1) + sign + compound(chance, element)


def field(chance: random.Random, scope: Element, is_item: bool) -> str:
    element = chance.choice([*scope.iter(etree.Element), *list(scope.itersiblings(etree.Element))[:1]])
    names = [name for name in element.attrib if NAME.match(name)] or ["href"]
    end = chance.choice(["::text", "::text", f"::attr({chance.choice(names)})"])
    if is_item and chance.random() < 0.2:
        return chance.choice(["", "*", ":scope", ":scope > *", ":scope + *"]) + end
    one = path(chance, element, chance.choice([0, 0, 1, 1, 2])) + chance.choice(["", "", "", " ", " *", " > *"]) + end
    return one + ", " + field(chance, scope, is_item=False) if chance.random() < 0.2 else one


@cache
def parsed(page: Page, is_browser: bool) -> Selector:
    return Selector(root=browser_tree(page.html), type="html") if is_browser else Selector(text=page.html, type="html")


def values(root: Selector, each: str, selector: str) -> list[list[str]]:
    return [scope.css(selector).getall() for scope in (root.css(each) if each else [root])]


def compare_first(pages: list[Page], fields: list[str], results: list[list[dict[str, Any]]]) -> None:
    """Fields that most pages have let the parser stop early. Each must give the start of its list."""
    forward = [i for i, one in enumerate(fields) if "last" not in one and "only" not in one]
    common = sorted(forward, key=lambda i: sum(bool(item[f"f{i}"]) for items in results for item in items))[-3:]
    for page, lists, firsts in zip(pages, results, scrape(pages, [f"--extract=f{i}={fields[i]}" for i in common])):
        for i in common if lists else []:
            if firsts[0][f"f{i}"] != next(iter(lists[0][f"f{i}"]), None):
                raise SystemExit(f"{page.name}: the first match of {fields[i]!r} is not the first of all")


def compare(chance: random.Random, pages: list[Page], each: str) -> Counter[str]:
    scopes = [found for page in pages if (found := parsed(page, False).css(each or "html"))]
    fields = [field(chance, chance.choice(chance.choice(scopes)).root, bool(each)) for _ in range(FIELDS if scopes else 0)]
    counts: Counter[str] = Counter()
    options = [f"--extract=f{i}[]={one}" for i, one in enumerate(fields)] + (["--each", each] if each else [])
    results = scrape(pages, options) if fields else []
    if not each:
        compare_first(pages, fields, results)
    for page, items in zip(pages, results):
        wanted = [values(parsed(page, False), each, selector) for selector in fields]
        if not items and len(json.dumps(wanted)) > ITEM_BYTES_MAX:
            counts["pages over the limit"] += 1
            continue
        for i, selector in enumerate(fields):
            ours = [item[f"f{i}"] for item in items]
            if not any(ours) and not any(wanted[i]):
                continue
            if ours == wanted[i]:
                counts["equal"] += 1
            elif ours == (standard := values(parsed(page, True), each, selector)):
                counts["equal on the HTML5 tree"] += 1
            else:
                counts["different"] += 1
                first = next((pair for pair in zip(sum(ours, []) + [""], sum(standard, []) + [""]) if pair[0] != pair[1]), None)
                print(f"{page.name} --each {each!r} {selector!r}: {first!r:.150}")
    return counts


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pages", type=int, default=40, help="pages of each manual")
    parser.add_argument("--rounds", type=int, default=1)
    options, chance = start(parser)
    counts: Counter[str] = Counter()
    for pages in corpus(chance, options.pages).values():
        for _ in range(options.rounds):
            for each in ["", chance.choice(["p", "li", "tr", "dt, h2", "ul", "div > p", "blockquote, pre"])]:
                counts += compare(chance, pages, each)
    share = counts["equal"] / (counts["equal"] + counts["different"])
    print(f"{dict(counts)}; equal apart from the tree: {share:.2%}")
    raise SystemExit(share < EQUAL_MIN)


if __name__ == "__main__":
    main()
