namespace Wetware.Protocol.Crawls;

/// <summary>A request for a crawl.</summary>
/// <param name="Seeds">The URLs to start from. Their hosts are in scope.</param>
public sealed record CrawlRequest(IReadOnlyList<string> Seeds)
{
    /// <summary>More hosts in scope, which means that links to them are followed, such as "example.org:8080"; "*" for all.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>The largest number of links between a seed and a page. Pages beyond it are not fetched.</summary>
    public uint DepthMax { get; init; } = uint.MaxValue;

    /// <summary>The largest number of distinct URLs to fetch; 0 for no limit. Later URLs are ignored.</summary>
    public ulong PagesMax { get; init; }

    /// <summary>
    /// The number of pages that each node works on concurrently; at least 1. While a request waits for its server, another one may start in
    /// its place, so more requests than this can be open.
    /// </summary>
    public uint WorkersPerNode { get; init; } = 32;

    /// <summary>Whether to ignore robots.txt. Use it for your own sites only.</summary>
    public bool IgnoreRobots { get; init; }

    /// <summary>
    /// A program that extracts an item from each page (see docs/reference/crawler.md); empty for no program.
    /// A request that is read from the cluster does not contain it.
    /// </summary>
    public ReadOnlyMemory<byte> Rom { get; init; }

    /// <summary>How each page is fetched and read.</summary>
    public FetchSettings Fetch { get; init; } = FetchSettings.Default;

    /// <summary>The number of the account that started the crawl.</summary>
    internal uint Account { get; init; }

    /// <summary>The pause between a response of a host and the next request of any node, unless robots.txt asks for more.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Makes the pause at least this many times as long as the last response of the host took; 0 for a fixed pause.</summary>
    public double DelayFactor { get; init; }

    /// <summary>
    /// The maximum number of concurrent requests to one host, across the whole cluster. A host with a pause between requests gets only one
    /// at a time.
    /// </summary>
    public uint HostRequestsMax { get; init; } = 16;

    /// <summary>The largest number of distinct URLs of one host; 0 for no limit.</summary>
    public ulong HostPagesMax { get; init; }

    /// <summary>Whether the subdomains of the hosts are in scope.</summary>
    public bool Subdomains { get; init; }

    /// <summary>More ports at which the hosts are in scope.</summary>
    public IReadOnlyList<ushort> Ports { get; init; } = [];

    /// <summary>If there are any, only links with these schemes are followed.</summary>
    public IReadOnlyList<string> Schemes { get; init; } = [];

    /// <summary>If there are any, only links that match one of these patterns are followed (see docs/reference/crawler.md).</summary>
    public IReadOnlyList<string> Include { get; init; } = [];

    /// <summary>Links that match one of these patterns are not followed.</summary>
    public IReadOnlyList<string> Exclude { get; init; } = [];

    /// <summary>
    /// Priority rules such as "/news/*=7". The first matching rule gives a URL its score, 0 to 7; without a match, the score is 3. URLs
    /// with higher scores are fetched first.
    /// </summary>
    public IReadOnlyList<string> Scores { get; init; } = [];

    /// <summary>If there are any, pages that declare another language are refused. "en" includes "en-GB".</summary>
    public IReadOnlyList<string> Languages { get; init; } = [];

    /// <summary>Whether to fetch URLs that look like traps: repeating paths, endless calendars, session ids.</summary>
    public bool AllowTraps { get; init; }

    /// <summary>Whether to refuse pages whose text is nearly that of a recent page of their host, and to ignore their links.</summary>
    public bool SkipSimilar { get; init; }

    /// <summary>
    /// Whether the hosts of a registrable domain share one pause between requests and one page limit, and get one request at a time.
    /// </summary>
    public bool ByDomain { get; init; }

    /// <summary>
    /// The number of placement groups (shards) among which the crawl's URLs are divided, by registrable domain: 1 to 64. The cluster must
    /// have at least that many groups. Each gets an equal share of <see cref="PagesMax"/> and <see cref="WorkersPerNode"/>.
    /// </summary>
    public uint Partitions { get; init; } = 1;

    /// <summary>
    /// Programs that run after <see cref="Rom"/>, in order. Each receives the item from the previous program, and can change or drop it.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> ItemFilters { get; init; } = [];

    /// <summary>A JSON Schema that items must satisfy; empty for none.</summary>
    public string ItemSchema { get; init; } = "";

    /// <summary>The limits on programs that apply to the account that started the crawl, written as in an access policy.</summary>
    internal IReadOnlyList<string> ProgramLimits { get; init; } = [];

    /// <summary>What is extracted from each page.</summary>
    public ExtractSettings Extract { get; init; } = ExtractSettings.None;

    /// <summary>
    /// Whether the crawl is a link check: links and assets outside the scope are requested too, but their content is not read. Each page
    /// then lists its <see cref="PageItem.Targets"/>.
    /// </summary>
    public bool CheckLinks { get; init; }

    /// <summary>
    /// Whether each page of a link check also lists its <see cref="PageItem.Anchors"/> and <see cref="PageItem.FragmentTargets"/>.
    /// </summary>
    public bool CheckFragments { get; init; }

    /// <summary>
    /// Whether <see cref="Include"/> and <see cref="DepthMax"/> do not apply to the assets of pages, if the crawl follows
    /// <see cref="LinkKinds.Assets"/>.
    /// </summary>
    public bool PageRequisites { get; init; }

    /// <summary>Error statuses that are final answers, so that they cause no retry and no wait.</summary>
    public IReadOnlyList<ushort> AcceptedStatuses { get; init; } = [];

    /// <summary>
    /// The longest wait for a host that is down or sends Retry-After. Then its URLs fail. Null waits five minutes for a host that has
    /// answered before, and obeys Retry-After for up to an hour.
    /// </summary>
    public TimeSpan? HostWait { get; init; }

    /// <summary>The cluster level whose rules the crawl follows; 0 for level 1. A stored crawl keeps its level.</summary>
    internal int Level { get; init; }

    /// <summary>The options that decide which URLs of the crawl are lost. They contain no credentials, because they outlive the crawl.</summary>
    internal CrawlRequest LossRules() =>
        new([])
        {
            AcceptedStatuses = AcceptedStatuses,
            DepthMax = DepthMax,
            PagesMax = PagesMax,
            HostPagesMax = HostPagesMax,
            Extract = Extract,
            Fetch = new()
            {
                BodyBytesMax = Fetch.BodyBytesMax,
                LinksMax = Fetch.LinksMax,
                Follow = Fetch.Follow,
                UserAgent = "",
            },
        };
}
