using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>The changes of a leaf since its block was written, oldest first. Each replaces a range of the content by whole entries.</summary>
internal struct LeafDeltas
{
    /// <summary>The position of a new key whose leaf was not read. <see cref="Apply"/> searches for it.</summary>
    public const int ByKey = -1;

    private CellList _bytes;

    public int Count { readonly get; private set; }

    public readonly int Bytes => _bytes.Count;

    private static int HeaderBytes => Unsafe.SizeOf<Header>();

    public void Add(int at, int removed, ReadOnlySpan<byte> added, SlabAllocator cells)
    {
        var header = checked(new Header((short)at, (short)removed, (short)added.Length));
        _bytes.Add(MemoryMarshal.AsBytes(new ReadOnlySpan<Header>(in header)), cells);
        _bytes.Add(added, cells);
        Count++;
    }

    /// <summary>Writes the content that results from a block, and returns its length. Each earlier version must fit too.</summary>
    public readonly int Apply(ReadOnlySpan<byte> block, Span<byte> content, SlabAllocator cells)
    {
        Span<byte> rest = stackalloc byte[Bytes];
        _bytes.CopyTo(rest, cells);
        block.CopyTo(content);
        var used = block.Length;
        while (!rest.IsEmpty)
        {
            var header = MemoryMarshal.Read<Header>(rest);
            var added = rest.Slice(HeaderBytes, header.Added);
            var at = header.At == ByKey ? PositionOf(new KeyEntry(added).Key, content[..used]) : header.At;
            content[(at + header.Removed)..used].CopyTo(content[(at + added.Length)..]);
            added.CopyTo(content[at..]);
            used += added.Length - header.Removed;
            rest = rest[(HeaderBytes + added.Length)..];
        }

        return used;
    }

    public void Clear(SlabAllocator cells)
    {
        _bytes.Remove(Bytes, cells);
        Count = 0;
    }

    private static int PositionOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content)
    {
        var at = 0;
        for (var entry = new KeyEntry(content); entry.Exists && entry.Key.SequenceCompareTo(key) < 0; entry = entry.Next)
        {
            at += entry.Length;
        }

        return at;
    }

    private readonly record struct Header(short At, short Removed, short Added);
}
