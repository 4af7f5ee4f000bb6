using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Messages;

/// <summary>
/// Short values, sorted by the offsets of their messages, in pages that can move to disk. An entry is an offset, a length and a value.
/// Invariant: no page is empty. Each method that reads a page can throw an <see cref="IOException"/>.
/// </summary>
internal sealed class RecordSet(RecordPager pager)
{
    private const int HeaderBytes = sizeof(ulong) + sizeof(ushort);

    private readonly List<RecordPage> _pages = [];

    public int Count { get; private set; }

    /// <summary>Finds a value, which is valid until a set is changed.</summary>
    public bool TryFind(ulong offset, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (Count == 0 || !TryLocate(offset, out var index, out var at))
        {
            return false;
        }

        value = ValueAt(pager.Read(_pages[index]), at);
        return true;
    }

    /// <summary>Copies the offsets from a position on, and returns their number. It reads only their pages.</summary>
    public int CopyOffsets(int position, Span<ulong> offsets)
    {
        var count = 0;
        for (var i = 0; i < _pages.Count && count < offsets.Length; i++)
        {
            if (position >= _pages[i].Count)
            {
                position -= _pages[i].Count;
                continue;
            }

            var entries = pager.Read(_pages[i]);
            for (var at = 0; at < entries.Length && count < offsets.Length; at = After(entries, at))
            {
                if (position > 0)
                {
                    position--;
                }
                else
                {
                    offsets[count++] = OffsetAt(entries, at);
                }
            }
        }

        return count;
    }

    /// <summary>Adds an offset that the set lacks.</summary>
    public void Add(ulong offset, ReadOnlySpan<byte> value)
    {
        Invariant.Check(!TryLocate(offset, out var index, out var at));
        var bytes = HeaderBytes + value.Length;
        if (index < 0 && _pages.Count > 0)
        {
            index = 0;
            _pages[0].First = offset;
        }

        // Offsets mostly ascend. A split would then leave each page half empty.
        if (index < 0 || (index == _pages.Count - 1 && at == _pages[index].Length && at + bytes > Limits.RecordPageBytes))
        {
            _pages.Insert(++index, pager.Create(offset));
            at = 0;
        }

        var page = _pages[index];
        var entry = pager.Splice(page, at, removed: 0, bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(entry, offset);
        BinaryPrimitives.WriteUInt16LittleEndian(entry[sizeof(ulong)..], checked((ushort)value.Length));
        value.CopyTo(entry[HeaderBytes..]);
        page.Last = Math.Max(page.Last, offset);
        page.Count++;
        Count++;
        if (page.Length > Limits.RecordPageBytes)
        {
            Split(index);
        }
    }

    /// <summary>Removes an offset that the set has.</summary>
    public void Remove(ulong offset)
    {
        Invariant.Check(TryLocate(offset, out var index, out var at));
        var page = _pages[index];
        Count--;
        if (--page.Count == 0)
        {
            pager.Delete(page);
            _pages.RemoveAt(index);
            return;
        }

        pager.Splice(page, at, removed: After(pager.Read(page), at) - at, added: 0);
        MergeIfSmall(index);
        MergeIfSmall(index - 1);
    }

    /// <summary>Returns a copy that any thread can read while the cold store is frozen.</summary>
    public Frozen Freeze()
    {
        _pages.ForEach(static page => page.IsShared = true);
        return new(Count, _pages.ConvertAll(static page => (page.Bytes, page.Length, page.Block)));
    }

    private static ulong OffsetAt(ReadOnlySpan<byte> entries, int at) => BinaryPrimitives.ReadUInt64LittleEndian(entries[at..]);

    private static ReadOnlySpan<byte> ValueAt(ReadOnlySpan<byte> entries, int at) => entries[(at + HeaderBytes)..After(entries, at)];

    private static int After(ReadOnlySpan<byte> entries, int at) =>
        at + HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(entries[(at + sizeof(ulong))..]);

    /// <summary>Finds where an offset is, or belongs. The index is -1 if that is before all pages.</summary>
    private bool TryLocate(ulong offset, out int index, out int at)
    {
        index = -1;
        at = 0;
        for (var above = _pages.Count; above - index > 1; )
        {
            var middle = (index + above) / 2;
            if (_pages[middle].First <= offset)
            {
                index = middle;
            }
            else
            {
                above = middle;
            }
        }

        if (index < 0)
        {
            return false;
        }

        var page = _pages[index];
        if (offset > page.Last)
        {
            at = page.Length;
            return false;
        }

        var entries = pager.Read(page);
        while (at < entries.Length && OffsetAt(entries, at) < offset)
        {
            at = After(entries, at);
        }

        return at < entries.Length && OffsetAt(entries, at) == offset;
    }

    private void Split(int index)
    {
        var page = _pages[index];
        var entries = pager.Read(page);
        var (at, kept, last) = (0, 0, 0UL);
        for (; at < entries.Length / 2; at = After(entries, at))
        {
            last = OffsetAt(entries, at);
            kept++;
        }

        var upper = pager.Create(OffsetAt(entries, at));
        upper.Last = page.Last;
        upper.Count = page.Count - kept;
        entries[at..].CopyTo(pager.Splice(upper, 0, removed: 0, entries.Length - at));
        _pages.Insert(index + 1, upper);

        pager.Splice(page, at, removed: entries.Length - at, added: 0);
        page.Last = last;
        page.Count = kept;
    }

    /// <summary>Joins a page and the next, if they fill at most half a page. So the number of pages follows the bytes.</summary>
    private void MergeIfSmall(int index)
    {
        if (index < 0 || index + 1 >= _pages.Count || _pages[index].Length + _pages[index + 1].Length > Limits.RecordPageBytes / 2)
        {
            return;
        }

        var (page, next) = (_pages[index], _pages[index + 1]);
        pager.Read(next).CopyTo(pager.Splice(page, page.Length, removed: 0, next.Length));
        page.Last = next.Last;
        page.Count += next.Count;
        pager.Delete(next);
        _pages.RemoveAt(index + 1);
    }

    /// <summary>The entries as they were at a freeze.</summary>
    internal sealed class Frozen(int count, List<(byte[]? Bytes, int Length, uint Block)> pages)
    {
        public int Count => count;

        public IEnumerable<(ulong Offset, ReadOnlyMemory<byte> Value)> Read(ColdStore.Frozen cold)
        {
            foreach (var (cached, length, block) in pages)
            {
                var entries = cached ?? cold.Read(block).ToArray();
                for (var at = 0; at < length; at = After(entries, at))
                {
                    yield return (OffsetAt(entries, at), entries.AsMemory((at + HeaderBytes)..After(entries, at)));
                }
            }
        }
    }
}
