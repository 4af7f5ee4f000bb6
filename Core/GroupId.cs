using System.Globalization;

namespace Wetware.Core;

/// <summary>Identifies one of a cluster's Raft groups. The groups on a node share its write-ahead log and its connections.</summary>
/// <param name="Value">The numeric id.</param>
public readonly record struct GroupId(ulong Value) : IComparable<GroupId>
{
    /// <inheritdoc/>
    public int CompareTo(GroupId other) => Value.CompareTo(other.Value);

    /// <summary>The number in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Orders by number.</summary>
    public static bool operator <(GroupId left, GroupId right) => left.Value < right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator >(GroupId left, GroupId right) => left.Value > right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator <=(GroupId left, GroupId right) => left.Value <= right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator >=(GroupId left, GroupId right) => left.Value >= right.Value;
}
