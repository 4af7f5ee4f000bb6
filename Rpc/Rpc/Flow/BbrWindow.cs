using Wetware.Core;

namespace Wetware.Rpc.Flow;

/// <summary>
/// A flow-control window (the bytes allowed in flight) that is sized by BBR (Cardwell et al., "BBR: Congestion-Based Congestion Control",
/// 2016), for messages over a reliable stream. The rate is the highest delivery rate of a recent round trip. The delay is the lowest recent
/// round-trip time. The window is slightly more than their product. Time is counted in rounds (round trips), not answers, so that batches
/// of answers do not end the startup too early. There is no pacing, because a timer below a millisecond costs more than the queue that it
/// avoids.
/// </summary>
internal sealed class BbrWindow : IFlowController
{
    // A gain is the window as a multiple of rate times delay. That of the startup is 2/ln 2, which lets the rate double in each round.
    private const double StartupGain = 2.885;
    private const double SteadyGain = 1.25;

    // The startup ends when the rate has not grown by this factor for that many rounds.
    private const double GrowthWorthWaiting = 1.25;
    private const int FlatRoundsMax = 3;

    /// <summary>How long the lowest round-trip time is trusted. After that, the next sample replaces it, even if it is higher.</summary>
    private const long DelayValidNs = 10_000_000_000;

    /// <summary>How long <see cref="BbrPhase.ProbeDelay"/> lasts, in addition to one round trip.</summary>
    private const long ProbeDelayNs = 200_000_000;

    /// <summary>
    /// The gains of <see cref="BbrPhase.ProbeRate"/>, each for one round-trip time. The first tests whether the link has become faster, and
    /// the second drains the queue that this test has built.
    /// </summary>
    private static readonly double[] Cycle = [1.5, 1.0, SteadyGain, SteadyGain, SteadyGain, SteadyGain, SteadyGain, SteadyGain];

    // This class has no lock. The StreamGate that owns it calls it under its own. Sizes are in bytes, and times in nanoseconds.

    /// <summary>The delivery rate of the recent rounds, in bytes per nanosecond.</summary>
    private readonly MaxOfRounds _rate = new();

    /// <summary>The size of all messages that have been answered.</summary>
    private long _delivered;

    /// <summary>The time of the latest answer, or of the send that ended a pause. A sample of the rate starts there.</summary>
    private long _deliveredAt;

    /// <summary>The size of the messages that were sent and are not answered. Invariant: not negative.</summary>
    private long _inFlight;

    /// <summary>The size of the largest message so far. The window exceeds it, so one message alone never fills the window.</summary>
    private long _largest;

    /// <summary>The number of the current round. The first answer starts round 1.</summary>
    private long _round;

    /// <summary>
    /// The value of <see cref="_delivered"/> when the current round began. The answer to a message that was sent since then ends the round.
    /// </summary>
    /// <remarks>
    /// Suppose messages 1 to 4, of 10 KB each, are sent together. Their stamps say that 0 KB were delivered. Answer 1 starts round 1, and
    /// sets this field to 10 KB. Answers 2 to 4 belong to the same round. Message 5 is sent after answer 1, so its stamp has at least
    /// 10 KB, and its answer starts round 2. If each answer counted as a round, the three answers of one batch could end the startup
    /// before a larger window had any effect on the rate.
    /// </remarks>
    private long _deliveredAtRoundStart;

    // The lowest recent round-trip time, and when it was measured. The delay is long.MaxValue before the first answer, and at least 1.
    private long _delay = long.MaxValue;
    private long _delaySeenAt;

    // Only for Startup: the rate after its last significant growth, and the rounds since then.
    // Invariant: the phase is Startup exactly while _flatRounds is below FlatRoundsMax.
    private double _grownRate;
    private int _flatRounds;

    // Only for ProbeRate: the current entry of Cycle, and when it began.
    private int _cycleIndex;
    private long _cycleSince;

    // Only for ProbeDelay: when it ends.
    private long _probeDelayUntil;

    /// <summary>The current phase: first Startup, then Drain, and from then on ProbeRate and ProbeDelay in turn.</summary>
    public BbrPhase Phase { get; private set; } = BbrPhase.Startup;

    /// <summary>The estimated rate of the bottleneck in bytes per second.</summary>
    public double RateBytesPerSecond => _rate.Best * 1e9;

    /// <inheritdoc/>
    public long WindowBytes
    {
        get
        {
            var floor = Limits.WindowBytesMin + _largest;
            if (Phase == BbrPhase.ProbeDelay || _rate.Best <= 0)
            {
                return floor;
            }

            return Math.Clamp((long)(Gain * _rate.Best * _delay), floor, Math.Max(floor, Limits.WindowBytesMax));
        }
    }

