using System.Text;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The permission of the cluster for one request without a frontier. It consists of keys that expire: one of the slots of a host, and if
/// the request must be alone, also the key of <see cref="HostTurns"/>. Not safe for concurrent use.
/// </summary>
/// <param name="store">The replicated keys.</param>
/// <param name="url">The URL.</param>
/// <param name="delay">The delay of its host in milliseconds; null if it is not known. Unless it is 0, the request is alone.</param>
/// <param name="time">The clock.</param>
internal sealed class HostPermit(ICrawlStore store, CanonicalUrl url, uint? delay, TimeProvider time)
{
    /// <summary>Exists while such requests have delays or rests that running crawls must look for.</summary>
    public const string InUseKey = "ww/crawls/turns/programs";

    /// <summary>How often a request must find the next turn vacant before it reserves it, so that a crawl can find it too.</summary>
    private const int VacantLooksMin = 4;

    private readonly byte[] _name = Guid.NewGuid().ToByteArray();
    private readonly byte[] _turn = HostTurns.KeyOf(url, "");
    private readonly byte[] _next = HostTurns.KeyOf(url, HostTurns.Next);
    private byte[] _slot = [];
    private int _vacantLooks;

    private bool IsAlone => delay != 0;

    /// <summary>Returns false if the host stays busy or at rest for too long.</summary>
    /// <exception cref="WetwareException">The queues did not answer, or are full.</exception>
    public async Task<bool> TakeAsync(CancellationToken stop)
    {
        var retry = new Retry(TimeSpan.FromMilliseconds(HostTurns.LookMilliseconds), time)
        {
            Timeout = TimeSpan.FromMilliseconds(CrawlLimits.PermitWaitMillisecondsMax),
        };
        while (!await TryTakeAsync(stop).ConfigureAwait(false))
        {
            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Renews the permit until a request has ended.</summary>
    public Task<T> KeepAsync<T>(Task<T> request, CancellationToken stop) =>
        HostTurns.RenewAsync(request, QueueCommand.Transact(Hold(_name, HostTurns.LifeMilliseconds, delay ?? 0)), store, time, stop);

    /// <summary>Lets the next request begin after a pause, and after the rest that a response asks for.</summary>
    public Task ReleaseAsync(uint pause, Visit? visit)
    {
        var rest = visit is null ? [] : CrawlStep.Rest(visit);
        // The clock is rounded down, so a pause takes one millisecond more.
        var end =
            pause > 0 ? Hold([], 1, pause)
            : IsAlone ? [QueueOperation.Delete(_slot), QueueOperation.Delete(_turn)]
            : [QueueOperation.Delete(_slot)];
        QueueOperation[] note =
            pause > 0 || rest.Length > 0
                ? [QueueOperation.Put(Encoding.UTF8.GetBytes(InUseKey), default, CrawlLimits.SharedDelayMillisecondsMax)]
                : [];
        return TransactAsync([.. end, .. rest, .. note], CancellationToken.None);
    }

    private async Task<bool> TryTakeAsync(CancellationToken stop)
    {
        // These reads only spare the log. The conditions of the transaction decide.
        var restKey = Frontier.RestKeyOf(url);
        var rest = await store.AskAsync(QueueQuery.Get(restKey), isLinear: false).ConfigureAwait(false);
        var turns = await store.AskAsync(QueueQuery.List(_turn, default, isReserved: true), isLinear: false).ConfigureAwait(false);
        var now = Math.Max(turns.Clock, (ulong)time.GetUtcNow().ToUnixTimeMilliseconds());
        var live = turns.Keys.Concat(rest.Keys).Where(key => key.Expires > now).ToList();
        if (Find(restKey) is not null || (IsAlone && Find(_next) is { } next && !next.Value.Span.SequenceEqual(_name)))
        {
            _vacantLooks = 0;
            return false;
        }

        if (IsAlone && Find(_turn) is not null)
        {
            if (Find(_next) is null && ++_vacantLooks >= VacantLooksMin)
            {
                await TransactAsync([QueueOperation.Expect(_next, 0), QueueOperation.Put(_next, _name, HostTurns.GraceMilliseconds)], stop)
                    .ConfigureAwait(false);
            }

            return false;
        }

        // The first slot is for requests that are alone, so that the others cannot keep a node from its robots.txt.
        var free = (IsAlone ? [0] : Enumerable.Range(1, CrawlLimits.HostPermitsMax - 1))
            .Select(slot => HostTurns.KeyOf(url, $"/{slot}"))
            .Where(key => Find(key) is null)
            .ToList();
        if (free.Count == 0)
        {
            return false;
        }

        _slot = free[_name[0] % free.Count];
        QueueOperation[] turn = IsAlone ? [QueueOperation.Expect(_turn, 0), QueueOperation.Delete(_next)] : [];
        var hold = Hold(_name, HostTurns.LifeMilliseconds, delay ?? 0);
        return await TransactAsync([QueueOperation.Expect(restKey, 0), QueueOperation.Expect(_slot, 0), .. turn, .. hold], stop)
            .ConfigureAwait(false);

        KeyValue? Find(byte[] key) => live.FindIndex(one => one.Key.Span.SequenceEqual(key)) is >= 0 and var at ? live[at] : null;
    }

    /// <summary>The slot lasts for the whole pause, and the turn only as long as crawls wait for each other.</summary>
    private QueueOperation[] Hold(byte[] value, uint life, uint pause)
    {
        var slot = QueueOperation.Put(_slot, value, life + pause);
        return IsAlone ? [slot, QueueOperation.Put(_turn, value, life + Math.Min(pause, CrawlLimits.SharedDelayMillisecondsMax))] : [slot];
    }

    private async Task<bool> TransactAsync(QueueOperation[] operations, CancellationToken stop) =>
        (await store.ExecuteAsync(QueueCommand.Transact(operations), stop).ConfigureAwait(false)).Status switch
        {
            QueueStatus.Ok => true,
            QueueStatus.KeyChanged => false,
            var status => throw new WetwareException(FailureReason.Exhausted, $"the cluster cannot store the turn of a host: {status}"),
        };
}
