using System.Buffers;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Keys;
using Wetware.Queue.Sessions;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Writes the replicated state of a <c>QueueMachine</c> as a snapshot. The payloads come first, in sections of their own, so that the state
/// can be loaded without reading them.
/// </summary>
/// <remarks>
/// The sections, in order:
/// 1. For a large state: the full payload chunks, the ranges of the message index, and then the unchanged keys, as separate files (parts).
/// 2. All other payloads as records, queue by queue in the order of their offsets, and then the other large values.
/// 3. The fields: the lengths of the chunks, the clock, the queues with their dedupe keys and messages, the keys with their values, and the
///    sessions with their replies.
/// 4. The position at which the fields start, and their checksum.
/// </remarks>
internal static class QueueSnapshot
{
    /// <summary>
    /// The format of cluster level 1, and of the steps that move a queue to another Raft group. A snapshot starts with "WWQ" and the digit
    /// of its format.
    /// </summary>
    public const int Format = 7;

    /// <summary>
    /// The format from cluster level 2 on. It adds the level and, for each queue, the records of its dead letters and the progress of work
    /// that spans several commands.
    /// </summary>
    public const int FormatWithLevel = 8;

    public const int QueueBytesMin = 80;
    public const int SpanBytes = 24;

    /// <summary>The number of dedupe key sets per queue: a newer and an older one.</summary>
    public const int KeySets = 2;

    public const int KeyBytesMin = 25;

    /// <summary>Bytes that say where a large value is: its chunk, start and hash.</summary>
    private const int LargeValueBytes = 16;

    public const int SessionBytesMin = 16 + (12 * QueueLimits.SessionWindow);

    public static void Save(LogIndex applied, FrozenState state, FrozenSessions sessions, ulong digest, IBufferWriter<byte> output)
    {
        var writer = new SnapshotWriter(output);
        var hasLevel = state.Level >= FeatureLevel.StoredLevel;
        ReadOnlySpan<byte> magic = [.. "WWQ"u8, (byte)('0' + (hasLevel ? FormatWithLevel : Format))];
        writer.Unchecked(magic);
        var hasLabels = state.Level >= FeatureLevel.SharedSnapshotParts;
        var appended = new List<(uint Name, int Bytes)>();
        var chunks = state.Payloads.WriteChunks(output as IPartWriter, appended, hasLabels);
        var index = new IndexWriter(state, chunks);
        index.WriteParts(output as IPartWriter);
        var keys = new KeyWriter(state, chunks, output as IPartWriter);
        keys.WriteParts();
        var partBytes = index.PartBytes + keys.PartBytes;
        var start = magic.Length + appended.Sum(static chunk => (long)chunk.Bytes) + partBytes;
        start += SaveRecords(writer, state, index, keys, chunks);
        writer.UInt64(applied.Value);
        writer.UInt64(digest);
        if (hasLevel)
        {
            writer.UInt32((uint)state.Level);
        }

        writer.UInt32((uint)appended.Count);
        foreach (var (name, bytes) in appended)
        {
            writer.UInt32((uint)bytes);
            if (hasLabels)
            {
                writer.UInt32(name);
            }
        }

        if (hasLabels)
        {
            writer.UInt64((ulong)partBytes);
        }

        writer.UInt64(state.Clock);
        if (state.Level >= FeatureLevel.Dates)
        {
            writer.UInt64(state.Dates.Offset);
            writer.UInt64(state.Dates.Gap);
            writer.UInt64(state.Dates.GapEnd);
            writer.UInt64(state.Dates.GapRevision);
            writer.UInt64(state.Dates.GraceEnd);
        }

        writer.UInt32((uint)state.LastNumber);
        writer.UInt32((uint)state.Queues.Length);
        foreach (var queue in state.Queues)
        {
            SaveQueue(ref writer, state, queue, index);
        }

        keys.Write(ref writer);
        SaveSessions(ref writer, sessions);
        writer.UInt64((ulong)start);
        writer.Seal();
        keys.End();
    }

