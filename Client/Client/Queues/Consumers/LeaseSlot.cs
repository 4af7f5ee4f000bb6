using Wetware.Client.Scheduling;

namespace Wetware.Client;

/// <summary>A message that a <see cref="Client.Consumer"/> holds, with its lease.</summary>
internal class LeaseSlot(Consumer consumer) : HeldMessage
{
    public Consumer Consumer => consumer;

    /// <summary>Null while the slot is free, and once a loop has taken the lease.</summary>
    public Lease? Lease { get; set; }

    /// <summary>The line whose next batch waits for the start of its handler; null for none.</summary>
    public TransactionBatcher? Line { get; set; }

    public override bool IsLost => Lease?.IsLost == true;
}
