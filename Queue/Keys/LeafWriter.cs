using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;
using static Wetware.Queue.Keys.LeafPage;

namespace Wetware.Queue.Keys;

/// <summary>
/// Changes a <see cref="LeafPage"/>. The caller ensures that the result fits once the holes, which replaced and removed entries leave, are
/// closed. Spans passed in must not point into the page. Invariant: a page of more than <see cref="Limits.LeafBytes"/> has one entry, which
/// fills it.
/// </summary>
internal readonly ref struct LeafWriter(Span<byte> bytes)
{
    private readonly Span<byte> _bytes = bytes;

    public LeafPage Page => new(_bytes);

    private ref Header Fields => ref MemoryMarshal.AsRef<Header>(_bytes);

    private Span<Slot> Slots => MemoryMarshal.Cast<byte, Slot>(_bytes.Slice(HeaderBytes, Fields.Count * SlotBytes));

    private int GapStart => HeaderBytes + (Fields.Count * SlotBytes);

    private int GapBytes => _bytes.Length - GapStart - Fields.HeapBytes;

    /// <summary>Initializes a buffer as an empty page. The buffer need not be zeroed.</summary>
    public static LeafWriter Clear(Span<byte> bytes)
    {
        bytes[..HeaderBytes].Clear();
        return new(bytes);
    }

    /// <summary>Copies a non-empty page to another buffer. The free gap in the page grows or shrinks to fit that buffer.</summary>
    public static LeafWriter Copy(LeafPage source, Span<byte> bytes)
    {
        source.Bytes[..(HeaderBytes + (source.Count * SlotBytes))].CopyTo(bytes);
        var writer = new LeafWriter(bytes);
        Invariant.Check(writer.GapBytes >= 0);
        source.Bytes[^writer.Fields.HeapBytes..].CopyTo(bytes[^writer.Fields.HeapBytes..]);
        return writer;
    }

    /// <summary>Appends a range of another page's keys. They must be greater than all keys of this page.</summary>
    public void Append(LeafPage source, int start, int end)
    {
        for (var i = start; i < end; i++)
        {
            Insert(Fields.Count, source[i].Bytes);
        }
    }

    /// <summary>Inserts an entry at <c>index</c>, which must be its position in key order.</summary>
    public void Insert(int index, ReadOnlySpan<byte> entry)
    {
        if (GapBytes < SizeOf(entry.Length))
        {
            CloseHoles();
        }

        ref var fields = ref Fields;
        Invariant.Check(GapBytes >= SizeOf(entry.Length) && (fields.Count == 0 || _bytes.Length <= Limits.LeafBytes));
        var key = new KeyEntry(entry).Key;
        if (fields.Count == 0)
        {
            fields.PrefixLength = (ushort)key.Length;
        }
        else if (index == 0 || index == fields.Count)
        {
            // Only a new first or last key can shorten the common prefix. A key between two others shares theirs.
            ShortenPrefix(key.CommonPrefixLength(Page.Prefix));
        }

        fields.HeapBytes += entry.Length;
        entry.CopyTo(_bytes[^fields.HeapBytes..]);
        fields.Count++;
        var slots = Slots;
        slots[index..^1].CopyTo(slots[(index + 1)..]);
        slots[index] = new(HeadOf(key, fields.PrefixLength), (ushort)(fields.HeapBytes <= ushort.MaxValue ? fields.HeapBytes : 0));
    }

    /// <summary>Replaces an entry by one with the same key.</summary>
    public void Replace(int index, ReadOnlySpan<byte> entry)
    {
        if (entry.Length <= Page[index].Length)
        {
            entry.CopyTo(_bytes[Page.StartOf(index)..]);
            return;
        }

        Remove(index);
        Insert(index, entry);
    }

    public void Remove(int index)
    {
        var slots = Slots;
        slots[(index + 1)..].CopyTo(slots[index..]);
        if (--Fields.Count == 0)
        {
            Fields = default;
        }
    }

    /// <summary>
    /// Returns the page without its free gap (between the slots and the entries) and its holes. That overwrites the buffer, which is no
    /// valid page afterwards.
    /// </summary>
    /// <param name="used">The sum of <see cref="SizeOf"/> for its entries.</param>
    public ReadOnlySpan<byte> Pack(int used)
    {
        if (GapStart + Fields.HeapBytes != HeaderBytes + used)
        {
            CloseHoles();
        }

        var packed = _bytes[GapBytes..];
        Invariant.Check(packed.Length == HeaderBytes + used);
        _bytes[..GapStart].CopyTo(packed);
        return packed;
    }

    private void ShortenPrefix(int length)
    {
        if (length < Fields.PrefixLength)
        {
            Fields.PrefixLength = (ushort)length;
            var slots = Slots;
            for (var i = 0; i < slots.Length; i++)
            {
                slots[i] = slots[i] with { Head = HeadOf(Page[i].Key, length) };
            }
        }
    }

    [SkipLocalsInit]
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void CloseHoles()
    {
        Invariant.Check(_bytes.Length <= Limits.LeafBytes);
        Span<byte> copy = stackalloc byte[_bytes.Length];
        _bytes.CopyTo(copy);
        var old = new LeafPage(copy);
        Clear(_bytes).Append(old, 0, old.Count);
    }
}
