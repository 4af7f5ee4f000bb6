using System.Numerics;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// Stores byte strings, such as the replies of command sessions, in chunks, so that the garbage collector does not track each of them.
/// Blocks have sizes of powers of two, and each chunk has blocks of one size. The first chunks are small, because a node can have thousands
/// of arenas. The place of a block is not replicated state. Invariant: the first four bytes of a free block refer to the next free block of
/// its chunk. Each size has at most one empty chunk. A block beyond the largest size is a chunk of its own.
/// </summary>
internal sealed class Arena
{
    private const int SmallestLog = 6;
    private const int SizeCount = 15;
    private const int NoBlock = -1;
    private const int FirstChunkBytes = 16 << 10;

    private readonly List<byte[]> _chunks;
    private readonly List<Block> _retired = [];
    private bool _isFrozen;
    private readonly List<Slab> _slabs = [];
    private readonly Stack<Slab> _unused = new();
    private readonly SizeClass?[] _sizes = new SizeClass?[SizeCount];

    static Arena()
    {
        Invariant.Check(1 << SmallestLog == Limits.ArenaBlockBytesMin);
        Invariant.Check(1 << (SmallestLog + SizeCount - 1) == Limits.ArenaChunkBytes);
    }

    public Arena() => _chunks = [];

    private Arena(List<byte[]> chunks) => _chunks = chunks;

    /// <summary>Bytes of memory that the arena holds, used or not.</summary>
    public long BytesHeld { get; private set; }

    /// <summary>The stored bytes, without the unused part of their blocks.</summary>
    public long BytesUsed { get; private set; }

    /// <summary>Stores a copy of <paramref name="bytes"/> until <see cref="Free"/>.</summary>
    public Block Store(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return Block.Empty;
        }

        var block = bytes.Length > Limits.ArenaChunkBytes ? new(Allocate(bytes.Length).Number, 0, bytes.Length) : Take(bytes.Length);
        bytes.CopyTo(_chunks[block.Chunk].AsSpan(block.Start));
        BytesUsed += bytes.Length;
        return block;
    }

    /// <summary>The stored bytes, valid until the block is freed.</summary>
    public ReadOnlySpan<byte> Read(in Block block) => block.Length == 0 ? [] : _chunks[block.Chunk].AsSpan(block.Start, block.Length);

    /// <summary>Frees a block. The caller must not use it again.</summary>
    public void Free(in Block block)
    {
        if (block.Length == 0)
        {
            return;
        }

        BytesUsed -= block.Length;
        Invariant.Check(BytesUsed >= 0);
        if (_isFrozen)
        {
            _retired.Add(block);
        }
        else
        {
            Recycle(block);
        }
    }

    /// <summary>
    /// Returns a copy of the current state that any thread can read until <see cref="Release"/>. Blocks that are freed until then are not
    /// reused.
    /// </summary>
    public Arena Freeze()
    {
        Invariant.Check(!_isFrozen);
        _isFrozen = true;
        return new([.. _chunks]);
    }

    /// <summary>Ends the use of the frozen copy.</summary>
    public void Release()
    {
        Invariant.Check(_isFrozen);
        _isFrozen = false;
        foreach (ref readonly var block in CollectionsMarshal.AsSpan(_retired))
        {
            Recycle(block);
        }

        _retired.Clear();
    }

    /// <summary>Releases the empty chunks.</summary>
    public void Trim()
    {
        foreach (var size in _sizes)
        {
            if (size?.Empty is { } empty)
            {
                Drop(size, empty);
                size.Empty = null;
            }
        }
    }

    private static int SizeOf(int length) => Math.Max(0, 32 - BitOperations.LeadingZeroCount((uint)(length - 1)) - SmallestLog);

    private Block Take(int length)
    {
        var (size, blockBytes) = (_sizes[SizeOf(length)] ??= new(), 1 << (SizeOf(length) + SmallestLog));
        if (size.Open.Count == 0)
        {
            size.Open.AddFirst((size.Empty ?? AddChunk(size, blockBytes)).Link);
            size.Empty = null;
        }

        var slab = size.Open.First!.Value;
        var (chunk, start) = (_chunks[slab.Number], slab.Free == NoBlock ? slab.Used : slab.Free);
        slab.Free = slab.Free == NoBlock ? NoBlock : MemoryMarshal.Read<int>(chunk.AsSpan(start));
        if ((slab.Used += blockBytes) == chunk.Length)
        {
            Invariant.Check(slab.Free == NoBlock);
            size.Open.Remove(slab.Link);
        }

        return new Block(slab.Number, start, length);
    }

    private void Recycle(in Block block)
    {
        if (block.Length > Limits.ArenaChunkBytes)
        {
            Deallocate(_slabs[block.Chunk]);
            return;
        }

        var (slab, size) = (_slabs[block.Chunk], _sizes[SizeOf(block.Length)]!);
        MemoryMarshal.Write(_chunks[block.Chunk].AsSpan(block.Start), slab.Free);
        (slab.Free, slab.Used) = (block.Start, slab.Used - (1 << (SizeOf(block.Length) + SmallestLog)));
        if (slab.Link.List is null)
        {
            size.Open.AddLast(slab.Link);
        }

        if (slab.Used == 0)
        {
            size.Open.Remove(slab.Link);
            // Of two empty chunks, the larger one is kept, so that a steady load soon needs no new chunks.
            var other = size.Empty;
            (size.Empty, other) =
                other is not null && _chunks[other.Number].Length > _chunks[slab.Number].Length ? (other, slab) : (slab, other);
            if (other is not null)
            {
                Drop(size, other);
            }
        }
    }

    private Slab AddChunk(SizeClass size, int blockBytes)
    {
        var wanted = Math.Clamp(4 * size.Bytes, Math.Max(blockBytes, FirstChunkBytes), Limits.ArenaChunkBytes);
        var bytes = (int)BitOperations.RoundUpToPowerOf2((uint)wanted);
        size.Bytes += bytes;
        return Allocate(bytes);
    }

    private void Drop(SizeClass size, Slab slab)
    {
        size.Bytes -= _chunks[slab.Number].Length;
        Deallocate(slab);
    }

    private Slab Allocate(int bytes)
    {
        if (!_unused.TryPop(out var slab))
        {
            _slabs.Add(slab = new Slab(_slabs.Count));
            _chunks.Add([]);
        }

        _chunks[slab.Number] = LargeArrays.Allocate(bytes);
        slab.Free = NoBlock;
        BytesHeld += bytes;
        return slab;
    }

    private void Deallocate(Slab slab)
    {
        Invariant.Check(slab is { Used: 0, Link.List: null });
        BytesHeld -= _chunks[slab.Number].Length;
        _chunks[slab.Number] = [];
        _unused.Push(slab);
    }

    /// <summary>The allocation state of one chunk. While its free list is empty, the blocks in use are contiguous from its start.</summary>
    private sealed class Slab(int number)
    {
        public int Number => number;

        public LinkedListNode<Slab> Link => field ??= new(this);

        /// <summary>Bytes of the blocks in use.</summary>
        public int Used { get; set; }

        /// <summary>The start of the first block of the free list, which is the one freed last; -1 if that list is empty.</summary>
        public int Free { get; set; }
    }

    /// <summary>The chunks for blocks of one size.</summary>
    private sealed class SizeClass
    {
        /// <summary>The chunks that are neither full nor empty.</summary>
        public LinkedList<Slab> Open { get; } = new();

        public Slab? Empty { get; set; }

        public long Bytes { get; set; }
    }
}
