using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>
/// The steps between opening a log and running a Raft core on one of its groups: they resolve what a crash or damage has left, and tell
/// the core where to continue. Each step can be repeated, so the records that they add need no flush of their own.
/// </summary>
internal static class GroupStart
{
    /// <summary>
    /// The size in bytes of the largest entry in which a flipped bit is corrected if the group has other members. Larger entries are
    /// fetched from those members.
    /// </summary>
    /// <remarks>
    /// The checksum has 32 bits, and an entry of 16 KiB has 2^17 bits. So about one in 30,000 cases of heavier damage is mistaken for a
    /// single flipped bit.
    /// </remarks>
    private const int CorrectedBytesMax = 16 << 10;

    /// <summary>Corrects each entry in which a single bit has flipped. If there are any, the log must be opened again.</summary>
    /// <remarks>
    /// A leader would send a damaged entry again, but there may be no leader. Let node 1 have a flipped bit in entry 11, node 2 in entry
    /// 12, and node 3 in entry 13. A node with a damaged entry does not campaign, so nobody is elected. A cluster of one node has nobody to
    /// ask at all.
    /// </remarks>
    /// <returns>The number of corrected entries.</returns>
    public static int CorrectBits(WriteAheadLog log) =>
        log.Groups.Sum(static group =>
            group.CorrectBits(group.ConfState is { Voters.Length: 1, Learners.IsEmpty: true } ? int.MaxValue : CorrectedBytesMax)
        );

    /// <summary>Says which record of its promises a member has lost, without which it must not vote; null if it has them all.</summary>
    /// <remarks>
    /// The vote: node 2 votes for node 1 in term 5, and loses that record. After a restart, it could vote for node 3 in term 5, and the
    /// term would have two leaders.
    /// <para>
    /// The end of the log: leader 1 commits entry 20 with the acknowledgement of node 2. Node 2 loses the end of its log, and cannot tell
    /// how many entries it has lost. If node 1 fails, node 2 could elect node 3, whose log ends at 19, and entry 20 would be lost.
    /// </para>
    /// </remarks>
    public static string? LostPromise(GroupLog group)
    {
        if (group.IsHardStateUnknown)
        {
            return "its last vote is damaged";
        }

        return group.IsTailUncertain ? "the end of its acknowledged entries is damaged" : null;
    }

    /// <summary>
    /// Prepares a group for a start from its snapshot. Damaged entries do not prevent the start: either the snapshot replaces them, or the
    /// log ends before them and the peers send them again. Invariant: afterwards, the commit index covers a snapshot that lies within the
    /// readable log.
    /// </summary>
    public static void Mend(GroupLog group)
    {
        DropDamageUnderSnapshot(group);
        group.DoubtBehindLost();
        RaiseHardState(group);

        var snapshot = SnapshotIndex(group);
        Invariant.Check(snapshot <= group.HardState.Commit || snapshot > group.LastIndex);
        Invariant.Check(group.LastIndex <= group.StoredLast);
    }

    /// <summary>Adds what the log knows to a configuration: the applied index, and the entries that the member has lost.</summary>
    /// <remarks>
    /// Node 2 has stored entries up to 20, and entry 15 is damaged. Its core then sees a log that ends at 14. But node 2 may have
    /// acknowledged entry 20, and may be the only node besides the leader that had it. If it voted for node 3, whose log ends at 17, a
    /// committed entry would be lost. <see cref="RaftConfig.LostUpTo"/> is therefore 20: the core knows that it has acknowledged more
    /// entries than it can read.
    /// </remarks>
    public static RaftConfig Complete(GroupLog group, RaftConfig config)
    {
        if (config.Applied == LogIndex.Zero)
        {
            config = config with { Applied = SnapshotIndex(group) };
        }

        if (config.LostUpTo == LogIndex.Zero && group.HasUnknown)
        {
            config = config with { LostUpTo = group.StoredLast, LostTermMax = group.HardState.Term };
        }

        return config;
    }

    /// <summary>Takes all steps for a core that is being created, as far as its host has not taken them.</summary>
    /// <exception cref="InconsistentStorageException">The start would lose acknowledged entries.</exception>
    public static RaftConfig Resume(GroupLog group, RaftConfig config)
    {
        if (config.Applied == LogIndex.Zero && group is { LatestSnapshot: not null, LacksSnapshot: true })
        {
            throw new InconsistentStorageException(
                $"the snapshot of the entries up to {group.FirstIndex.Previous} is missing or damaged; the latest one ends at {SnapshotIndex(group)}"
            );
        }

        // A state that is older than the snapshot needs the entries that the snapshot covers.
        if (config.Applied == LogIndex.Zero || config.Applied >= SnapshotIndex(group))
        {
            Mend(group);
        }

        if (config.LostUpTo == LogIndex.Zero && IsOnlyVoter(group, config.Id) && Loss(group) is { } loss)
        {
            if (group.Owner.AcceptsLoss)
            {
                return Complete(group, config) with { LostUpTo = LogIndex.Zero };
            }

            throw new InconsistentStorageException(
                $"the only voter cannot start, because {loss}; try GroupLog.CorrectBits and open the log again, or restore a copy of the folder"
            );
        }

        return Complete(group, config);
    }

    private static LogIndex SnapshotIndex(GroupLog group) => group.LatestSnapshot?.Metadata.Index ?? LogIndex.Zero;

    public static bool IsOnlyVoter(GroupLog group, NodeId id) =>
        group.ConfState is { IsJoint: false, Voters: [var only] } && only == id && !group.ReadConfChanges().Any();

    private static string? Loss(GroupLog group) => group.HasUnknown ? $"its entry {group.LastIndex.Next} is damaged" : LostPromise(group);

    /// <summary>Removes the entries that the snapshot contains, if one of them is damaged.</summary>
    /// <remarks>
    /// The log has entries 1 to 30, entry 12 is damaged, and the snapshot is at 20. The readable log ends at 11, before the state from
    /// which the node starts. Once entries 1 to 20 are removed, the log continues from the snapshot with 21 to 30, and the node needs
    /// nothing from its peers.
    /// </remarks>
    private static void DropDamageUnderSnapshot(GroupLog group)
    {
        if (group.HasUnknown && group.LatestSnapshot is { } snapshot && snapshot.Metadata.Index > group.LastIndex)
        {
            group.CompactUnder(snapshot);
        }
    }

    /// <summary>Raises the stored commit index to the snapshot, which contains only committed entries, and the term to the log's.</summary>
    /// <remarks>
    /// A new commit index alone is not worth a sync. So a node can sync commit index 15, apply entries up to 20, store a snapshot at 20,
    /// and crash. Its core would start with entry 20 applied, but only 15 committed.
    /// <para>
    /// A host that stores the hard state after the entries can crash between the two. It has then not voted in the term of those entries,
    /// because a vote leaves only after its sync.
    /// </para>
    /// </remarks>
    private static void RaiseHardState(GroupLog group)
    {
        var state = group.HardState;
        if (group.LatestSnapshot is { Metadata: var latest } && latest.Index > state.Commit && latest.Index <= group.LastIndex)
        {
            state = state with { Commit = latest.Index };
        }

        if (group.Term(group.LastIndex, out var last) == LogRead.Ok && last > state.Term)
        {
            state = state with { Term = last, Vote = NodeId.None };
        }

        if (state != group.HardState)
        {
            var isUnknown = group.IsHardStateUnknown;
            group.SetHardState(state);
            group.IsHardStateUnknown = isUnknown;
        }
    }
}
