namespace Wetware.Raft.Log.Files;

/// <summary>How a read from the files of a part has ended. It says nothing about the checksum of the part.</summary>
internal enum PartRead
{
    /// <summary>The destination is filled.</summary>
    Complete,

    /// <summary>The destination is filled, but one half of the part's map is damaged.</summary>
    Salvaged,

    /// <summary>A file is truncated, or both halves of the map are damaged.</summary>
    Missing,
}
