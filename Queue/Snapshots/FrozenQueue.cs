using Wetware.Queue.Frontier;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Snapshots;

/// <summary>A copy of a queue that any thread can read until the queue is released.</summary>
internal sealed class FrozenQueue(LiveQueue queue)
{
    public readonly int Number = queue.Number;
    public readonly QueueHeader Head = new(queue);

    /// <summary>The queue's lanes; null if it has none.</summary>
    public readonly LaneRecord[]? Lanes = queue.Lanes?.All.Select(static lane => lane.Record).ToArray();

    public readonly FrozenBacklog? Backlog = queue.Backlog is { } backlog ? new(backlog) : null;

    public readonly IReadOnlyCollection<KeyValuePair<ulong, DeadLetterRecord>> Letters = queue.Letters;

    public readonly ulong NextOffset = queue.NextOffset;

    public readonly uint Live = (uint)queue.Live;
    public readonly LaneProgress LaneProgress = queue.Lanes?.Progress ?? default;

    /// <summary>See <see cref="QueueIndexBuilder.Done"/>.</summary>
    public readonly ulong Opened = queue.Opening?.Done ?? 0;

    /// <summary>The newer and the older set of dedupe keys; empty if the queue does not detect duplicates.</summary>
    public readonly FrozenKeys[] Keys = queue.Keys is { } keys ? [new(keys.New), new(keys.Old)] : [];

    /// <summary>Ends the use of this copy.</summary>
    public void Release()
    {
        Backlog?.Release();
        foreach (var keys in Keys)
        {
            keys.Release();
        }
    }
}
