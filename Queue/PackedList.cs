using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Queue;

/// <summary>
/// Payloads in the order of their arrival, each after its length. The newest are in memory, and the others in blocks. A copy of this struct
/// is a frozen copy. Invariant: no payload spans two blocks, and the first block has a payload that was not taken.
/// </summary>
internal struct PackedList
{
    /// <summary>Each block, with the number of payloads that were added up to its end.</summary>
    public AppendList<BlockEnd> Blocks;
    public AppendList<byte> Tail;
    public uint Added;
    public uint Taken;

    /// <summary>Bytes of the first block that were taken.</summary>
    public int Position;

    private const int LengthBytes = sizeof(int);

    /// <summary>Tails have few sizes, so that each serves for many blocks, and another one fits its place.</summary>
    private const int TailBytesStep = 1 << 10;

    public readonly uint Count => Added - Taken;

    /// <summary>Returns the first payload of a block, and leaves the others.</summary>
    /// <exception cref="IOException">The block is damaged.</exception>
    public static ReadOnlySpan<byte> Next(scoped ref ReadOnlySpan<byte> rest)
    {
        if (!BinaryPrimitives.TryReadUInt32LittleEndian(rest, out var length) || length > rest.Length - LengthBytes)
        {
            throw new IOException("a block of queued messages is damaged");
        }

        var payload = rest.Slice(LengthBytes, (int)length);
        rest = rest[(LengthBytes + payload.Length)..];
        return payload;
    }

    /// <summary>Appends a payload. Blocks grow with the list, so that its tail and the index of its blocks take similar memory.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="store">Stores the blocks.</param>
    /// <param name="blockBytesMax">The size at which blocks stop growing.</param>
    /// <param name="isFrozen">Whether a frozen copy may be in use.</param>
    public void Add(ReadOnlySpan<byte> payload, BlockStore store, int blockBytesMax, bool isFrozen)
    {
        Invariant.Check(Added < uint.MaxValue);
        var blockBytes = (int)Math.Min(Limits.BlockBytesMin + ((long)Blocks.Count * Limits.BlockBytesStep), blockBytesMax);
        var room = ((blockBytes + payload.Length) / TailBytesStep * TailBytesStep) + TailBytesStep;
        var entry = Tail.Extend(LengthBytes + payload.Length, Blocks.Count > 0 ? room : null);
        BinaryPrimitives.WriteInt32LittleEndian(entry, payload.Length);
        payload.CopyTo(entry[LengthBytes..]);
        Added++;
        if (Tail.Count >= blockBytes)
        {
            Blocks.Add(new(store.AddMessages(Tail.Items), Added));
            // A large payload must not keep its room.
            Tail = isFrozen || Tail.Count > 2 * blockBytes ? default : Tail;
            Tail.Reuse();
        }
    }

    /// <summary>Removes the oldest payload, and returns a copy.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public byte[] Take(BlockStore store)
    {
        Invariant.Check(Count > 0);
        var rest = Blocks.Count == 0 ? Tail.Items : store.ReadMessages(Blocks.Items[0].Number);
        rest = rest[Math.Min(Position, rest.Length)..];
        var payload = Next(ref rest).ToArray();
        Taken++;
        if (Blocks.Count == 0)
        {
            Tail.RemoveFirst(LengthBytes + payload.Length);
        }
        else if (rest.IsEmpty)
        {
            store.Free(Blocks.Items[0].Number);
            Blocks.RemoveFirst(1);
            Position = 0;
        }
        else
        {
            Position += LengthBytes + payload.Length;
        }

        return payload;
    }

    /// <summary>The payloads from an index to the end of its block, for <see cref="Next"/>. None must have been taken.</summary>
    /// <exception cref="IOException">They cannot be read from the disk.</exception>
    public readonly ReadOnlySpan<byte> ReadFrom(uint index, BlockStore store)
    {
        Invariant.Check(Taken == 0 && index < Added);
        var (low, high) = (0, Blocks.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = Blocks.Items[middle].End <= index ? (middle + 1, high) : (low, middle);
        }

        var rest = low == Blocks.Count ? Tail.Items : store.ReadMessages(Blocks.Items[low].Number);
        for (var at = low == 0 ? 0 : Blocks.Items[low - 1].End; at < index; at++)
        {
            Next(ref rest);
        }

        return rest;
    }

    internal readonly record struct BlockEnd(uint Number, uint End);
}
