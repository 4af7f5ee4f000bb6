using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// A lock on a host for crawls that have different lanes for it. A key exists from before a request until the delay
/// after it is over. A crawl that finds it leaves its name in a second key, and is next. Both keys expire. Safe for concurrent use.
/// </summary>
internal sealed class HostLock(CrawlPlan plan, CrawlStep step, ICrawlStore store, TimeProvider time)
{
    /// <summary>The delay of a retry after another crawl has won the race for the lock.</summary>
    public const uint RetryMilliseconds = 100;

    /// <summary>How late a crawl may come for its reservation.</summary>
    public const uint GraceMilliseconds = 1000;

    /// <summary>How long a lock outlasts its crawl or its node, beside the delay. It is renewed after each third, like a lease.</summary>
    public const uint LifeMilliseconds = 6000;

    /// <summary>The end of the second key.</summary>
    public const string Next = "/next";

    /// <summary>The interval of renewals.</summary>
    public const uint RenewMilliseconds = LifeMilliseconds / 3;

    private readonly byte[] _name = Encoding.UTF8.GetBytes(plan.Keys);

    /// <summary>
    /// Takes the lock of a host. Returns null if it has, or else how the lease ends. The next crawl waits for the end of a request in
    /// progress, as it would for a server, because the rest of its lane follows from that. Others wait until it is no longer next.
    /// </summary>
    /// <param name="leased">The URL.</param>
    /// <param name="delay">The delay of its lane.</param>
    /// <param name="now">The replicated clock at the start of the lease.</param>
    /// <param name="visit">Lends its worker while it waits; null if no worker runs it.</param>
    /// <param name="cancellationToken">Cancels the wait for the queues.</param>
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

        // There was no request, so the lease ends without the delay.
        var pace = plan.Pace(new LaneRateLimit(leased.Lane, 1, delay));
        QueueOperation[] more = isNext ? [pace, QueueOperation.Put(nextKey, _name, rest + GraceMilliseconds)] : [pace];
        return step.Yield(leased, new LaneRateLimit(leased.Lane, 1, 0, rest), more);
    }

    /// <summary>Keeps a lock that was taken until its visit is over, and returns the decision with the end of the lock.</summary>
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
            // The visit ends by the same token, and must not outlive this call.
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

    /// <summary>Adds the end of a lock to the command that ends its lease. The first pace in it is that of the host.</summary>
    private static CrawlDecision End(LeasedUrl leased, CrawlDecision decision)
    {
        Invariant.Check(decision.Command.Kind == CommandKind.Transact);
        var pace = decision.Command.Operations.Select(static one => one.NewPace).FirstOrDefault(static one => one is not null);
        var pause = pace is null
            ? 0
            : Math.Min(Math.Max(pace.DelayMilliseconds, pace.RestMilliseconds), CrawlLimits.SharedDelayMillisecondsMax);

        // The clock is rounded down, so a pause takes one millisecond more.
        var end =
            pause == 0
                ? QueueOperation.Delete(KeyOf(leased.Task.Next, ""))
                : QueueOperation.Put(KeyOf(leased.Task.Next, ""), default, pause + 1);
        return decision with { Command = QueueCommand.Transact([.. decision.Command.Operations, end]) };
    }

    public static byte[] KeyOf(CanonicalUrl url, string end) => Encoding.UTF8.GetBytes($"ww/crawls/turns/{Frontier.LaneOf(url):x}{end}");
}
