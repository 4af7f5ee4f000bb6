namespace Wetware.Queue.Messages;

/// <summary>How often a message was leased.</summary>
/// <param name="Lease">The number of its last lease; 0 if it was never leased.</param>
/// <param name="Attempts">The number of leases that count towards the queue's limit on attempts.</param>
/// <param name="Mark">Decides whether an expiry of the lease counts as an attempt.</param>
internal readonly record struct DeliveryCount(uint Lease, uint Attempts, LeaseMark Mark = LeaseMark.None)
{
    /// <summary>The bits of <see cref="Packed"/> that the mark takes.</summary>
    public const int MarkBits = 2;

    /// <summary>The maximum count of attempts. Further attempts leave the count unchanged.</summary>
    public const uint AttemptsMax = uint.MaxValue >> MarkBits;

    /// <summary>
    /// The value that marks a new message as delayed until a date, so that a change of the date moves its deadline. It is unambiguous,
    /// because no other message has a mark without a lease.
    /// </summary>
    public static DeliveryCount Dated => new(Lease: 0, Attempts: 0, LeaseMark.Only);

    /// <summary>The attempts, with the mark in the highest bits, in the form that snapshots and the state hash use.</summary>
    public uint Packed => Attempts | ((uint)Mark << (32 - MarkBits));

    public static DeliveryCount Unpack(uint lease, uint packed) => new(lease, packed & AttemptsMax, (LeaseMark)(packed >> (32 - MarkBits)));
}
