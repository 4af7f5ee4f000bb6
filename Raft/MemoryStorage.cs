using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// Stores a log in memory, for tests, simulations, and applications without durability. The entries are in a ring that grows as needed, so
/// that a steady cycle of appends and compactions does not allocate. Not safe for concurrent use.
/// </summary>
public sealed class MemoryStorage : IRaftStorage
{
    // The ring of entries. The entry at _offset + 1 + i is at (_head + i) modulo the length, which is a power of two.
    private Entry[] _ring = new Entry[16];
    private int _head;
    private int _count;

    // The index and term of the entry before the first one in the ring.
    private LogIndex _offset;
    private Term _offsetTerm;
    private Snapshot? _snapshot;

    /// <inheritdoc/>
    public HardState HardState { get; private set; }

    /// <inheritdoc/>
    public ConfState ConfState { get; private set; } = ConfState.Empty;

    /// <inheritdoc/>
    public LogIndex FirstIndex => _offset.Next;

    /// <inheritdoc/>
    public LogIndex LastIndex => _offset + (ulong)_count;

    /// <inheritdoc/>
    public LogRead Term(LogIndex index, out Term term)
    {
        term = default;
        if (index < _offset)
        {
            return LogRead.Compacted;
        }

        if (index > LastIndex)
        {
            return LogRead.Unavailable;
        }

        term = index == _offset ? _offsetTerm : At(index).Term;
        return LogRead.Ok;
    }

    /// <inheritdoc/>
    public LogRead Entries(LogIndex from, LogIndex until, ulong bytesMax, EntryBuffer destination)
    {
        ArgumentNullException.ThrowIfNull(destination);
        if (from <= _offset)
        {
            return LogRead.Compacted;
        }

        if (until > LastIndex.Next || from >= until)
        {
            return LogRead.Unavailable;
        }

        ulong bytes = 0;
        for (var index = from; index < until; index = index.Next)
        {
            ref readonly var entry = ref At(index);
            bytes += entry.EncodedBytes;
            if (bytes > bytesMax && index != from)
            {
                break;
            }

            destination.Add(entry);
        }

        return LogRead.Ok;
    }

    /// <inheritdoc/>
    public LogIndex FindConfChange(LogIndex from, LogIndex until)
    {
        while (from < until && from > _offset && from <= LastIndex && !At(from).IsConfChange)
        {
            from = from.Next;
        }

        return from;
    }

    /// <inheritdoc/>
    public LogRead Snapshot(out Snapshot? snapshot)
    {
        snapshot = _snapshot;
        return snapshot is null ? LogRead.Unavailable : LogRead.Ok;
    }

    /// <summary>Persists the hard state.</summary>
    public void SetHardState(HardState state) => HardState = state;

    /// <summary>Replaces everything by a snapshot from a leader. A snapshot that is not newer than the current one is ignored.</summary>
    /// <returns>Whether it was installed.</returns>
    public bool Install(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        if (_snapshot is not null && _snapshot.Metadata.Index >= snapshot.Metadata.Index)
        {
            return false;
        }

        Array.Clear(_ring);
        (_head, _count) = (0, 0);
        (_offset, _offsetTerm) = (snapshot.Metadata.Index, snapshot.Metadata.Term);
        Offer(snapshot);
        return true;
    }

    /// <summary>Sets the snapshot that is sent to followers. It must be a snapshot of applied state. The log does not change.</summary>
    public void Offer(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        _snapshot = snapshot;
        ConfState = snapshot.Metadata.ConfState;
    }

    /// <summary>Removes the entries up to <paramref name="index"/>, which must be in the log.</summary>
    public void Compact(LogIndex index)
    {
        Invariant.Check(index > _offset && index <= LastIndex);
        var term = At(index).Term;
        for (var left = index - _offset; left > 0; left--)
        {
            _ring[_head] = default;
            _head = (_head + 1) & (_ring.Length - 1);
            _count--;
        }

        (_offset, _offsetTerm) = (index, term);
    }

    /// <summary>
    /// Appends entries, which replace the stored ones from the index of the first given entry on. Compacted ones are skipped.
    /// </summary>
    public void Append(ReadOnlySpan<Entry> entries)
    {
        if (entries.Length > 0 && entries[0].Index <= _offset)
        {
            entries = entries[(int)Math.Min((ulong)entries.Length, _offset.Next - entries[0].Index)..];
        }

        if (entries.Length == 0)
        {
            return;
        }

        Invariant.Check(entries[0].Index <= LastIndex.Next);
        DropFrom(entries[0].Index);
        EnsureRoom(entries.Length);
        foreach (ref readonly var entry in entries)
        {
            _ring[(_head + _count) & (_ring.Length - 1)] = entry;
            _count++;
        }
    }

    /// <summary>Removes the entries from <paramref name="index"/> on, as a damaged disk would.</summary>
    public void Truncate(LogIndex index)
    {
        Invariant.Check(index > _offset);
        if (index <= LastIndex)
        {
            DropFrom(index);
        }
    }

    private void DropFrom(LogIndex index)
    {
        for (var keep = (int)(index - _offset) - 1; _count > keep; _count--)
        {
            _ring[(_head + _count - 1) & (_ring.Length - 1)] = default;
        }
    }

    private ref readonly Entry At(LogIndex index) => ref _ring[(_head + (int)(index - _offset) - 1) & (_ring.Length - 1)];

    private void EnsureRoom(int more)
    {
        if (_count + more <= _ring.Length)
        {
            return;
        }

        var grown = new Entry[System.Numerics.BitOperations.RoundUpToPowerOf2((uint)(_count + more))];
        for (var i = 0; i < _count; i++)
        {
            grown[i] = _ring[(_head + i) & (_ring.Length - 1)];
        }

        (_ring, _head) = (grown, 0);
    }
}
