using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Crawls;

/// <summary>A request for a crawl.</summary>
/// <param name="Seeds">The URLs to start from. Their hosts are in scope.</param>
public sealed record CrawlRequest(IReadOnlyList<string> Seeds)
{
    /// <summary>More hosts in scope.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>The largest number of links between a seed and a page. Pages beyond it are not fetched.</summary>
    public uint DepthMax { get; init; } = uint.MaxValue;

    /// <summary>The largest number of distinct URLs to fetch; 0 for no limit. Later URLs are ignored.</summary>
    public ulong PagesMax { get; init; }

    /// <summary>The number of pages that each node fetches concurrently; at least 1.</summary>
    public uint WorkersPerNode { get; init; } = 8;

    /// <summary>Whether to ignore robots.txt. Use it for your own sites only.</summary>
    public bool IgnoreRobots { get; init; }

    /// <summary>
    /// A program that extracts an item from each page (see docs/items.md); empty for no program. A request that is read from the cluster
    /// does not contain it.
    /// </summary>
    public ReadOnlyMemory<byte> Rom { get; init; }

    /// <summary>How each page is fetched and read.</summary>
    public FetchSettings Fetch { get; init; } = FetchSettings.Default;

    /// <summary>The content id under which the cluster stores the program.</summary>
    internal Cid RomId { get; init; }

    /// <summary>The start of the keys that contain the program; empty for no program.</summary>
    internal string RomKeys { get; init; } = "";

    /// <summary>The number of the account that started the crawl.</summary>
    internal uint Account { get; init; }

    /// <summary>The pause between two requests of a node to the same host, unless robots.txt asks for a longer one.</summary>
    public TimeSpan Delay { get; init; }
}
