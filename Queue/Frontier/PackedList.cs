using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Frontier;

/// <summary>
/// A FIFO list of length-prefixed payloads. The newest are in memory (the tail), and the others in blocks. Copying this struct is enough to
/// capture the list for a snapshot. Invariant: no payload spans two blocks, and the first block has a payload that was not taken.
/// </summary>
internal struct PackedList
{
    /// <summary>Each block, with the number of payloads that were added up to its end.</summary>
    public AppendList<BlockEnd> Blocks;
    public CellList Tail;
    public uint Added;
    public uint Taken;

    /// <summary>The read position in the first block: the number of its bytes that were already taken.</summary>
    public int Position;

    private const int LengthBytes = sizeof(int);

    public readonly uint Count => Added - Taken;

    /// <summary>Returns the first payload in <c>rest</c>, and advances <c>rest</c> past it.</summary>
    /// <exception cref="IOException">The block is damaged.</exception>
    public static ReadOnlySpan<byte> Next(scoped ref ReadOnlySpan<byte> rest)
    {
        var payload = rest.Slice(LengthBytes, LengthOf(rest, rest.Length));
        rest = rest[(LengthBytes + payload.Length)..];
        return payload;
    }

    /// <summary>
    /// Appends a payload. The longer the list, the larger each new block, so that the tail and the index of the blocks take similar amounts
    /// of memory.
    /// </summary>
    /// <param name="payload">The payload.</param>
    /// <param name="cells">Stores the tail.</param>
    /// <param name="store">Stores the blocks.</param>
    /// <param name="blockBytesMax">The size at which blocks stop growing.</param>
    public void Add(ReadOnlySpan<byte> payload, SlabAllocator cells, ReplicatedBlockStore store, int blockBytesMax)
    {
        Invariant.Check(Added < uint.MaxValue);
        Span<byte> length = stackalloc byte[LengthBytes];
        BinaryPrimitives.WriteInt32LittleEndian(length, payload.Length);
        Tail.Add(length, cells);
        Added++;
        var bytes = Tail.Count + payload.Length;
        if (bytes < Math.Min(Limits.BlockBytesMin + ((long)Blocks.Count * Limits.BlockBytesStep), blockBytesMax))
        {
            Tail.Add(payload, cells);
            return;
        }

        // The payload that completes a block is copied straight into it, because it can be much larger than a tail.
        var block = ByteArrays.Rent(bytes);
        payload.CopyTo(block.AsSpan(Tail.Count));
        Tail.Take(block.AsSpan(0, Tail.Count), cells);
        Blocks.Add(new(store.AddMessages(block.AsSpan(0, bytes)), Added));
        ByteArrays.Return(block);
    }

    /// <summary>Removes the oldest payload, and returns a copy.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public byte[] Take(SlabAllocator cells, ReplicatedBlockStore store)
    {
        Invariant.Check(Count > 0);
        var payload = Blocks.Count == 0 ? TakeFromTail(cells) : TakeFromBlock(store);
        Taken++;
        return payload;
    }

    /// <summary>
    /// The payloads from an index to the end of its block, for <see cref="Next"/>. No payload may have been taken from the list.
    /// </summary>
    /// <exception cref="IOException">They cannot be read from the disk.</exception>
    public readonly ReadOnlySpan<byte> ReadFrom(uint index, SlabAllocator cells, ReplicatedBlockStore store)
    {
        Invariant.Check(Taken == 0 && index < Added);
        var (low, high) = (0, Blocks.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = Blocks.Items[middle].End <= index ? (middle + 1, high) : (low, middle);
        }

        var rest = low == Blocks.Count ? CopyTail(cells) : store.ReadMessages(Blocks.Items[low].Number);
        for (var at = low == 0 ? 0 : Blocks.Items[low - 1].End; at < index; at++)
        {
            Next(ref rest);
        }

        return rest;
    }

    private readonly byte[] CopyTail(SlabAllocator cells)
    {
        var copy = GC.AllocateUninitializedArray<byte>(Tail.Count);
        Tail.CopyTo(copy, cells);
        return copy;
    }

    private byte[] TakeFromTail(SlabAllocator cells)
    {
        Span<byte> field = stackalloc byte[LengthBytes];
        Tail.CopyTo(field[..Math.Min(Tail.Count, LengthBytes)], cells);
        var payload = new byte[LengthOf(field, Tail.Count)];
        Tail.Remove(LengthBytes, cells);
        Tail.Take(payload, cells);
        return payload;
    }

    private byte[] TakeFromBlock(ReplicatedBlockStore store)
    {
        var rest = store.ReadMessages(Blocks.Items[0].Number);
        rest = rest[Math.Min(Position, rest.Length)..];
        var payload = Next(ref rest).ToArray();
        Position = rest.IsEmpty ? 0 : Position + LengthBytes + payload.Length;
        if (rest.IsEmpty)
        {
            store.Free(Blocks.Items[0].Number);
            Blocks.RemoveFirst(1);
        }

        return payload;
    }

    /// <summary>
    /// Reads the length in front of a payload. The length and the payload must together fit in the given number of bytes.
    /// </summary>
    private static int LengthOf(ReadOnlySpan<byte> field, int bytesMax) =>
        BinaryPrimitives.TryReadUInt32LittleEndian(field, out var length) && length <= bytesMax - LengthBytes
            ? (int)length
            : throw new IOException("a block of queued messages is damaged");

    internal readonly record struct BlockEnd(uint Number, uint End);
}
