using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>
/// The whole log as the Raft algorithm sees it: the stored entries, and the "unstable" end that is not durable yet. If both have an entry
/// at the same index, the unstable one counts.
/// </summary>
internal sealed class RaftLog
{
    private readonly IRaftStorage _storage;

    public RaftLog(IRaftStorage storage)
    {
        _storage = storage;
        LastIndex = storage.LastIndex;
        if (storage.Term(LastIndex, out var last) != LogRead.Ok)
        {
            throw new InconsistentStorageException($"the stored log ends at {LastIndex} but its term there cannot be read");
        }

        LastTerm = last;
        Unstable = new(LastIndex.Next);
        Committed = storage.FirstIndex.Previous;
    }

    /// <summary>The entries that are not known to be durable.</summary>
    public UnstableLog Unstable { get; }

    /// <summary>The highest index known to be committed. Invariant: not above <see cref="LastIndex"/>.</summary>
    public LogIndex Committed { get; private set; }

    public LogIndex LastIndex { get; private set; }

    /// <summary>The last index that the storage has reported as durable.</summary>
    public LogIndex DurableIndex => Unstable.Offset.Previous;

    /// <summary>The term of the last entry.</summary>
    public Term LastTerm { get; private set; }

    /// <summary>Counts truncations. While it is unchanged, entries that were read remain valid.</summary>
    public ulong Version { get; private set; }

    /// <summary>The first index whose entry can be read.</summary>
    public LogIndex FirstIndex => Unstable.Snapshot is { } snapshot ? snapshot.Metadata.Index.Next : _storage.FirstIndex;

    /// <summary>Sets the commit index from before a restart.</summary>
    public void StartAt(LogIndex committed)
    {
        if (committed < Committed || committed > LastIndex)
        {
            throw new InconsistentStorageException(
                $"the stored commit index {committed} is outside the stored log [{Committed}, {LastIndex}]"
            );
        }

        Committed = committed;
    }

    /// <summary>Returns the term of the entry at an index. The index may also be the one before the first entry.</summary>
    public bool TryTerm(LogIndex index, out Term term)
    {
        if (index == LastIndex)
        {
            term = LastTerm;
            return true;
        }

        if (Unstable.TryTerm(index, out term))
        {
            return true;
        }

        return index < LastIndex && index.Next >= FirstIndex && _storage.Term(index, out term) == LogRead.Ok;
    }

    /// <summary>Whether the log contains an entry with this index and term.</summary>
    public bool Matches(LogIndex index, Term term) => TryTerm(index, out var here) && here == term;

    /// <summary>Whether a log with this last entry is at least as up-to-date as this one (Ongaro 2014, section 3.6.1).</summary>
    public bool IsUpToDate(LogIndex last, Term term) => term > LastTerm || (term == LastTerm && last >= LastIndex);

    /// <summary>
    /// Estimates where another log still agrees with this one, given one of its entries. Returns the highest index not above
    /// <paramref name="index"/> whose term here is at most <paramref name="term"/>. Stops early at an index whose term is unknown, and
    /// returns term 0 for it.
    /// </summary>
    public (LogIndex Index, Term Term) FindConflictByTerm(LogIndex index, Term term)
    {
        for (; index > LogIndex.Zero; index = index.Previous)
        {
            if (!TryTerm(index, out var here))
            {
                return (index, default);
            }

            if (here <= term)
            {
                return (index, here);
            }
        }

        return default;
    }

    /// <summary>Appends a leader's own proposals.</summary>
    public void Append(ReadOnlySpan<Entry> proposals, Term term)
    {
        var added = Unstable.Extend(proposals.Length);
        var index = LastIndex;
        for (var i = 0; i < added.Length; i++)
        {
            index = index.Next;
            added[i] = new(term, index, proposals[i].Type, proposals[i].Data);
        }

        (LastIndex, LastTerm) = (index, term);
    }

    /// <summary>
    /// Appends entries from a leader that follow (<paramref name="prevTerm"/>, <paramref name="prev"/>), and updates the commit index.
    /// </summary>
    public AppendOutcome MaybeAppend(LogIndex prev, Term prevTerm, ReadOnlySpan<Entry> entries, LogIndex commit)
    {
        if (!Matches(prev, prevTerm))
        {
            return AppendOutcome.Mismatch;
        }

        var known = 0;
        while (known < entries.Length && entries[known].Index <= LastIndex && Matches(entries[known].Index, entries[known].Term))
        {
            known++;
        }

        if (known < entries.Length)
        {
            if (entries[known].Index <= Committed)
            {
                return AppendOutcome.Contradiction;
            }

            Replace(entries[known..]);
        }

        var last = prev + (ulong)entries.Length;
        CommitTo(commit < last ? commit : last);
        return AppendOutcome.Appended;
    }

    /// <summary>
    /// Whether a leader's entries prove that the leader's log does not contain an entry that is committed here: the histories have forked.
    /// </summary>
    public bool Contradicts(LogIndex prev, Term prevTerm, ReadOnlySpan<Entry> entries)
    {
        var isOther = Contradicts(prev, prevTerm);
        for (var i = 0; !isOther && i < entries.Length && entries[i].Index <= Committed; i++)
        {
            isOther = Contradicts(entries[i].Index, entries[i].Term);
        }

        return isOther;
    }

