using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>The limits of crawls, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of start URLs in the status of a crawl, enough to recognize it. Further start URLs are not shown.
    /// </summary>
    public const int SeedsShownMax = 4;

    /// <summary>
    /// The most hosts whose counts are kept after a crawl ends, so that they fit into one key's value. Further hosts count only in the
    /// totals.
    /// </summary>
    public const int HostsKeptMax = 100;

    /// <summary>
    /// Milliseconds that a crawl waits for the next batch of start URLs while its client is still uploading them. Then its client is
    /// presumed dead, and the crawl fails.
    /// </summary>
    public const ulong LoadingMillisecondsMax = 600_000;

    /// <summary>
    /// The maximum length in characters of the cache validators (ETag and Last-Modified) of a start URL, so that a batch fits one command.
    /// Longer ones are refused.
    /// </summary>
    public const int ValidatorCharactersMax = 2048;

    /// <summary>The maximum number of programs of a crawl, each of which runs for each page. Crawls with more are refused.</summary>
    public const int CrawlRomsMax = 8;

    /// <summary>
    /// The maximum total size in bytes of the programs of a crawl. Every node keeps them in the replicated state. Larger programs are
    /// refused. A program in C# has 6 to 12 MB, most of which is .NET.
    /// </summary>
    public const int CrawlRomBytesMax = 32 << 20;

    /// <summary>
    /// The maximum number of crawls of one account: three quarters of the number that the whole cluster can hold. Further ones are refused.
    /// </summary>
    public const int AccountCrawlsMax = QueueLimits.AccountQueuesMax / 3;

    /// <summary>
    /// The maximum size in bytes of a crawl's options, or of one piece of its program. Each is stored as the value of one key.
    /// </summary>
    public const int CrawlValueBytesMax = QueueLimits.ValueBytesMax;

    /// <summary>
    /// The maximum number of pages that one node fetches at the same time for one crawl. Each takes a connection and a page in memory.
    /// Crawls that request more are refused.
    /// </summary>
    public const int CrawlWorkersMax = 256;

    /// <summary>
    /// The maximum number of results that are read from the queue at a time, so that a scan keeps the leader busy only briefly.
    /// </summary>
    public const int ResultsPageMax = 512;

    /// <summary>
    /// The maximum bytes of results that are read at a time, because a stream keeps them in memory while it waits for its client.
    /// </summary>
    public const int ResultsPageBytesMax = 256 << 10;

    /// <summary>
    /// The maximum number of concurrent result streams of one session. Each holds a batch of results in memory. Further streams are
    /// refused.
    /// </summary>
    public const int ResultStreamsMax = 32;

    /// <summary>
    /// The maximum number of concurrent HTTP requests of programs on a node, each with a socket and a body. Further ones are refused.
    /// </summary>
    public const int HttpRequestsMax = 128;
}
