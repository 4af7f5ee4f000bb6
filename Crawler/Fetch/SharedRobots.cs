using System.Collections.Concurrent;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Fetches each robots.txt once for the whole cluster. A worker may send a request only while it holds a lease on a queued URL. The first
/// worker that needs the file takes a lock on it (the claim), uses its lease to fetch the file instead of the URL, and stores the file
/// under a replicated key. Safe for concurrent use.
/// </summary>
internal sealed class SharedRobots(CrawlPlan plan, CrawlStep step, ICrawlStore store, IFetcher fetcher, TimeProvider time)
{
    /// <summary>
    /// The most attempts for the robots.txt of a host that cannot be reached at all. It is lower than the limit for other URLs, so that a
    /// mistyped start URL fails in seconds.
    /// </summary>
    private const uint UnreachedAttemptsMax = 4;
    private const int SiteBytes = 200;

    /// <summary>
    /// The most sitemaps of a robots.txt that are remembered, so that links to them are recognized as sitemaps. Further sitemaps are still
    /// read.
    /// </summary>
    private const int SitemapsMax = 64;
    private const string Claim = "/claim";
    private const string More = "/more";

    /// <summary>
    /// How long a host is paused, in milliseconds, when its robots.txt redirects, and the request for the redirect's target must wait for
    /// that target's rate limit. If the file has not arrived after this time, the next URL of the paused host starts to fetch it too.
    /// </summary>
    private const uint AwayMilliseconds = 1000;
    private readonly ConcurrentDictionary<string, SiteRules> _sites = new(StringComparer.Ordinal);
    private int _bytes;

    public HostCircuits Circuits { get; init; } = new(plan);

    /// <summary>The cached robots.txt rules for a URL's site, even if they have expired; null if this node has not read them.</summary>
    public RobotsRules? Peek(CanonicalUrl url) => _sites.GetValueOrDefault(url.Origin)?.Rules;

    /// <summary>
    /// If the URL's host has sent any crawl a Retry-After that has not passed, returns the decision (the transaction) that ends the lease
    /// without a request; otherwise null.
    /// </summary>
    public async Task<CrawlDecision?> FindRestAsync(LeasedUrl leased, ulong now, CancellationToken cancellationToken)
    {
        // Check the expiry against this lease's clock too, because the key can be in another placement group (a shard of the cluster),
        // which has its own clock.
        if (
            await store.GetAsync(Frontier.RestKeyOf(leased.Task.Next), cancellationToken).ConfigureAwait(false) is not { } key
            || key.Expires <= now
        )
        {
            return null;
        }

        var rest = (uint)Math.Min(key.Expires - now, CrawlLimits.WaitMillisecondsMax);
        var visit = Visit.HostDown(leased.Task.Target, "its Retry-After has not passed", now);
        return plan.IsTooLong(rest)
            ? step.Skip(leased, visit, Peek(leased.Task.Next) ?? RobotsRules.AllowAll)
            : step.Yield(leased, new LaneRateLimit(leased.Lane, 0, 0, rest), WaitNote.Put(plan, leased, visit, rest));
    }

