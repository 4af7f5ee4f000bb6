namespace Wetware.Raft.Log;

/// <summary>Whether the disk has room for the write-ahead log's next segment file.</summary>
internal enum LogSpace
{
    /// <summary>The next segment is ready, or not needed yet.</summary>
    Enough,

    /// <summary>
    /// There is no room for the next segment, or for the further one that a restart needs. Less than half of the current segment is used,
    /// and its rest should be kept for essential writes.
    /// </summary>
    Short,

    /// <summary>
    /// Room is lacking as for <c>Short</c>, and at least half of the current segment is used. Its rest should be kept for votes, terms and
    /// commands that free space.
    /// </summary>
    Full,
}
