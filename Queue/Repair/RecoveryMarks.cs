using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Repair;

/// <summary>
/// Lets clients notice that a state may lack acknowledged commands. Use it only on the replica from which a Raft group starts again after a
/// restore or a recovery.
/// </summary>
internal static class RecoveryMarks
{
    /// <summary>
    /// Increments each queue's count of recoveries, and records from which offset on messages may reuse the offsets of lost ones.
    /// </summary>
    public static void MarkQueues(QueueState state)
    {
        foreach (var queue in state.Queues.All)
        {
            // Skip queues that a split is still copying from another Raft group, because no client has used them yet.
            if (state.Level >= Protocol.FeatureLevel.GroupRecovery && queue.Phase != QueuePhase.Arriving)
            {
                queue.Recovery = new(queue.Recovery.Count + 1, queue.Accepted);
                if (state.Level >= Protocol.FeatureLevel.QueueUses && queue.IsOfClients)
                {
                    queue.Uses = queue.Uses.AfterRecovery();
                }

                state.Dirty.Add(queue);
            }
        }

        state.Seal();
    }

    /// <summary>
    /// Gives the stored positions of all readers a new revision. A reader from before the recovery then fails to commit, instead of
    /// skipping new messages that reuse the offsets of lost ones.
    /// </summary>
    public static void FenceReaders(QueueState state)
    {
        var positions = new List<(byte[] Key, byte[] Value)>();
        foreach (var queue in state.Queues.All)
        {
            var prefix = Encoding.UTF8.GetBytes(ReaderKeys.Prefix(Encoding.UTF8.GetString(queue.Name)));
            for (var entry = state.Keys.From(prefix); entry.Exists && entry.Key.StartsWith(prefix); entry = state.Keys.Next())
            {
                if (ReaderKeys.Decode(new((uint)queue.Number), entry.Small) is not null)
                {
                    positions.Add((entry.Key.ToArray(), entry.Small.ToArray()));
                }
            }
        }

        positions.ForEach(position => state.Keys.Put(position.Key, position.Value, expires: 0, account: 0));
        state.Keys.EndChange();
    }
}
