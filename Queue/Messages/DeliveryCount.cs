namespace Wetware.Queue.Messages;

/// <summary>How often a message was leased.</summary>
/// <param name="Lease">The number of its last lease; 0 if it was never leased.</param>
/// <param name="Attempts">The number of leases that count.</param>
internal readonly record struct DeliveryCount(uint Lease, uint Attempts);
