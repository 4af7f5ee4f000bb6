namespace Wetware.Protocol.Crawls;

/// <summary>The outcome for one URL.</summary>
public enum PageOutcome
{
    /// <summary>The server returned a page.</summary>
    Page = 0,

    /// <summary>The robots.txt, the scope or a limit forbids the page.</summary>
    Refused = 1,

    /// <summary>The server or the network failed.</summary>
    Failed = 2,

    /// <summary>The server said that the page is the same as in an earlier crawl.</summary>
    Unchanged = 3,
}
