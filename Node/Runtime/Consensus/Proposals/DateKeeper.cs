using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Queue;
using Wetware.Raft;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// Keeps track of how the replicated clock of a group relates to the calendar (<see cref="ClockState"/>). Followers report their system
/// clocks. The leader proposes a command with the current date, ahead of all others, when the clocks of a majority disagree with the
/// recorded date, or when the last command is more than an hour old. Owned by the Raft loop.
/// </summary>
internal sealed class DateKeeper(RawNode node, IReplicatedState state, CommandClock clock, DatePolicy policy)
{
    /// <summary>
    /// After this many milliseconds without a command, the leader records the date. Otherwise, the next command would mistake the idle time
    /// for downtime.
    /// </summary>
    public const ulong QuietMillisecondsMax = 60 * 60 * 1000;

    private const long TimeoutMilliseconds = 10_000;

    private readonly Dictionary<NodeId, long> _zeros = [];
    private readonly LogIndex _lastAtStart = node.LastIndex;
    private Term _term;
    private long _ownZero;
    private Proposal? _pending;

    /// <summary>The recorded date and the skew of this node's system clock, as of the last tick. Safe for concurrent use.</summary>
    public ClockReading Reading { get; private set; } = new(default, Skew: 0);

    public ulong SystemTime(long now) => policy.SystemZero() + (ulong)now;

    /// <summary>Records the system time, in Unix milliseconds, that a follower reports in its answer to a heartbeat.</summary>
    public void Hear(NodeId member, ulong time, long now)
    {
        ForgetOutdated();
        if (time is > 0 and <= Protocol.Queues.QueueLimits.TimeMillisecondsMax && node.ConfState.Voters.Contains(member))
        {
            _zeros[member] = (long)time - now;
        }
    }

    public void Tick()
    {
        var skew = clock.IsKnown ? (long)(policy.SystemZero() + state.Dates.Offset - clock.Peek(0)) : 0;
        if (state.Dates != Reading.State || Math.Abs(skew - Reading.Skew) >= ClockState.Tolerance)
        {
            Reading = new(state.Dates, skew);
        }
    }

    /// <summary>
    /// On the leader: returns a proposal that records the date and must precede all other commands; null if none is needed.
    /// </summary>
    /// <param name="time">The replicated time with which the proposal will be stamped.</param>
    /// <param name="now">The time on the Raft loop's clock.</param>
    /// <param name="isUrgent">
    /// Whether other commands are about to follow, so that the date cannot wait for the log's replay or for the followers' clock reports.
    /// </param>
    public Proposal? Next(ulong time, long now, bool isUrgent)
    {
        ForgetOutdated();
        if (_pending is { IsDone: false })
        {
            return null;
        }

        var isReplaying = node.Applied < _lastAtStart && node.Applied < node.LastIndex;
        if (isReplaying ? !isUrgent || policy.Level() < FeatureLevel.Dates : state.Level < FeatureLevel.Dates || state.Clock == 0)
        {
            return null;
        }

        var dates = state.Dates;
        var expected = (long)(time - dates.Offset) - now;

        // Until a majority has reported, the leader's own clock may only move the date back. A date that is too early delays messages until
        // the reports correct it, whereas one that is too late could expire them.
        var zero = Agreed(expected) ?? (isUrgent ? Math.Min(expected, _ownZero) : expected);
        var date = (ulong)Math.Max(1, (isReplaying ? _ownZero : zero) + now);
        return _pending =
            isReplaying || state.LacksDate || dates.OffsetFor(time, date) != dates.Offset || time - state.Clock > QuietMillisecondsMax
                ? Create(date, now)
                : null;
    }

    /// <summary>
    /// Forgets the followers' clocks in a new term, and after this node's clock was set, because theirs were probably set too.
    /// </summary>
    private void ForgetOutdated()
    {
        var own = (long)policy.SystemZero();
        if (_term != node.HardState.Term || Math.Abs(own - _ownZero) >= ClockState.Tolerance)
        {
            _zeros.Clear();
            _pending = null;
        }

        _term = node.HardState.Term;
        _ownZero = own;
    }

    /// <summary>
    /// Corrects <c>expected</c> (the system time when the Raft loop's clock was zero) by the voters' clocks. It is raised or lowered only
    /// to a value that the reports of a majority reach. For example, with reports of 10, 12 and 90, an expected 5 becomes 12. Returns null
    /// if no majority has reported.
    /// </summary>
    private long? Agreed(long expected)
    {
        var voters = node.ConfState.Voters;
        Span<long> zeros = stackalloc long[voters.Length];
        var count = 0;
        foreach (var voter in voters)
        {
            var zero = _ownZero;
            if (voter == node.Id || _zeros.TryGetValue(voter, out zero))
            {
                zeros[count++] = zero;
            }
        }

        zeros[..count].Sort();
        var majority = (voters.Length / 2) + 1;
        return count < majority ? null : Math.Clamp(expected, zeros[count - majority], zeros[majority - 1]);
    }

    private Proposal Create(ulong date, long now)
    {
        using var builder = new MessageBuilder();
        var wire = builder.InitRoot<Wire.Command.Builder>().InitSetDate();
        wire.Date = date;
        wire.Started = clock.Peek(0);
        wire.Grace = (ulong)policy.Grace.TotalMilliseconds;
        byte[] payload = [.. new byte[EntryHeader.Bytes], .. builder.ToArray()];
        return new(payload, new(node.Id.Value, _term.Value), now + TimeoutMilliseconds);
    }
}
