@0xd3a7c41e95b2f608;
# How a crawl fetches and reads each page. docs/reference/crawler.md describes the settings.

struct FetchSpec {
  userAgent @0 :Text;
  robotsName @1 :Text;
  # Empty for the product token in the user agent.

  googleRobots @2 :Bool;
  bodyBytesMax @3 :Int32;
  linksMax @4 :Int32;
  timeoutMilliseconds @5 :UInt32;
  mediaTypes @6 :List(Text);

  follow @7 :UInt8;
  # Bits from the lowest: pages, alternates, assets, forms.

  normalize @8 :UInt8;
  # Bits from the lowest: escapes, query, tracking, slash, sessions.

  sitemaps @9 :Bool;
  cookies @10 :Bool;
  http2 @11 :Bool;
  proxy @12 :Text;
  allowedNetworks @13 :List(Text);

  trustedRoots @14 :Text;
  # Certificates in PEM.

  archive @15 :Bool;

  headers @16 :List(Header);
  givenCookies @17 :List(Cookie);
  unverifiedHosts @18 :List(Text);
  ignoreRobotsTags @19 :Bool;
  # These four need cluster level 2.

  struct Header {
    site @0 :Text;
    name @1 :Text;
    value @2 :Text;
  }

  struct Cookie {
    domain @0 :Text;
    name @1 :Text;
    value @2 :Text;
    path @3 :Text;
    includesSubdomains @4 :Bool;
    isSecure @5 :Bool;
  }
}

struct ExtractSpec {
  # What a crawl extracts from each page. docs/guides/crawler.md describes the settings.

  fields @0 :List(Field);
  each @1 :Text;

  parts @2 :UInt8;
  # Bits from the lowest: text, Markdown, JSON-LD, OpenGraph, meta tags.

  handler @3 :Text;
  utf8Body @4 :Bool;

  pages @5 :List(Text);
  # Patterns for the URLs of the pages that give items; empty for all. Needs cluster level 4.

  favor @6 :UInt8;
  # What the main content favours: 0 neither, 1 precision, 2 recall. Others than 0 need cluster level 8.

  struct Field {
    name @0 :Text;
    selector @1 :Text;
    isList @2 :Bool;
  }
}
