using System.Collections.Concurrent;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Fetches each robots.txt once for the cluster. The worker that misses it claims it, uses its turn for it, and stores it under a key.
/// Safe for concurrent use.
/// </summary>
internal sealed class SharedRobots(CrawlPlan plan, CrawlStep step, ICrawlStore store, IFetcher fetcher, TimeProvider time)
{
    /// <summary>How long a host rests while another worker fetches its file.</summary>
    private const uint ClaimedMilliseconds = 250;

    /// <summary>A host that cannot be reached at all gets fewer attempts, so that a mistyped start URL fails in seconds.</summary>
    private const uint UnreachedAttemptsMax = 4;
    private const int SiteBytes = 200;
    private static readonly SiteRules s_ignored = new(RobotsRules.AllowAll, FetchProblem.None, ulong.MaxValue);
    private readonly ConcurrentDictionary<string, SiteRules> _sites = new(StringComparer.Ordinal);
    private int _bytes;

    /// <summary>Returns the rules for a URL, or else how its turn ends.</summary>
    /// <param name="turn">The URL.</param>
    /// <param name="now">The replicated clock at the start of the lease.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public async ValueTask<(SiteRules? Site, CrawlDecision? Instead)> FindAsync(Turn turn, ulong now, CancellationToken cancellationToken)
    {
        var origin = turn.Task.Target.Origin;
        var site = plan.Request.IgnoreRobots ? s_ignored : _sites.GetValueOrDefault(origin);
        if (site?.FreshUntil > now)
        {
            return (site, null);
        }

        var name = $"{plan.Keys}robots/{turn.Task.Target.Scheme}/{turn.Lane:x}";
        var (key, claim) = (Encoding.UTF8.GetBytes(name), Encoding.UTF8.GetBytes(name + "/claim"));
        var answer = await store.AskAsync(QueueQuery.Get(key), isLinear: true).WaitAsync(cancellationToken).ConfigureAwait(false);
        var (old, revision) = answer.Keys is [var stored] ? (RobotsFile.Decode(stored.Value.Span), stored.Revision) : (null, 0);
        if (old?.FreshUntil > now)
        {
            return (Remember(origin, old), null);
        }

        Invariant.Check(turn.Lease.Deadline > now);
        var take = QueueCommand.Transact(
            QueueOperation.Expect(key, revision),
            QueueOperation.Expect(claim, 0),
            QueueOperation.Put(claim, default, turn.Lease.Deadline - now)
        );
        if ((await store.ExecuteAsync(take, cancellationToken).ConfigureAwait(false)).Status == QueueStatus.KeyChanged)
        {
            return (null, step.Yield(turn, new LanePace(turn.Lane, 0, 0, ClaimedMilliseconds)));
        }

        var visit = await FetchAsync(turn.Task.Target, cancellationToken).ConfigureAwait(false);
        return (null, Conclude(turn, visit, old, now, key, QueueOperation.Delete(claim)));
    }

    private CrawlDecision Conclude(Turn turn, Visit visit, RobotsFile? old, ulong now, byte[] key, QueueOperation release)
    {
        var verdict = new FetchResponse { Problem = visit.Problem, Status = visit.Status }.AsRobots(plan.Request.Fetch);
        var (isReached, problem) = (!verdict.IsUnreachable, verdict.Refusal);
        var isHopeless = problem is FetchProblem.ConnectFailed or FetchProblem.NameUnknown && turn.Lease.Attempts >= UnreachedAttemptsMax;
        if (!isReached && old is null && !isHopeless && plan.Retry.ShouldRetry(visit, turn.Lease.Attempts, turn.Task.Url, out var pause))
        {
            // The whole host rests, and the same URL asks again. So its attempts count those for the file.
            var slow = step.PaceAfter(turn, visit, RobotsRules.AllowAll);
            return step.Retry(turn, slow with { LeasesMax = 1, RestMilliseconds = Math.Max(pause, slow.RestMilliseconds) }, 0, release);
        }

        // An older file stays valid while the new one is unreachable (RFC 9309, section 2.4).
        var file = isReached ? new RobotsFile(visit.IsPage ? visit.Body : default, FetchProblem.None, 0) : old ?? new(default, problem, 0);
        var pace = step.PaceAfter(turn, visit, Parse(file));
        var wait = (ulong)visit.ElapsedMilliseconds + pace.RestMilliseconds + pace.DelayMilliseconds;
        var life = file.Problem == FetchProblem.None ? Limits.RobotsCacheMilliseconds : Limits.RobotsRetryMilliseconds;
        var put = QueueOperation.Put(key, (file with { FreshUntil = now + wait + life }).Encode());
        if (file.Problem == FetchProblem.None)
        {
            return step.Yield(turn, pace, put, release);
        }

        // The URL fails now. Among many hosts, its next turn can come so late that it would be used for the file again.
        var failed = step.Skip(
            turn,
            new Visit
            {
                FinalUrl = turn.Task.Target,
                Problem = problem,
                FetchedAt = now,
            },
            RobotsRules.AllowAll
        );
        var rest = QueueOperation.Pace(plan.Urls, pace with { RestMilliseconds = Math.Max(pace.RestMilliseconds, pace.DelayMilliseconds) });
        return failed with { Command = QueueCommand.Transact([.. failed.Command.Operations, rest, put, release]) };
    }

    private RobotsRules Parse(RobotsFile file) =>
        RobotsParser.Parse(file.Body.Span, plan.Request.Fetch.ProductToken, plan.Request.Fetch.RobotsDialect);

    private SiteRules Remember(string origin, RobotsFile file)
    {
        if (Interlocked.Add(ref _bytes, SiteBytes + file.Body.Length) > CrawlLimits.RobotsCacheBytesMax)
        {
            Volatile.Write(ref _bytes, 0);
            _sites.Clear();
        }

        return _sites[origin] = new SiteRules(Parse(file), file.Problem, file.FreshUntil);
    }

    /// <summary>After too many redirects, or an invalid one, the site has no file (RFC 9309, section 2.3.1.2).</summary>
    private async Task<Visit> FetchAsync(CanonicalUrl page, CancellationToken cancellationToken)
    {
        if (!CanonicalUrl.TryResolve(page, "/robots.txt", out var url))
        {
            return new Visit { FinalUrl = page };
        }

        var started = time.GetTimestamp();
        for (var redirects = 0; ; redirects++)
        {
            var response = await fetcher.FetchAsync(new(url) { IsRobots = true }, cancellationToken).ConfigureAwait(false);
            if (
                !response.IsRedirect
                || redirects == Limits.RobotsRedirectsMax
                || !CanonicalUrl.TryResolve(url, response.Location, out var next)
            )
            {
                return Visit.Of(url, response, redirects) with
                {
                    ElapsedMilliseconds = (uint)time.GetElapsedTime(started).TotalMilliseconds,
                };
            }

            url = next;
            await Task.Delay(plan.Request.Delay, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
