namespace Wetware.Crawler;

/// <summary>The fixed limits of the crawler. Limits that a user can set are among the options of a crawl.</summary>
internal static class Limits
{
    /// <summary>
    /// The longest URL, in characters. Longer links are ignored: most of them are crawler traps, and servers reject them.
    /// </summary>
    public const int UrlCharactersMax = 4096;

    /// <summary>The longest title, in characters, which is more than people read. Longer titles are truncated.</summary>
    public const int TitleCharactersMax = 512;

    /// <summary>
    /// The largest item, in bytes, that a WebAssembly program can extract from a page. The item must fit in one replicated command together
    /// with the page's links. A larger item is an error in the page's result.
    /// </summary>
    public const int ItemBytesMax = 64 << 10;

    /// <summary>The maximum length in characters of a content type or an error, enough to identify it. Longer ones are truncated.</summary>
    public const int TextCharactersMax = 256;

    /// <summary>
    /// The maximum size in bytes of a robots.txt (RFC 9309, section 2.5: at least 500 kibibytes). Lines beyond this size are ignored.
    /// </summary>
    public const int RobotsBytesMax = 500 << 10;

    /// <summary>
    /// The maximum number of redirects that are followed for a robots.txt (RFC 9309, section 2.3.1.2: at least five). With more, the site
    /// counts as having no robots.txt.
    /// </summary>
    public const int RobotsRedirectsMax = 5;

    /// <summary>
    /// Milliseconds for which a robots.txt is cached (RFC 9309, section 2.4: at most 24 hours). Then it is fetched again.
    /// </summary>
    public const ulong RobotsCacheMilliseconds = 24UL * 60 * 60 * 1000;

    /// <summary>Milliseconds after which an unreachable robots.txt is fetched again.</summary>
    public const ulong RobotsRetryMilliseconds = 60_000;

    /// <summary>The longest Crawl-delay that is obeyed, in milliseconds. A longer delay is reduced to this, so that a crawl ends.</summary>
    public const uint CrawlDelayMillisecondsMax = CrawlLimits.WaitMillisecondsMax;

    /// <summary>
    /// The bytes at the start of a page that are prescanned for a charset (WHATWG HTML, section 13.2.3.2). After these bytes, only a meta
    /// element that the HTML tokenizer finds can declare the charset.
    /// </summary>
    public const int CharsetPrescanBytes = 1024;

    /// <summary>
    /// The maximum length in characters of a link as written, with room for white space and a fragment. Longer links are ignored.
    /// </summary>
    internal const int ReferenceCharactersMax = 2 * UrlCharactersMax;

    /// <summary>
    /// The deepest nesting of documents in srcdoc attributes. Each level takes another pass, so deeper documents are ignored.
    /// </summary>
    internal const int FramesMax = 3;

    /// <summary>
    /// The highest limit on the links of a page that a crawl can set: as many as four full sitemaps list. A crawl that sets a higher one is
    /// refused.
    /// </summary>
    internal const int LinksMax = 200_000;

    /// <summary>
    /// The maximum length in characters of all resolved links of a page, which are in memory together. Later links are dropped, and counted
    /// in the result's <c>LinksCut</c>.
    /// </summary>
    internal const int LinkCharactersPerPageMax = 16 << 20;

    /// <summary>The most references of one page whose resolved URLs are cached. Further ones are resolved each time.</summary>
    internal const int ResolvedReferencesMax = 1024;

    /// <summary>
    /// The highest limit on the bytes of a body that a crawl can set, because each fetch holds its body in memory. A crawl that sets a
    /// higher one is refused.
    /// </summary>
    internal const int BodyBytesMax = 128 << 20;

    /// <summary>
    /// The longest request timeout that a crawl can set, in milliseconds, which is enough for the largest body. A longer one is refused.
    /// </summary>
    internal const int FetchMillisecondsMax = 600_000;

    /// <summary>
    /// The maximum size in bytes of a response's headers, more than common proxies pass on. A response with more is refused.
    /// </summary>
    internal const int HeaderBytesMax = 64 << 10;

    /// <summary>
    /// The maximum number of header lines of a response, far more than sites send. A response with more is refused, unless it is a 429 or a
    /// 503.
    /// </summary>
    internal const int HeadersMax = 256;

    /// <summary>The most content codings of a body, because each costs one pass over it. A body with more counts as broken.</summary>
    internal const int CodingsMax = 5;

    /// <summary>
    /// The maximum ratio of decoded to received bytes, just above the best that gzip can reach. The body is truncated at this ratio.
    /// </summary>
    internal const int DecompressionRatioMax = 1100;

    /// <summary>A body may decompress to this many bytes whatever its compression ratio, because they take little memory.</summary>
    internal const int DecompressedBytesMin = 1 << 20;

