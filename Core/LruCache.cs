using System.Diagnostics.CodeAnalysis;

namespace Wetware.Core;

/// <summary>
/// A cache whose entries have weights, such as their sizes. Beyond its capacity, it evicts the least recently used entries. Not safe for
/// concurrent use. Invariant: <see cref="Weight"/> is at most the capacity.
/// </summary>
/// <param name="capacity">The limit for the sum of all weights.</param>
internal sealed class LruCache<TKey, TValue>(long capacity)
    where TKey : notnull
{
    private readonly Dictionary<TKey, LinkedListNode<(TKey Key, TValue Value, long Weight)>> _entries = [];

    // The least recently used entry comes first.
    private readonly LinkedList<(TKey Key, TValue Value, long Weight)> _byUse = [];

    /// <summary>The sum of the weights of all entries.</summary>
    public long Weight { get; private set; }

    /// <summary>Finds a value, and marks it as the most recently used.</summary>
    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        if (!_entries.TryGetValue(key, out var entry))
        {
            value = default;
            return false;
        }

        _byUse.Remove(entry);
        _byUse.AddLast(entry);
        value = entry.Value.Value;
        return true;
    }

    /// <summary>Adds or replaces a value. A value whose weight exceeds the capacity evicts all entries, including itself.</summary>
    public void Set(TKey key, TValue value, long weight)
    {
        Remove(key);
        _entries.Add(key, _byUse.AddLast((key, value, weight)));
        Weight += weight;
        while (Weight > capacity)
        {
            Remove(_byUse.First!.Value.Key);
        }

        Invariant.Check(weight >= 0 && _entries.Count == _byUse.Count);
    }

    private void Remove(TKey key)
    {
        if (_entries.Remove(key, out var entry))
        {
            _byUse.Remove(entry);
            Weight -= entry.Value.Weight;
        }
    }
}
