using System.Globalization;
using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>A queue's number, which the cluster assigns when the queue is created. Zero means no queue.</summary>
/// <param name="Value">The bare number.</param>
public readonly record struct QueueId(uint Value)
{
    // The group's number minus one, so that an id without a group equals the same id in group 1.
    private readonly uint _group;

    /// <summary>The placement group (shard) of the queue. Each group numbers its queues separately.</summary>
    public GroupId Group
    {
        get => new(_group + 1UL);
        init => _group = (uint)(Math.Clamp(value.Value, 1, uint.MaxValue) - 1);
    }

    /// <summary>The id that stands for no queue.</summary>
    public static QueueId None => default;

    /// <summary>The number in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
