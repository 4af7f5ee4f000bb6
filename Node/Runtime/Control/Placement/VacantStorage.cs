using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Control.Placement;

/// <summary>
/// The log of a replica that was deleted, which is marked by a snapshot without members. Until a leader sends a real snapshot, Raft sees an
/// empty log, but keeps its old term and vote.
/// </summary>
internal sealed class VacantStorage(GroupLog stored) : IRaftStorage
{
    private readonly MemoryStorage _empty = new();

    public HardState HardState => IsVacant(stored) ? stored.HardState with { Commit = LogIndex.Zero } : stored.HardState;

    public ConfState ConfState => Current.ConfState;

    public LogIndex FirstIndex => Current.FirstIndex;

    public LogIndex LastIndex => Current.LastIndex;

    private IRaftStorage Current => IsVacant(stored) ? _empty : stored;

    /// <summary>Whether the node has no state of a group: the replica was deleted, or its first snapshot has not arrived.</summary>
    public static bool IsVacant(GroupLog stored) => stored.ConfState.Voters.IsEmpty;

    public LogRead Term(LogIndex index, out Term term) => Current.Term(index, out term);

    public LogRead Entries(LogIndex from, LogIndex until, ulong bytesMax, EntryBuffer destination) =>
        Current.Entries(from, until, bytesMax, destination);

    public LogIndex FindConfChange(LogIndex from, LogIndex until) => Current.FindConfChange(from, until);

    public LogRead Snapshot(out Snapshot? snapshot) => Current.Snapshot(out snapshot);
}
