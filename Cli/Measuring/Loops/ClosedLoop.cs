using System.Diagnostics;
using HdrHistogram;

namespace Wetware.Measuring.Loops;

/// <summary>Callers that each begin an operation when their last one has returned. They run from the constructor on.</summary>
internal sealed class ClosedLoop : IDisposable
{
    /// <summary>The time without an answer after which a system counts as hung.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly LongHistogram _latencies = Percentiles.NewHistogram();
    private readonly Task[] _callers;
    private readonly Task<Task> _firstEnded;
    private long _since = Stopwatch.GetTimestamp();
    private long _answered = Stopwatch.GetTimestamp();
    private long _total;
    private volatile bool _isStopping;

    public ClosedLoop(IEnumerable<Func<ValueTask>> callers)
    {
        _callers = [.. callers.Select(call => Task.Run(() => CallAsync(call)))];
        _firstEnded = Task.WhenAny(_callers);
    }

    /// <summary>The operations that have returned since the start.</summary>
    public long Total => Volatile.Read(ref _total);

    /// <summary>Runs one round, which ends with the last answer.</summary>
    public static Task<Round> RunAsync(IEnumerable<Func<ValueTask>> callers, TimeSpan time, CancellationToken stop) =>
        RunAsync(callers, time, end: default, stop);

    /// <summary>Runs one round, which <c>end</c> can end early, with the figures up to then.</summary>
    public static async Task<Round> RunAsync(
        IEnumerable<Func<ValueTask>> callers,
        TimeSpan time,
        CancellationToken end,
        CancellationToken stop
    )
    {
        using var loop = new ClosedLoop(callers);
        await using var ending = end.Register(loop.Dispose);
        await loop.WaitAsync(time, stop);
        await loop.DrainAsync(stop);
        return loop.Take();
    }

    /// <summary>Lets the callers work for a time. Throws as soon as one fails.</summary>
    public async Task WaitAsync(TimeSpan time, CancellationToken stop)
    {
        await await Task.WhenAny(_firstEnded.Unwrap(), Task.Delay(time > TimeSpan.Zero ? time : TimeSpan.Zero, stop));
        if (Stopwatch.GetElapsedTime(Volatile.Read(ref _answered)) > s_timeout)
        {
            throw new TimeoutException($"no operation has returned for {s_timeout.TotalSeconds} s");
        }
    }

    /// <summary>Lets the callers work until <c>total</c> operations have returned since the start. Always waits at least briefly.</summary>
    public async Task WaitForTotalAsync(long total, CancellationToken stop)
    {
        do
        {
            await WaitAsync(TimeSpan.FromMilliseconds(50), stop);
        } while (Total < total);
    }

    /// <summary>
    /// Returns the count and the latencies of the operations since the previous call, or else since the start. The callers go on.
    /// </summary>
    public Round Take()
    {
        lock (_gate)
        {
            var now = Stopwatch.GetTimestamp();
            var round = new Round(_latencies.TotalCount, Stopwatch.GetElapsedTime(_since, now), Percentiles.Of(_latencies));
            _latencies.Reset();
            _since = now;
            return round;
        }
    }

    /// <summary>Begins no more operations, and waits for those in flight.</summary>
    public Task DrainAsync(CancellationToken stop)
    {
        _isStopping = true;
        return Task.WhenAll(_callers).WaitAsync(s_timeout, stop);
    }

    public void Dispose() => _isStopping = true;

    private async Task CallAsync(Func<ValueTask> call)
    {
        var began = Stopwatch.GetTimestamp();
        do
        {
            await call();
            var now = Stopwatch.GetTimestamp();
            lock (_gate)
            {
                _latencies.RecordValue(now - began);
                _answered = now;
                _total++;
            }

            began = now;
        } while (!_isStopping);
    }
}
