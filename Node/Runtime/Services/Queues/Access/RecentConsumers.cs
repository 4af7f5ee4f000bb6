using Wetware.Core;

namespace Wetware.Host.Services.Queues.Access;

/// <summary>The accounts that consume each queue through this node. Not replicated. Safe for concurrent use.</summary>
internal sealed class RecentConsumers(TimeProvider time)
{
    /// <summary>The most pairs of a queue and an account. Further ones are not listed until others have expired.</summary>
    private const int PairsMax = 16 << 10;

    /// <summary>An idle consumer renews its wait every 10 s, and a busy one its leases. After this time without either, it is gone.</summary>
    private static readonly TimeSpan s_silenceMax = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Queue, PeerId Account), long> _seen = [];
    private long _sweptAt = time.GetTimestamp();

    public void Note(string queue, PeerId account)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            if (time.GetElapsedTime(_sweptAt, now) > s_silenceMax)
            {
                Sweep(now);
            }

            if (_seen.Count < PairsMax || _seen.ContainsKey((queue, account)))
            {
                _seen[(queue, account)] = now;
            }
        }
    }

    public PeerId[] Of(string queue)
    {
        lock (_gate)
        {
            Sweep(time.GetTimestamp());
            return [.. from pair in _seen.Keys where pair.Queue == queue select pair.Account];
        }
    }

    private void Sweep(long now)
    {
        _sweptAt = now;
        foreach (var (pair, seen) in _seen)
        {
            if (time.GetElapsedTime(seen, now) > s_silenceMax)
            {
                _seen.Remove(pair);
            }
        }
    }
}
