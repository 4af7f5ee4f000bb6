using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>
/// The most recent entries of a group in memory: those that up-to-date followers need next, and all that are not durable yet. It is a ring
/// with limits on payload bytes and on entries. Entries that are not durable are never evicted, even above the limits.
/// </summary>
internal sealed class EntryCache(int bytesMax)
{
    private Entry[] _ring = new Entry[16];

    // Invariant: entries of [_first, _first + _count) lie in the ring, each at its index modulo the ring's length, a power of two.
    private ulong _first;
    private int _count;
    private long _bytes;

    /// <summary>The first index in the cache; meaningless when it is empty.</summary>
    public ulong First => _first;

    /// <summary>The index after the last in the cache; equal to <see cref="First"/> when it is empty.</summary>
    public ulong End => _first + (ulong)_count;

    /// <summary>The entry at an index inside the cache.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly Entry At(ulong index)
    {
        Invariant.Check(index - _first < (ulong)_count);
        return ref _ring[(int)index & (_ring.Length - 1)];
    }

    /// <summary>Adds the next entry. If the cache is over a limit, first evicts the oldest durable entries.</summary>
    public void Add(in Entry entry, LogIndex durable)
    {
        if (entry.Index.Value != End || _count == 0)
        {
            Clear();
            _first = entry.Index.Value;
        }

        while (_count > 0 && (_bytes + entry.Data.Length > bytesMax || _count >= LogLimits.CacheEntriesMax) && _first <= durable.Value)
        {
            DropFirst();
        }

        if (_count == _ring.Length)
        {
            Grow();
        }

        _ring[(int)entry.Index.Value & (_ring.Length - 1)] = entry;
        _count++;
        _bytes += entry.Data.Length;
    }

    /// <summary>
    /// Removes durable entries while the cache has more than twice its byte limit. Without this, a large batch would stay in memory until
    /// the next append.
    /// </summary>
    public void Shrink(LogIndex durable)
    {
        while (_bytes > 2L * bytesMax && _first <= durable.Value)
        {
            DropFirst();
        }
    }

    /// <summary>Removes the entries up to <paramref name="index"/>.</summary>
    public void DropThrough(ulong index)
    {
        while (_count > 0 && _first <= index)
        {
            DropFirst();
        }
    }

    /// <summary>Removes the entries from <paramref name="index"/> on.</summary>
    public void DropFrom(ulong index)
    {
        while (_count > 0 && End > index)
        {
            ref var last = ref _ring[(int)(End - 1) & (_ring.Length - 1)];
            _bytes -= last.Data.Length;
            last = default;
            _count--;
        }
    }

    public void Clear() => DropFrom(0);

    private void DropFirst()
    {
        ref var first = ref _ring[(int)_first & (_ring.Length - 1)];
        _bytes -= first.Data.Length;
        first = default;
        _first++;
        _count--;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Grow()
    {
        var grown = new Entry[_ring.Length * 2];
        for (var index = _first; index < End; index++)
        {
            grown[(int)index & (grown.Length - 1)] = _ring[(int)index & (_ring.Length - 1)];
        }

        _ring = grown;
    }
}
