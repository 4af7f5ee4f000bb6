using System.Collections.Immutable;
using Item = System.Collections.Generic.KeyValuePair<ulong, Wetware.Queue.Messages.DeadLetterRecord>;

namespace Wetware.Queue.Messages;

/// <summary>
/// Records of failures, sorted by the offsets of their messages. A record is found by its offset or by its position in logarithmic time, so
/// the last page costs as much as the first. Immutable, so a snapshot needs no copy.
/// </summary>
internal readonly struct RecordSet
{
    private readonly ImmutableSortedSet<Item> _items;

    private RecordSet(ImmutableSortedSet<Item> items) => _items = items;

    public static RecordSet Empty { get; } =
        new(ImmutableSortedSet.Create<Item>(Comparer<Item>.Create(static (one, other) => one.Key.CompareTo(other.Key))));

    public int Count => _items.Count;

    public IReadOnlyCollection<Item> Items => _items;

    public ulong OffsetAt(int position) => _items[position].Key;

    public DeadLetterRecord? Find(ulong offset) =>
        !_items.IsEmpty && _items.TryGetValue(new(offset, null!), out var item) ? item.Value : null;

    public RecordSet Add(ulong offset, DeadLetterRecord record) => new(_items.Add(new(offset, record)));

    public RecordSet Remove(ulong offset) => new(_items.Remove(new(offset, null!)));
}
