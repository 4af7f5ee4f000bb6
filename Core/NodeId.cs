using System.Globalization;

namespace Wetware.Core;

/// <summary>A member of a Raft group. Zero means no member.</summary>
/// <param name="Value">The bare number.</param>
public readonly record struct NodeId(ulong Value) : IComparable<NodeId>
{
    /// <summary>No member.</summary>
    public static NodeId None => default;

    /// <inheritdoc/>
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    /// <summary>The <see cref="NodeName"/> of its node. A number of up to 32 bits is printed in hexadecimal, as etcd does.</summary>
    public override string ToString() =>
        Value > uint.MaxValue ? NodeName.Format(Value >> (64 - NodeName.Bits)) : Value.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>The whole number as sixteen hexadecimal digits. It tells two data folders of one node apart.</summary>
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
