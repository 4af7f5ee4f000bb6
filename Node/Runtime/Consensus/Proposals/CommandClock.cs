using Wetware.Core;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// The time with which a leader stamps commands, in Unix milliseconds. It advances with the Raft loop's clock, even if the system's clock
/// is set. Members receive the leader's time with its heartbeats, and continue from it when they become the leader. A member that has had
/// no leader since its start gets the time from the voters that answer its campaign. Invariant: once the time is known (see
/// <c>IsKnown</c>), it never goes back between two heartbeats. Owned by the Raft loop.
/// </summary>
/// <param name="zero">The system time at the moment when the Raft loop's clock was zero.</param>
internal sealed class CommandClock(ulong zero)
{
    /// <summary>
    /// The most milliseconds by which a further heartbeat of a term can set this clock back. So a delayed one, which contains an old time,
    /// does little harm. A clock that runs too fast is still corrected, because it gains much less between two heartbeats.
    /// </summary>
    private const long CorrectionMillisecondsMax = 1;

    private long _zero = (long)zero;
    private ulong _last;

    /// <summary>The term of the last heartbeat; null before the first.</summary>
    private Term? _heardIn;

    /// <summary>The voter whose time this clock has adopted; null once this member has a leader or leads.</summary>
    private NodeId? _adoptedFrom;

    /// <summary>
    /// Whether this clock is synchronized with the group. If false, its time comes from a system's clock, which may be wrong, and must be
    /// compared with the clocks of the voters before it stamps a command.
    /// </summary>
    public bool IsKnown { get; private set; }

    /// <summary>Converts a reading of the Raft loop's clock to this clock's time, without adjusting this clock.</summary>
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

    /// <summary>Synchronizes this clock with the time in a heartbeat of the leader.</summary>
    /// <remarks>
    /// The first heartbeat of a term sets this clock, because a new leader's time can be behind. Say it is 7 s behind that of member 3,
    /// and it grants a lease of 5 s. If member 3 kept its own time and led next, it would end that lease at once.
    /// </remarks>
    public void Hear(ulong time, long now, Term term = default)
    {
        var heard = (long)time - now;
        _zero = _heardIn == term ? Math.Max(_zero - CorrectionMillisecondsMax, heard) : heard;
        _heardIn = term;
        _adoptedFrom = null;
        IsKnown = true;
        _last = 0;
    }

    /// <summary>Called when this member leads. From then on, its time is the time of the group.</summary>
    public void Lead()
    {
        IsKnown = true;
        _adoptedFrom = null;
    }

    /// <summary>Adopts the time of a voter that is synchronized with the group, unless this clock is synchronized already.</summary>
    /// <remarks>
    /// An answer can be old. If a voter's dial takes 7 s, its answers to several campaigns arrive together, and the first has a time from
    /// 7 s ago. So the later answers of that voter still move this clock forward.
    /// </remarks>
    public void Adopt(ulong time, long now, NodeId voter = default)
    {
        if (!IsKnown)
        {
            _zero = (long)time - now;
            _adoptedFrom = voter;
            IsKnown = true;
            _last = 0;
        }
        else if (_adoptedFrom == voter)
        {
            _zero = Math.Max(_zero, (long)time - now);
        }
    }

    /// <summary>
    /// Sets an unsynchronized clock back to a voter's time, if that is earlier. The earliest clock is the safest: a clock that is ahead
    /// would expire data too soon, whereas one that is behind only keeps data longer.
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
