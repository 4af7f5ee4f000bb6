using System.Diagnostics;
using Wetware.Bench.Measurements;

namespace Wetware.Bench.Embedding;

/// <summary>
/// Publishes at a fixed rate, whether or not earlier messages are acknowledged. A latency counts from the time at which the message was
/// due, so a stall counts for every message that it delays.
/// </summary>
internal sealed class OpenLoop(HostLoads loads, int perSecond) : IDisposable
{
    /// <summary>Messages in flight at which the node counts as overloaded, and the load ends.</summary>
    private const int InFlightMax = 100_000;

    /// <summary>The generator sleeps a millisecond at a time. So much lateness is its own, and does not count.</summary>
    private static readonly long s_granularity = Stopwatch.Frequency * 12 / 10_000;

    private readonly LatencyHistogram _latencies = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The generator counts as one until it has ended.
    private int _inFlight = 1;

    /// <summary>Runs the load once.</summary>
    /// <returns>The acknowledged messages per second.</returns>
    public async Task<double> RunAsync(TimeSpan time, CancellationToken stop)
    {
        var start = Stopwatch.GetTimestamp();
        await Task.Factory.StartNew(() => Generate(time, stop), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Leave();
        await _drained.Task;
        return _latencies.Count / Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    public Percentiles Summarize() => _latencies.Summarize();

    public void Dispose() => _latencies.Dispose();

    private void Generate(TimeSpan time, CancellationToken stop)
    {
        var (start, count) = (Stopwatch.GetTimestamp(), (long)(time.TotalSeconds * perSecond));
        for (var i = 0L; i < count && Volatile.Read(ref _inFlight) < InFlightMax && !stop.IsCancellationRequested; i++)
        {
            var due = start + (i * Stopwatch.Frequency / perSecond);
            while (Stopwatch.GetTimestamp() < due)
            {
                Thread.Sleep(1);
            }

            Interlocked.Increment(ref _inFlight);
            _ = PublishAsync(Math.Min(Stopwatch.GetTimestamp(), due + s_granularity));
        }
    }

    private async Task PublishAsync(long since)
    {
        try
        {
            await loads.PublishOneAsync(CancellationToken.None);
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
