using System.Runtime.InteropServices;

namespace Wetware.Queue.Keys;

/// <summary>
/// The content of a leaf as a slotted page: a header, a slot for each key in the order of the keys, a gap, and the entries in any order. A
/// search reads the slots, and an insert moves only slots. Entry positions count from the end of the page, so the page stays valid when its
/// gap is cut out. It is written to disk in that form. <see cref="LeafWriter"/> changes a page.
/// </summary>
/// <param name="bytes">The whole page; empty for one without keys.</param>
internal readonly ref struct LeafPage(ReadOnlySpan<byte> bytes)
{
    public const int HeaderBytes = 8;
    public const int SlotBytes = 4;

    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public ReadOnlySpan<byte> Bytes => _bytes;

    public int Count => _bytes.IsEmpty ? 0 : Fields.Count;

    /// <summary>A prefix that all keys of the page share, but not necessarily the longest one.</summary>
    public ReadOnlySpan<byte> Prefix => this[0].Key[..Fields.PrefixLength];

    private ref readonly Header Fields => ref MemoryMarshal.AsRef<Header>(_bytes);

    private ReadOnlySpan<Slot> Slots => MemoryMarshal.Cast<byte, Slot>(_bytes.Slice(HeaderBytes, Count * SlotBytes));

    /// <summary>The entry at an index in key order; an empty entry for the index after the last key.</summary>
    public KeyEntry this[int index] => index == Count ? default : new(_bytes[StartOf(index)..]);

    /// <summary>The bytes that an entry of some length takes in a page.</summary>
    public static int SizeOf(int entryLength) => entryLength + SlotBytes;

    /// <summary>
    /// The two bytes of a key after the page's prefix, padded with zeros. If two such heads differ, they sort like their keys.
    /// </summary>
    public static ushort HeadOf(ReadOnlySpan<byte> key, int prefixLength) =>
        (ushort)((prefixLength < key.Length ? key[prefixLength] << 8 : 0) | (prefixLength + 1 < key.Length ? key[prefixLength + 1] : 0));

    /// <summary>The position of an entry in the page.</summary>
    public int StartOf(int index) => _bytes.Length - (Slots[index].Distance is > 0 and var distance ? distance : Fields.HeapBytes);

    /// <summary>Returns whether the page contains <c>key</c>. <c>index</c> is where the key is, or where it would be inserted.</summary>
    public bool Search(scoped ReadOnlySpan<byte> key, out int index)
    {
        index = 0;
        if (Count == 0)
        {
            return false;
        }

        var prefix = Prefix;
        if (!key.StartsWith(prefix))
        {
            index = key.SequenceCompareTo(prefix) < 0 ? 0 : Count;
            return false;
        }

        var slots = Slots;
        var head = HeadOf(key, prefix.Length);
        for (var end = slots.Length; index < end; )
        {
            var middle = (index + end) / 2;
            var order = slots[middle].Head == head ? this[middle].Key.SequenceCompareTo(key) : slots[middle].Head - head;
            if (order == 0)
            {
                index = middle;
                return true;
            }

            (index, end) = order < 0 ? (middle + 1, end) : (index, middle);
        }

        return false;
    }

    public Enumerator GetEnumerator() => new(this);

    internal struct Header
    {
        public ushort Count;
        public ushort PrefixLength;

        /// <summary>The bytes after the gap. Replaced and removed entries leave holes in them.</summary>
        public int HeapBytes;
    }

    /// <param name="Head">See <see cref="HeadOf"/>. It decides most comparisons without a look at the entry.</param>
    /// <param name="Distance">
    /// The bytes from the start of the entry to the end of the page; 0 for an entry of 64 KiB or more, which has a page to itself.
    /// </param>
    internal readonly record struct Slot(ushort Head, ushort Distance);

    internal ref struct Enumerator(LeafPage page)
    {
        private readonly LeafPage _page = page;
        private int _index = -1;

        public readonly KeyEntry Current => _page[_index];

        public bool MoveNext() => ++_index < _page.Count;
    }
}
