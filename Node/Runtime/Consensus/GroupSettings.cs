using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Loops;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>The settings of a group.</summary>
/// <param name="SnapshotEntries">Applied entries between two snapshots.</param>
/// <param name="ReadRetryMilliseconds">How long to wait for a read index before it is requested again.</param>
/// <param name="ReadsFrom">
/// The number before the first read. Random for each run of the node, because answers to requests of an earlier run may still arrive.
/// </param>
/// <param name="QuiesceTicks">
/// The number of ticks without a request after which the group goes to sleep; zero for never. For nodes with many groups.
/// </param>
internal sealed record GroupSettings(ulong SnapshotEntries, long ReadRetryMilliseconds, ulong ReadsFrom, int QuiesceTicks = 0)
{
    /// <summary>The ticks that an idle member can take at once, without delaying a heartbeat or hastening an election.</summary>
    public int IdleTickSpan { get; init; } = 1;

    /// <summary>The size of the log in bytes from which on a snapshot is due, however small the state is.</summary>
    public long LogBytesBeforeSnapshot { get; init; } = Limits.LogBytesBeforeSnapshot;

    /// <summary>What the system's clock showed when the loop's was zero, in Unix milliseconds.</summary>
    public ulong TimeAtZero { get; init; }

    /// <summary>Null if the replicated clock itself is the date.</summary>
    public Proposals.DatePolicy? Dates { get; init; }

    /// <summary>The election timeout in milliseconds. A read is requested again after the same time.</summary>
    public long ElectionMilliseconds => ReadRetryMilliseconds;

    /// <summary>Learns that a state has become smaller; null if nothing does.</summary>
    public Heap? Heap { get; init; }

    /// <summary>The rules for replacing members.</summary>
    public MemberPolicy Members { get; init; } = MemberPolicy.Default;

    /// <summary>Whether the placement chooses the members, and not the leader.</summary>
    public bool IsPlaced { get; init; }

    /// <summary>The index up to which this node may have had entries, before the group moved away and the node deleted them.</summary>
    public LogIndex Vacated { get; init; }

    /// <summary>
    /// Whether an empty replica of a placed group must ignore a message. A member that has missed the move may still count on what this
    /// node has deleted. So the node votes only after it has received a later state.
    /// </summary>
    public bool MustIgnore(in Message message, LogIndex last) =>
        IsPlaced
        && last == LogIndex.Zero
        && (message.Type is MessageType.MsgVote or MessageType.MsgPreVote || message.Snapshot?.Metadata.Index <= Vacated);
}
