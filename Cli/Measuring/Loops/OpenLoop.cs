using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Wetware.Measuring.Loops;

/// <summary>
/// Begins operations at a fixed rate, whether or not earlier ones have returned. A latency counts from the time at which the operation was
/// due, so a stall counts for every operation that it delays.
/// </summary>
/// <remarks>
/// At 1,000/s, a stall of 100 ms delays 100 operations, by 100 ms down to 1 ms. In a closed loop with one caller, it would delay only one.
/// </remarks>
internal sealed class OpenLoop : IDisposable
{
    /// <summary>With this many operations in flight, the next one waits until one has returned. That wait counts as its latency.</summary>
    public const int InFlightMax = 16_384;

    /// <summary>
    /// At high rates, shorter sleeps would use up a core that the measured system needs. An operation can begin late by about this time.
    /// </summary>
    private const int SleepMicrosecondsMin = 200;

    /// <summary>The longest sleep, so that a cancellation is noticed.</summary>
    private const int SleepMicrosecondsMax = 100_000;

    /// <summary>The time after which operations in flight count as hung.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    private readonly LatencyHistogram _latencies = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Func<ValueTask> _call;
    private readonly int _inFlightMax;
    private long _start;

    // Starts at 1 for the generator itself, so that the count cannot reach zero before all operations have begun.
    private int _inFlight = 1;

    private OpenLoop(Func<ValueTask> call, int inFlightMax)
    {
        _call = call;
        _inFlightMax = inFlightMax;
    }

    /// <summary>How long after the end of a round its operations may return. A system that is 5 % too slow needs that long.</summary>
    public static TimeSpan Grace(TimeSpan time) => TimeSpan.FromSeconds(Math.Max(0.25, time.TotalSeconds / 20));

    /// <summary>Runs one round, which ends with the last answer. Throws if an operation fails.</summary>
    public static Task<Result> RunAsync(Func<ValueTask> call, int perSecond, TimeSpan time, CancellationToken stop) =>
        RunAsync(call, perSecond, time, InFlightMax, end: default, stop);

    /// <inheritdoc cref="RunAsync(Func{ValueTask}, int, TimeSpan, CancellationToken)"/>
    /// <param name="call">Begins an operation.</param>
    /// <param name="perSecond">The offered rate.</param>
    /// <param name="time">The length of the round.</param>
    /// <param name="inFlightMax">Takes the place of <see cref="InFlightMax"/>.</param>
    /// <param name="end">Ends the round early, with the figures up to then.</param>
    /// <param name="stop">Abandons the round.</param>
    public static async Task<Result> RunAsync(
        Func<ValueTask> call,
        int perSecond,
        TimeSpan time,
        int inFlightMax,
        CancellationToken end,
        CancellationToken stop
    )
    {
        using var loop = new OpenLoop(call, inFlightMax);
        var count = (long)Math.Ceiling(time.TotalSeconds * perSecond);
        var limit = time + Grace(time);
        await Task.Factory.StartNew(
            () => loop.Generate(count, perSecond, limit, end, stop),
            stop,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        await loop._drained.Task.WaitAsync(s_timeout, stop);
        var elapsed = Stopwatch.GetElapsedTime(loop._start);

        // After an early end, the round counts as long as the operations that it has begun should have taken.
        var planned = end.IsCancellationRequested ? TimeSpan.FromSeconds((double)loop._latencies.Count / perSecond) : time;
        var round = new Round(loop._latencies.Count, elapsed > planned ? elapsed : planned, loop._latencies.Summarize());
        return new(round, IsSaturated: elapsed > planned + Grace(planned));
    }

    public void Dispose() => _latencies.Dispose();

    /// <summary>Sleeps for about a time, which can be less than a millisecond.</summary>
    public static void Sleep(TimeSpan time)
    {
        var microseconds = Math.Clamp(time.TotalMicroseconds, SleepMicrosecondsMin, SleepMicrosecondsMax);
        if (OperatingSystem.IsWindows())
        {
            Thread.Sleep((int)Math.Ceiling(microseconds / 1_000));
        }
        else
        {
            // Thread.Sleep takes whole milliseconds, which is as much as a fast write. The caller repeats an interrupted sleep.
            _ = SleepMicroseconds((uint)microseconds);
        }
    }

    [DllImport("libc", EntryPoint = "usleep")]
    private static extern int SleepMicroseconds(uint microseconds);

    /// <summary>Begins the operations, until the time limit or a failure.</summary>
    private void Generate(long count, int perSecond, TimeSpan limit, CancellationToken end, CancellationToken stop)
    {
        _start = Stopwatch.GetTimestamp();
        var begun = 0L;
        while (begun < count && !_drained.Task.IsFaulted && !end.IsCancellationRequested && Stopwatch.GetElapsedTime(_start) <= limit)
        {
            stop.ThrowIfCancellationRequested();
            var due = _start + (long)((double)begun * Stopwatch.Frequency / perSecond);
            var early = -Stopwatch.GetElapsedTime(due);
            if (early > TimeSpan.Zero || Volatile.Read(ref _inFlight) > _inFlightMax)
            {
                Sleep(early);
                continue;
            }

            begun++;
            Interlocked.Increment(ref _inFlight);
            _ = CallAsync(due);
        }

        Leave();
    }

    private async Task CallAsync(long due)
    {
        try
        {
            await _call();
            _latencies.Add(Stopwatch.GetTimestamp() - due);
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

    /// <summary>A round. It is saturated if not all of its operations had returned when its <see cref="Grace"/> ended.</summary>
    internal sealed record Result(Round Round, bool IsSaturated);
}
