namespace Wetware.Protocol.Queues;

/// <summary>
/// Identifies a lease: the message's offset in its queue, and the number of the lease. Each lease of a message has a new number, so the
/// token of an expired lease cannot ack the message for the next consumer.
/// </summary>
/// <param name="Offset">The offset of the message in its queue. The first is 0.</param>
/// <param name="Lease">The number of the lease. The first is 1.</param>
internal readonly record struct LeaseToken(ulong Offset, uint Lease);
