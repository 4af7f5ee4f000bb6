using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>
/// Tracks which committed entries are being applied and which have been applied, with a limit on the bytes in progress. The host is the
/// code that drives this Raft node and applies the entries.
/// </summary>
internal sealed class ApplyQueue(LogIndex applied, ulong bytesMax)
{
    private ulong _bytes;
    private bool _isPaused;

    // The maximum number of entries in the next batch. It is lowered when the host applies only a part of a batch, so that the unapplied
    // rest is not read from the log again and again. The maximum doubles with each batch.
    private ulong _countMax = int.MaxValue;

    /// <summary>
    /// The highest index that was handed out to be applied. Invariant: between <see cref="Applied"/> and the log's commit index.
    /// </summary>
    public LogIndex Applying { get; private set; } = applied;

    /// <summary>The highest applied index.</summary>
    public LogIndex Applied { get; private set; } = applied;

    /// <inheritdoc cref="RawNode.HoldsApply"/>
    public bool IsHeld { get; set; }

    /// <summary>
    /// Whether there are committed entries to hand out. <c>allowUnstable</c> also counts entries that are not durable yet.
    /// </summary>
    public bool HasNext(RaftLog log, bool allowUnstable) =>
        !_isPaused && !IsHeld && log.Unstable.Snapshot is null && Applying < Limit(log, allowUnstable);

    /// <summary>Appends the next committed entries to a buffer, marks them as being applied, and returns them.</summary>
    public ReadOnlyMemory<Entry> Take(RaftLog log, bool allowUnstable, EntryBuffer buffer)
    {
        if (!HasNext(log, allowUnstable))
        {
            return default;
        }

        Invariant.Check(_bytes < bytesMax);
        var start = buffer.Count;
        var last = Applying + Math.Min(_countMax, Limit(log, allowUnstable) - Applying);
        _countMax = Math.Min(2 * _countMax, int.MaxValue);
        if (!log.TryRead(Applying.Next, last.Next, bytesMax - _bytes, buffer))
        {
            return default;
        }

        var taken = buffer.Range(start, buffer.Count - start);
        Accept(taken.Span, Limit(log, allowUnstable));
        return taken;
    }

    /// <summary>
    /// Records that everything up to <paramref name="index"/> has been applied, and subtracts the size of the newly applied entries from
    /// the bytes in progress.
    /// </summary>
    public void AppliedTo(LogIndex index, ulong bytes)
    {
        Applied = index > Applied ? index : Applied;
        Applying = Applying > Applied ? Applying : Applied;
        _bytes -= Math.Min(_bytes, bytes);
        _isPaused = _bytes >= bytesMax;
    }

    /// <summary>Takes back the entries of the last batch from position <c>from</c> on, which the host has not applied.</summary>
    public void Return(ReadOnlySpan<Entry> batch, int from)
    {
        Invariant.Check(batch[^1].Index == Applying);
        Applying = batch[from].Index.Previous;
        _bytes -= BytesOf(batch[from..]);
        _isPaused = _bytes >= bytesMax;
        _countMax = Math.Max(1, 2 * (ulong)from);
    }

    /// <summary>The total encoded size of some entries, which counts against the limit on bytes being applied.</summary>
    public static ulong BytesOf(ReadOnlySpan<Entry> entries)
    {
        ulong bytes = 0;
        foreach (ref readonly var entry in entries)
        {
            bytes += entry.EncodedBytes;
        }

        return bytes;
    }

    private static LogIndex Limit(RaftLog log, bool allowUnstable)
    {
        // Only durable entries may be applied. The exception is allowUnstable: that host stores the entries before it applies them.
        var durable = log.Unstable.Offset.Previous;
        return allowUnstable || log.Committed < durable ? log.Committed : durable;
    }

    private void Accept(ReadOnlySpan<Entry> entries, LogIndex limit)
    {
        Invariant.Check(entries[0].Index == Applying.Next && entries[^1].Index <= limit);
        Applying = entries[^1].Index;
        _bytes += BytesOf(entries);
        // If committed entries remain, this batch was cut short. The next one waits until the host reports progress.
        _isPaused = _bytes >= bytesMax || Applying < limit;
    }
}
