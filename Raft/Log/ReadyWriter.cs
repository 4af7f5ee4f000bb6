using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>
/// Adds the hard state, snapshot and entries of a <see cref="Ready"/> to the open batch. Invariant: a crash after any record leaves a hard
/// state that fits the entries before it.
/// </summary>
internal static class ReadyWriter
{
    public static void Write(GroupLog group, Ready ready)
    {
        var state = ready.HardState;
        if (!state.IsEmpty)
        {
            Invariant.Check(ready.Entries.IsEmpty || ready.Entries.Span[^1].Term <= state.Term);
            group.SetHardState(StateBeforeEntries(group, ready));
        }

        if (ready.Snapshot is { } snapshot)
        {
            group.Install(snapshot);
        }

        group.Append(ready.Entries.Span);
        if (!state.IsEmpty && group.HardState != state)
        {
            Invariant.Check(state.Commit <= group.StoredLast);
            group.SetHardState(state);
        }
    }

    /// <summary>The part of a Ready's hard state that is safe to store before its snapshot and entries. The rest follows them.</summary>
    /// <remarks>
    /// The records of one Ready can fall into two segments, and then a crash can keep the first and lose the second. Suppose node 2 has
    /// entries 1 to 5 of term 1, and 3 is committed. The leader of term 2 replaces 4 and 5 by its own entries, and commits 5.
    /// - The new term goes first. Otherwise node 2 could restart in term 1 with entries of term 2, a state that Raft's rules exclude. It
    ///   would obey the deposed leader of term 1 again.
    /// - The commit index goes last. Otherwise node 2 could restart with commit index 5 and the old entries 4 and 5, and apply them.
    /// - The record that this node has lost acknowledged entries (<c>LostUpTo</c>) is cleared last. Otherwise a node that is getting them
    ///   back could restart with neither the entries nor the record, and vote for a candidate that lacks them.
    /// </remarks>
    private static HardState StateBeforeEntries(GroupLog group, Ready ready)
    {
        var state = ready.HardState;
        var before = group.HardState;
        var isReplacing = ready.Snapshot is not null || (ready.Entries.Span is [var first, ..] && first.Index <= state.Commit);
        return state with
        {
            Commit = isReplacing || state.Commit > group.StoredLast ? before.Commit : state.Commit,
            LostUpTo = state.LostUpTo == LogIndex.Zero ? before.LostUpTo : state.LostUpTo,
            LostIn = state.LostUpTo == LogIndex.Zero ? before.LostIn : state.LostIn,
        };
    }
}
