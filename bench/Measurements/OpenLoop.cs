using System.Diagnostics;

namespace Wetware.Bench.Measurements;

/// <summary>
/// Publishes at a fixed rate, whether or not earlier messages are acknowledged. A latency counts from the time at which the message was
/// due, so a stall counts for every message that it delays.
/// </summary>
internal sealed class OpenLoop(Func<ValueTask> publish, int perSecond) : IDisposable
{
    /// <summary>The time after the last message in which all must be acknowledged.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    /// <summary>The generator sleeps a millisecond at a time. So much lateness is its own, and does not count.</summary>
    private static readonly long s_granularity = Stopwatch.Frequency * 12 / 10_000;

    private readonly LatencyHistogram _latencies = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The generator counts as one until it has ended.
    private int _inFlight = 1;

    /// <summary>Messages in flight at which the system counts as overloaded, and the load ends.</summary>
    public int InFlightMax { get; init; } = 100_000;

    /// <summary>Whether the load has ended early for that reason.</summary>
    public bool HasGivenUp { get; private set; }

    /// <summary>Runs the load once. The round ends with the last acknowledgement.</summary>
    public async Task<Round> RunAsync(TimeSpan time, CancellationToken stop)
    {
        var start = Stopwatch.GetTimestamp();
        await Task.Factory.StartNew(() => Generate(time, stop), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Leave();
        await _drained.Task.WaitAsync(s_timeout, stop);
        return new(_latencies.Count, Stopwatch.GetElapsedTime(start), _latencies.Summarize());
    }

    public void Dispose() => _latencies.Dispose();

    private void Generate(TimeSpan time, CancellationToken stop)
    {
        var (start, count) = (Stopwatch.GetTimestamp(), (long)(time.TotalSeconds * perSecond));
        for (var i = 0L; i < count && !HasGivenUp && !stop.IsCancellationRequested; i++)
        {
            var due = start + (i * Stopwatch.Frequency / perSecond);
            while (Stopwatch.GetTimestamp() < due)
            {
                Thread.Sleep(1);
            }

            HasGivenUp = Interlocked.Increment(ref _inFlight) > InFlightMax + 1;
            _ = PublishAsync(Math.Min(Stopwatch.GetTimestamp(), due + s_granularity));
        }
    }

    private async Task PublishAsync(long since)
    {
        try
        {
            await publish();
            _latencies.Add(Stopwatch.GetTimestamp() - since);
            Leave();
        }
        catch (Exception failure)
        {
            _drained.TrySetException(failure);
        }
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _inFlight) == 0)
        {
            _drained.TrySetResult();
        }
    }
}
