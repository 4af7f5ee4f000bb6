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
    private readonly TimeSpan _promptMax;
    private long _start;

    /// <summary>The operations that have returned within <see cref="_promptMax"/> of their time.</summary>
    private long _prompt;

    // Starts at 1 for the generator itself, so that the count cannot reach zero before all operations have begun.
    private int _inFlight = 1;

    private OpenLoop(Func<ValueTask> call, int inFlightMax, TimeSpan time)
    {
        _promptMax = Grace(time) / 2;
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
        using var loop = new OpenLoop(call, inFlightMax, time);
        var count = (long)Math.Ceiling(time.TotalSeconds * perSecond);
        await Task.Factory.StartNew(
            () => loop.Generate(count, perSecond, time, end, stop),
            stop,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        await loop._drained.Task.WaitAsync(s_timeout, stop);
        var elapsed = Stopwatch.GetElapsedTime(loop._start);

        // After an early end, the round counts as long as the operations that it has begun should have taken.
        var planned = end.IsCancellationRequested ? TimeSpan.FromSeconds((double)loop._latencies.Count / perSecond) : time;
        var round = new Round(loop._latencies.Count, elapsed > planned ? elapsed : planned, loop._latencies.Summarize());
        return new(round, IsSaturated(planned, elapsed, Volatile.Read(ref loop._prompt) / (planned.TotalSeconds * perSecond)));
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

    /// <summary>
    /// Tells a stall at the end of a round from a rate that is too high. In a round of 10 s, both can delay the last answer by 1 s. But
    /// the stall delays only the last operations, while a system that is 10 % too slow is 0.25 s behind after a quarter of them.
    /// </summary>
    internal static bool IsSaturated(TimeSpan planned, TimeSpan elapsed, double promptShare) =>
        elapsed > planned + Grace(planned) && promptShare < 0.5;

    /// <summary>Begins the operations, until a failure. The time limit ends only a round that is saturated.</summary>
    private void Generate(long count, int perSecond, TimeSpan time, CancellationToken end, CancellationToken stop)
    {
        _start = Stopwatch.GetTimestamp();
        var begun = 0L;
        while (begun < count && !_drained.Task.IsFaulted && !end.IsCancellationRequested && IsInTime())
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

        bool IsInTime() =>
            Stopwatch.GetElapsedTime(_start) is var elapsed
            && elapsed <= time + s_timeout
            && !IsSaturated(time, elapsed, (double)Volatile.Read(ref _prompt) / count);
    }

    private async Task CallAsync(long due)
    {
        try
        {
            await _call();
            var now = Stopwatch.GetTimestamp();
            _latencies.Add(now - due);
            if (Stopwatch.GetElapsedTime(due, now) <= _promptMax)
            {
                Interlocked.Increment(ref _prompt);
            }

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

    /// <summary>A round. It is saturated if it has outlasted its <see cref="Grace"/>, and most of its operations were late.</summary>
    internal sealed record Result(Round Round, bool IsSaturated);
}
