using System.Buffers;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Writes the message index of a snapshot. From cluster level 8 on, a queue's messages are divided into ranges of offsets. Each range is
/// written as its number of messages and the length of its part (a separate file), in 4 bytes each. A length of 0 means that the range has
/// no part, and its messages follow directly. A part has a checksum, and then the messages.
/// </summary>
/// <param name="state">The state.</param>
/// <param name="chunks">
/// For each chunk of payloads, its id in the snapshot; 0 if the snapshot does not include the chunk as a whole.
/// </param>
internal sealed class IndexWriter(FrozenState state, uint[] chunks)
{
    /// <summary>A range gets no file of its own if fewer than 1/N of its offsets have a message, where N is this value.</summary>
    private const int SparsePart = 16;

    private readonly Dictionary<IndexRange, (int Count, int Bytes)> _shared = [];
    private readonly ArrayBufferWriter<byte> _encoded = new();

    /// <summary>Bytes of the parts.</summary>
    public long PartBytes { get; private set; }

    private bool HasRanges => state.Level >= FeatureLevel.SharedSnapshotParts;

    /// <summary>
    /// Appends the message index of a large state as separate files (parts). It reuses the parts of unchanged ranges, and writes new ones
    /// for completed ranges whose payloads are all in files too. The range that receives new messages gets no part, because the part would
    /// be outdated at once.
    /// </summary>
    public void WriteParts(IPartWriter? output)
    {
        if (output is null || !HasRanges || !state.Payloads.IsLarge)
        {
            return;
        }

        foreach (var queue in state.Queues)
        {
            foreach (var pages in RangesOf(queue.Number))
            {
                var range = pages.Key;
                if (state.IndexParts.Stored.TryGetValue(range, out var part) && !part.File.IsDamaged && output.TryRefer(part.File))
                {
                    Share(range, part);
                }
                else if (range.Number < queue.NextOffset >> state.IndexParts.OffsetsLog && TryWrite(pages, output) is { } written)
                {
                    state.IndexParts.Written.Add((range, written));
                    Share(range, written);
                }
            }
        }
    }

    /// <summary>The pages of a queue that no index part covers. Only their payloads may need to be copied into the snapshot.</summary>
    public IEnumerable<MessagePage> UnsharedPagesOf(int queue) =>
        state.Read(RangesOf(queue).Where(pages => !_shared.ContainsKey(pages.Key)).SelectMany(static pages => pages));

    /// <summary>
    /// Writes the messages of a queue, or the blocks of a packed queue if the queue number is negated. Blocks have no ranges.
    /// </summary>
    public void Write(ref SnapshotWriter writer, int queue, uint count)
    {
        writer.UInt32(count);
        if (!HasRanges || queue < 0)
        {
            var format = default(SavedMessageFormat);
            foreach (var page in state.Read(state.NumbersOf(queue)))
            {
                _encoded.ResetWrittenCount();
                _ = Encode(page, ref format);
                writer.Put(_encoded.WrittenSpan);
            }

            return;
        }

        foreach (var pages in RangesOf(queue))
        {
            _encoded.ResetWrittenCount();
            var range = _shared.TryGetValue(pages.Key, out var shared) ? shared : (Encode(pages).Count, Bytes: 0);
            writer.UInt32((uint)range.Count);
            writer.UInt32((uint)range.Bytes);
            writer.Put(_encoded.WrittenSpan);
        }
    }

    private IEnumerable<IGrouping<IndexRange, int>> RangesOf(int queue) =>
        state.NumbersOf(queue).GroupBy(page => new IndexRange(queue, state.FirstOf(page) >> state.IndexParts.OffsetsLog));

    private void Share(IndexRange range, IndexPart part)
    {
        _shared.Add(range, (part.Count, (int)part.File.Length));
        PartBytes += part.File.Length;
    }

    private IndexPart? TryWrite(IEnumerable<int> pages, IPartWriter output)
    {
        _encoded.ResetWrittenCount();
        _encoded.Write(stackalloc byte[sizeof(uint)]);
        var (count, isInChunks) = Encode(pages);
        if (!isInChunks || count < (1 << state.IndexParts.OffsetsLog) / SparsePart)
        {
            return null;
        }

        return new IndexPart(output.WritePart(SnapshotParts.Seal(_encoded)), count);
    }

    /// <returns>The number of messages, and whether all their payloads are in chunks that the snapshot includes as files.</returns>
    private (int Count, bool IsInChunks) Encode(IEnumerable<int> pages)
    {
        var format = default(SavedMessageFormat);
        var count = 0;
        var isInChunks = true;
        foreach (var page in state.Read(pages))
        {
            count += page.Count;
            isInChunks &= Encode(page, ref format);
        }

        return (count, isInChunks);
    }

    /// <returns>Whether all payloads of the page are in chunks that the snapshot includes as files.</returns>
    private bool Encode(MessagePage page, ref SavedMessageFormat format)
    {
        var room = _encoded.GetSpan(page.Count * SavedMessageFormat.BytesMax);
        var length = 0;
        var isInChunks = true;
        for (var i = page.FindFrom(0); i >= 0; i = page.FindFrom(i + 1))
        {
            ref readonly var message = ref page[i];
            var place = RecordLocation.Of(message.Payload, chunks);
            isInChunks &= place.Chunk > 0 || place.Length == 0;
            length += format.Write(room[length..], SavedMessage.Of(page.First + (uint)i, message, page.DeliveryOf(i)), place);
        }

        _encoded.Advance(length);
        return isInChunks;
    }
}
