using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>The limits of crawls, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>Start pages of one crawl. One command contains them all. Crawls with more are refused.</summary>
    public const int CrawlSeedsMax = 1_024;

    /// <summary>Bytes of the program of a crawl. Every node keeps it in the replicated state. Larger programs are refused.</summary>
    public const int CrawlRomBytesMax = 8 << 20;

    /// <summary>Crawls of one account: three quarters of those that fit into the cluster. Further ones are refused.</summary>
    public const int AccountCrawlsMax = QueueLimits.AccountQueuesMax / 2;

    /// <summary>Bytes of one part of a program: a message in a queue.</summary>
    public const int CrawlRomPieceBytes = QueueLimits.ValueBytesMax;

    /// <summary>
    /// Pages that one node fetches at the same time for one crawl. Each takes a connection and a page in memory. Crawls that request more
    /// are refused.
    /// </summary>
    public const int CrawlWorkersMax = 256;

    /// <summary>Results that are read from the queue at a time, so that a scan takes only one turn of the leader.</summary>
    public const int ResultsPageMax = 512;
}
