using Wetware.Core;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// The time with which a leader stamps commands, in Unix milliseconds. It advances with the Raft loop's clock, even if the system's clock
/// is set. Members receive the leader's time with its heartbeats, and continue from it when they become the leader. A member that has had
/// no leader since its start gets the time from its voters. Invariant: once it is known, it never goes back between two heartbeats. Owned
/// by the Raft loop.
/// </summary>
/// <param name="zero">The time of the system's clock at the start of the Raft loop's clock.</param>
internal sealed class CommandClock(ulong zero)
{
    /// <summary>
    /// The most milliseconds by which one heartbeat can set this clock back. So a delayed heartbeat, which contains an old time, does
    /// little harm. A clock that runs too fast is still corrected, because it gains much less between two heartbeats.
    /// </summary>
    private const long CorrectionMillisecondsMax = 1;

    private long _zero = (long)zero;
    private bool _hasHeard;
    private ulong _last;

    /// <summary>
    /// Whether this is the time of the group. Otherwise, it comes from a system's clock, which may be wrong, and must be compared with the
    /// clocks of the voters before it stamps a command.
    /// </summary>
    public bool IsKnown { get; private set; }

    /// <summary>Returns the time at a moment of the Raft loop's clock, and changes nothing.</summary>
    public ulong Peek(long at) => (ulong)Math.Max(0, _zero + at);

    /// <summary>Returns the current time, which is never before the latest command.</summary>
    /// <param name="now">The time on the Raft loop's clock.</param>
    /// <param name="applied">The latest time of an applied command.</param>
    public ulong Read(long now, ulong applied)
    {
        _zero = Math.Max(_zero, (long)applied - now);
        var time = Peek(now);
        Invariant.Check(time >= applied && time >= _last);
        _last = time;
        return time;
    }

    /// <summary>Handles the leader's time.</summary>
    public void Hear(ulong time, long now)
    {
        var heard = (long)time - now;
        _zero = _hasHeard ? Math.Max(_zero - CorrectionMillisecondsMax, heard) : heard;
        _hasHeard = true;
        IsKnown = true;
        _last = 0;
    }

    /// <summary>Called when this member leads. From then on, its time is the time of the group.</summary>
    public void Lead() => IsKnown = true;

    /// <summary>Handles the time of a voter that knows the time of the group.</summary>
    public void Adopt(ulong time, long now)
    {
        if (!IsKnown)
        {
            _zero = (long)time - now;
            IsKnown = true;
            _last = 0;
        }
    }

    /// <summary>
    /// Handles the time of any voter. If no voter knows the time of the group, the earliest clock applies: one that is ahead would remove
    /// data, and one that is behind only keeps it longer.
    /// </summary>
    public void Limit(ulong time, long now)
    {
        if (!IsKnown)
        {
            _zero = Math.Min(_zero, (long)time - now);
            _last = 0;
        }
    }
}
