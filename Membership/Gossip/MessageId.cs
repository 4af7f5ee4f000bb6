namespace Wetware.Membership.Gossip;

/// <summary>Identifies a pub/sub message.</summary>
/// <param name="Origin">The last 64 bits of the publisher's peer id.</param>
/// <param name="Number">
/// The publisher's sequence number for the message. It starts from the wall clock's time at the publisher's start, so that it keeps rising
/// across restarts.
/// </param>
public readonly record struct MessageId(ulong Origin, ulong Number);
