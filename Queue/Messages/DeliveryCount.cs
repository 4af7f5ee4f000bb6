namespace Wetware.Queue.Messages;

/// <summary>How often a message was leased.</summary>
/// <param name="Lease">The number of its last lease; 0 if it was never leased.</param>
/// <param name="Attempts">The number of leases that count towards the queue's limit on attempts.</param>
/// <param name="Mark">Decides whether an expiry of the lease counts as an attempt.</param>
/// <param name="HasExpired">Whether one lease has expired, so that the next expiry makes the message a suspect. From cluster level 9 on.</param>
internal readonly record struct DeliveryCount(uint Lease, uint Attempts, LeaseMark Mark = LeaseMark.None, bool HasExpired = false)
{
    /// <summary>The bits of <see cref="Packed"/> that the mark takes.</summary>
    public const int MarkBits = 2;

    /// <summary>The maximum count of attempts. Further attempts leave the count unchanged.</summary>
    public const uint AttemptsMax = uint.MaxValue >> MarkBits;

    /// <summary>
    /// The highest bit of the attempts, which stores <see cref="HasExpired"/>. A message has no more attempts than leases. So with lease 3,
    /// the value 2^29 + 1 can only mean one attempt and the flag. From lease 2^29 on, the bit is a part of the count.
    /// </summary>
    private const uint ExpiredBit = (AttemptsMax >> 1) + 1;

    /// <summary>
    /// The value that marks a new message as delayed until a date, so that a change of the date moves its deadline. It is unambiguous,
    /// because the only other mark without a lease is that of <see cref="Unseen"/>.
    /// </summary>
    public static DeliveryCount Dated => new(Lease: 0, Attempts: 0, LeaseMark.Only);

    /// <summary>The value of a message whose only lease was undone, and that has kept its place. From cluster level 10 on.</summary>
    public static DeliveryCount Unseen => new(Lease: 0, Attempts: 0, LeaseMark.Returned);

    /// <summary>The attempts, with the mark in the highest bits, in the form that snapshots and the state hash use.</summary>
    public uint Packed => Attempts | (HasExpired && CanRecordExpiry ? ExpiredBit : 0) | ((uint)Mark << (32 - MarkBits));

    public bool CanRecordExpiry => Lease < ExpiredBit;

    public static DeliveryCount Unpack(uint lease, uint packed)
    {
        var flag = lease < ExpiredBit ? packed & ExpiredBit : 0;
        return new(lease, (packed & AttemptsMax) - flag, (LeaseMark)(packed >> (32 - MarkBits)), flag != 0);
    }
}
