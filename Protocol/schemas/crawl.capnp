@0xcaddb71bf3766c00;
# The content of a crawl's queues: URLs to fetch, and fetched pages.

struct UrlTask {
  url @0 :Text;
  # Canonical.

  depth @1 :UInt32;
  # The number of links followed from a seed.

  referrer @2 :Text;
  # The page that contained the link; empty for a seed.

  validators @3 :Text;
  # For a conditional request.

  hops @4 :List(Text);
  # The targets of the redirects so far. The last one is requested next.

  cookies @5 :Text;
  # Not used any more.

  robotsHops @6 :List(Text);
  # The redirects of the robots.txt, while the last one waits for the turn of another host.

  isProbe @7 :Bool;
  # The last target has a result of its own. It is requested only to see where it leads.

  sitemapLevel @8 :UInt8;
  # For a sitemap, 1 plus the number of indexes above it; otherwise 0.

  isDone @9 :Bool;
  # An earlier crawl has its result, so it gets no request.

  isRedirectTemporary @10 :Bool;
  # One of the redirects so far was neither 301 nor 308.
}

struct PageItem {
  url @0 :Text;
  # The canonical URL that was requested. It is the key of the result.

  finalUrl @1 :Text;
  # The URL after redirects.

  outcome @2 :Outcome;

  status @3 :UInt16;
  # The status of the last HTTP response; 0 if there was none.

  depth @4 :UInt32;
  redirects @5 :UInt16;
  attempts @6 :UInt32;
  title @7 :Text;
  contentType @8 :Text;
  length @9 :UInt64;
  # Bytes of the decoded body.

  contentHash @10 :Data;
  # SHA-256 of the decoded body.

  links @11 :UInt32;
  # The number of distinct links in scope on the page.

  fetchedAt @12 :UInt64;
  # Unix milliseconds, from the worker's clock.

  elapsed @13 :UInt32;
  # The duration of the fetch in milliseconds.

  error @14 :Text;
  # Why there is no page; empty if there is one.

  referrer @15 :Text;

  noIndex @16 :Bool;
  # The page asks not to be indexed.

  extracted @17 :Text;
  # The item that the crawl's program created from the page.

  extractError @18 :Text;
  # Why the program created none.

  noFollow @19 :Bool;
  # Whether the page asks crawlers not to follow its links.

  noArchive @20 :Bool;
  # Whether the page asks not to be archived.

  isBodyCut @21 :Bool;
  # Whether the body exceeded a limit. Then length, hash and links are those of its start.

  linksCut @22 :UInt32;
  # The number of links that were dropped because the page exceeded a limit.

  canonical @23 :Text;
  # The URL that the page names as its canonical one, or empty.

  language @24 :Text;
  # The language that the page declares, in lower case, or empty.

  charset @25 :Text;
  # The encoding in which the page was read, or empty.

  eTag @26 :Text;
  # The ETag header, or empty.

  lastModified @27 :Text;
  # The Last-Modified header, or empty.

  unchangedSince @28 :UInt64;
  # For an unchanged page, when its body was last fetched, in Unix milliseconds.

  items @29 :List(Text);
  # The JSON objects that selectors or a page handler made of the page.

  targets @30 :List(Text);
  # In a link check, the URLs to which the page links.

  skipped @31 :List(UInt32);
  # The links that were not followed: out of scope, filtered, too deep, nofollow, invalid, sitemaps, sign-out. Null if there are none.

  anchors @32 :Text;
  # In a check of fragments, the ids of the page, one on a line. Null if they are not known.

  fragmentTargets @33 :Text;
  # In a check of fragments, the links that have one, one on a line.

  isRedirectTemporary @34 :Bool;
  # One of the redirects was neither 301 nor 308.

  isGuess @35 :Bool;
  # Nothing names the URL. It is the usual place of a robots.txt or a sitemap.

  enum Outcome {
    page @0;
    # A page was read.

    refused @1;
    # Robots, scope or limits did not allow the fetch.

    failed @2;
    # The server or the network failed.

    unchanged @3;
    # The page is the same as in an earlier crawl.
  }
}

struct ArchivePart {
  # A part of the WARC records of one response. The parts of a response follow each other in the archive's queue.

  url @0 :Text;
  fetchedAt @1 :UInt64;
  status @2 :UInt16;
  mediaType @3 :Text;
  digest @4 :Text;

  responseLength @5 :Int32;
  # The bytes of the first record, which is the response or revisit.

  start @6 :Int32;
  # The bytes in the parts before this one.

  isLast @7 :Bool;

  records @8 :Data;
  # One gzip member for each record.

  isEarly @9 :Bool;
  # The part was stored before the result of its URL. It counts only where a later message names it.

  earlyParts @10 :List(UInt64);
  # The offsets of early parts. A message with these has no other fields.
}
