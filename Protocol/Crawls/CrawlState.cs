namespace Wetware.Protocol.Crawls;

/// <summary>The state of a crawl.</summary>
public enum CrawlState
{
    /// <summary>The crawl has URLs to fetch.</summary>
    Running = 0,

    /// <summary>Every URL that was found has a result.</summary>
    Done = 1,

    /// <summary>The crawl was cancelled.</summary>
    Cancelled = 2,

    /// <summary>The crawl keeps its URLs, and fetches none until it is resumed.</summary>
    Paused = 3,

    /// <summary>The crawl has ended without fetching any page successfully.</summary>
    Failed = 4,

    /// <summary>The client is still sending the crawl's start URLs.</summary>
    Loading = 5,
}
