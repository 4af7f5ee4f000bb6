namespace Wetware.Queue.Storage;

/// <summary>The record of a payload that this replica cannot read.</summary>
/// <param name="Queue">The queue number that belongs in the record's header.</param>
/// <param name="Offset">The offset that belongs in the record's header.</param>
/// <param name="Place">Where it is.</param>
/// <param name="Health">Whether its bytes are damaged, missing, or marked as lost.</param>
internal readonly record struct DamagedRecord(int Queue, ulong Offset, PayloadLocation Place, PayloadHealth Health)
{
    /// <summary>Whether the record is a block of a packed queue. Blocks are stored under the negated number of their queue.</summary>
    public bool IsBlock => Queue < 0;
}
