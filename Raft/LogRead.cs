namespace Wetware.Raft;

/// <summary>The result of a read from a log's storage.</summary>
public enum LogRead : byte
{
    /// <summary>The read succeeded.</summary>
    Ok = 0,

    /// <summary>The index is before the first stored entry. A snapshot replaces it.</summary>
    Compacted = 1,

    /// <summary>The index is after the last entry, or the entry cannot be read now.</summary>
    Unavailable = 2,
}
