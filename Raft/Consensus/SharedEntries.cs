using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>
/// Entries that were read from the log for one follower, and the state of the log at that time. Other followers reuse them while that state
/// is unchanged.
/// </summary>
/// <param name="First">The first index asked for.</param>
/// <param name="LogLast">The last index of the log at that time.</param>
/// <param name="Version">The log's truncation count at that time.</param>
/// <param name="BytesMax">The size limit of the read.</param>
/// <param name="Entries">The entries.</param>
/// <param name="PayloadBytes">The total size of their payloads in bytes.</param>
internal readonly record struct SharedEntries(
    LogIndex First,
    LogIndex LogLast,
    ulong Version,
    ulong BytesMax,
    ReadOnlyMemory<Entry> Entries,
    ulong PayloadBytes
);
