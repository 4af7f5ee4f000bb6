using System.Diagnostics.CodeAnalysis;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The leases that a loop has prefetched but not yet taken. They go back to their queue if they wait too long. Safe for concurrent use.
/// </summary>
internal sealed class PrefetchedLeases(ConsumeOptions options) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Queue<Lease> _leases = new();
    private readonly PrefetchWindow _window = new(concurrency: 1, PrefetchWindow.SerialLatencies);
    private readonly long _origin = TimeProvider.System.GetTimestamp();
    private ITimer? _timer;

    /// <summary>When the leases go back.</summary>
    private TimeSpan _deadline;

    /// <summary>When the loop took the lease that it is working on; null if it has asked for the next one since.</summary>
    private TimeSpan? _takenAt;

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

    /// <summary>The number of messages to lease when none is left. The limit on the bytes of one lease is within the window's.</summary>
    public int NextCount
    {
        get
        {
            lock (_gate)
            {
                return options.FixedPrefetch ?? LeaseSource.Round(Math.Min(1 + _window.SizeAt(heldBytes: 0), QueueLimits.LeaseCountMax));
            }
        }
    }

    /// <summary>Completes when the leases that have waited too long are back in their queue.</summary>
    public Task Returning { get; private set; } = Task.CompletedTask;

    private TimeSpan Now => TimeProvider.System.GetElapsedTime(_origin);

    /// <summary>Whether leases wait only for the window's patience. Otherwise, they stay while the loop takes one in each visibility timeout.</summary>
    private bool IsImpatient => options.FixedPrefetch is null && _window.CanReturn;

    /// <summary>Adds copies of the messages of a reply.</summary>
    public void Add(QueueBinding binding, LeaseRenewer renewer, LeasedBatch reply)
    {
        lock (_gate)
        {
            _window.Leased(reply.Latency, reply.Hint);
            foreach (var message in reply.Messages)
            {
                _leases.Enqueue(
                    new(binding, renewer, message with { Payload = message.Payload.ToArray(), Headers = message.Headers.ToArray() })
                );
            }

            // The window's patience starts when the loop takes its first lease, so that a starved loop still gets one of each reply.
            if (_leases.Count > 0)
            {
                Arm(options.Visibility);
            }
        }
    }

    /// <summary>Hands out the next lease that is not lost. The time until the next call counts as the work on that lease.</summary>
    public bool TryTake([NotNullWhen(true)] out Lease? lease)
    {
        lock (_gate)
        {
            var now = Now;
            if (_takenAt is { } takenAt)
            {
                _window.Finish(now, takenAt);
                _takenAt = null;
            }
            else if (IsImpatient && _leases.Count > 1)
            {
                Arm(_window.Patience);
            }

            _deadline = IsImpatient ? _deadline : now + options.Visibility;
            while (_leases.TryDequeue(out lease))
            {
                if (!lease.IsLost)
                {
                    _window.Start(now);
                    _takenAt = now;
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Returns all prefetched messages to their queue, without counting an attempt.</summary>
    public async Task ReleaseAsync()
    {
        lock (_gate)
        {
            Dispose();
            Return(Lease.GiveBackMax);
        }

        await Returning.WaitAsync(Lease.GiveBackMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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

    private void Arm(TimeSpan patience)
    {
        if (_timer is null)
        {
            // Do not capture the caller's execution context, which could keep a lease alive.
            using var flow = ExecutionContext.SuppressFlow();
            _timer = Guard.Unowned.CreateTimer(TimeProvider.System, OnTimer);
        }

        _deadline = Now + patience;
        _timer.Change(patience, Timeout.InfiniteTimeSpan);
    }

    private void OnTimer()
    {
        lock (_gate)
        {
            if (_deadline - Now is { TotalMilliseconds: >= 1 } left)
            {
                _timer?.Change(left, Timeout.InfiniteTimeSpan);
                return;
            }

            Return(options.Visibility);
        }
    }

    private void Return(TimeSpan patience)
    {
        if (_leases.Count > 0)
        {
            Returning = LeaseReturn.SendAsync([.. _leases], keepsPlace: IsImpatient, patience);
            _leases.Clear();
            _window.Close();
        }
    }
}
