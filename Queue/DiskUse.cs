namespace Wetware.Queue;

/// <summary>How the files of a replica differ from its live data.</summary>
/// <param name="UnwrittenBytes">The chunks of payloads that have no file of their own yet.</param>
/// <param name="GarbageBytes">The removed payloads in chunks that a snapshot would still refer to.</param>
/// <param name="IndexGarbageBytes">The removed blocks in the files of the indexes, to which no snapshot refers.</param>
/// <param name="CopiedBytes">A running total of the payloads that compaction has copied.</param>
internal readonly record struct DiskUse(long UnwrittenBytes, long GarbageBytes, long IndexGarbageBytes, long CopiedBytes);
