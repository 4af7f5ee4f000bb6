using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>The settings that all workers of a crawl share.</summary>
/// <param name="Urls">The frontier.</param>
/// <param name="Results">The queue of results. A result is added together with the ack of its URL, so each URL has one.</param>
/// <param name="Keys">The start of the keys that are removed when the crawl ends.</param>
/// <param name="Request">The options.</param>
/// <param name="Scope">Which URLs may be fetched.</param>
/// <param name="Retry">Which failures are retried.</param>
internal sealed record CrawlPlan(QueueId Urls, QueueId Results, string Keys, CrawlRequest Request, CrawlScope Scope, RetryPolicy Retry)
{
    /// <summary>The queue of WARC records, if the crawl keeps them.</summary>
    public QueueId Archive { get; init; }

    /// <summary>The milliseconds between a response of a host and the next request.</summary>
    /// <param name="rules">The robots.txt of the host.</param>
    /// <param name="elapsed">The milliseconds that the response took.</param>
    public uint DelayAfter(RobotsRules rules, uint elapsed)
    {
        var adaptive = Math.Min(Math.Ceiling(Request.DelayFactor * Math.Max(1, elapsed)), CrawlLimits.AdaptiveMillisecondsMax);
        return Math.Max(rules.CrawlDelayMilliseconds, (uint)Math.Max(adaptive, Request.Delay.TotalMilliseconds));
    }

    public ulong LaneOf(CanonicalUrl url) =>
        Request.ByDomain ? Frontier.LaneOf(PublicSuffixes.DomainOf(url.Host.TrimEnd('.'))) : Frontier.LaneOf(url);

    public Turn TurnOf(LeasedMessage lease, UrlTask task) => new(lease, task, LaneOf(task.Next));

    /// <summary>Ends a lease, and lets its URL wait for the host of its next request. It does not count as another URL.</summary>
    public QueueOperation[] Continue(Turn turn, UrlTask next) =>
        [
            QueueOperation.Ack(Urls, turn.Lease.Token),
            QueueOperation.Enqueue(Urls, CrawlCodec.Encode(next)) with
            {
                Group = LaneOf(next.Next),
                Priority = QueueLimits.PriorityMax,
            },
        ];

    /// <summary>Adds a start URL.</summary>
    public QueueOperation Seed(UrlTask task) =>
        Frontier.Add(Urls, Frontier.KeyOf(Request, task.Url), task, LaneOf(task.Url), Scope.ScoreOf(task.Url));
}
