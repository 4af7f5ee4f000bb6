using Wetware.Core;

namespace Wetware.Queue;

/// <summary>
/// Saves a state with damaged files of payloads, of which no other copy exists. Lost messages stay until the rest of the log is applied,
/// because later commands would have other effects without them. The result differs from that of other replicas.
/// </summary>
internal static class Salvage
{
    /// <summary>Moves the sound payloads out of damaged chunks.</summary>
    public static void Begin(QueueState state)
    {
        state.Payloads.BeginSalvage();
        foreach (
            var slot in state.Queues.All.SelectMany(queue =>
                Unreadable(state, queue.Index).Concat(Unreadable(state, queue.Backlog?.Blocks.Index))
            )
        )
        {
            try
            {
                state.MovePayload(
                    slot,
                    state.Payloads.ReadRecord(state.Messages.Read(slot), state.Messages.QueueOf(slot), state.Messages.OffsetOf(slot))
                );
            }
            catch (IOException)
            {
                // It is lost.
            }
        }

        foreach (var key in UnreadableKeys(state))
        {
            var entry = state.Keys.Find(key);
            try
            {
                state.Keys.Move(entry, state.Payloads.ReadRecord(entry.Record.AsMessage, LargeValues.Queue, entry.Revision));
            }
            catch (IOException)
            {
                // It is lost, unless the rest of the log has a newer value.
            }
        }
    }

    /// <summary>Deletes the keys whose values are lost. Must be followed by <see cref="End"/>.</summary>
    public static void DropKeys(QueueState state, ICollection<string> lost)
    {
        foreach (var key in UnreadableKeys(state))
        {
            Invariant.Check(state.Keys.Delete(key));
            lost.Add(System.Text.Encoding.UTF8.GetString(key));
        }
    }

    /// <summary>Removes the lost messages. Returns their number for each queue that had some.</summary>
    public static Dictionary<string, ulong> End(QueueState state, SessionTable sessions)
    {
        var lost = state.Payloads.Lost;
        Invariant.Check(lost is not null);
        var counts = new Dictionary<string, ulong>(StringComparer.Ordinal);
        foreach (var queue in state.Queues.All)
        {
            var before = queue.Dropped;
            var copies = lost.Copies.Where(copy => copy.Queue == queue.Number).Select(copy => queue.Index.Find(copy.Offset));
            foreach (var slot in Unreadable(state, queue.Index).Union(copies).Where(static slot => slot != 0).ToArray())
            {
                state.Discard(queue, slot);
            }

            // Blocks refer to each other, so a packed queue cannot do without one.
            var isBroken = Unreadable(state, queue.Backlog?.Blocks.Index).Count > 0;
            if (isBroken)
            {
                state.Purge(queue, ulong.MaxValue, int.MaxValue);
            }

            if (isBroken || queue.Dropped > before)
            {
                counts.Add(System.Text.Encoding.UTF8.GetString(queue.Name), queue.Dropped - before);
            }
        }

        // The stored reply to a lease would deliver the zeros.
        while (lost.WasRead && sessions.Oldest is { } session)
        {
            sessions.Close(session.Id);
        }

        state.Seal();
        return counts;
    }

    private static List<byte[]> UnreadableKeys(QueueState state)
    {
        var keys = new List<byte[]>();
        for (var entry = state.Keys.From([]); entry.Exists; entry = state.Keys.Next())
        {
            if (entry.Record.Large is { Length: > 0 } place && state.Payloads.Chunks[place.Chunk].IsUnreadable)
            {
                keys.Add(entry.Key.ToArray());
            }
        }

        return keys;
    }

    private static List<int> Unreadable(QueueState state, OffsetIndex? index)
    {
        var slots = new List<int>();
        for (var slot = index?.FindFrom(0) ?? 0; slot != 0; slot = index!.FindFrom(state.Messages.OffsetOf(slot) + 1))
        {
            if (state.Messages.Read(slot).Payload is { Length: > 0 } place && state.Payloads.Chunks[place.Chunk].IsUnreadable)
            {
                slots.Add(slot);
            }
        }

        return slots;
    }
}
