namespace Wetware.Queue.Storage;

/// <summary>What this replica has of a payload. It is not replicated state.</summary>
internal enum PayloadHealth
{
    /// <summary>The bytes match their hash.</summary>
    Sound,

    /// <summary>They do not, and their file fails its checksum too.</summary>
    Damaged,

    /// <summary>Their file is missing, truncated or unreadable. It may come back.</summary>
    Missing,

    /// <summary>They do not match, and their record says so. Its file is sound, so snapshots and backups can contain it.</summary>
    Lost,
}
