namespace Wetware.Queue.Messages;

/// <summary>How often a message was leased.</summary>
/// <param name="Lease">The number of its last lease; 0 if it was never leased.</param>
/// <param name="Attempts">The number of leases that count towards the queue's limit on attempts.</param>
/// <param name="Mark">Decides whether an expiry of the lease counts as an attempt.</param>
/// <param name="HasExpired">
/// Whether one lease has expired, so that the next expiry makes the message a suspect. False for a suspect. From cluster level 9 on.
/// </param>
/// <param name="Halvings">
/// For a <see cref="LeaseMark.Suspect"/>: its cohort has at most 2 to the power of this many messages. Otherwise 0. From cluster level 10 on.
/// </param>
internal readonly record struct DeliveryCount(
    uint Lease,
    uint Attempts,
    LeaseMark Mark = LeaseMark.None,
    bool HasExpired = false,
    byte Halvings = 0
)
{
    /// <summary>The bits of <see cref="Packed"/> that the mark takes.</summary>
    public const int MarkBits = 2;

    /// <summary>The maximum count of attempts. Further attempts leave the count unchanged.</summary>
    public const uint AttemptsMax = uint.MaxValue >> MarkBits;

    /// <summary>The <see cref="Halvings"/> of a suspect that has been in no cohort yet. No lease is large enough to need that many.</summary>
    public const byte Unhalved = (1 << HalvingsBits) - 1;

    private const int HalvingsBits = 4;

    /// <summary>
    /// The highest bit of the attempts, which stores <see cref="HasExpired"/>. A message has no more attempts than leases. So with lease 3,
    /// the value 2^29 + 1 can only mean one attempt and the flag. From lease 2^29 on, the bit is a part of the count.
    /// </summary>
    private const uint ExpiredBit = (AttemptsMax >> 1) + 1;

    /// <summary>
    /// For a suspect, <see cref="ExpiredBit"/> says that the bits from this one up to it store <see cref="Halvings"/>. A suspect whose
    /// attempts need those bits is stored without halvings, and so is leased alone.
    /// </summary>
    private const uint HalvingBit = ExpiredBit >> HalvingsBits;

    /// <summary>
    /// The value that marks a new message as delayed until a date, so that a change of the date moves its deadline. It is unambiguous,
    /// because the only other mark without a lease is that of <see cref="Unseen"/>.
    /// </summary>
    public static DeliveryCount Dated => new(Lease: 0, Attempts: 0, LeaseMark.Only);

    /// <summary>The value of a message whose only lease was undone, and that has kept its place. From cluster level 10 on.</summary>
    public static DeliveryCount Unseen => new(Lease: 0, Attempts: 0, LeaseMark.Returned);

    /// <summary>The attempts, with the mark in the highest bits, in the form that snapshots and the state hash use.</summary>
    public uint Packed => Attempts | (CanRecordExpiry ? ExpiryBits : 0) | ((uint)Mark << (32 - MarkBits));

    public bool CanRecordExpiry => Lease < ExpiredBit;

    /// <summary>For a leased message: whether its consumer may hold others, so that an expiry counts as no attempt.</summary>
    public bool IsShared => Mark == LeaseMark.Shared || Halvings > 0;

    /// <summary>For a ready message: whether it goes to the front of its list.</summary>
    public bool GoesFirst => Mark == LeaseMark.Returned || Halvings > 0;

    private uint ExpiryBits
    {
        get
        {
            if (Halvings > 0 && Attempts < HalvingBit)
            {
                return ExpiredBit | (Halvings * HalvingBit);
            }

            return HasExpired ? ExpiredBit : 0;
        }
    }

    public static DeliveryCount Unpack(uint lease, uint packed)
    {
        var (attempts, mark) = (packed & AttemptsMax, (LeaseMark)(packed >> (32 - MarkBits)));
        if (attempts < ExpiredBit || lease >= ExpiredBit)
        {
            return new(lease, attempts, mark);
        }

        attempts -= ExpiredBit;
        return mark == LeaseMark.Suspect
            ? new(lease, attempts % HalvingBit, mark, Halvings: (byte)(attempts / HalvingBit))
            : new(lease, attempts, mark, HasExpired: true);
    }
}
