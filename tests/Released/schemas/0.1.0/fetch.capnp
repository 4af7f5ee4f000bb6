@0xd3a7c41e95b2f608;
# How a crawl fetches and reads each page. docs/fetching.md describes the settings.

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
}
