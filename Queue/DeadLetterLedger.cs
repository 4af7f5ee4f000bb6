using Wetware.Queue.Messages;

namespace Wetware.Queue;

/// <summary>
/// Adds and removes the dead-letter records of all queues, and keeps their totals. A dead letter is a message that has used up its
/// attempts, and its record says where and why. Invariant: the totals are those of all records, and each record belongs to a live message.
/// </summary>
internal sealed class DeadLetterLedger
{
    private readonly Dictionary<(string Source, LiveQueue Holder), long> _moved = [];

    /// <summary>
    /// The bytes of the dead letters that were moved to another queue, with their records, by source queue and current queue.
    /// </summary>
    public IReadOnlyDictionary<(string Source, LiveQueue Holder), long> Moved => _moved;

    /// <summary>
    /// About how many bytes of memory the records take. Replicated, because it decides whether another record may be added.
    /// </summary>
    public long Bytes { get; private set; }

    /// <summary>The records' contribution to the digest (the hash of the replicated state); 0 without records.</summary>
    public ulong HashSum { get; private set; }

    public bool IsFull => Bytes >= Limits.DeadLetterBytesMax;

    public static DeadLetterRecord? Find(LiveQueue queue, ulong offset) =>
        !queue.Letters.IsEmpty && queue.Letters.TryGetValue(offset, out var record) ? record : null;

    public void Set(LiveQueue queue, ulong offset, DeadLetterRecord record)
    {
        Remove(queue, offset);
        queue.Letters = queue.Letters.Add(offset, record);
        Count(queue, record, 1);
        (Bytes, HashSum) = (Bytes + record.Bytes, HashSum + HashOf(queue, offset, record));
    }

    /// <summary>Removes the record of a message, if it has one.</summary>
    public void Remove(LiveQueue queue, ulong offset)
    {
        if (Find(queue, offset) is { } record)
        {
            queue.Letters = queue.Letters.Remove(offset);
            Count(queue, record, -1);
            (Bytes, HashSum) = (Bytes - record.Bytes, HashSum - HashOf(queue, offset, record));
        }
    }

    private static ulong HashOf(LiveQueue queue, ulong offset, DeadLetterRecord record) =>
        StateHash.Mix(StateHash.Mix((ulong)queue.Number, offset), record.Hash);

    private void Count(LiveQueue holder, DeadLetterRecord record, int sign)
    {
        if (record.IsFrom(holder))
        {
            return;
        }

        var key = (System.Text.Encoding.UTF8.GetString(record.Source), holder);
        _moved.Remove(key, out var bytes);
        bytes += sign * (record.PayloadBytes + record.Bytes);
        if (bytes > 0)
        {
            _moved.Add(key, bytes);
        }
    }
}
