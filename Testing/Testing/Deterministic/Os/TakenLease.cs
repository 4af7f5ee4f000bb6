namespace Wetware.Testing.Deterministic.Os;

/// <summary>A lock, a leased message or an expiring key that a process holds, and loses if it does not renew it in time.</summary>
/// <param name="Kind">Whether it is a lock, a message or a key.</param>
/// <param name="Length">The time without a renewal after which it expires.</param>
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
