using Wetware.Core;

namespace Wetware.Client;

/// <summary>The placement group (shard) for a new queue. The default is group 1. An existing queue stays where it is.</summary>
public readonly record struct QueuePlacement
{
    /// <summary>The cluster chooses the group: that of the new queue's dead-letter queue, or else a group with few queues.</summary>
    public static QueuePlacement Spread => new() { IsSpread = true };

    internal GroupId Group { get; private init; }

    internal bool IsSpread { get; private init; }

    /// <summary>
    /// A specific group, so that transactions with that group's other queues are atomic. Opening fails as a conflict if the queue exists in
    /// another group, unless a split has moved it there from this group.
    /// </summary>
    public static QueuePlacement In(GroupId group) => new() { Group = group };
}
