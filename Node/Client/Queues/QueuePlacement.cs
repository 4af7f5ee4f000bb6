using Wetware.Core;

namespace Wetware.Client;

/// <summary>The placement group for a new queue. The default is the first group. An existing queue stays where it is.</summary>
public readonly record struct QueuePlacement
{
    /// <summary>The cluster chooses: the group of the queue for its dead letters, or else one with few queues.</summary>
    public static QueuePlacement Spread => new() { IsSpread = true };

    internal GroupId Group { get; private init; }

    internal bool IsSpread { get; private init; }

    /// <summary>
    /// A certain group, so that transactions with its other queues are atomic. A queue in another one is a conflict, unless a split has
    /// taken it from this one.
    /// </summary>
    public static QueuePlacement In(GroupId group) => new() { Group = group };
}
