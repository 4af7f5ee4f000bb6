using System.Globalization;

namespace Wetware.Core;

/// <summary>A member of a Raft group. Zero means no member.</summary>
/// <param name="Value">The numeric id.</param>
public readonly record struct NodeId(ulong Value) : IComparable<NodeId>
{
    /// <summary>No member.</summary>
    public static NodeId None => default;

    /// <inheritdoc/>
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    /// <summary>
    /// The id as text. An id of more than 32 bits prints as the name of its node. A smaller one prints in hexadecimal, as
    /// in etcd.
    /// </summary>
    public override string ToString() =>
        Value > uint.MaxValue ? NodeName.Format(Value >> (64 - NodeName.Bits)) : Value.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>
    /// The whole id as sixteen hexadecimal digits. Unlike the short name, it changes when a node keeps its key but starts with a new data
    /// folder.
    /// </summary>
    public string ToFullString() => Value.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>Orders by number.</summary>
    public static bool operator <(NodeId left, NodeId right) => left.Value < right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator >(NodeId left, NodeId right) => left.Value > right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator <=(NodeId left, NodeId right) => left.Value <= right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator >=(NodeId left, NodeId right) => left.Value >= right.Value;
}
