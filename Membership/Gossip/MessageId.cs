namespace Wetware.Membership.Gossip;

/// <summary>Identifies a pub/sub message.</summary>
/// <param name="Origin">The last 64 bits of the publisher's peer id.</param>
/// <param name="Number">
/// The number of the message among all that this run of the publisher has published. Starts from the current time.
/// </param>
public readonly record struct MessageId(ulong Origin, ulong Number);
