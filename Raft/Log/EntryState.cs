namespace Wetware.Raft.Log;

/// <summary>The state of an entry in the log.</summary>
internal enum EntryState : byte
{
    /// <summary>The entry can be read. It is on disk or being written.</summary>
    Known = 0,

    /// <summary>The entry was acknowledged. Its term and size are known, but its payload is damaged.</summary>
    Damaged = 1,

    /// <summary>An entry was or may have been acknowledged here. Nothing else is known.</summary>
    Lost = 2,
}
