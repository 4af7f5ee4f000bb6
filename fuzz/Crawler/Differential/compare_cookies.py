"""Leads ww and curl through the same pages, which set random cookies, and compares the cookies that they send.

The server is the proxy of both, so the names of the sites are never resolved.
"""

import argparse
import random
import subprocess
import tempfile
from email.message import Message

from harness import crawl, serve, start

STEPS = 8
PATHS = ["/", "/a", "/a/", "/a/b", "/ab", "/A"]
LIFETIMES = ["Max-Age=0", "max-age=3600", "Max-Age=-1", "Expires=Thu, 01 Jan 1970 00:00:01 GMT", "expires=Fri, 01-Jan-2100 00:00:00 GMT"]


def set_cookie(chance: random.Random, site: str) -> str:
    # curl keeps a host's cookie beside one of its domain with the same name, and RFC 6265 does not. So their names differ.
    domain = chance.choice(["", "", "", site, "." + site.upper(), "www." + site, "other.test"])
    name = chance.choice(["wide", "shared"] if domain else ["id", "cart"])
    value = chance.choice(["{}", '"{}"', "{}==", "a {}", "%20{},b"]).format(chance.randrange(1000))
    attributes = [f"Domain={domain}"] if domain else []
    attributes += ["Path=" + chance.choice(["/", "/", "/a", "/a/b"]) for _ in range(chance.choice([0, 1, 1, 2]))]
    attributes += chance.sample(LIFETIMES, chance.choice([0, 0, 1])) + chance.sample(["HttpOnly", "SameSite=Lax", "x", "Secure"], chance.choice([0, 1]))
    chance.shuffle(attributes)
    return chance.choice(["; ", ";"]).join([f"{name}={value}", *attributes])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sites", type=int, default=100)
    options, chance = start(parser)
    sites = [f"site{i}.test" for i in range(options.sites)]
    walks = [[f"http://{chance.choice(['', 'www.', 'shop.'])}{site}{chance.choice(PATHS)}?n={n}" for n in range(STEPS)] for site in sites]
    cookies = {url: [set_cookie(chance, site) for _ in range(chance.randrange(3))] for site, walk in zip(sites, walks) for url in walk}
    links = {url: following for walk in walks for url, following in zip(walk, walk[1:])}
    sent: dict[tuple[bool, str], list[str]] = {}

    def answer(url: str, headers: Message) -> tuple[list[tuple[str, str]], str]:
        is_curl = headers.get("User-Agent", "").startswith("curl")
        sent[is_curl, url] = sorted(headers.get("Cookie", "").split("; "))
        # curl follows no links, and would read its file again for each URL that it is given.
        redirect = [("Location", links[url])] if is_curl and url in links else []
        return [("Set-Cookie", one) for one in cookies[url]] + redirect, f"<a href='{links.get(url, '')}'>next</a>"

    with serve(answer) as proxy, tempfile.NamedTemporaryFile("w") as file:
        for site in sites:
            file.write(f"#HttpOnly_.{site}\tTRUE\t/\tFALSE\t0\twide\tgiven\n")
            file.write(f"www.{site}\tFALSE\t{chance.choice(['/', '/a'])}\tFALSE\t{chance.choice([0, 5, 4102444800])}\tid\tgiven\n")
        file.flush()
        crawl([*(walk[0] for walk in walks), "--host=*", "--proxy", proxy, "--cookie-file", file.name])
        curl = ["curl", "-qsSL", "--noproxy", "", "--proxy", proxy, "--cookie", file.name]
        subprocess.run([*curl, *(walk[0] for walk in walks)], check=True, stdout=subprocess.DEVNULL, timeout=600)
    different = [url for url in cookies if sent[False, url] != sent[True, url]]
    for walk in walks:
        for url in [url for url in walk if url in different][:1]:
            print(f"{url}: ww {sent[False, url]}, curl {sent[True, url]}, after", {one: cookies[one] for one in walk[: walk.index(url)] if cookies[one]})
    print(f"{len(cookies) - len(different)} of {len(cookies)} requests have the same cookies")
    raise SystemExit(bool(different))


if __name__ == "__main__":
    main()
