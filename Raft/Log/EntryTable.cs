using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// The index of one group's entries in memory: where each is stored, whether it is readable, and a cache of the recent ones. It writes
/// nothing to the disk.
/// </summary>
/// <remarks>
/// Invariants: the entries from <see cref="Offset"/> + 1 to <see cref="StoredLast"/> have positions without gaps. <see cref="Durable"/> is
/// at most <see cref="StoredLast"/>. All entries up to <see cref="LastReadable"/> are readable, and the next one is not. Each position with
/// a record is counted once in <see cref="Segment.Live"/> of its segment.
/// </remarks>
internal sealed class EntryTable(WriteAheadLog log, int cacheBytes)
{
    private const ulong AllReadable = ulong.MaxValue;

    private readonly PositionIndex _positions = new(log.PositionPages);
    private readonly EntryCache _cache = new(cacheBytes);

    // Restored entries (unreadable ones that a leader has sent again) that are not on the disk yet, keyed by their new position. The cache
    // does not hold them.
    private Dictionary<EntryPosition, Entry>? _restored;
    private Dictionary<EntryPosition, Entry>? _restoredFlushing;

    // The index of the first unreadable entry, or AllReadable.
    private ulong _firstUnknown = AllReadable;

    // The last index that the flush in progress makes durable. A truncation lowers it, because the entries that replace the truncated ones
    // are not in that flush.
    private LogIndex _flushing;

    /// <summary>The index before the first entry.</summary>
    public LogIndex Offset { get; private set; }

    /// <summary>The term at <see cref="Offset"/>.</summary>
    public Term OffsetTerm { get; private set; }

    /// <summary>The last stored index, readable or not.</summary>
    public LogIndex StoredLast => Offset + _positions.Count;

    /// <summary>The last index before the first unreadable entry.</summary>
    public LogIndex LastReadable => HasUnknown ? new(_firstUnknown - 1) : StoredLast;

    /// <summary>The last index that is known to be on disk.</summary>
    public LogIndex Durable { get; private set; }

    /// <summary>The size of all entries in the log, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <inheritdoc cref="GroupLog.FirstCached"/>
    public LogIndex FirstCached => _cache.End > _cache.First ? new(_cache.First) : StoredLast.Next;

    /// <summary>Whether an entry cannot be read.</summary>
    public bool HasUnknown => _firstUnknown != AllReadable;

    /// <summary>The position of a stored entry.</summary>
    public ref EntryPosition this[LogIndex index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => ref _positions[index.Value - Offset.Value - 1];
    }

    /// <summary>Records that all stored entries are being written to the disk.</summary>
    public void BeginFlush() => (_flushing, _restoredFlushing, _restored) = (StoredLast, _restored, null);

    /// <summary>Records that the write has ended, and the entries are durable.</summary>
    public void EndFlush()
    {
        _restoredFlushing = null;
        Invariant.Check(Durable <= _flushing && _flushing <= StoredLast);
        Durable = _flushing;
        _cache.Shrink(Durable);
    }

    /// <summary>Records that all entries are durable, because they were read from the disk.</summary>
    public void BecomeDurable() => Durable = _flushing = StoredLast;

    /// <summary>Sets the index and term of the last compacted entry, after which the log starts.</summary>
    public void Restore(LogIndex offset, Term term)
    {
        Invariant.Check(_positions.Count == 0);
        (Offset, OffsetTerm) = (offset, term);
        BecomeDurable();
    }

    /// <summary>Adds the next entry.</summary>
    public void Add(in Entry entry, Segment segment, int at)
    {
        segment.AddLive(entry.Data.Length);
        Bytes += RecordHeader.Occupied(entry.Data.Length);
        _positions.Add(new(entry.Term, (uint)segment.Number, at, entry.Data.Length, entry.Type, EntryState.Known));
        _cache.Add(entry, Durable);
    }

