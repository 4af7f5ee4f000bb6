namespace Wetware.Host.Consensus.Alarms;

/// <summary>What a node has no more memory for. Members send it in one byte with a <see cref="DiskFault"/>.</summary>
[Flags]
internal enum MemoryAlarms : byte
{
    None = 0,

    /// <summary>The node has no memory for more keys and messages of clients.</summary>
    Data = 0x40,

    /// <summary>The node has no memory for more replies to leases, which command sessions keep for retries.</summary>
    Replies = 0x80,
}
