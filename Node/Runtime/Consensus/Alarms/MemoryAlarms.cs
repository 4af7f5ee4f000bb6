namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// The kinds of data for which a node has run out of memory. Members send these flags in one byte, together with a <see cref="DiskFault"/>.
/// </summary>
[Flags]
internal enum MemoryAlarms : byte
{
    None = 0,

    /// <summary>The node has no memory for more keys and messages of clients.</summary>
    Data = 0x40,

    /// <summary>The node has no memory for more replies to leases, which command sessions keep for retries.</summary>
    Replies = 0x80,
}
