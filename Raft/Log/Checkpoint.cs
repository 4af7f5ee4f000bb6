using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Saves each group's hard state and first index in the state file, before the segments that recorded them are deleted. The thread that
/// owns the log prepares a checkpoint. Any thread can write it, but only one at a time.
/// </summary>
/// <remarks>
/// Each group has two slots in the file, and each slot also names the oldest segment that must exist. Recovery ignores the segments below
/// the highest such number. To free segments 3 and 4, a checkpoint takes three rounds, with a sync after each:
/// 1. The first slots get the new state, and still name segment 3. If the slot of group 1 named segment 5 now, a crash before the slot of
///    group 2 would make recovery skip segment 3, which may have the only record of that group's vote.
/// 2. The second slots get the new state, and name segment 5.
/// 3. The first slots name segment 5 too. Otherwise, after damage to the second slots, recovery would demand the deleted segment 3.
/// </remarks>
internal sealed class Checkpoint(StateFile state)
{
    private readonly List<(int Pair, int Twin, StateSlot Slot)>[] _rounds =
    [
        [],
        [],
        [],
    ];

    /// <summary>Collects the state of all groups that have changed.</summary>
    /// <param name="groups">All groups.</param>
    /// <param name="batch">The number of the last batch (one write to the log) that is on disk.</param>
    /// <param name="oldest">The number of the oldest segment that exists now.</param>
    /// <param name="kept">The number of the oldest segment that will remain after the deletion.</param>
    public void Prepare(IReadOnlyCollection<GroupLog> groups, ulong batch, ulong oldest, ulong kept)
    {
        Prepare(round: 0, groups, batch, twin: 0, oldest);
        Prepare(round: 1, groups, batch, twin: 1, kept);
        Prepare(round: 2, groups, batch, twin: 0, kept);
    }

    /// <summary>Writes and syncs the state.</summary>
    public void Write()
    {
        foreach (var round in _rounds)
        {
            foreach (var (pair, twin, slot) in round)
            {
                state.Write(pair, twin, slot);
            }

            state.Sync();
        }
    }

    private void Prepare(int round, IReadOnlyCollection<GroupLog> groups, ulong batch, int twin, ulong oldest)
    {
        var slots = _rounds[round];
        slots.Clear();
        foreach (var group in groups)
        {
            if (group.IsChangedSinceSlot || slots.Count == 0)
            {
                if (!group.HasSlots)
                {
                    group.SlotPair = state.NewPair();
                }

                group.SlotSequence++;
                group.SlotBatch = batch;
                slots.Add(
                    (group.SlotPair, twin, group.Settled with { Sequence = group.SlotSequence, Batch = batch, OldestSegment = oldest })
                );
            }
        }
    }
}
