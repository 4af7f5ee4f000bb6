namespace Wetware.Raft.Log.Format;

/// <summary>Receives the content of a segment during a scan, in the order of the log.</summary>
internal interface IRecordSink
{
    /// <summary>Called for each record of batch <paramref name="sequence"/>.</summary>
    /// <param name="sequence">The batch.</param>
    /// <param name="header">Its header, from the record or from its copy. It is valid in both cases.</param>
    /// <param name="offset">The offset of the record in the segment.</param>
    /// <param name="payload">The payload; empty if it is damaged.</param>
    /// <param name="isIntact">Whether the record is undamaged on disk.</param>
    void OnRecord(ulong sequence, in RecordHeader header, int offset, ReadOnlySpan<byte> payload, bool isIntact);

    /// <summary>Called for batches (writes to the log) that were once synced and acknowledged, and of which no record is left.</summary>
    void OnHole(ulong firstSequence, ulong lastSequence);
}
