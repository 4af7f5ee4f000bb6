namespace Wetware.Raft.Log.Files;

/// <summary>
/// The result of reading a part (an immutable piece of stored data that snapshots share). It says nothing about the checksum of the part.
/// </summary>
internal enum PartRead
{
    /// <summary>The destination is filled.</summary>
    Complete,

    /// <summary>The destination is filled, but one of the two copies in the part's map file is damaged.</summary>
    Salvaged,

    /// <summary>A file is truncated, or both copies in the map file are damaged.</summary>
    Missing,
}
