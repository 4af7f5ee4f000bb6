using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>The settings that all workers of a crawl share.</summary>
/// <param name="Partitions">
/// The partitions of the frontier, which is the queue of URLs to fetch. The first partition is in the same placement group (shard of the
/// cluster) as the results and the crawl's entries in the replicated key-value store.
/// </param>
/// <param name="Results">The queue of results. A result is added together with the ack of its URL, so each URL has one.</param>
/// <param name="Keys">The prefix of the crawl's keys in the key-value store. They are removed when the crawl ends.</param>
/// <param name="Request">The options.</param>
/// <param name="Scope">The rules for which URLs may be fetched.</param>
/// <param name="Retry">Which failures are retried.</param>
internal sealed record CrawlPlan(
    IReadOnlyList<CrawlPartition> Partitions,
    QueueId Results,
    string Keys,
    CrawlRequest Request,
    CrawlScope Scope,
    RetryPolicy Retry
)
{
    /// <summary>
    /// The main queue of the WARC archive, which belongs to the first partition. It defines the order of all records, and holds references
    /// to those that the other partitions store.
    /// </summary>
    public QueueId Archive => Partitions[0].Archive;

    /// <summary>
    /// An operation that changes nothing, but fails if the frontier was removed. A transaction that includes it cannot write keys after the
    /// crawl has ended.
    /// </summary>
    public QueueOperation Guard => Pace(new LaneRateLimit(0, 0, 0));

    /// <summary>
    /// Whether the crawl is strictly breadth-first: all pages of one depth come before those of the next, so that each URL gets its
    /// smallest depth.
    /// </summary>
    public bool HasRounds => Request is { DepthMax: < uint.MaxValue, Scores.Count: 0 } && Partitions.Count == 1;

    /// <summary>
    /// The settings for reading pages. A link check (a crawl that reports broken links) reads all links and assets, even if a page's robots
    /// directives say otherwise.
    /// </summary>
    public FetchSettings Reading { get; } =
        Request.CheckLinks
            ? Request.Fetch with
            {
                Follow = Request.Fetch.Follow | LinkKinds.Pages | LinkKinds.Alternates | LinkKinds.Assets,
                IgnoreRobotsTags = true,
            }
            : Request.Fetch;

    /// <summary>
    /// The name of the cookie jar: empty at first, and another name after the user has given the crawl new credentials. Cookies from the
    /// old login would otherwise override the new ones.
    /// </summary>
    public string CookieJar { get; init; } = "";

    /// <summary>
    /// Whether the crawl's cluster level (the version of the replicated behaviour) lets all nodes wait for a host that is down, and skip a
    /// start URL for which an earlier crawl already has the result.
    /// </summary>
    public bool HandlesOutages => Request.Level >= Protocol.FeatureLevel.CrawlOutages;

    /// <summary>
    /// Whether a visit has failed for a reason that may be temporary, with a status that the user has not listed as accepted.
    /// </summary>
    public bool MayPass(Visit visit) => RetryPolicy.MayPass(visit) && !Accepts(visit);

    public bool Accepts(Visit visit) => Request.AcceptedStatuses.Contains((ushort)visit.Status);

    /// <summary>Whether a host asks for a longer pause than the crawl may wait.</summary>
    public bool IsTooLong(ulong restMilliseconds) => restMilliseconds > Request.HostWait?.TotalMilliseconds;

    /// <summary>
    /// Whether a redirect at this depth must also yield the links of its target, even if the crawl already knows that target. The target
    /// may already have been fetched at a greater depth, where its links were too deep to follow.
    /// </summary>
    public bool NeedsLinksAt(uint depth) => HasRounds && depth < Request.DepthMax;

    /// <summary>
    /// Whether the crawl is a link check, and the URL that the task requests next is outside the crawl's scope. Only the status of the
    /// response then matters, and its links are not followed.
    /// </summary>
    public bool OnlyChecks(UrlTask task) =>
        Request.CheckLinks && task.Depth > 0 && Scope.Judge(task.Target, task.Depth, task.Target.Authority) != LinkVerdict.Follow;

    /// <summary>Whether a URL is in the frontier only because a page needs it as an asset.</summary>
    public bool IsOnlyRequisite(UrlTask task) => Request.PageRequisites && !Scope.Permits(task.Url, task.Depth);

    /// <summary>The milliseconds to wait between a response of a host and the next request to it.</summary>
    /// <param name="rules">The robots.txt of the host.</param>
    /// <param name="elapsed">The milliseconds that the response took.</param>
    public uint DelayAfter(RobotsRules rules, uint elapsed)
    {
        var adaptive = Math.Min(Math.Ceiling(Request.DelayFactor * Math.Max(1, elapsed)), CrawlLimits.AdaptiveMillisecondsMax);
        return Math.Max(rules.CrawlDelayMilliseconds, (uint)Math.Max(adaptive, Request.Delay.TotalMilliseconds));
    }

    /// <summary>
    /// The lane (the per-host subqueue of the frontier) of a URL. The lane modulo the number of partitions is its partition, which depends
    /// only on the registrable domain.
    /// </summary>
    public ulong LaneOf(CanonicalUrl url)
    {
        var count = (ulong)Partitions.Count;
        var domain = Request.ByDomain || count > 1 ? Frontier.LaneOf(PublicSuffixes.DomainOf(url.Host.TrimEnd('.'))) : 0;
        return Request.ByDomain ? domain : (Frontier.LaneOf(url) / count * count) + (domain % count);
    }

    public QueueId UrlsOf(ulong lane) => Partitions[PartitionOf(lane)].Urls;

    public QueueId UrlsOf(LeasedUrl leased) => Partitions[leased.Partition].Urls;

    public LeasedUrl UrlOf(LeasedMessage lease, UrlTask task)
    {
        var lane = LaneOf(task.Next);
        return new(lease, task, lane, PartitionOf(lane));
    }

    public QueueOperation Pace(LaneRateLimit pace) => QueueOperation.Pace(UrlsOf(pace.Lane), pace);

    /// <summary>
    /// Ends a lease, and queues its task again in the lane of the host that gets its next request. <c>next</c> is the updated task, and
    /// does not count as a new URL.
    /// </summary>
    public QueueOperation[] Continue(LeasedUrl leased, UrlTask next) =>
        [QueueOperation.Ack(UrlsOf(leased), leased.Lease.Token), Resume(next)];

    /// <summary>
    /// Queues a task ahead of the others of its host. It has no deduplication key, so it does not count against any page budget.
    /// </summary>
    public QueueOperation Resume(UrlTask task) =>
        QueueOperation.Enqueue(UrlsOf(LaneOf(task.Next)), CrawlCodec.Encode(task)) with
        {
            Group = LaneOf(task.Next),
            Priority = QueueLimits.PriorityMax,
        };

    /// <summary>Adds a start URL.</summary>
    public QueueOperation Seed(UrlTask task) =>
        Frontier.Add(UrlsOf(LaneOf(task.Url)), Frontier.KeyOf(Request, task.Url), task, LaneOf(task.Url), Scope.ScoreOf(task.Url));

    /// <summary>
    /// Splits a decision (the transaction that ends a lease) that touches several placement groups. In groups other than its own, a
    /// transaction can only enqueue messages. So changes to the keys and rate limits of those groups move to earlier transactions, which
    /// are safe to repeat. Counter increments are not safe to repeat, so they stay in the transaction that ends the lease.
    /// </summary>
    public CrawlDecision Separate(LeasedUrl leased, CrawlDecision decision)
    {
        if (Partitions.Count == 1)
        {
            return decision;
        }

        var home = UrlsOf(leased);
        var stays = decision.Command.Operations.ToLookup(one => one.Kind == OperationKind.Enqueue || one.Queue.Group == home.Group);
        var counts =
            from one in stays[false]
            where one.NewPace?.Counts is not null
            select Pace(new LaneRateLimit(leased.Lane, 0, 0, Counts: one.NewPace!.Counts));
        // The group with the keys is written last, so that a host's Crawl-delay is set before other workers find its robots.txt.
        var earlier =
            from one in stays[false]
            group one.NewPace is { } pace ? Pace(pace with { Counts = null }) : one by one.Queue.Group into all
            orderby all.Key descending
            select all.Key == Results.Group ? QueueCommand.Transact([Guard, .. all]) : QueueCommand.Transact([.. all]);
        return decision with { Before = [.. decision.Before, .. earlier], Command = QueueCommand.Transact([.. stays[true], .. counts]) };
    }

    private int PartitionOf(ulong lane) => (int)(lane % (ulong)Partitions.Count);
}
