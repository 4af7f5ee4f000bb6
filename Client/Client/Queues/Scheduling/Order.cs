namespace Wetware.Client.Scheduling;

/// <summary>One output of a <see cref="ConsumerCore"/>. Its kind tells which members are set.</summary>
internal readonly record struct Order(OrderKind Kind, HeldMessage? Message = null)
{
    public int Partition { get; init; }

    public LeaseRequest Lease { get; init; }

    public HeldMessage[]? Returned { get; init; }

    /// <summary>Whether a lease or an ack shares the log entry of a publish that this process is about to send.</summary>
    public bool Rides { get; init; }
}