    /// <summary>Records the new position of a restored entry, and keeps a copy until it is on the disk.</summary>
    public void Move(in Entry entry, Segment segment, int at)
    {
        segment.AddLive(entry.Data.Length);
        Bytes += RecordHeader.Occupied(entry.Data.Length);
        ref var position = ref this[entry.Index];
        Release(position);
        position = new(entry.Term, (uint)segment.Number, at, entry.Data.Length, entry.Type, EntryState.Known);
        (_restored ??= [])[position] = new(entry.Term, entry.Index, entry.Type, entry.Data.ToArray());
    }

    /// <summary>Finds a restored entry whose flush has not ended.</summary>
    public bool TryFindUnflushed(in EntryPosition position, out Entry entry)
    {
        entry = default;
        return _restored?.TryGetValue(position, out entry) == true || _restoredFlushing?.TryGetValue(position, out entry) == true;
    }

    /// <summary>
    /// Records that the copy of an entry at the end of the log is on disk, so that its old place is no longer needed. Does nothing if the
    /// entry has been removed or replaced in the meantime.
    /// </summary>
    public void Moved(LogIndex index, in EntryPosition from, in EntryPosition to, ulong batch)
    {
        if (index <= Offset || index > StoredLast || this[index] != from)
        {
            log.SegmentOf(to).DropLive(to.Length, batch);
            return;
        }

        log.SegmentOf(from).DropLive(from.Length, batch);
        this[index] = to;
    }

    /// <summary>Called after an entry has become readable again. Advances the first unreadable index if it was that entry's.</summary>
    public void BecomeKnown(LogIndex index)
    {
        if (index.Value == _firstUnknown)
        {
            FindFirstUnknown(index.Value);
        }
    }

    /// <summary>Records that an entry can no longer be read.</summary>
    public void BecomeDamaged(LogIndex index)
    {
        ref var position = ref this[index];
        position = position with { State = EntryState.Damaged };
        _firstUnknown = Math.Min(_firstUnknown, index.Value);
    }

    /// <summary>The unreadable entries, in order.</summary>
    public IEnumerable<UnknownEntry> Unknown()
    {
        for (var index = _firstUnknown; index <= StoredLast.Value; index++)
        {
            var position = this[new(index)];
            if (position.State != EntryState.Known)
            {
                yield return new(new(index), position.State == EntryState.Damaged ? position.Term : null, position.Length);
            }
        }
    }

    /// <summary>The terms of all entries that are not lost, from <see cref="Offset"/> on.</summary>
    public List<TermRange> TermRanges()
    {
        List<TermRange> ranges = [new(OffsetTerm, Offset, Offset)];
        for (var index = Offset.Next; index <= StoredLast; index = index.Next)
        {
            if (this[index] is not { State: not EntryState.Lost, Term: var term })
            {
                continue;
            }

            if (ranges[^1].Term == term)
            {
                ranges[^1] = ranges[^1] with { Last = index };
            }
            else
            {
                ranges.Add(new(term, index, index));
            }
        }

        return ranges;
    }

    /// <inheritdoc cref="GroupLog.FirstWithin"/>
    public LogIndex FirstWithin(LogIndex from, LogIndex to, long bytesMax)
    {
        from = new(Math.Max(from.Value, Offset.Value + 1));
        for (var index = to; index >= from; index = index.Previous)
        {
            bytesMax -= index > StoredLast ? 0 : RecordHeader.Occupied(this[index].Length);
            if (bytesMax < 0)
            {
                return index.Next;
            }
        }

        return from;
    }

    /// <summary>
    /// Removes the entries up to <paramref name="index"/>. If <paramref name="index"/> is not below the last entry, all are removed.
    /// </summary>
    public void DropThrough(LogIndex index, Term term)
    {
        if (index >= StoredLast)
        {
            Reset(index, term);
            return;
        }

        var count = index - Offset;
        for (ulong i = 0; i < count; i++)
        {
            Release(_positions[i]);
        }

        _positions.DropFirst(count);
        _cache.DropThrough(index.Value);
        (Offset, OffsetTerm) = (index, term);
        if (_firstUnknown <= index.Value)
        {
            FindFirstUnknown(index.Value + 1);
        }
    }

