using Wetware.Raft;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>A member's log as a list, and how far its storage and its state machine have come.</summary>
internal sealed class ModelLog
{
    private readonly IRaftStorage _storage;
    private readonly ulong _applyingBytesMax;
    private ulong _writing;
    private ulong _applying;
    private ulong _applyingBytes;
    private bool _isApplyCut;
    private Snapshot? _handedOut;

    public ModelLog(RaftConfig config)
    {
        _storage = config.Storage;
        var stored = new EntryBuffer();
        _ = _storage.Entries(_storage.FirstIndex, _storage.LastIndex.Next, ulong.MaxValue, stored);
        _ = _storage.Term(new(Offset), out var term);
        Entries = [.. new Entry[Offset], new(term, new(Offset), default, default), .. stored.Span];
        Durable = _writing = Last;
        Commit = Math.Min(_storage.HardState.Commit.Value, Last);
        Applied = _applying = Math.Max(Offset, config.Applied.Value);
        _applyingBytesMax = config.ApplyingBytesMax > 0 ? config.ApplyingBytesMax : Math.Max(1, config.MessageBytesMax);
    }

    /// <summary>Each entry at its index. Those before <see cref="Offset"/> may be blank.</summary>
    public List<Entry> Entries { get; private set; }

    /// <summary>The snapshot that is not installed yet.</summary>
    public Snapshot? Pending { get; private set; }

    public Snapshot? Snapshot => Pending ?? (_storage.Snapshot(out var stored) == LogRead.Ok ? stored : null);

    public ulong Offset => Pending?.Metadata.Index.Value ?? (_storage.FirstIndex.Value - 1);

    public ulong Last => (ulong)Entries.Count - 1;

    /// <summary>The term and index of the last entry. The tuples compare as Raft compares logs in an election.</summary>
    public (ulong Term, ulong Index) End => (Entries[^1].Term.Value, Last);

    public ulong Commit { get; private set; }

    public ulong Durable { get; private set; }

    public ulong Applied { get; private set; }

    public bool IsWriting => _writing > Durable;

    public static ulong PayloadOf(Entry[] entries) => (ulong)entries.Sum(static entry => entry.Data.Length);

    public ulong? TermAt(ulong index) => index >= Offset && index <= Last ? Entries[(int)index].Term.Value : null;

    public void CommitTo(ulong index) => Commit = Math.Max(Commit, index);

    /// <summary>Returns the entries of a range up to a size limit, but always the first entry.</summary>
    public Entry[] Read(ulong after, ulong last, ulong bytesMax = ulong.MaxValue)
    {
        var bytes = 0UL;
        return after >= last
            ? []
            : [.. Entries[((int)after + 1)..((int)last + 1)].TakeWhile((entry, i) => (bytes += entry.EncodedBytes) <= bytesMax || i == 0)];
    }

    /// <summary>The highest index at which this log could match another log that has an entry with this index and term.</summary>
    public ulong LastPossible(ulong index, ulong term) => TermAt(index) > term ? LastPossible(index - 1, term) : index;

    public bool Contradicts(ulong index, ulong term) =>
        index > Commit ? term < TermAt(Commit)
        : index < Offset ? term > TermAt(Commit)
        : term != TermAt(index);

    public void Put(Entry entry)
    {
        if (TermAt(entry.Index.Value) != entry.Term.Value)
        {
            Entries.RemoveRange((int)entry.Index.Value, Entries.Count - (int)entry.Index.Value);
            (Durable, _writing) = (Math.Min(Durable, Last), Math.Min(_writing, Last));
            Entries.Add(entry);
        }
    }

    public void Restore(Snapshot snapshot)
    {
        Pending = snapshot;
        Entries = [.. new Entry[Offset], new(snapshot.Metadata.Term, new(Offset), default, default)];
        Commit = Durable = _writing = Last;
    }

    public (Entry[] Entries, Snapshot? Snapshot) BeginWrite()
    {
        var write = (Read(_writing, Last), Pending == _handedOut ? null : Pending);
        (_writing, _handedOut) = (Last, Pending);
        return write;
    }

    public void EndWrite(ulong index, ulong term) => Durable = TermAt(index) == term ? Math.Max(Durable, index) : Durable;

    public void EndInstall(Snapshot snapshot)
    {
        Pending = Pending == snapshot ? null : Pending;
        EndApply(snapshot.Metadata.Index.Value, []);
    }

    public Entry[] BeginApply()
    {
        var last = Math.Min(Commit, Durable);
        if (Pending is not null || _isApplyCut || _applyingBytes >= _applyingBytesMax)
        {
            return [];
        }

        var entries = Read(_applying, last, _applyingBytesMax - _applyingBytes);
        _applying += (ulong)entries.Length;
        (_applyingBytes, _isApplyCut) = (_applyingBytes + SizeOf(entries), _applying < last);
        return entries;
    }

    public void EndApply(ulong index, Entry[] entries)
    {
        (Applied, _applying) = (Math.Max(Applied, index), Math.Max(_applying, index));
        (_applyingBytes, _isApplyCut) = (_applyingBytes - SizeOf(entries), false);
    }

    private static ulong SizeOf(Entry[] entries) => (ulong)entries.Sum(static entry => (long)entry.EncodedBytes);
}