    private double Gain =>
        Phase switch
        {
            BbrPhase.Startup => StartupGain,
            BbrPhase.Drain => 1.0,
            _ => Cycle[_cycleIndex],
        };

    /// <inheritdoc/>
    public FlowStamp Sent(long bytes, long now, bool limitedByWindow)
    {
        Invariant.Check(bytes > 0);
        _largest = Math.Max(_largest, bytes);
        if (_inFlight == 0)
        {
            // After a pause, the time since the last answer depends on the application, not on the link.
            _deliveredAt = now;
        }

        _inFlight += bytes;
        return new FlowStamp(bytes, now, _delivered, _deliveredAt, !limitedByWindow);
    }

    /// <inheritdoc/>
    public void Returned(in FlowStamp stamp, long now)
    {
        Invariant.Check(now >= stamp.SentAt);
        _inFlight -= stamp.Bytes;
        Invariant.Check(_inFlight >= 0);
        _delivered += stamp.Bytes;
        _deliveredAt = now;

        var newRound = stamp.DeliveredBytes >= _deliveredAtRoundStart;
        if (newRound)
        {
            _deliveredAtRoundStart = _delivered;
            _round++;
        }

        LearnRate(in stamp, now);
        var delayExpired = LearnDelay(now - stamp.SentAt, now);
        Advance(newRound, stamp.IsAppLimited, delayExpired, now);
    }

    private void LearnRate(in FlowStamp stamp, long now)
    {
        // The slower of sending and answering limits the sample. Otherwise a burst of answers would look like a link of infinite rate.
        var elapsed = Math.Max(now - stamp.DeliveredAt, stamp.SentAt - stamp.DeliveredAt);
        if (elapsed <= 0)
        {
            return;
        }

        var rate = (_delivered - stamp.DeliveredBytes) / (double)elapsed;

        // A sender that does not fill the window measures itself, not the link. Suppose the link carries 100 MB/s, and the sender has only
        // 1 MB/s for ten rounds. If those samples counted, its next burst would start with a hundredth of the right window.
        if (!stamp.IsAppLimited || rate > _rate.Best)
        {
            _rate.Add(_round, rate);
        }
    }

    /// <summary>Takes a sample of the round-trip time. Returns whether the previous minimum had expired.</summary>
    /// <remarks>
    /// The sample that replaces an expired minimum includes the wait in this stream's own queue. On a link of 40 ms, the steady gain makes
    /// it 50 ms. The window would grow by a quarter, the next such sample would be 62 ms, and so on. So an expiry in
    /// <see cref="BbrPhase.ProbeRate"/> starts <see cref="BbrPhase.ProbeDelay"/>, which empties the queue and measures 40 ms again.
    /// </remarks>
    private bool LearnDelay(long sample, long now)
    {
        var expired = now - _delaySeenAt > DelayValidNs;
        if (sample <= _delay || expired)
        {
            _delay = Math.Max(sample, 1);
            _delaySeenAt = now;
        }

        return expired;
    }

    private void Advance(bool newRound, bool appLimited, bool delayExpired, long now)
    {
        switch (Phase)
        {
            case BbrPhase.Startup:
                if (newRound && !appLimited)
                {
                    LeaveStartupOnceFlat();
                }

                break;
            case BbrPhase.Drain:
                if (_inFlight <= _rate.Best * _delay || newRound)
                {
                    EnterProbeRate(now);
                }

                break;
            case BbrPhase.ProbeRate:
                if (now - _cycleSince > _delay)
                {
                    _cycleIndex = (_cycleIndex + 1) % Cycle.Length;
                    _cycleSince = now;
                }

                if (delayExpired)
                {
                    Phase = BbrPhase.ProbeDelay;
                    _probeDelayUntil = now + ProbeDelayNs + _delay;
                }

                break;
            case BbrPhase.ProbeDelay:
                if (now >= _probeDelayUntil)
                {
                    EnterProbeRate(now);
                }

                break;
            default:
                Invariant.Fail("unknown phase");
                break;
        }
    }

    private void LeaveStartupOnceFlat()
    {
        Invariant.Check(_flatRounds < FlatRoundsMax);
        if (_rate.Best >= _grownRate * GrowthWorthWaiting)
        {
            _grownRate = _rate.Best;
            _flatRounds = 0;
        }
        else if (++_flatRounds >= FlatRoundsMax)
        {
            Phase = BbrPhase.Drain;
        }
    }

    private void EnterProbeRate(long now)
    {
        Invariant.Check((Phase is BbrPhase.Drain or BbrPhase.ProbeDelay) && _flatRounds == FlatRoundsMax);
        Phase = BbrPhase.ProbeRate;

        // Start behind the highest gain, so that the queue that was just drained does not return at once.
        _cycleIndex = 1;
        _cycleSince = now;
    }
}
