namespace Wetware.Queue.Storage;

/// <summary>The condition of this replica's copy of a payload. It is not replicated state.</summary>
internal enum PayloadHealth
{
    /// <summary>The bytes match their hash.</summary>
    Sound,

    /// <summary>The bytes do not match their hash, and their file fails its checksum too.</summary>
    Damaged,

    /// <summary>The payload's file is missing, truncated or unreadable. It may come back.</summary>
    Missing,

    /// <summary>
    /// The bytes are known to be wrong, and their record is marked so. Its file is intact, so snapshots and backups can contain it.
    /// </summary>
    Lost,
}
