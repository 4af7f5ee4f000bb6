namespace Wetware.Crawler;

/// <summary>The fixed limits of a crawl as a whole.</summary>
internal static class CrawlLimits
{
    /// <summary>
    /// The most partitions of a crawl. A partition is a shard of the crawl's URL queue. Each needs a forwarding queue (an outbox) for every
    /// other one, so the cost grows with the square of their number.
    /// </summary>
    public const int PartitionsMax = 64;

    /// <summary>
    /// The longest Crawl-delay or Retry-After that is obeyed, in milliseconds: an hour. Longer ones are reduced to it, so that a crawl
    /// ends.
    /// </summary>
    public const uint WaitMillisecondsMax = 3_600_000;

    /// <summary>
    /// The longest delay in milliseconds that is derived from a host's response time, so that one timeout does not stall the host for long.
    /// </summary>
    public const uint AdaptiveMillisecondsMax = 60_000;

    /// <summary>
    /// The longest time in milliseconds for which one crawl's delay for a host holds up other crawls, so that no user can block the crawls
    /// of others.
    /// </summary>
    public const uint SharedDelayMillisecondsMax = 30_000;

    /// <summary>
    /// The most times that a URL can be leased (handed to a worker) without yielding a result. The URL then fails, because it may be what
    /// crashes the nodes.
    /// </summary>
    public const uint LeasesMax = 20;

    /// <summary>
    /// The maximum number of distinct URLs in each partition of a crawl. It is half the capacity of the URL queue, which must also hold
    /// redirects. Further links count as over budget.
    /// </summary>
    public const ulong UrlsMax = 1_000_000_000;

    /// <summary>The default length of a URL's lease.</summary>
    internal const uint VisibilityMilliseconds = 5000;

    /// <summary>
    /// The most links in one replicated command, so that applying it takes a few milliseconds. A page with more takes several commands.
    /// </summary>
    public const int CommandLinksMax = 2000;

    /// <summary>
    /// The most bytes of links in one replicated command, which also holds a result. A page with more takes several commands.
    /// </summary>
    public const int CommandLinkBytesMax = 1 << 20;

    /// <summary>The most URL patterns of a crawl, because each link is compared with each pattern. A crawl with more is refused.</summary>
    public const int PatternsMax = 256;

    /// <summary>The longest pattern, in characters, which bounds the memory of its automaton. Longer patterns are refused.</summary>
    public const int PatternCharactersMax = 1024;

    /// <summary>
    /// The most regular expressions of a crawl, because each has an automaton on every node. A crawl with more is refused.
    /// </summary>
    public const int ExpressionsMax = 16;

    /// <summary>
    /// The number of visits per worker that may hold a whole body in memory. Further visits wait. A visit is the fetching and processing of
    /// one URL. A worker is one unit of the parallelism that a crawl has on a node.
    /// </summary>
    public const int WorkerBodiesMax = 4;

    /// <summary>
    /// The maximum number of concurrent visits per worker. Visits that wait for a server count too, because each has a socket. At the
    /// limit, slow first attempts are aborted to make room.
    /// </summary>
    public const int WorkerVisitsMax = 32;

    /// <summary>
    /// The maximum number of concurrent visits of all crawls in a process. At the limit, each partition of a crawl may still run a few
    /// visits.
    /// </summary>
    public const int ProcessVisitsMax = 2048;

    /// <summary>
    /// The time in milliseconds that the first attempt at a URL may run before it can be aborted to make room for another visit. Most
    /// servers answer within this time.
    /// </summary>
    public const int FirstAttemptMillisecondsMin = 1000;

    /// <summary>
    /// The milliseconds by which a retry is deferred if retries already make up half of the concurrent visits that its partition may run on
    /// the node. The URL goes back to the queue for that time.
    /// </summary>
    public const uint PutOffMilliseconds = 5000;

    /// <summary>
    /// The maximum total size in bytes of the robots.txt files whose rules a node caches for a crawl. Beyond the limit, the node empties
    /// its cache, and reads the files from the cluster again.
    /// </summary>
    public const int RobotsCacheBytesMax = 8 << 20;

    /// <summary>
    /// The maximum number of sitemaps of a crawl: as many as two full sitemap indexes list. Further sitemaps are skipped, and counted in
    /// the result of the index that lists them.
    /// </summary>
    public const int SitemapsMax = 100_000;

    /// <summary>
    /// The maximum length of a chain of files that list one another: a robots.txt and up to six nested sitemaps. Deeper sitemaps are
    /// skipped and counted.
    /// </summary>
    public const int SitemapLevelsMax = 7;

    /// <summary>
    /// The most characters of all links that one result of a link check lists, so that the result fits in a message. Further links are left
    /// out, and counted in the result's <c>LinksCut</c>.
    /// </summary>
    public const int TargetCharactersMax = 1 << 20;

    /// <summary>
    /// The maximum number of concurrent requests of all WebAssembly programs to one host. Further requests wait.
    /// </summary>
    public const int HostPermitsMax = 16;

    /// <summary>
    /// The longest time in milliseconds that a WebAssembly program's request waits for its turn at a host. Then it fails, and can be
    /// repeated.
    /// </summary>
    public const int PermitWaitMillisecondsMax = 60_000;

    /// <summary>The default time in milliseconds for which a crawl waits for a host that is down. It is enough for a reboot.</summary>
    public const uint HostWaitMilliseconds = 300_000;

    /// <summary>
    /// The longest pause in milliseconds between requests to a host that is down. The crawl resumes at most this long after the host is
    /// back.
    /// </summary>
    public const uint OutageRestMillisecondsMax = 10_000;

    /// <summary>The number of hosts whose health a node tracks for a crawl. At this limit, it forgets the hosts that are up.</summary>
    public const int CircuitsMax = 10_000;

    /// <summary>
    /// The shortest wait for a host, in milliseconds, that the crawl's status lists. Shorter waits are not worth a write to the replicated
    /// state.
    /// </summary>
    public const uint WaitNoteMillisecondsMin = 1000;

    /// <summary>The most waits for hosts that a crawl's status lists, so that it fits in a few lines.</summary>
    public const int WaitNotesShownMax = 3;

    /// <summary>
    /// The maximum total bytes of a page's anchors (the ids and names to which a URL fragment can refer), so that its result fits in a
    /// message. The same limit applies separately to its links with fragments. A link check does not check those beyond the limit.
    /// </summary>
    public const int FragmentBytesMax = 768 << 10;
}
