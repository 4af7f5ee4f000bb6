namespace Wetware.Testing.Deterministic.Os;

/// <summary>Something that a process holds until it has been silent for a time.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Length">The silence after which it expires.</param>
/// <param name="Holder">The process that has taken it.</param>
internal sealed record TakenLease(LeaseKind Kind, TimeSpan Length, OsProcess Holder)
{
    public (LeaseKind Kind, int Magnitude) Sort => (Kind, (int)long.Log2(Length.Ticks));
}

internal enum LeaseKind
{
    Lock,
    Message,

    /// <summary>A key with a time to live.</summary>
    Key,
}