    /// <summary>Removes the entries from <paramref name="index"/> on.</summary>
    public void DropFrom(LogIndex index)
    {
        if (index > StoredLast)
        {
            return;
        }

        var count = StoredLast - index.Previous;
        for (var i = _positions.Count - count; i < _positions.Count; i++)
        {
            Release(_positions[i]);
        }

        _positions.DropLast(count);
        _cache.DropFrom(index.Value);
        Durable = new(Math.Min(Durable.Value, index.Value - 1));
        _flushing = new(Math.Min(_flushing.Value, index.Value - 1));
        if (_firstUnknown >= index.Value)
        {
            _firstUnknown = AllReadable;
        }
    }

    /// <summary>Removes all entries. The next one follows <paramref name="index"/>.</summary>
    public void Reset(LogIndex index, Term term)
    {
        DropFrom(Offset.Next);
        (Offset, OffsetTerm) = (index, term);
    }

    /// <summary>Adds an entry from its record during recovery. Entries between the last one and this one are lost.</summary>
    /// <exception cref="LogFormatException">The gap before the entry is too large to be real.</exception>
    public void Replay(in RecordHeader header, Segment segment, int at, bool isIntact)
    {
        FillGap(header.Group, header.Index);
        var state = isIntact ? EntryState.Known : EntryState.Damaged;
        var position = new EntryPosition(header.Term, (uint)segment.Number, at, header.Length, header.EntryType, state);
        segment.AddLive(header.Length);
        Bytes += RecordHeader.Occupied(header.Length);
        if (header.Index > StoredLast)
        {
            _positions.Add(position);
        }
        else
        {
            ref var old = ref this[header.Index];
            Release(old);
            old = position;
            BecomeKnown(header.Index);
        }

        if (!isIntact)
        {
            _firstUnknown = Math.Min(_firstUnknown, header.Index.Value);
        }
    }

    /// <summary>Marks the entries after <paramref name="index"/> as lost: neither their terms nor their payloads can be trusted.</summary>
    public void LoseAfter(ulong index)
    {
        while (++index <= StoredLast.Value)
        {
            ref var position = ref this[new(index)];
            position = position with { State = EntryState.Lost };
            _firstUnknown = Math.Min(_firstUnknown, index);
        }
    }

    /// <summary>Whether the entries from <paramref name="from"/> on are in memory.</summary>
    public bool IsCached(ulong from) => from >= _cache.First && from < _cache.End;

    /// <summary>
    /// The index at which a disk read that starts at <paramref name="from"/> can stop: the first cached entry after it, or
    /// <paramref name="until"/> if that comes first.
    /// </summary>
    public ulong ColdUntil(ulong from, ulong until) =>
        Math.Min(until, _cache.End > _cache.First && _cache.First > from ? _cache.First : until);

    /// <summary>Returns an entry that is in the cache.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly Entry Cached(ulong index) => ref _cache.At(index);

    private void FindFirstUnknown(ulong index)
    {
        for (; index <= StoredLast.Value; index++)
        {
            if (this[new(index)].State != EntryState.Known)
            {
                _firstUnknown = index;
                return;
            }
        }

        _firstUnknown = AllReadable;
    }

    private void FillGap(GroupId group, LogIndex next)
    {
        if (next <= StoredLast.Next)
        {
            return;
        }

        if (next - StoredLast > LogLimits.GapEntriesMax)
        {
            throw new LogFormatException($"group {group} lacks {next - StoredLast} entries before index {next}");
        }

        _firstUnknown = Math.Min(_firstUnknown, StoredLast.Value + 1);
        while (StoredLast.Next < next)
        {
            _positions.Add(new(default, 0, 0, 0, EntryType.Normal, EntryState.Lost));
        }
    }

    private void Release(in EntryPosition position)
    {
        if (position.HasRecord)
        {
            log.SegmentOf(position).DropLive(position.Length, log.OpenBatch);
            Bytes -= RecordHeader.Occupied(position.Length);
        }
    }
}
