using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Decides how many messages a consumer leases beyond those that it can start. Like TCP's window, that is a multiple of the bandwidth-delay
/// product: the rate of the handlers times the latency of a lease. It reads no clock. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// A lease takes 3 ms. Sixteen handlers of 5 ms finish 9.6 messages in that time, so a window of four latencies has 39. Handlers of 50 µs
/// get the maximum. Handlers of 8 s get none: waiting 3 ms costs them nothing, and another consumer could start the message now.
/// The rate is that of the last two rounds, and a round ends with the reply to a lease.
/// </remarks>
/// <param name="concurrency">The number of handlers.</param>
/// <param name="latencies">How many latencies the window should last.</param>
internal sealed class PrefetchWindow(int concurrency, int latencies)
{
    /// <summary>For a consumer that leases while it handles. It refills at half of the window, which then lasts for two leases.</summary>
    public const int OverlappedLatencies = 4;

    /// <summary>For a loop that leases when its window is empty. It then waits for less than a tenth of its time.</summary>
    public const int SerialLatencies = 12;

    /// <summary>A consumer whose messages have this many bytes leases only for its free handlers.</summary>
    public const long BytesMax = 8 << 20;

    /// <summary>The largest window until a reply has said that a message which goes back keeps its place.</summary>
    public const int UnreturnableMax = 8;

    /// <summary>A handler that takes more latencies than this gets no window, and loses less than a tenth of its time for that.</summary>
    private const int SlowLatencies = 12;

    /// <summary>A message goes back after this many latencies, which is longer than it waits in any window of the right size.</summary>
    private const int PatienceLatencies = 16;

    /// <summary>Slow start: the window has at most this many messages for each one that was handled in the last two rounds.</summary>
    private const int GrowthMax = 4;

    /// <summary>A new sample has one part in this many of the smoothed latency, and counts for at most this many times that latency.</summary>
    private const int Smoothing = 4;

    /// <summary>Shorter waits are often pauses of the process, which say nothing about the handlers.</summary>
    private static readonly TimeSpan s_patienceMin = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan s_latencyMin = TimeSpan.FromMilliseconds(1);

    /// <summary>A commit across continents. A slower lease has met an outage, which no window bridges.</summary>
    private static readonly TimeSpan s_latencyMax = TimeSpan.FromMilliseconds(250);

    private TimeSpan _latency = TimeSpan.FromMilliseconds(5);
    private TimeSpan _changedAt;
    private Round _current;
    private Round _previous;

    /// <summary>Invariant: from 0 to the concurrency.</summary>
    private int _running;

    /// <summary>Whether messages keep their place when they go back. Only a cluster that sends hints does that.</summary>
    public bool CanReturn { get; private set; }

    /// <summary>How long a prefetched message may wait. Then all of them go back, if they <see cref="CanReturn"/>.</summary>
    public TimeSpan Patience => new(Math.Max(s_patienceMin.Ticks, PatienceLatencies * _latency.Ticks));

    /// <summary>The number of messages to prefetch, given the bytes of those that the consumer holds.</summary>
    public int SizeAt(long heldBytes)
    {
        var handled = _current.Handled + _previous.Handled;
        var durations = _current.Durations + _previous.Durations;
        if (heldBytes >= BytesMax || durations > handled * SlowLatencies * _latency.Ticks)
        {
            return 0;
        }

        // By Little's law, this is the rate that the handlers would have if none were ever idle.
        var rate = concurrency * handled / Math.Max(1, _current.Busy + _previous.Busy);
        var wanted = Math.Min(Math.Ceiling(rate * latencies * _latency.Ticks), rate * Patience.Ticks);

        // Handlers that return together look faster than they are, if most of their time fell into earlier rounds. With 64 handlers of
        // 200 ms and a patience of 336 ms, only 64 messages are sure to start in time: the 65th can wait for 400 ms.
        var startable = concurrency * Math.Floor(Patience.Ticks * handled / Math.Max(1, durations));
        var size = Math.Min(Math.Min(wanted, startable), GrowthMax * handled);
        return (int)Math.Min(size, CanReturn ? QueueLimits.LeaseCountMax : UnreturnableMax);
    }

    /// <summary>How many messages one handler finishes in the time that a run should last. That is less than the patience.</summary>
    public double RunLength =>
        (_current.Handled + _previous.Handled) * SerialLatencies * _latency.Ticks / Math.Max(1, _current.Durations + _previous.Durations);

    /// <summary>Records that a handler has started.</summary>
    public void Start(TimeSpan now)
    {
        Advance(now);
        Invariant.Check(++_running <= concurrency);
    }

    /// <summary>Records that a handler has returned.</summary>
    public void Finish(TimeSpan now, TimeSpan startedAt)
    {
        Advance(now);
        Invariant.Check(--_running >= 0);
        _current.Handled++;
        _current.Durations += (now - startedAt).Ticks;
    }

    /// <summary>Records the reply to a lease command.</summary>
    public void Leased(TimeSpan latency, LeaseHint hint)
    {
        var sample = Math.Clamp(latency.Ticks, s_latencyMin.Ticks, Math.Min(Smoothing * _latency.Ticks, s_latencyMax.Ticks));
        _latency += new TimeSpan((sample - _latency.Ticks) / Smoothing);
        if (hint != LeaseHint.NeedsIdleConsumer)
        {
            CanReturn = hint != LeaseHint.None;
        }

        if (_current.Handled > 0)
        {
            _previous = _current;
            _current = default;
        }
    }

    /// <summary>Closes the window until a handler returns, because messages have waited too long.</summary>
    public void Close()
    {
        _previous = default;
        _current = default;
    }

    private void Advance(TimeSpan now)
    {
        _current.Busy += (double)_running * (now - _changedAt).Ticks;
        _changedAt = now;
    }

    private struct Round
    {
        /// <summary>The number of handlers that have returned.</summary>
        public double Handled;

        /// <summary>Their durations, in ticks.</summary>
        public double Durations;

        /// <summary>The ticks that all handlers have run in this round, also those that have not returned.</summary>
        public double Busy;
    }
}