    /// <summary>
    /// The number of bytes at the start of a body that are examined to detect its type (WHATWG MIME Sniffing, section 5.2).
    /// </summary>
    internal const int SniffBytes = 1445;

    /// <summary>The maximum size in bytes of a line in Google's dialect of robots.txt. Its parser ignores the rest of a line.</summary>
    internal const int GoogleRobotsLineBytesMax = (2083 * 8) - 1;

    /// <summary>
    /// The maximum length in characters of a cookie's name and value (RFC 6265, section 6.1). Longer cookies are ignored.
    /// </summary>
    internal const int CookieCharactersMax = 4096;

    /// <summary>
    /// The maximum memory in bytes for a host's cookies, so that their header stays below 8 KiB. Beyond it, the oldest cookies are dropped.
    /// </summary>
    internal const int CookieBytesPerHostMax = 16 << 10;

    /// <summary>
    /// The most times that a request is sent while reused connections turn out to be closed. After that, the request fails. A request to a
    /// host with a crawl delay is sent only once.
    /// </summary>
    internal const int SendsMax = 8;

    /// <summary>
    /// The largest body in bytes that may be decoded concurrently with others. A node decodes larger bodies one at a time.
    /// </summary>
    internal const int SmallBodyBytesMax = 1 << 20;

    /// <summary>
    /// The most bytes that all downloads of a node hold in memory, besides the first 64 KiB of each. Further bytes go to temporary files.
    /// </summary>
    internal const int DownloadBytesMax = 48 << 20;

    /// <summary>
    /// The maximum bytes of all downloads of a node in temporary files, which some systems keep in memory. At the limit, downloads wait for
    /// memory, and one at a time may exceed <c>DownloadBytesMax</c>.
    /// </summary>
    internal const int SpilledBytesMax = 256 << 20;

    /// <summary>The maximum number of DNS lookups that a node makes at a time, each on a thread. Further ones wait.</summary>
    internal const int LookupsMax = 256;

    /// <summary>
    /// The most characters that the wildcards of a robots.txt may scan for one URL, which takes some milliseconds. Beyond that, the URL
    /// counts as forbidden.
    /// </summary>
    internal const int RobotsSearchCharactersMax = 4 << 20;

    /// <summary>
    /// The maximum number of characters that are read of a title, a rel attribute or robots directives. The rest is ignored.
    /// </summary>
    internal const int WordCharactersMax = 16 * TitleCharactersMax;

    /// <summary>
    /// The most servers to which a crawl keeps idle connections on one node. For other servers, each request opens a new connection.
    /// </summary>
    internal const int KeptOriginsMax = 256;

    /// <summary>Milliseconds after which an idle connection is closed. This is longer than usual crawl delays.</summary>
    internal const int IdleMillisecondsMax = 15_000;

    /// <summary>
    /// The maximum number of host names whose addresses a crawl remembers. At the limit, the least recently used is forgotten.
    /// </summary>
    internal const int NamesCachedMax = 10_000;

    /// <summary>Milliseconds for which addresses are remembered. The system's resolver does not tell their time to live.</summary>
    internal const int NameCacheMilliseconds = 60_000;

    /// <summary>
    /// The maximum number of addresses that are used for one host name. Further addresses are ignored, because there would be no time to
    /// try them.
    /// </summary>
    internal const int AddressesPerNameMax = 8;

    /// <summary>Milliseconds for connecting to an address, enough for one lost packet. Then the name's next address is tried.</summary>
    internal const int AddressAttemptMilliseconds = 1500;

    /// <summary>
    /// The most bytes of compressed WARC records in one replicated command, so that it is applied quickly. More take several commands.
    /// </summary>
    internal const int ArchiveBytesMax = 1 << 20;

    /// <summary>
    /// The maximum size in bytes of the body of a redirect or an error in the archive, enough for an error message. A longer body is
    /// truncated.
    /// </summary>
    internal const int ErrorBodyBytesMax = 64 << 10;

    /// <summary>
    /// The time for reading the body of a redirect or an error is the request's timeout divided by this number, because the crawl does not
    /// need that body. After that time, the body is truncated.
    /// </summary>
    internal const int ErrorBodyTimeoutDivisor = 10;

    /// <summary>
    /// The maximum size in bytes of an unpacked sitemap (sitemaps.org: 50 MB). The start of a larger one is read, and its result is an
    /// error.
    /// </summary>
    internal const int SitemapBytesMax = 50 << 20;

    /// <summary>
    /// The most tags before the root element of a sitemap, enough for warnings that a server script has printed. With more, the file is not
    /// recognized as a sitemap.
    /// </summary>
    internal const int SitemapPreambleTagsMax = 1000;
}
