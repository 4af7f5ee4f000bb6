using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Transport;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>
/// Piggybacks this node's clock, disk faults and memory alarms on heartbeats, heartbeat responses and votes, and reads those of other
/// members from the same messages. Owned by the Raft loop.
/// </summary>
internal sealed class Heartbeats(
    RawNode node,
    IReplicatedState state,
    IDiskState log,
    Members members,
    DiskReserve reserve,
    StatusBoard board,
    CommandClock clock,
    DateKeeper? dates,
    ClusterAlert alert
)
{
    private const byte AlarmBits = (byte)(MemoryAlarms.Data | MemoryAlarms.Replies);

    /// <summary>How long an alarm of another member lasts unless it is repeated, in milliseconds.</summary>
    private const long AlarmMilliseconds = 1_000;

    private volatile MemoryAlarms _heard;
    private volatile bool _isShortOfRoom;
    private (long Data, long Replies) _heardUntil;
    private long _heardAt;
    private long _fullUntil;

    /// <summary>
    /// The memory alarms of all members. Followers report theirs to the leader, which passes them on in its heartbeats. Safe for concurrent
    /// use.
    /// </summary>
    public MemoryAlarms Alarms => _heard | state.Alarms;

    /// <summary>Whether the group has a memory alarm, or had a disk alarm at the last tick. Safe for concurrent use.</summary>
    public bool HasAlarm => _isShortOfRoom || Alarms != MemoryAlarms.None;

    /// <summary>Whether the leader refused all commands that add data at the last tick. Safe for concurrent use.</summary>
    public bool LacksRoom => _isShortOfRoom;

    /// <summary>
    /// The group's replicated time, in Unix milliseconds, at the moment when the Raft loop's clock was zero; null while this member does
    /// not know it.
    /// </summary>
    public ulong? TimeAtZero => clock.IsKnown ? clock.Peek(0) : null;

    /// <summary>Expires the memory alarms that other members have stopped reporting.</summary>
    public void Tick(long now)
    {
        reserve.IsFollowerFull = now < _fullUntil;
        _isShortOfRoom = reserve.IsInUse || (reserve.IsNeeded && node.SoftState.Role != Role.Leader);
        _heard = (now < _heardUntil.Data ? MemoryAlarms.Data : 0) | (now < _heardUntil.Replies ? MemoryAlarms.Replies : 0);
    }

    /// <summary>Returns the time with which to stamp a command, in Unix milliseconds. It is at least <c>floor</c>.</summary>
    public ulong Time(long now, ulong floor = 0)
    {
        if (node.SoftState.Role == Role.Leader)
        {
            clock.Lead();
        }

        return clock.Read(now, Math.Max(floor, state.Clock));
    }

    /// <summary>Adds the time and the last applied entry to a heartbeat, or the state of the disk to a heartbeat response.</summary>
    public Message Fill(in Message message, LogIndex applied, Term term, long now) =>
        message.Type switch
        {
            MessageType.MsgHeartbeat => message with
            {
                Time = Time(now),
                Index = applied,
                LogTerm = term,
                Hints = (byte)((members.PlansVoteFor(message.To) ? MemberHints.VotePlanned : 0) | (alert.IsRaised ? MemberHints.Alert : 0)),
                Trouble = (byte)((byte)(reserve.IsInUse ? DiskFault.Full : DiskFault.None) | (byte)Alarms),
            },
            MessageType.MsgHeartbeatResp => message with
            {
                Trouble = (byte)((byte)log.Trouble | (byte)state.Alarms),
                Time = dates?.SystemTime(now) ?? 0,
                Hints = (byte)(
                    (state.MemoryRefusal is null ? 0 : MemberHints.MemoryFull) | (reserve.IsSpent ? MemberHints.ReserveSpent : 0)
                ),
            },
            _ => FillVote(message),
        };

    /// <summary>
    /// Adds this member's time to a vote response. A pre-vote response carries the time only if the member has learned it from a leader,
    /// not just from its system clock.
    /// </summary>
    public Message FillVote(in Message message) =>
        message.Type == MessageType.MsgVoteResp || (message.Type == MessageType.MsgPreVoteResp && clock.IsKnown && !message.IsReport)
            ? message with
            {
                Time = clock.Peek(_heardAt),
            }
            : message;

    /// <summary>Reads the piggybacked time, faults and alarms from a message that the Raft core has accepted.</summary>
    public void Hear(in Message message, long now)
    {
        _heardAt = now;
        var trouble = (DiskFault)(message.Trouble & ~AlarmBits);
        var alarms = (MemoryAlarms)(message.Trouble & AlarmBits);
        if (alarms != MemoryAlarms.None)
        {
            _heardUntil.Data = alarms.HasFlag(MemoryAlarms.Data) ? now + AlarmMilliseconds : _heardUntil.Data;
            _heardUntil.Replies = alarms.HasFlag(MemoryAlarms.Replies) ? now + AlarmMilliseconds : _heardUntil.Replies;
            Tick(now);
        }

        if (message.Type == MessageType.MsgHeartbeat && message.From == node.SoftState.Leader)
        {
            clock.Hear(message.Time, now, node.HardState.Term);
            board.Hear(message.Index);
            alert.IsHeard = ((MemberHints)message.Hints & MemberHints.Alert) != 0;
            board.IsVotePlanned = ((MemberHints)message.Hints & MemberHints.VotePlanned) != 0;
            reserve.IsNeeded = trouble != DiskFault.None;
        }
        else if (message.Type == MessageType.MsgHeartbeatResp)
        {
            members.Hear(message.From, trouble);
            members.Quorum.HearSpent(message.From, ((MemberHints)message.Hints & MemberHints.ReserveSpent) != 0);
            dates?.Hear(message.From, message.Time, now);
            _fullUntil = ((MemberHints)message.Hints & MemberHints.MemoryFull) != 0 ? now + AlarmMilliseconds : _fullUntil;
        }
        else if (message is { Type: MessageType.MsgPreVoteResp, Time: > 0 })
        {
            clock.Adopt(message.Time, now, message.From);
        }
        else if (message is { Type: MessageType.MsgVoteResp, Time: > 0 })
        {
            clock.Limit(message.Time, now);
        }
    }
}
