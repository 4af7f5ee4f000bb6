namespace Wetware.Crawler;

/// <summary>The fixed limits of a crawl as a whole.</summary>
internal static class CrawlLimits
{
    /// <summary>Partitions of a crawl. Each needs an outbox for each other one, so their cost grows with the square.</summary>
    public const int PartitionsMax = 64;

    /// <summary>Milliseconds of a Crawl-delay or a Retry-After: an hour. Longer ones are reduced to this, so that a crawl ends.</summary>
    public const uint WaitMillisecondsMax = 3_600_000;

    /// <summary>Milliseconds of a delay that follows from a response time, so that a timeout does not stop a host for long.</summary>
    public const uint AdaptiveMillisecondsMax = 60_000;

    /// <summary>Milliseconds of a delay for which other crawls wait, so that the owner of one cannot stop them. Then they go on.</summary>
    public const uint SharedDelayMillisecondsMax = 30_000;

    /// <summary>Leases of a URL that end without a result. Then it has failed, because it may be what kills the nodes.</summary>
    public const uint LeasesMax = 20;

    /// <summary>Distinct URLs of a crawl: half of a packed queue, which also takes redirects. Further links are over budget.</summary>
    public const ulong UrlsMax = 1_000_000_000;

    /// <summary>Links in one command, so that it takes a few milliseconds. A page with more takes several commands.</summary>
    public const int CommandLinksMax = 2000;

    /// <summary>Bytes of links in one command, which also holds a result. A page with more takes several commands.</summary>
    public const int CommandLinkBytesMax = 1 << 20;

    /// <summary>Patterns of a crawl. Each link is compared with each, so crawls with more are refused.</summary>
    public const int PatternsMax = 256;

    /// <summary>Characters of a pattern, which bound the memory of its automaton. Longer ones are refused.</summary>
    public const int PatternCharactersMax = 1024;

    /// <summary>Regular expressions of a crawl, each of which has an automaton on every node. Crawls with more are refused.</summary>
    public const int ExpressionsMax = 16;

    /// <summary>Visits for each worker that hold a whole body. Further bodies wait for them.</summary>
    public const int WorkerBodiesMax = 4;

    /// <summary>Visits for each worker, with those that wait for a server, because each has a socket. Then some are broken off.</summary>
    public const int WorkerVisitsMax = 32;

    /// <summary>Visits of all crawls in a process. Beyond them, a worker has only as many visits as bodies.</summary>
    public const int ProcessVisitsMax = 2048;

    /// <summary>Milliseconds that a first attempt is sure to have, enough for most servers. Then it can be broken off.</summary>
    public const int FirstAttemptMillisecondsMin = 1000;

    /// <summary>Milliseconds by which a URL is put off if repeated attempts have half of the visits. Each time costs a lease.</summary>
    public const uint PutOffMilliseconds = 5000;

    /// <summary>Bytes of robots.txt files whose rules a node keeps for a crawl. Then it reads them from the cluster again.</summary>
    public const int RobotsCacheBytesMax = 8 << 20;

    /// <summary>Sitemaps of a crawl: two full indexes. Further ones are counted in the result of their index.</summary>
    public const int SitemapsMax = 100_000;

    /// <summary>Files on the way to a page: a robots.txt, and up to six sitemaps within each other. Deeper ones are counted.</summary>
    public const int SitemapLevelsMax = 7;

    /// <summary>
    /// Characters of the links that a result of a link check lists, so that it fits a message. Further ones count as cut.
    /// </summary>
    public const int TargetCharactersMax = 1 << 20;

    /// <summary>Requests of all programs to a host at a time, as for a crawl. Further ones wait.</summary>
    public const int HostPermitsMax = 16;

    /// <summary>Milliseconds that the request of a program waits for its host. Then it fails, and can be repeated.</summary>
    public const int PermitWaitMillisecondsMax = 60_000;

    /// <summary>Milliseconds for which a crawl waits for a host that is down, unless it says otherwise: enough for a reboot.</summary>
    public const uint HostWaitMilliseconds = 300_000;

    /// <summary>Milliseconds between two requests to a host that is down. The crawl continues at most so long after its return.</summary>
    public const uint OutageRestMillisecondsMax = 10_000;

    /// <summary>Hosts whose health a node tracks for a crawl. Beyond them, it forgets those that are up.</summary>
    public const int CircuitsMax = 10_000;

    /// <summary>Milliseconds of a wait that the status explains. Shorter ones are not worth a key.</summary>
    public const uint WaitNoteMillisecondsMin = 1000;

    /// <summary>Waits that a status explains, so that it fits a few lines.</summary>
    public const int WaitNotesShownMax = 3;

    /// <summary>Bytes of the anchors of a page, and of its links with fragments, so that its result fits a message. More go unchecked.</summary>
    public const int FragmentBytesMax = 768 << 10;
}
