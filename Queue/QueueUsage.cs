using System.Text;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Snapshots;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>What a queue costs one replica, and how far its readers are behind.</summary>
/// <param name="MemoryBytes">
/// The memory for the queue's index, its dedupe keys, and its payloads in the cache. It is estimated from a sample.
/// </param>
/// <param name="DiskBytes">The queue's part of the stored state, without the Raft log.</param>
/// <param name="ReaderLag">
/// How many offsets the committed position of the queue's slowest reader group is behind the end of the queue; 0 without readers.
/// </param>
internal readonly record struct QueueUsage(long MemoryBytes, long DiskBytes, long ReaderLag)
{
    /// <summary>The maximum number of sampled messages, so that a queue of any size takes microseconds.</summary>
    private const ulong SamplesMax = 128;

    /// <summary>The maximum number of reader groups whose lag is computed. Groups whose names sort later are left out.</summary>
    private const int ReadersMax = 256;

    /// <summary>
    /// Whether the queue looks like a stream, whose messages stay after they are read: it has a reader group, or a retention by age or
    /// size.
    /// </summary>
    internal bool IsStream { get; init; }

    internal static QueueUsage Of(QueueState state, LiveQueue queue)
    {
        var (bytes, live, keys) = ((long)queue.Stats.Bytes, (long)queue.Live, (long)(queue.Keys?.Count ?? 0));
        var cached = queue.Backlog?.Blocks is { } blocks
            ? CachedShare(state, blocks.Index, blocks.Next)
            : CachedShare(state, queue.Index, queue.NextOffset);
        var lag = LagOf(state, queue);
        return new(
            queue.Index.Measure(SamplesMax) + (keys * Limits.DedupeKeyBytes) + queue.PackedBytes + (long)(bytes * cached),
            bytes + (live * (PayloadRecord.HeaderBytes + SavedMessageFormat.BytesMin)) + (keys * QueueLimits.DedupeKeyBytes),
            lag ?? 0
        )
        {
            IsStream = lag is not null || queue.Options is { DropsOldest: true } or { RetentionMilliseconds: > 0 },
        };
    }

    private static double CachedShare(QueueState state, OffsetIndex index, ulong next)
    {
        var (step, cached, all) = (1 + ((next - index.Oldest(next)) / SamplesMax), 0.0, 0.0);
        for (var slot = index.FindFrom(0); slot != 0; slot = index.FindFrom(state.Messages.OffsetOf(slot) + step))
        {
            var place = state.Messages.Read(slot).Payload;
            all += place.Length;
            cached += place.Length > 0 && state.Payloads.Chunks[place.Chunk].Bytes is not null ? place.Length : 0;
        }

        return all == 0 ? 1 : cached / all;
    }

    /// <summary>How many offsets the slowest reader group is behind; null without readers.</summary>
    private static long? LagOf(QueueState state, LiveQueue queue)
    {
        var prefix = Encoding.UTF8.GetBytes(ReaderKeys.Prefix(Encoding.UTF8.GetString(queue.Name)));
        ulong? least = null;
        var entry = state.Keys.From(prefix);
        for (var i = 0; i < ReadersMax && entry.Exists && entry.Key.StartsWith(prefix); i++, entry = state.Keys.Next())
        {
            if (ReaderKeys.Decode(new((uint)queue.Number), entry.Small) is { } next)
            {
                least = Math.Min(least ?? queue.Accepted, next);
            }
        }

        return (long?)(queue.Accepted - least);
    }
}
