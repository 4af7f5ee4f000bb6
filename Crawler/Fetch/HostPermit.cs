using System.Text;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The cluster-wide permission for one request that is made outside a crawl. It consists of expiring keys: one of the host's slots (a fixed
/// set of keys, which limits concurrent requests) and, if the request must be exclusive, also the key of <see cref="HostLock"/>, the lock
/// that crawls take on a host too. Not safe for concurrent use.
/// </summary>
/// <param name="store">The replicated keys.</param>
/// <param name="url">The URL.</param>
/// <param name="delay">
/// The crawl delay of the URL's host in milliseconds; null if it is not known. The request is exclusive if the delay is positive or
/// unknown.
/// </param>
/// <param name="time">The clock.</param>
internal sealed class HostPermit(ICrawlStore store, CanonicalUrl url, uint? delay, TimeProvider time)
{
    /// <summary>
    /// This key exists while requests outside any crawl have set delays or pauses for hosts. It tells running crawls to check for those.
    /// </summary>
    public const string InUseKey = "ww/crawls/turns/programs";

    /// <summary>
    /// How long the reservation (the key that names who gets the lock next) must stay vacant before this request takes it, so that a
    /// waiting crawl gets a chance too.
    /// </summary>
    private const uint VacantMillisecondsMin = 3 * HostLock.RetryMilliseconds;

    private readonly byte[] _name = Guid.NewGuid().ToByteArray();
    private readonly byte[] _lock = HostLock.KeyOf(url, "");
    private readonly byte[] _next = HostLock.KeyOf(url, HostLock.Next);
    private byte[] _slot = [];
    private ulong? _vacantSince;

    private bool IsAlone => delay != 0;

