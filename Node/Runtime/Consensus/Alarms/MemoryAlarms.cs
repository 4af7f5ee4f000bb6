namespace Wetware.Host.Consensus.Alarms;

/// <summary>What a node has no more memory for. Members send it in one byte with a <see cref="DiskFault"/>.</summary>
[Flags]
internal enum MemoryAlarms : byte
{
    None = 0,

    /// <summary>Keys and messages of clients.</summary>
    Data = 0x40,

    /// <summary>Replies to leases.</summary>
    Replies = 0x80,
}
