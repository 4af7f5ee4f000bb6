namespace Wetware.Membership.Gossip;

/// <summary>Signs the records in which this node describes itself to the other members.</summary>
internal interface ISelf
{
    /// <summary>Signs this node's record with a sequence number.</summary>
    /// <param name="seq">The sequence number, which must be higher than that of any earlier record.</param>
    /// <param name="leave">Whether the record announces that the node leaves.</param>
    SignedRecord Seal(ulong seq, bool leave);
}
