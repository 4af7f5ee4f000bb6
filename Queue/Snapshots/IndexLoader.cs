using System.Runtime.CompilerServices;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Reads the messages of each queue from a snapshot, as <see cref="IndexWriter"/> or an earlier release has written them.
/// </summary>
/// <param name="fields">Reads the snapshot's main section of fields.</param>
/// <param name="stored">Reads the snapshot's parts: separate files, each with the messages of a range of offsets.</param>
/// <param name="version">The number of the snapshot's format.</param>
/// <param name="state">Receives the messages.</param>
/// <param name="payloads">Finds their payloads.</param>
internal sealed class IndexLoader(SnapshotReader fields, SnapshotParts stored, int version, QueueState state, PayloadLoader payloads)
    : IDisposable
{
    private const int OldMessageBytesMin = 41;
    private const string Disorder = "the snapshot's messages are out of order";

    private readonly StateBuilder _builder = new(state);
    private readonly List<(IndexRange Range, IndexPart Part)> _parts = [];
    private readonly (RecordLocation Record, bool HasHeaders)[] _places = new (RecordLocation, bool)[MessagePage.Length];

    /// <summary>The offset of the first message of the queue being read; <c>ulong.MaxValue</c> until a message is read.</summary>
    private ulong _first;

    /// <summary>The offset after the last message read so far, and so the lowest valid offset for the next message.</summary>
    private ulong _least;

    private bool HasPayloadsFirst => version >= 4;

    /// <summary>Releases the parts that the state has not taken.</summary>
    public void Dispose() => _parts.ForEach(static loaded => loaded.Part.File.Dispose());

    /// <summary>Reads the messages of a queue. If the queue is in service, also builds its ready lists, groups and timers.</summary>
    public void Load(LiveQueue queue)
    {
        _first = ulong.MaxValue;
        _least = 0;
        var room = Limits.SlotsMax - state.Messages.Count;
        if (state.Level < FeatureLevel.SharedSnapshotParts)
        {
            Load(queue, fields, fields.Count(room, HasPayloadsFirst ? SavedMessageFormat.BytesMin : OldMessageBytesMin));
        }
        else
        {
            var left = fields.UInt32();
            SnapshotReader.Require(left <= room, "the snapshot exceeds a limit");
            while (left > 0)
            {
                left -= LoadRange(queue, left);
            }
        }

        if (queue.IsServing)
        {
            _builder.Serve(queue);
        }
    }

    /// <summary>Called after the last queue. The state takes the parts, so that its next snapshot can refer to them.</summary>
    public void End()
    {
        state.Messages.Adopt(_parts);
        _parts.Clear();
    }

    /// <returns>The number of messages in the range.</returns>
    private uint LoadRange(LiveQueue queue, uint most)
    {
        var count = fields.UInt32();
        var length = fields.UInt32();
        SnapshotReader.Require(count > 0 && count <= most, "the snapshot is shorter than its counts say");
        if (length == 0)
        {
            Load(queue, fields, (int)count);
            return count;
        }

        var reader = stored.Next(length);
        var before = _least;
        Load(queue, reader, (int)count);
        SnapshotReader.Require(!reader.HasMore, "the snapshot contains extra bytes");

        // The snapshot may have been written with another range size. A part can be reused only if it holds exactly one of this state's
        // ranges.
        var parts = state.Messages.Parts;
        var range = parts.RangeOf(queue.Number, _least - 1);
        var isWhole =
            parts.RangeOf(queue.Number, state.Messages.OffsetOf(queue.Index.FindFrom(before))) == range
            && (before == 0 || parts.RangeOf(queue.Number, before - 1) != range);
        if (isWhole && stored.OpenFile() is { } file)
        {
            _parts.Add((range, new IndexPart(file, (int)count)));
        }

        return count;
    }

    private void Load(LiveQueue queue, SnapshotReader reader, int count)
    {
        var format = default(SavedMessageFormat);
        while (count > 0)
        {
            var place = default(RecordLocation);
            var saved = HasPayloadsFirst ? format.Read(reader, version, out place) : ReadOld(reader);
            Check(queue, saved);
            if (HasPayloadsFirst)
            {
                _builder.AddMessage(queue, saved, payloads.Add(place, saved.HasHeaders));
            }
            else
            {
                _builder.AddPayload(queue, _builder.AddMessage(queue, saved), reader.Bytes(QueueLimits.InlineBytesMax));
            }

            count--;
            if (version >= 6 && saved is { State: MessageState.Ready, IsDelivered: false })
            {
                count -= LoadFollowing(queue, reader, ref format, saved, count);
            }

            SnapshotReader.Require(state.Payloads.BytesUsed <= QueueLimits.PayloadBytesTotalMax, "the snapshot exceeds a limit");
            state.Messages.MakeRoom();
        }
    }

    /// <summary>
    /// Loads the following messages in bulk, a page at a time, as long as they are ready, never leased, and consecutive in offset, order
    /// and location. The loops over all messages use AggressiveOptimization, because tiered compilation does not recompile methods while a
    /// process starts.
    /// </summary>
    /// <returns>The number of loaded messages.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int LoadFollowing(LiveQueue queue, SnapshotReader reader, ref SavedMessageFormat format, in SavedMessage before, int most)
    {
        var count = SavedMessageFormat.CountFollowing(reader.Buffered, before.Priority, most);
        if (count == 0)
        {
            return 0;
        }

        // These messages differ only in offset and order, so checking the last one checks all.
        Check(queue, before with { Offset = before.Offset + (uint)count, Order = before.Order + (uint)count });
        var rest = reader.Take(count * SavedMessageFormat.BytesMin);
        var order = before.Order;
        for (var done = 0; done < count; )
        {
            var messages = queue.Index.Add(before.Offset + 1 + (uint)done, count - done, out var slot);
            var places = _places.AsSpan(0, messages.Length);
            for (var i = 0; i < messages.Length; i++)
            {
                ref var message = ref messages[i];
                (message.PayloadHash, places[i].Record, places[i].HasHeaders) = format.ReadFollowing(rest);
                message.Priority = before.Priority;
                message.State = MessageState.Ready;
                message.SortKey = ++order;
                rest = rest[SavedMessageFormat.BytesMin..];
            }

            queue.Bytes += payloads.AddConsecutive(places, messages);
            state.Messages.SealPlain(slot, messages);
            done += messages.Length;
            state.Messages.MakeRoom();
        }

        queue.Ready += (uint)count;
        return count;
    }

    private void Check(LiveQueue queue, in SavedMessage saved)
    {
        _first = Math.Min(_first, saved.Offset);
        SnapshotReader.Require(!queue.IsServing || queue.Timeline.Covers(_first), "the snapshot lacks the time of a message");
        SnapshotReader.Require(saved.Offset >= _least && saved.Offset < queue.NextOffset, Disorder);
        SnapshotReader.Require(saved.Offset - _first <= QueueLimits.OffsetSpanMax, "the snapshot's messages are too far apart");
        SnapshotReader.Require(
            queue.IsServing ? saved.IsConsistent(queue, state.Clock, state.IsBounded) : saved.HasState,
            "the snapshot contains a message in an impossible state"
        );
        if (_parts is [.., var (range, part)] && range == state.Messages.Parts.RangeOf(queue.Number, saved.Offset))
        {
            // This message belongs to the range of the previous part. So that part is incomplete, and cannot be reused.
            part.File.Dispose();
            _parts.RemoveAt(_parts.Count - 1);
        }

        _least = saved.Offset + 1;
    }

    private static SavedMessage ReadOld(SnapshotReader reader)
    {
        var offset = reader.UInt64();
        var messageState = (MessageState)reader.Byte();
        var order = reader.UInt64();
        var at = reader.UInt64();
        return new SavedMessage(offset, messageState, order, at, reader.UInt32(), reader.UInt32(), PayloadHash: 0);
    }
}
