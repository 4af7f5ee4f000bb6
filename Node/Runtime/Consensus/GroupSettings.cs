using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Platform.Loops;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>The settings of a group.</summary>
/// <param name="SnapshotEntries">The number of applied entries between two snapshots.</param>
/// <param name="ReadRetryMilliseconds">How long to wait for a read index before it is requested again.</param>
/// <param name="ReadsFrom">
/// The initial value of the counter that numbers read-index requests. Random for each run of the node, because answers to requests of an
/// earlier run may still arrive.
/// </param>
/// <param name="QuiesceTicks">
/// The number of ticks without a request after which the group stops its heartbeats (quiesces); zero for never. For nodes with many groups.
/// </param>
internal sealed record GroupSettings(ulong SnapshotEntries, long ReadRetryMilliseconds, ulong ReadsFrom, int QuiesceTicks = 0)
{
    /// <summary>
    /// How many ticks an idle member can process in one wake-up, without delaying a heartbeat or starting an election early.
    /// </summary>
    public int IdleTickSpan { get; init; } = 1;

    /// <summary>
    /// The size of the log in bytes at which a snapshot is due if the state is small. A larger state allows a larger log.
    /// </summary>
    public long LogBytesBeforeSnapshot { get; init; } = Limits.LogBytesBeforeSnapshot;

    /// <summary>The system time at which the Raft loop's clock was zero, in Unix milliseconds.</summary>
    public ulong TimeAtZero { get; init; }

    /// <summary>How the group tracks the calendar date; null if the timestamps of its commands serve as the date.</summary>
    public Proposals.DatePolicy? Dates { get; init; }

    /// <summary>The election timeout in milliseconds. A read is requested again after the same time.</summary>
    public long ElectionMilliseconds => ReadRetryMilliseconds;

    /// <summary>Compacts the managed heap after a state has become smaller; null for no compaction.</summary>
    public Heap? Heap { get; init; }

    /// <summary>Whether the memory of entries is overwritten before its reuse. Simulators set it to detect use after free.</summary>
    public bool PoisonsBuffers { get; init; }

    /// <summary>The rules for replacing members.</summary>
    public MemberPolicy Members { get; init; } = MemberPolicy.Default;

    /// <summary>
    /// Whether this is a placement group (any group except group 1), whose members the placement planner chooses. The members of group 1
    /// are chosen by its leader.
    /// </summary>
    public bool IsPlaced { get; init; }

    /// <summary>
    /// The highest index that this node may have stored before the group moved to other nodes and this node deleted its replica.
    /// </summary>
    public LogIndex Vacated { get; init; }

    /// <summary>
    /// Whether an empty replica of a placement group must ignore a message: a request for its vote, or a snapshot from before this node
    /// deleted its former replica.
    /// </summary>
    /// <remarks>
    /// Node 3 acknowledged entry 20, and deleted its replica when the group moved away. Node 2 has missed both, and still counts node 3 as
    /// a voter. The empty node 3 would vote for node 2, which would then lead without entry 20.
    /// </remarks>
    public bool MustIgnore(in Message message, LogIndex last) =>
        IsPlaced
        && last == LogIndex.Zero
        && (message.Type is MessageType.MsgVote or MessageType.MsgPreVote || message.Snapshot?.Metadata.Index <= Vacated);
}
