using System.Diagnostics.CodeAnalysis;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>
/// The leases that a consumer has prefetched but not yet yielded. They go back to their queue if the consumer takes none for a while. Safe
/// for concurrent use.
/// </summary>
/// <param name="patience">How long the consumer may go without taking a lease before the leases are returned.</param>
internal sealed class PrefetchedLeases(TimeSpan patience) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Queue<Lease> _leases = new();
    private ITimer? _timer;
    private long _usedAt;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _leases.Count;
            }
        }
    }

    public void Add(Lease lease)
    {
        lock (_gate)
        {
            _leases.Enqueue(lease);
            _usedAt = TimeProvider.System.GetTimestamp();
            if (_timer is null)
            {
                // Do not capture the caller's execution context, which could keep a lease alive.
                using var flow = ExecutionContext.SuppressFlow();
                _timer = Guard.Unowned.CreateTimer(TimeProvider.System, OnTimer);
                _timer.Change(patience, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Hands out the next lease that is not lost.</summary>
    public bool TryTake([NotNullWhen(true)] out Lease? lease)
    {
        lock (_gate)
        {
            _usedAt = TimeProvider.System.GetTimestamp();
            while (_leases.TryDequeue(out lease))
            {
                if (!lease.IsLost)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Returns all prefetched messages to their queue, without counting an attempt.</summary>
    public Task ReleaseAsync()
    {
        Lease[] all;
        lock (_gate)
        {
            all = [.. _leases];
            _leases.Clear();
            Dispose();
        }

        return Task.WhenAll(all.Select(static lease => lease.ReleaseAsync().AsTask()));
    }

    /// <summary>Stops the timer until the next lease is added.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _timer?.Dispose();
            _timer = null;
        }
    }

    private void OnTimer()
    {
        lock (_gate)
        {
            if (patience - TimeProvider.System.GetElapsedTime(_usedAt) is { TotalMilliseconds: >= 1 } left)
            {
                _timer?.Change(left, Timeout.InfiniteTimeSpan);
                return;
            }
        }

        _ = ReleaseAsync();
    }
}
