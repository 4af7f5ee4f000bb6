using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Frontier;

/// <summary>
/// The blocks of a packed queue, which stores many small messages together. A block never changes. Each is stored like a message, under the
/// negated number of the queue. So files, compaction, digests, snapshots and repair treat it like any payload. Invariant: all replicas have
/// the same blocks with the same numbers.
/// </summary>
internal sealed class ReplicatedBlockStore(int queue, MessageStore messages, PayloadStore payloads, BlockCodec? codec) : IBlockStore
{
    public OffsetIndex Index { get; } = new(messages, -queue);

    public int Count { get; private set; }

    /// <summary>The number of the next block.</summary>
    public uint Next { get; set; }

    public uint Add(ReadOnlySpan<byte> bytes)
    {
        Invariant.Check(Next < uint.MaxValue && bytes.Length is > 0 and <= QueueLimits.PayloadBytesMax);
        Place(Next, payloads.Add(-queue, Next, bytes, hasHeaders: false), (uint)StateHash.Of(bytes));
        return Next++;
    }

    /// <summary>Adds a block with messages, for <see cref="ReadMessages"/>.</summary>
    public uint AddMessages(ReadOnlySpan<byte> bytes) => Add(codec is null ? bytes : codec.Compress(bytes));

    /// <inheritdoc cref="Read"/>
    public ReadOnlySpan<byte> ReadMessages(uint number) => codec is null ? Read(number) : codec.Expand(Read(number));

    /// <summary>Adds a block whose bytes are stored already. Numbers must be ascending.</summary>
    public void Place(uint number, PayloadLocation place, uint hash)
    {
        var slot = Index.Add(number);
        ref var message = ref messages[slot];
        (message.Payload, message.PayloadHash, message.State, message.SortKey) = (place, hash, MessageState.Ready, number);
        messages.Seal(slot);
        payloads.BlockBytes += place.Length;
        Count++;
    }

    /// <summary>The stored length of a block in bytes; 0 if there is none with this number.</summary>
    public int LengthOf(uint number) => Index.Find(number) is not 0 and var slot ? messages.Read(slot).Payload.Length : 0;

    public ReadOnlySpan<byte> Read(uint number) => payloads.ReadAlone(messages.Read(SlotOf(number)), -queue, number);

    public bool Prefetch(uint number) => payloads.PrefetchAlone(messages.Read(SlotOf(number)).Payload);

    public void Free(uint number) => Remove(SlotOf(number));

    /// <summary>Frees at most <c>most</c> of the oldest blocks, and returns how many it freed.</summary>
    public int Purge(int most)
    {
        var count = Math.Min(most, Count);
        for (var i = 0; i < count; i++)
        {
            Remove(Index.FindFrom(0));
        }

        return count;
    }

    private int SlotOf(uint number)
    {
        var slot = Index.Find(number);
        Invariant.Check(slot != 0);
        return slot;
    }

    private void Remove(int slot)
    {
        var place = messages.Read(slot).Payload;
        payloads.BlockBytes -= place.Length;
        payloads.Free(place);
        Index.Remove(slot);
        Count--;
        Invariant.Check(Count >= 0 && payloads.BlockBytes >= 0);
    }
}
