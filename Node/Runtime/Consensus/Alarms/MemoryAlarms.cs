namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// The kinds of data for which a node has run out of memory. Members send these flags in one byte, together with a <see cref="DiskFault"/>.
/// </summary>
[Flags]
internal enum MemoryAlarms : byte
{
    None = 0,

    /// <summary>The node has no memory left for clients to add keys or messages.</summary>
    Data = 0x40,

    /// <summary>The node has no memory left for leases: for their messages, or for the replies that it keeps in order to answer retries.</summary>
    Replies = 0x80,
}
