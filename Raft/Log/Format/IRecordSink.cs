namespace Wetware.Raft.Log.Format;

/// <summary>Receives the content of a segment during a scan, in the order of the log.</summary>
internal interface IRecordSink
{
    /// <summary>Called for each record of batch <paramref name="sequence"/>.</summary>
    /// <param name="sequence">The number of the batch (one write to the log) that contains the record.</param>
    /// <param name="header">The record's header. If the record is damaged, it is the intact copy from the end of the batch.</param>
    /// <param name="offset">The offset of the record in the segment.</param>
    /// <param name="payload">The payload; empty if it is damaged.</param>
    /// <param name="isIntact">Whether the record is undamaged on disk.</param>
    void OnRecord(ulong sequence, in RecordHeader header, int offset, ReadOnlySpan<byte> payload, bool isIntact);

    /// <summary>Called for batches (writes to the log) that were once synced and acknowledged, and of which no record is left.</summary>
    void OnHole(ulong firstSequence, ulong lastSequence);
}
