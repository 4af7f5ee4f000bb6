using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// A distributed lock on a web host. Crawls need it if they put the host in different lanes (the rate-limited subqueues of a crawl's URL
/// queue), because they then share no rate limit for it. The lock is a replicated key. It is written before a request, and lasts until the
/// crawl delay after that request has passed. A crawl that finds the lock taken writes its name to a second key, the reservation, and is
/// next. Both keys expire. Safe for concurrent use.
/// </summary>
internal sealed class HostLock(CrawlPlan plan, CrawlStep step, ICrawlStore store, TimeProvider time)
{
    /// <summary>The delay in milliseconds before a retry, after another crawl has won the race for the lock.</summary>
    public const uint RetryMilliseconds = 100;

    /// <summary>How long a reservation outlasts the time at which its crawl should take the lock, in milliseconds.</summary>
    public const uint GraceMilliseconds = 1000;

    /// <summary>
    /// The time to live of the lock in milliseconds, in addition to the host's delay. The holder renews the lock after each third of this
    /// time, while its request is in progress.
    /// </summary>
    public const uint LifeMilliseconds = 6000;

    /// <summary>The suffix of the reservation's key.</summary>
    public const string Next = "/next";

    /// <summary>The interval of renewals.</summary>
    public const uint RenewMilliseconds = LifeMilliseconds / 3;

    private readonly byte[] _name = Encoding.UTF8.GetBytes(plan.Keys);

    /// <summary>
    /// Takes the lock of a host. Returns null on success, or else the transaction that returns the URL to the crawl's queue. The crawl that
    /// is next waits for the request in progress to end, because only then is the remaining delay known. Other crawls wait until the
    /// reservation changes.
    /// </summary>
    /// <param name="leased">The URL.</param>
    /// <param name="delay">The crawl delay of the URL's lane, in milliseconds.</param>
    /// <param name="now">The time of the cluster's replicated clock, in milliseconds, when the URL was leased.</param>
    /// <param name="visit">
    /// The running fetch of the URL. While it waits for the lock, its worker can fetch another URL. Null if no worker runs it.
    /// </param>
    /// <param name="cancellationToken">Cancels the calls to the cluster and the wait for the lock.</param>
    public async Task<CrawlDecision?> TakeAsync(
        LeasedUrl leased,
        uint delay,
        ulong now,
        RunningVisit? visit,
        CancellationToken cancellationToken
    )
    {
        var (key, nextKey) = (KeyOf(leased.Task.Next, ""), KeyOf(leased.Task.Next, Next));
        var taken = await store.GetAsync(key, cancellationToken).ConfigureAwait(false);
        var next = await store.GetAsync(nextKey, cancellationToken).ConfigureAwait(false);
        var isNext = next is not { } other || other.Expires <= now || other.Value.Span.SequenceEqual(_name);
        if (isNext && !(taken?.Expires > now))
        {
            var take = QueueCommand.Transact(QueueOperation.Expect(key, 0), Hold(leased, delay), QueueOperation.Delete(nextKey));
            if ((await store.ExecuteAsync(take, cancellationToken).ConfigureAwait(false)).Status == QueueStatus.Ok)
            {
                return null;
            }
        }

        var isResting = taken is { Value.IsEmpty: true } && taken.Value.Expires > now;
        var rest = isResting ? (uint)Math.Min(taken!.Value.Expires - now, CrawlLimits.SharedDelayMillisecondsMax) : RetryMilliseconds;
        if (isNext && visit is not null && taken is { Value.IsEmpty: false } held && held.Expires > now)
        {
            var reserve = QueueCommand.Transact(QueueOperation.Put(nextKey, _name, RenewMilliseconds + GraceMilliseconds));
            await store.ExecuteAsync(reserve, cancellationToken).ConfigureAwait(false);
            await visit.WaitForChangeAsync(store, held, now, time, cancellationToken).ConfigureAwait(false);
            rest = 0;
        }
        else if (!isNext && visit is not null && !isResting)
        {
            await visit.WaitForChangeAsync(store, next!.Value, now, time, cancellationToken).ConfigureAwait(false);
            rest = 0;
        }

        // No request was made, so the lease ends with a delay of zero. The lane's normal delay is restored afterwards.
        var pace = plan.Pace(new LaneRateLimit(leased.Lane, 1, delay));
        QueueOperation[] more = isNext ? [pace, QueueOperation.Put(nextKey, _name, rest + GraceMilliseconds)] : [pace];
        return step.Yield(leased, new LaneRateLimit(leased.Lane, 1, 0, rest), more);
    }

    /// <summary>Renews a held lock until its visit is over, and returns the visit's decision with the release of the lock added.</summary>
    public async Task<CrawlDecision> KeepAsync(
        LeasedUrl leased,
        uint delay,
        Task<CrawlDecision> visit,
        CancellationToken cancellationToken
    ) =>
        End(
            leased,
            await RenewAsync(visit, QueueCommand.Transact(Hold(leased, delay)), store, time, cancellationToken).ConfigureAwait(false)
        );

    /// <summary>Repeats the command that holds a lock, until its visit is over.</summary>
    public static async Task<T> RenewAsync<T>(
        Task<T> visit,
        QueueCommand hold,
        ICrawlStore store,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            // Do not pass the token: it cancels the visit itself, and this method must not return before the visit has ended.
            Task waited = visit.WaitAsync(TimeSpan.FromMilliseconds(RenewMilliseconds), time, CancellationToken.None);
            await waited.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (visit.IsCompleted)
            {
                return await visit.ConfigureAwait(false);
            }

            Task renewal = store.ExecuteAsync(hold, cancellationToken).AsTask();
            await renewal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private QueueOperation Hold(LeasedUrl leased, uint delay) =>
        QueueOperation.Put(KeyOf(leased.Task.Next, ""), _name, LifeMilliseconds + Math.Min(delay, CrawlLimits.SharedDelayMillisecondsMax));

    /// <summary>
    /// Adds the release of the lock to the command that ends the lease. If the command's first rate limit, which is the host's, has a delay
    /// or a pause, the lock expires after that time, but at most after <c>SharedDelayMillisecondsMax</c>. Otherwise it is removed at once.
    /// </summary>
    private static CrawlDecision End(LeasedUrl leased, CrawlDecision decision)
    {
        Invariant.Check(decision.Command.Kind == CommandKind.Transact);
        var pace = decision.Command.Operations.Select(static one => one.NewPace).FirstOrDefault(static one => one is not null);
        var pause = pace is null
            ? 0
            : Math.Min(Math.Max(pace.DelayMilliseconds, pace.RestMilliseconds), CrawlLimits.SharedDelayMillisecondsMax);

        // The replicated clock is rounded down, so add one millisecond to get the full pause.
        var end =
            pause == 0
                ? QueueOperation.Delete(KeyOf(leased.Task.Next, ""))
                : QueueOperation.Put(KeyOf(leased.Task.Next, ""), default, pause + 1);
        return decision with { Command = QueueCommand.Transact([.. decision.Command.Operations, end]) };
    }

    public static byte[] KeyOf(CanonicalUrl url, string end) => Encoding.UTF8.GetBytes($"ww/crawls/turns/{Frontier.LaneOf(url):x}{end}");
}
