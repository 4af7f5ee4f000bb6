using Wetware.Core;

namespace Wetware.Queue;

/// <summary>A command as a replica applies it. Only the index, the time and the bytes affect the replicated state.</summary>
/// <param name="Index">The index of its log entry.</param>
/// <param name="Time">When the leader received it, in Unix milliseconds.</param>
/// <param name="Bytes">The encoded command. <c>QueueMachine</c> reads it in place, and does not keep it.</param>
internal readonly record struct CommittedCommand(LogIndex Index, ulong Time, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Whether anyone on this node reads the reply. If nobody does, the reply to a lease command may omit the payloads.</summary>
    public bool IsAwaited { get; init; } = true;

    /// <summary>
    /// Where the write-ahead log has a durable copy of the bytes. Set if payload files can refer to that copy instead of storing their own.
    /// </summary>
    public LogPosition Position { get; init; }
}
