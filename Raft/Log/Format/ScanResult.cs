namespace Wetware.Raft.Log.Format;

/// <summary>The result of scanning a log segment. A batch is the records of one write and sync.</summary>
/// <param name="Batches">The number of batches whose records the scan has reported.</param>
/// <param name="NextSequence">The expected number of the batch after the last one; zero if it is unknown.</param>
/// <param name="End">Where the last batch ends.</param>
/// <param name="LastStart">The offset of the last batch; zero if there is none.</param>
/// <param name="LastRecordBytes">
/// The size of the last batch's records in bytes, with the end record; zero if the batch is damaged or must not be copied. Opening the log
/// otherwise copies these records to a new segment.
/// </param>
/// <param name="TornBytes">Bytes after <paramref name="End"/> from a batch that was never acknowledged.</param>
/// <param name="DamagedRecords">Records of acknowledged batches that are damaged.</param>
/// <param name="LostBatches">Acknowledged batches that are lost completely.</param>
internal readonly record struct ScanResult(
    long Batches,
    ulong NextSequence,
    int End,
    int LastStart,
    int LastRecordBytes,
    int TornBytes,
    long DamagedRecords,
    ulong LostBatches
);