    /// <summary>Whether a log that has this entry cannot also have the last entry that is committed here.</summary>
    /// <remarks>
    /// Terms never decrease along a log. Suppose index 10 of term 3 is committed here. A log with index 12 of term 2 cannot contain it.
    /// Neither can a log with index 4 of term 5, even if index 4 is compacted here.
    /// </remarks>
    private bool Contradicts(LogIndex index, Term term)
    {
        var isKnown = TryTerm(index, out var here);
        if (isKnown && here == term)
        {
            return false;
        }

        Invariant.Check(Committed <= LastIndex);
        return TryTerm(Committed, out var last) && (index > Committed ? term < last : isKnown || term > last);
    }

    /// <summary>Raises the commit index. Invariant: the log contains the entry.</summary>
    public void CommitTo(LogIndex index)
    {
        if (index > Committed)
        {
            Invariant.Check(index <= LastIndex);
            Committed = index;
        }
    }

    /// <summary>
    /// Commits up to an index if the entry there has the given term. A leader passes its own term (Ongaro 2014, section 3.6.2).
    /// </summary>
    /// <remarks>
    /// An entry of an older term is not safe just because a majority has it. Example with voters 1, 2 and 3:
    /// 1. Node 1 appends index 5 in term 2, and node 3 appends another index 5 in term 3. Neither sends it.
    /// 2. Node 1 wins term 4, copies its index 5 to node 2, and crashes. Two of three nodes have that entry.
    /// 3. Node 3 wins term 5 with node 2, because its last term is higher, and overwrites index 5.
    /// Once node 2 also has an entry of term 4, it refuses node 3. So once a majority has an entry of term 4, that entry and all before it
    /// are committed.
    /// </remarks>
    public bool MaybeCommit(LogIndex index, Term term)
    {
        if (index <= Committed || !Matches(index, term))
        {
            return false;
        }

        CommitTo(index);
        return true;
    }

    /// <summary>Replaces the whole log by a snapshot.</summary>
    public void Restore(Snapshot snapshot)
    {
        Invariant.Check(snapshot.Metadata.Index > Committed);
        Version++;
        Unstable.Restore(snapshot);
        (LastIndex, LastTerm) = (snapshot.Metadata.Index, snapshot.Metadata.Term);
        Committed = LastIndex;
    }

    /// <summary>The snapshot to send to a follower; null if there is none.</summary>
    public Snapshot? Snapshot() => Unstable.Snapshot ?? (_storage.Snapshot(out var stored) == LogRead.Ok ? stored : null);

    /// <summary>
    /// Appends the entries [<paramref name="from"/>, <paramref name="until"/>) to a buffer, up to the size limit, but at least one. Returns
    /// false if the first ones have been compacted.
    /// </summary>
    public bool TryRead(LogIndex from, LogIndex until, ulong bytesMax, EntryBuffer destination)
    {
        Invariant.Check(from <= until && until <= LastIndex.Next);
        if (from < FirstIndex)
        {
            return false;
        }

        var start = destination.Count;
        if (from < Unstable.Offset)
        {
            var storedUntil = until < Unstable.Offset ? until : Unstable.Offset;
            if (from < storedUntil && _storage.Entries(from, storedUntil, bytesMax, destination) != LogRead.Ok)
            {
                destination.Truncate(start);
                return false;
            }

            var stored = destination.Count - start;
            Invariant.Check(stored == 0 || destination[start].Index == from);
            from += (ulong)stored;
            Invariant.Check(from <= storedUntil && (stored == 0 || destination[start + stored - 1].Index.Next == from));
            if (from < storedUntil || from == until)
            {
                return true;
            }
        }

        AppendUnstable(Unstable.Slice(from, until), bytesMax, destination, start);
        return true;
    }

    /// <summary>Whether (<paramref name="after"/>, <paramref name="last"/>] contains or may contain a configuration change.</summary>
    public bool HasConfChange(LogIndex after, LogIndex last)
    {
        var (from, until) = (after.Next, last.Next);
        if (from < FirstIndex)
        {
            return true;
        }

        if (from < Unstable.Offset)
        {
            var storedUntil = until < Unstable.Offset ? until : Unstable.Offset;
            if (_storage.FindConfChange(from, storedUntil) < storedUntil)
            {
                return true;
            }

            from = storedUntil;
        }

        foreach (ref readonly var entry in from < until ? Unstable.Slice(from, until) : default)
        {
            if (entry.IsConfChange)
            {
                return true;
            }
        }

        return false;
    }

    private static void AppendUnstable(ReadOnlySpan<Entry> entries, ulong bytesMax, EntryBuffer destination, int start)
    {
        if (bytesMax == ulong.MaxValue)
        {
            destination.AddRange(entries);
            return;
        }

        ulong bytes = 0;
        foreach (ref readonly var entry in destination.Span[start..])
        {
            bytes += entry.EncodedBytes;
        }

        var count = 0;
        for (; count < entries.Length; count++)
        {
            bytes += entries[count].EncodedBytes;
            if (bytes > bytesMax && (count > 0 || destination.Count > start))
            {
                break;
            }
        }

        destination.AddRange(entries[..count]);
    }

    private void Replace(ReadOnlySpan<Entry> entries)
    {
        Invariant.Check(entries[0].Index > Committed && entries[0].Index <= LastIndex.Next);
        if (entries[0].Index <= LastIndex)
        {
            Version++;
            Unstable.TruncateFrom(entries[0].Index);
        }

        entries.CopyTo(Unstable.Extend(entries.Length));
        (LastIndex, LastTerm) = (entries[^1].Index, entries[^1].Term);
    }
}
