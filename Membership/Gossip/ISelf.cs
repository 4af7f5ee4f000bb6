namespace Wetware.Membership.Gossip;

/// <summary>Signs the records in which this node describes itself to the other members.</summary>
public interface ISelf
{
    /// <summary>Signs this node's record with a sequence number.</summary>
    /// <param name="seq">Higher than any before.</param>
    /// <param name="leave">Whether the record announces that the node leaves.</param>
    SignedRecord Seal(ulong seq, bool leave);
}
