using Wetware.Queue.Frontier;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Snapshots;

/// <summary>A copy of a queue that any thread can read until the copy is released.</summary>
internal sealed class FrozenQueue(LiveQueue queue)
{
    public readonly int Number = queue.Number;
    public readonly QueueHeader Head = new(queue);

    /// <summary>The queue's lanes (rate-limited sub-queues); null if it has none.</summary>
    public readonly LaneRecord[]? Lanes = queue.Lanes?.All.Select(static lane => lane.Record).ToArray();

    public readonly FrozenBacklog? Backlog = queue.Backlog is { } backlog ? new(backlog) : null;

    public readonly RecordSet.Frozen Letters = queue.Letters.Freeze();
    public readonly RecordSet.Frozen Retries = queue.Retries.Freeze();

    public readonly ulong NextOffset = queue.NextOffset;

    public readonly uint Live = (uint)queue.Live;
    public readonly LaneProgress LaneProgress = queue.Lanes?.Progress ?? default;

    /// <summary>
    /// The work done so far (<see cref="QueueIndexBuilder.Done"/>) to put a queue into service that has moved here from another Raft group;
    /// 0 if no such work is in progress.
    /// </summary>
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