    /// <summary>About how many bytes <see cref="Save"/> would write.</summary>
    public static long Measure(QueueState state, SessionTable sessions)
    {
        var bytes =
            state.Payloads.BytesStored
            + Measure(state.Keys)
            + state.Letters.Bytes
            + ((long)state.Messages.Count * SavedMessageFormat.BytesUsual);
        // An indexed loop, because this runs at each tick and foreach would allocate an enumerator.
        for (var i = 0; i < state.Queues.All.Count; i++)
        {
            var queue = state.Queues.All[i];
            bytes += QueueBytesMin + (16L * (queue.Keys?.Count ?? 0)) + (LaneSnapshot.LaneBytesMin * (queue.Lanes?.All.Count ?? 0));
            bytes += queue.Backlog is { } backlog ? FrozenBacklog.Measure(backlog) : 0;
        }

        return bytes + sessions.Bytes + ((long)sessions.Count * SessionBytesMin);
    }

    /// <summary>About how many bytes the keys take in a snapshot, without their large values.</summary>
    public static long Measure(KeyTable keys) =>
        keys.Bytes + ((long)keys.Count * (KeyBytesMin + sizeof(uint))) + ((long)keys.Large.Count * LargeValueBytes);

    /// <summary>Copies the payloads that are not in whole chunks. Returns the number of written bytes.</summary>
    private static long SaveRecords(SnapshotWriter writer, FrozenState state, IndexWriter index, KeyWriter keys, uint[] chunks)
    {
        var written = 0L;
        foreach (
            var page in state.Queues.SelectMany(queue => index.UnsharedPagesOf(queue.Number).Concat(index.UnsharedPagesOf(-queue.Number)))
        )
        {
            for (var i = page.FindFrom(0); i >= 0; i = page.FindFrom(i + 1))
            {
                if (RecordLocation.Of(page[i].Payload, chunks).Chunk == 0)
                {
                    var record = state.Payloads.Read(page[i], page.Queue, page.First + (uint)i);
                    writer.Unchecked(record);
                    written += record.Length;
                }
            }
        }

        foreach (var leaf in state.HasLargeValues ? keys.UnsharedLeaves : [])
        {
            foreach (var entry in state.Leaves.Read(leaf, state.Cold))
            {
                if (RecordLocation.Of(entry.Record.Large, chunks) is { Chunk: 0, Length: > 0 })
                {
                    var record = state.Payloads.Read(entry.Record.AsMessage, LargeValues.Queue, entry.Revision);
                    writer.Unchecked(record);
                    written += record.Length;
                }
            }
        }

        return written;
    }

    private static void SaveQueue(ref SnapshotWriter writer, FrozenState state, FrozenQueue queue, IndexWriter index)
    {
        queue.Head.SaveOptions(ref writer);
        queue.Head.SaveCounters(ref writer);
        for (var set = 0; set < KeySets; set++)
        {
            SaveKeys(ref writer, set < queue.Keys.Length ? queue.Keys[set] : null, state.Cold);
        }

        LaneSnapshot.Save(ref writer, queue.Lanes);
        if (state.Level >= FeatureLevel.LaneProgress)
        {
            LaneSnapshot.Save(ref writer, queue.LaneProgress);
            writer.UInt64(queue.Opened);
        }

        index.Write(ref writer, queue.Number, queue.Live);
        if (state.Level >= FeatureLevel.DeadLetterRecords)
        {
            DeadLetterSnapshot.Save(ref writer, state.Level, state.Read(queue.Letters), state.Read(queue.Retries));
        }

        if (queue.Backlog is { } backlog)
        {
            index.Write(ref writer, -queue.Number, backlog.BlockCount);
            backlog.Save(ref writer);
        }
    }

    private static void SaveKeys(ref SnapshotWriter writer, FrozenKeys? keys, ColdStore.Frozen cold)
    {
        writer.UInt32(keys?.Count ?? 0);
        foreach (var bucket in keys?.Buckets ?? [])
        {
            foreach (var block in bucket.Blocks.Items)
            {
                writer.Put(cold.Read(block));
            }

            writer.Put(bucket.Newest.Read(bucket.Newest.Count, keys!.Cells));
        }
    }

    private static void SaveSessions(ref SnapshotWriter writer, FrozenSessions sessions)
    {
        writer.UInt64(sessions.NextId);
        writer.UInt32((uint)sessions.All.Length);
        foreach (var session in sessions.All)
        {
            writer.UInt64(session.Id);
            writer.UInt64(session.LastUsed);
            writer.UInt32(session.Account);
            for (var place = 0; place < QueueLimits.SessionWindow; place++)
            {
                writer.UInt64(session.Sequences[place]);
                writer.Bytes(sessions.Reply(session, place));
            }
        }
    }
}
