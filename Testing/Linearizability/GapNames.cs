namespace Wetware.Linearizability;

/// <summary>Names single gaps for the option <c>Accepts</c>.</summary>
public static class GapNames
{
    /// <summary>Accepts only those gaps of a kind that have this name.</summary>
    /// <param name="kind">One kind.</param>
    /// <param name="name">A field, a type or an operation as the failure prints it, or a place such as <c>Cache.cs:12</c>.</param>
    public static AcceptedGaps For(this GapKinds kind, string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return kind != GapKinds.None && Enum.IsDefined(kind)
            ? new(GapKinds.None, new([new(kind, name)]))
            : throw new ArgumentException($"a name belongs to one kind of gap, not to {kind}", nameof(kind));
    }
}