    /// <summary>
    /// Returns the robots.txt rules for a URL. If the URL cannot be requested in this lease, for example because the lease was used to
    /// fetch robots.txt, returns the decision that ends the lease instead.
    /// </summary>
    /// <param name="leased">The URL.</param>
    /// <param name="now">The time of the cluster's replicated clock at the start of the lease, in milliseconds.</param>
    /// <param name="permit">The permit that is charged for the file's memory.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public async ValueTask<(SiteRules? Site, CrawlDecision? Instead)> FindAsync(
        LeasedUrl leased,
        ulong now,
        BodyPermit permit,
        CancellationToken cancellationToken
    )
    {
        var (page, isAway) = (leased.Task.Target, leased.Task.RobotsHops.Count > 0);
        if (!isAway && _sites.GetValueOrDefault(page.Origin) is { } site && site.FreshUntil > now)
        {
            return (site, null);
        }

        var (old, revision) = await LoadAsync(page, cancellationToken).ConfigureAwait(false);
        if (await FindRestAsync(leased, now, cancellationToken).ConfigureAwait(false) is { } rest)
        {
            return (null, rest);
        }

        if (old?.FreshUntil > now)
        {
            return isAway ? (null, Move(leased, [], [])) : (Remember(page, old), null);
        }

        if (plan.Request.IgnoreRobots)
        {
            return (Remember(page, new(default, FetchProblem.None, ulong.MaxValue)), null);
        }

        Invariant.Check(leased.Lease.Deadline > now);
        var take = QueueCommand.Transact(
            QueueOperation.Expect(KeyOf(page, ""), revision),
            QueueOperation.Expect(KeyOf(page, Claim), 0),
            QueueOperation.Put(KeyOf(page, Claim), default, leased.Lease.Deadline - now)
        );
        if ((await store.ExecuteAsync(take, cancellationToken).ConfigureAwait(false)).Status == QueueStatus.KeyChanged)
        {
            return (null, await YieldToClaimAsync(leased, now, permit.Visit, cancellationToken).ConfigureAwait(false));
        }

        var (visit, hops) = await FetchAsync(leased, permit, cancellationToken).ConfigureAwait(false);
        var release = QueueOperation.Delete(KeyOf(page, Claim));
        return (
            null,
            visit is null
                ? Move(leased, hops, [Rest(plan.LaneOf(page), AwayMilliseconds), release])
                : Conclude(leased, visit, old, now, [release, .. step.Rest(visit)])
        );
    }

    /// <summary>
    /// Waits for the worker that is fetching the robots.txt, and returns the URL to the queue. If that worker has already finished, the URL
    /// is retried after a short delay.
    /// </summary>
    private async Task<CrawlDecision> YieldToClaimAsync(LeasedUrl leased, ulong now, RunningVisit? visit, CancellationToken stop)
    {
        var rest = HostLock.RetryMilliseconds;
        if (
            visit is not null
            && await store.GetAsync(KeyOf(leased.Task.Target, Claim), stop).ConfigureAwait(false) is { } claim
            && claim.Expires > now
        )
        {
            await visit.WaitForChangeAsync(store, claim, now, time, stop).ConfigureAwait(false);
            rest = 0;
        }

        return step.Yield(leased, new LaneRateLimit(leased.Lane, 0, 0, rest));
    }

    private byte[] KeyOf(CanonicalUrl page, string end) =>
        Encoding.UTF8.GetBytes($"{plan.Keys}robots/{page.Scheme}/{Frontier.LaneOf(page):x}{end}");

    private QueueOperation Rest(ulong lane, uint milliseconds) => plan.Pace(new LaneRateLimit(lane, 0, 0, milliseconds));

    /// <summary>
    /// Queues a URL again in the lane (the per-host subqueue) of the last redirect of its robots.txt, or in its own lane if <c>hops</c> is
    /// empty.
    /// </summary>
    private CrawlDecision Move(LeasedUrl leased, List<CanonicalUrl> hops, QueueOperation[] more) =>
        new(QueueCommand.Transact([.. plan.Continue(leased, leased.Task with { RobotsHops = hops }), .. more]));

    private async Task<(RobotsFile? File, ulong Revision)> LoadAsync(CanonicalUrl page, CancellationToken cancellationToken)
    {
        if (await store.GetAsync(KeyOf(page, ""), cancellationToken).ConfigureAwait(false) is not { } first)
        {
            return default;
        }

        var isFull = first.Value.Length == QueueLimits.ValueBytesMax;
        var more = isFull ? await store.GetAsync(KeyOf(page, More), cancellationToken).ConfigureAwait(false) : null;
        return (RobotsFile.Decode([.. first.Value.Span, .. more?.Revision == first.Revision ? more.Value.Value.Span : []]), first.Revision);
    }

    private CrawlDecision Conclude(LeasedUrl leased, Visit visit, RobotsFile? old, ulong now, QueueOperation[] more)
    {
        // In a crawl that checks links, an error status that the user has listed as accepted counts as 404 here: a host that answers every
        // request with that status has no robots.txt.
        var verdict = new FetchResponse
        {
            Problem = visit.Problem,
            Status = plan.Request.CheckLinks && plan.Accepts(visit) ? 404 : visit.Status,
        }.AsRobots(plan.Request.Fetch);
        var (isReached, problem) = (!verdict.IsUnreachable, verdict.Refusal);
        var (home, page) = (
            plan.UrlOf(leased.Lease, leased.Task with { RobotsHops = [] }) with
            {
                Partition = leased.Partition,
            },
            leased.Task.Target
        );

        // If the user has set how long to wait for a host, that time limits the requests for robots.txt, instead of the number of attempts.
        var isAwaited = plan.HandlesOutages && plan.Request.HostWait is not null && old is null && home.Lane == leased.Lane;
        if (isAwaited && Circuits.Record(leased.Task, visit, now, isProbe: true, hasAnswered: false) is { } rest)
        {
            return step.Postpone(leased, visit, RobotsRules.AllowAll, rest, more);
        }

        var isHopeless = problem is FetchProblem.ConnectFailed or FetchProblem.NameUnknown && leased.Lease.Attempts >= UnreachedAttemptsMax;
        if (
            !isReached
            && old is null
            && !isHopeless
            && !isAwaited
            && plan.Retry.ShouldRetry(visit, leased.Lease.Attempts, leased.Task.Url, out var pause)
        )
        {
            // Pause the whole host and retry the same URL, so that its attempts count the attempts for robots.txt. A host that was only
            // reached by a redirect keeps its limit of concurrent requests.
            var slow = step.PaceAfter(leased, visit, RobotsRules.AllowAll) with { LeasesMax = home.Lane == leased.Lane ? 1u : 0 };
            return step.Retry(
                leased,
                slow with
                {
                    RestMilliseconds = Math.Max(pause, slow.RestMilliseconds),
                },
                0,
                [Rest(home.Lane, pause), .. more, .. WaitNote.Put(plan, leased, visit, Math.Max(pause, slow.RestMilliseconds))]
            );
        }

        // An older file stays valid while the new one is unreachable (RFC 9309, section 2.4).
        var file = isReached
            ? new RobotsFile(visit.IsPage ? visit.Body : default, FetchProblem.None, 0)
            : old ?? new(Encoding.UTF8.GetBytes(visit.Cause), problem, 0);
        var pace = step.PaceAfter(home, visit, Parse(file));
        var wait = Math.Max(pace.RestMilliseconds, pace.DelayMilliseconds);
        var life = file.Problem == FetchProblem.None ? Limits.RobotsCacheMilliseconds : Limits.RobotsRetryMilliseconds;
        var values = (file with { FreshUntil = now + visit.ElapsedMilliseconds + wait + life }).Encode().Chunk(QueueLimits.ValueBytesMax);
        more = [.. more, .. values.Select((value, i) => QueueOperation.Put(KeyOf(page, i == 0 ? "" : More), value))];
        if (file.Problem == FetchProblem.None && leased.Task.RobotsHops.Count == 0)
        {
            return step.Yield(leased, pace, more);
        }

        more = [.. more, plan.Pace(pace with { RestMilliseconds = wait }), Rest(leased.Lane, wait)];
        if (file.Problem == FetchProblem.None)
        {
            return Move(leased, [], more);
        }

        // Fail the URL now. With many hosts, its next lease could come after the cached failure has expired, and would be used to fetch
        // robots.txt again.
        var failed = step.Skip(
            home,
            new Visit
            {
                FinalUrl = page,
                Problem = problem,
                Cause = visit.Cause,
                FetchedAt = now,
            },
            RobotsRules.AllowAll
        );
        return failed with { Command = QueueCommand.Transact([.. failed.Command.Operations, .. more]) };
    }

    private RobotsRules Parse(RobotsFile file) =>
        RobotsParser.Parse(file.Body.Span, plan.Request.Fetch.ProductToken, plan.Request.Fetch.RobotsDialect);

    private SiteRules Remember(CanonicalUrl page, RobotsFile file)
    {
        var sitemaps =
            plan.Request.Fetch.Sitemaps && CanonicalUrl.TryResolve(page, "/robots.txt", out var own)
                ? RobotsParser
                    .Sitemaps(file.Body.Span)
                    .Take(SitemapsMax)
                    .Select(text => CanonicalUrl.TryResolve(own, text, out var url) ? url.Text : "")
                    .ToHashSet(StringComparer.Ordinal)
                : null;
        var bytes = SiteBytes + file.Body.Length + (sitemaps?.Sum(static url => SiteBytes + (sizeof(char) * url.Length)) ?? 0);
        if (Interlocked.Add(ref _bytes, bytes) > CrawlLimits.RobotsCacheBytesMax)
        {
            Volatile.Write(ref _bytes, 0);
            _sites.Clear();
        }

        return _sites[page.Origin] = new SiteRules(Parse(file), file.Problem, file.FreshUntil, sitemaps)
        {
            GuessesSitemap = sitemaps is not null && !RobotsParser.ListedSitemaps(file.Body.Span).Any(),
            Cause = file.Problem == FetchProblem.None ? "" : Encoding.UTF8.GetString(file.Body.Span),
        };
    }

    /// <summary>
    /// Fetches a robots.txt and follows its redirects. After too many redirects, or an invalid one, the site counts as having no file (RFC
    /// 9309, section 2.3.1.2).
    /// </summary>
    /// <returns>
    /// The last response, and the redirect targets so far. The response is null if the last target has not been requested, because it needs
    /// a lease of its own.
    /// </returns>
    private async Task<(Visit? Visit, List<CanonicalUrl> Hops)> FetchAsync(
        LeasedUrl leased,
        BodyPermit permit,
        CancellationToken cancellationToken
    )
    {
        if (!CanonicalUrl.TryResolve(leased.Task.Target, "/robots.txt", out var own))
        {
            return (new Visit { FinalUrl = leased.Task.Target }, []);
        }

        var (hops, started) = (leased.Task.RobotsHops.ToList(), time.GetTimestamp());
        var isPaced = hops.Count > 0 || plan.Request.Delay > TimeSpan.Zero;
        while (true)
        {
            var url = hops.LastOrDefault(own);
            var response = await fetcher
                .FetchAsync(
                    new(url)
                    {
                        IsRobots = true,
                        IsPaced = isPaced,
                        Permit = permit,
                    },
                    cancellationToken
                )
                .ConfigureAwait(false);
            if (
                !response.IsRedirect
                || hops.Count >= Limits.RobotsRedirectsMax
                || !CanonicalUrl.TryResolve(url, response.Location, out var next)
            )
            {
                var elapsed = (uint)time.GetElapsedTime(started).TotalMilliseconds;
                return (Visit.Of(url, response, hops.Count) with { ElapsedMilliseconds = elapsed }, hops);
            }

            hops.Add(next);
            if (isPaced || Frontier.LaneOf(next) != Frontier.LaneOf(own))
            {
                return (null, hops);
            }
        }
    }
}
