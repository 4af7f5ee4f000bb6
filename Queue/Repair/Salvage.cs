using System.Text;
using Wetware.Core;
using Wetware.Queue.Keys;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Repair;

/// <summary>Removes the damaged messages and keys of a state that has no other copy. The result differs from other replicas.</summary>
internal static class Salvage
{
    /// <summary>Removes all damaged messages and keys. Returns the number of removed messages for each queue that had damage.</summary>
    public static Dictionary<string, ulong> Run(QueueState state, PayloadRepair repair, ICollection<string> lostKeys)
    {
        var before = state.Queues.All.ToDictionary(static queue => queue, static queue => queue.Dropped);
        var broken = new HashSet<LiveQueue>();
        for (repair.SearchAll(); repair.Count > 0; repair.SearchAll())
        {
            foreach (var damaged in repair.List(0, repair.Count))
            {
                if (damaged.Queue == LargeValues.Queue)
                {
                    Invariant.Check(state.Keys.Delete(damaged.Key.Span));
                    lostKeys.Add(Encoding.UTF8.GetString(damaged.Key.Span));
                }
                else
                {
                    broken.Add(Drop(state, damaged));
                }
            }
        }

        state.Seal();
        return state
            .Queues.All.Where(broken.Contains)
            .ToDictionary(
                static queue => Encoding.UTF8.GetString(queue.Name),
                queue => queue.Dropped - before[queue],
                StringComparer.Ordinal
            );
    }

    /// <summary>
    /// Empties only the packed queues (which store many small messages together in blocks) with a damaged block that a command could read.
    /// </summary>
    public static Dictionary<string, ulong> DropBlocks(QueueState state, PayloadRepair repair, bool keepsMissing)
    {
        repair.SearchAll();
        var broken =
            from record in state.Payloads.Damaged
            where record.IsBlock && !(keepsMissing && record.Health == PayloadHealth.Missing)
            let queue = PayloadOwner.QueueOf(state, record.Queue)!
            where queue.Lanes is not null || queue.Backlog!.Keys.Count > 0
            select queue;
        var lost = new Dictionary<string, ulong>(StringComparer.Ordinal);
        foreach (var queue in broken.ToHashSet())
        {
            var before = queue.Dropped;
            state.Lifecycle.Purge(queue, ulong.MaxValue, int.MaxValue);
            lost[Encoding.UTF8.GetString(queue.Name)] = queue.Dropped - before;
        }

        state.Seal();
        return lost;
    }

    private static LiveQueue Drop(QueueState state, DamagedPayload damaged)
    {
        var queue = PayloadOwner.QueueOf(state, damaged.Queue)!;
        if (damaged.IsNeededByCommands)
        {
            // A packed queue's lists and keys span its blocks, so losing one block empties the whole queue.
            state.Lifecycle.Purge(queue, ulong.MaxValue, int.MaxValue);
        }
        else if (queue.Index.Find(damaged.Offset) is not 0 and var slot)
        {
            state.Lifecycle.Discard(queue, slot);
        }

        return queue;
    }
}
