using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>
/// The queues that the current command has changed. Only those are hashed and measured at its end, so the sums over all queues cost nothing
/// for idle ones. Invariant: each sum is that of the values that the queues had at the last <see cref="Seal"/>, which runs at the end of
/// each command.
/// </summary>
internal sealed class DirtyQueues
{
    private readonly List<LiveQueue> _queues = [];

    public bool IsEmpty => _queues.Count == 0;

    /// <summary>The queues that the last completed command changed.</summary>
    public List<QueueId> Sealed { get; } = [];

    /// <summary>The sum of the hashes of all queues.</summary>
    public ulong HashSum { get; private set; }

    /// <summary>The number of dedupe keys of all queues.</summary>
    public long DedupeKeys { get; private set; }

    /// <summary>The sum of <see cref="LiveQueue.PackedBytes"/>.</summary>
    public long PackedBytes { get; private set; }

    public void Add(LiveQueue queue)
    {
        if (!queue.Dirty)
        {
            queue.Dirty = true;
            _queues.Add(queue);
        }
    }

    /// <summary>Updates the sums, and moves the queues to <see cref="Sealed"/>.</summary>
    public void Seal()
    {
        Sealed.Clear();
        foreach (var queue in _queues)
        {
            var keys = queue.IsRemoved ? 0 : queue.Keys?.Count ?? 0;
            (DedupeKeys, queue.KeysSealed) = (DedupeKeys + keys - queue.KeysSealed, keys);
            (PackedBytes, queue.PackedBytesSealed) = (PackedBytes + queue.PackedBytes - queue.PackedBytesSealed, queue.PackedBytes);
            HashSum += queue.Seal();
            Sealed.Add(new QueueId((uint)queue.Number));
        }

        _queues.Clear();
    }
}
