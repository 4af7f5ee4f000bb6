using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>The expected content of a group's log whose entries may be damaged or lost.</summary>
internal sealed class DamagedGroup
{
    private Term _offsetTerm;
    private HardState _hardState;
    private bool _isVoteUnknown;
    private bool _isTailUncertain;

    public LogIndex Offset { get; private set; }

    /// <summary>The entries after <see cref="Offset"/>. Those of lost batches have no record.</summary>
    public List<(Written? Record, EntryState State)> Entries { get; private set; } = [];

    public LogIndex StoredLast => Offset + (ulong)Entries.Count;

    public LogIndex Last => Offset + (ulong)Entries.TakeWhile(static entry => entry.State == EntryState.Known).Count();

    public (Written? Record, EntryState State) this[LogIndex index]
    {
        get => index > Offset && index <= StoredLast ? Entries[(int)(index - Offset) - 1] : (null, EntryState.Lost);
        set => Entries[(int)(index - Offset) - 1] = value;
    }

    public void Apply(Written record)
    {
        var (term, index, _, _) = record.Entry;
        if (record.Type == RecordType.HardState)
        {
            (_hardState, _isVoteUnknown) = (new(term, new(1), index), false);
        }
        else if (record.Type != RecordType.Entry)
        {
            Entries = record.Type == RecordType.Reset ? [] : [.. Entries.Skip((int)(index - Offset))];
            (Offset, _offsetTerm) = (index, term);
            _isTailUncertain &= record.Type != RecordType.Reset;
        }
        else
        {
            if (record.Flags == RecordFlags.None)
            {
                (Entries, _isTailUncertain) = ([.. Entries.Take((int)(index - Offset))], false);
            }

            while (StoredLast < index)
            {
                Entries.Add((null, EntryState.Lost));
            }

            this[index] = (record, record.State);
        }
    }

    public void Replay(Written record)
    {
        if (record.State == EntryState.Lost)
        {
            _isVoteUnknown = _isTailUncertain = true;
            LoseAfter(_hardState.Commit);
            return;
        }

        Apply(record);
        if (record.Flags == RecordFlags.Refills)
        {
            LoseAfter(record.Entry.Index);
        }
    }

    public void LoseAfter(LogIndex index) =>
        Entries = [.. Entries.Select((entry, i) => (entry.Record, Offset + (ulong)i < index ? entry.State : EntryState.Lost))];

    public void Compare(GroupLog log)
    {
        Unless((log.FirstIndex, log.LastIndex, log.StoredLast, log.HardState) == (Offset.Next, Last, StoredLast, _hardState));
        Unless(log.HasUnknown == (Last < StoredLast) && log.Term(Offset, out var term) == LogRead.Ok && term == _offsetTerm);
        Unless(
            log.Unknown()
                .SequenceEqual(
                    Entries
                        .Index()
                        .Where(static one => one.Item.State != EntryState.Known)
                        .Select(one => new UnknownEntry(
                            Offset.Next + (ulong)one.Index,
                            one.Item.State == EntryState.Lost ? null : one.Item.Record!.Entry.Term,
                            one.Item.Record?.Entry.Data.Length ?? 0
                        ))
                )
        );
        UnlessExactly(!log.IsHardStateUnknown, !_isVoteUnknown);
        UnlessExactly(!log.IsTailUncertain, !_isTailUncertain);
        var read = new EntryBuffer();
        _ = log.Entries(Offset.Next, Last.Next, ulong.MaxValue, read);
        Unless(read.Count == (int)(Last - Offset) && read.Span.ToArray().Index().All(one => Entries[one.Index].Record!.Is(one.Item)));
        Unless(log.Term(Last.Next, out _) == LogRead.Unavailable && log.FindConfChange(Offset.Next, Last + 3) == Last.Next);
        UnlessLive(log.FirstCached > Offset && log.FirstCached <= StoredLast.Next);
        UnlessLive(log.Bytes == Entries.Sum(static entry => entry.Record?.Bytes) && log.FindConfChange(Offset, Last) == Offset);
        UnlessLive(Offset == default || log.Term(Offset.Previous, out _) == LogRead.Compacted);
    }

    /// <summary>
    /// A record in a segment. A record of another type than an entry uses only the term and the index of <see cref="Entry"/>.
    /// </summary>
    internal sealed record Written(RecordType Type, Entry Entry, ulong Batch, RecordFlags Flags)
    {
        public EntryState State { get; set; }

        public int Bytes => RecordHeader.Occupied(Entry.Data.Length);

        public bool Is(Entry? other) =>
            other is { } read && read with { Data = Entry.Data } == Entry && read.Data.Span.SequenceEqual(Entry.Data.Span);
    }
}