    /// <summary>Takes the permit. Returns false if the host stays busy or paused for too long.</summary>
    /// <param name="waiters">Lets one request at a time watch a host, so that a free slot does not wake them all.</param>
    /// <param name="stop">Cancels the call.</param>
    /// <exception cref="WetwareException">The queues did not answer, or are full.</exception>
    public async Task<bool> TakeAsync(FairSemaphore<(ulong Lane, bool IsAlone)> waiters, CancellationToken stop)
    {
        if (await TryTakeAsync(stop).ConfigureAwait(false) is null)
        {
            return true;
        }

        using var deadline = new FetchDeadline(TimeSpan.FromMilliseconds(CrawlLimits.PermitWaitMillisecondsMax), time, stop);
        try
        {
            return await waiters.RunAsync((Frontier.LaneOf(url), IsAlone), WatchAsync, deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (deadline.Token.IsCancellationRequested)
        {
            stop.ThrowIfCancellationRequested();
            return false;
        }

        async Task<bool> WatchAsync()
        {
            // The deadline does not cancel the transaction: a canceled one could still take a slot, which nobody would release.
            while (await TryTakeAsync(stop).ConfigureAwait(false) is { } blocker)
            {
                using var timer = new FetchDeadline(TimeSpan.FromMilliseconds(blocker.Milliseconds), time, deadline.Token);
                await store.WhenChangedAsync(blocker.Keys, timer.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                deadline.Token.ThrowIfCancellationRequested();
            }

            return true;
        }
    }

    /// <summary>Renews the permit until a request has ended.</summary>
    public Task<T> KeepAsync<T>(Task<T> request, CancellationToken stop) =>
        HostLock.RenewAsync(request, QueueCommand.Transact(Hold(_name, HostLock.LifeMilliseconds, delay ?? 0)), store, time, stop);

    /// <summary>
    /// Releases the permit. The next request can begin after <c>pause</c> milliseconds, and after any Retry-After of the response.
    /// </summary>
    public Task ReleaseAsync(uint pause, Visit? visit)
    {
        var rest = visit is null ? [] : CrawlStep.ShareRest(visit);
        // The replicated clock is rounded down, so add one millisecond to get the full pause.
        var end =
            pause > 0 ? Hold([], 1, pause)
            : IsAlone ? [QueueOperation.Delete(_slot), QueueOperation.Delete(_lock)]
            : [QueueOperation.Delete(_slot)];
        QueueOperation[] note =
            pause > 0 || rest.Length > 0
                ? [QueueOperation.Put(Encoding.UTF8.GetBytes(InUseKey), default, CrawlLimits.SharedDelayMillisecondsMax)]
                : [];
        return TransactAsync([.. end, .. rest, .. note], CancellationToken.None);
    }

    /// <returns>Null if the permit was taken; otherwise what to wait for before the next attempt.</returns>
    private async Task<Blocker?> TryTakeAsync(CancellationToken stop)
    {
        // These local reads only avoid writing a transaction to the Raft log that is sure to fail. The transaction's own conditions decide.
        var restKey = Frontier.RestKeyOf(url);
        var rest = await store.AskAsync(QueueQuery.Get(restKey), isLinear: false).ConfigureAwait(false);
        var locks = await store.AskAsync(QueueQuery.List(_lock, default, isReserved: true), isLinear: false).ConfigureAwait(false);
        var now = Math.Max(locks.Clock, (ulong)time.GetUtcNow().ToUnixTimeMilliseconds());
        var live = locks.Keys.Concat(rest.Keys).Where(key => key.Expires > now).ToList();
        if (Find(restKey) is { } resting)
        {
            _vacantSince = null;
            return new([resting], resting.Expires - now);
        }

        var busy = new Blocker(live, live.Count > 0 ? live.Min(static key => key.Expires) - now : 0);
        if (IsAlone && Find(_next) is { } next && !next.Value.Span.SequenceEqual(_name))
        {
            _vacantSince = null;
            return busy;
        }

        if (IsAlone && Find(_lock) is not null)
        {
            return Find(_next) is null ? await ReserveAsync(busy, now, stop).ConfigureAwait(false) : busy;
        }

        // Slot 0 is reserved for exclusive requests, so that other requests cannot keep a node from fetching robots.txt.
        var free = (IsAlone ? [0] : Enumerable.Range(1, CrawlLimits.HostPermitsMax - 1))
            .Select(slot => HostLock.KeyOf(url, $"/{slot}"))
            .Where(key => Find(key) is null)
            .ToList();
        if (free.Count == 0)
        {
            return busy;
        }

        _slot = free[_name[0] % free.Count];
        QueueOperation[] locking = IsAlone ? [QueueOperation.Expect(_lock, 0), QueueOperation.Delete(_next)] : [];
        var hold = Hold(_name, HostLock.LifeMilliseconds, delay ?? 0);
        var isTaken = await TransactAsync([QueueOperation.Expect(restKey, 0), QueueOperation.Expect(_slot, 0), .. locking, .. hold], stop)
            .ConfigureAwait(false);

        // If the transaction failed, this replica is behind and does not know which key is in the way. So retry after a short time.
        return isTaken ? null : busy with { Milliseconds = HostLock.RetryMilliseconds };

        KeyValue? Find(byte[] key) => live.FindIndex(one => one.Key.Span.SequenceEqual(key)) is >= 0 and var at ? live[at] : null;
    }

    /// <summary>Reserves the lock if the reservation has been vacant for long enough.</summary>
    private async Task<Blocker> ReserveAsync(Blocker busy, ulong now, CancellationToken stop)
    {
        var due = (_vacantSince ??= now) + VacantMillisecondsMin;
        if (now < due)
        {
            return busy with { Milliseconds = Math.Min(busy.Milliseconds, due - now) };
        }

        await TransactAsync([QueueOperation.Expect(_next, 0), QueueOperation.Put(_next, _name, HostLock.GraceMilliseconds)], stop)
            .ConfigureAwait(false);
        return busy with { Milliseconds = Math.Min(busy.Milliseconds, HostLock.GraceMilliseconds) };
    }

    /// <summary>
    /// The operations that write the slot's key and, for an exclusive request, the lock's key. The slot lasts for the whole pause. The lock
    /// lasts for only as much of the pause as one crawl may hold up another (<c>SharedDelayMillisecondsMax</c>).
    /// </summary>
    private QueueOperation[] Hold(byte[] value, uint life, uint pause)
    {
        var slot = QueueOperation.Put(_slot, value, life + pause);
        return IsAlone ? [slot, QueueOperation.Put(_lock, value, life + Math.Min(pause, CrawlLimits.SharedDelayMillisecondsMax))] : [slot];
    }

    private async Task<bool> TransactAsync(QueueOperation[] operations, CancellationToken stop) =>
        (await store.ExecuteAsync(QueueCommand.Transact(operations), stop).ConfigureAwait(false)).Status switch
        {
            QueueStatus.Ok => true,
            QueueStatus.KeyChanged => false,
            var status => throw new WetwareException(FailureReason.Exhausted, $"the cluster cannot store the lock of a host: {status}"),
        };

    /// <summary>What a request waits for: a change of one of the keys, or the end of <c>Milliseconds</c>, whichever comes first.</summary>
    private readonly record struct Blocker(IReadOnlyList<KeyValue> Keys, ulong Milliseconds);
}
