namespace Wetware.Queue.Messages;

/// <summary>The fields of a message that most messages lack. Times are in milliseconds on the replicated clock.</summary>
/// <param name="At">When its lease or delay ends, or when it expires if it is ready or waiting; 0 for none of these.</param>
/// <param name="Expires">When it is removed, unless it is leased or dead then; 0 for never.</param>
/// <param name="Group">The number of its message group; 0 for none.</param>
/// <param name="Tries">How often it was leased.</param>
internal readonly record struct Delivery(ulong At, ulong Expires, ulong Group, DeliveryCount Tries);
