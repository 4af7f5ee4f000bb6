namespace Wetware.Raft.Log;

/// <summary>The state of an entry in the log.</summary>
internal enum EntryState : byte
{
    /// <summary>The entry can be read. It is on disk or being written.</summary>
    Known = 0,

    /// <summary>This node has acknowledged the entry as stored. Its term and size are known, but its payload is damaged.</summary>
    Damaged = 1,

    /// <summary>This node has or may have acknowledged an entry at this index. Neither its term nor its payload is known.</summary>
    Lost = 2,
}
