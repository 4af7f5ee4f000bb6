using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Runs random operations on a log, and also damages and repairs entries. It either loses whole batches (the records of one write) or frees
/// segments. After each restart, the model is rebuilt from a list of all records.
/// </summary>
internal sealed class DamageTrial(ulong seed, bool losesBatches)
{
    private const int Sector = 512;

    private readonly SimulatedDisk _disk = new(seed);
    private readonly List<DamagedGroup.Written> _records = [];
    private DamagedGroup _model = new();
    private Prng _random = new(seed);
    private bool _isRefilling;

    public void Run()
    {
        var options = Logs.Small with { SegmentBytes = 16 * Sector, CacheBytes = _random.Pick(0, 100) };
        Action<WriteAheadLog, GroupLog>[] steps = [Append, Append, Append, Append, Append, Vote, Compact, Free, Scrub, Scrub, Scrub];
        for (var life = 0; life < 20; life++)
        {
            using var log = WriteAheadLog.Open(_disk, options);
            var group = log.Group(new(1));
            Recover(log, group);
            for (var step = _random.Between(0, 14); step > 0; step--)
            {
                _random.Pick(steps)(log, group);
                _model.Compare(group);
            }

            log.Commit();
            Repair(group);
            Damage(log, group);
            _disk.Crash();
        }
    }

    private void Recover(WriteAheadLog log, GroupLog group)
    {
        (_model, _isRefilling) = (new(), false);
        _records.ForEach(_model.Replay);
        _model.Compare(group);
        Scrub(log, group);
        if (_random.Chance(0.5))
        {
            group.DoubtBehindLost();
            var lost = _model.Entries.FindIndex(static entry => entry.State == EntryState.Lost);
            _isRefilling = lost >= 0;
            _model.LoseAfter(_isRefilling ? _model.Offset + (ulong)lost : _model.StoredLast);
        }
    }

    private LogIndex AnyIndex() => _model.Offset + _random.Below((ulong)_model.Entries.Count + 2);

    private void Note(WriteAheadLog log, RecordType type, Entry entry, RecordFlags flags = default)
    {
        _records.Add(new(type, entry, log.OpenBatch, flags));
        _model.Apply(_records[^1]);
    }

    private void Append(WriteAheadLog log, GroupLog group)
    {
        var index = _random.Pick(_model.StoredLast.Next, _model.StoredLast.Next, _model.Last.Next, AnyIndex());
        for (var count = _random.Between(1, 3); count > 0; count--, index = index.Next)
        {
            var (old, state) = _model[index];
            var term = old is not null && _random.Chance(0.8) ? old.Entry.Term : new((ulong)_records.Count + 1);
            var entry = new Entry(term, index, default, _random.Bytes(_random.Between(16, 40)));
            group.Append([entry]);
            if (index > _model.StoredLast || (state != EntryState.Lost && term != old!.Entry.Term))
            {
                Note(log, RecordType.Entry, entry);
            }
            else if (index > _model.Offset && state != EntryState.Known)
            {
                Note(log, RecordType.Entry, entry, _isRefilling && state == EntryState.Lost ? RecordFlags.Refills : RecordFlags.Restates);

                // A restored entry is not cached, so it can be read only after its flush.
                log.Commit();
            }
        }
    }

    private void Vote(WriteAheadLog log, GroupLog group)
    {
        var state = new HardState(new((ulong)_records.Count), new(1), AnyIndex());
        group.SetHardState(state);
        Note(log, RecordType.HardState, new(state.Term, state.Commit, default, default));
    }

    private void Compact(WriteAheadLog log, GroupLog group)
    {
        var index = _random.Pick(_model.Offset, AnyIndex()).Next;
        var snapshot = new Snapshot(new(index, _model[index].Record?.Entry.Term ?? new(1), ConfState.Empty), default);
        var installs = index > _model.StoredLast || _random.Chance(0.1);
        Action<Snapshot> use = installs ? group.Install : group.CompactUnder;
        use(snapshot);
        Note(log, installs ? RecordType.Reset : RecordType.Compact, new(snapshot.Metadata.Term, index, default, default));
        Unless(group.Snapshot(out var latest) == LogRead.Ok && latest == snapshot);
        UnlessLive(log.Snapshots.Find(group.Id, index, snapshot.Metadata.Term) == snapshot);
    }

    private void Free(WriteAheadLog log, GroupLog group)
    {
        while (!losesBatches && _random.Chance(0.7))
        {
            log.Commit();
            log.Room.Reclaim();
            log.Room.MoveOldest();
        }
    }

    private void Scrub(WriteAheadLog log, GroupLog group)
    {
        log.Commit();
        for (var index = _model.Offset; index <= _model.StoredLast.Next; index = index.Next)
        {
            Unless(
                _model[index].Record is { State: EntryState.Known } record
                    ? record.Is(group.ReadStored(index))
                    : group.ReadStored(index) is null
            );
        }

        var all = group.Locate(default, long.MaxValue);
        Unless((all?.Next ?? group.FirstIndex) == _model.Last.Next && all?.FindDamaged() is null);
        UnlessLive(all is null || group.Locate(default, _model.Entries[0].Record!.Bytes)?.Next == group.FirstIndex.Next);
    }

    private void Repair(GroupLog group)
    {
        var index = _random.Pick(_model.Last.Next, AnyIndex());
        if (_random.Chance(0.3) && _model[index] is ({ } record, var state))
        {
            Unless(group.TryRestore(index, record.Entry.Data.Span) == (state == EntryState.Damaged));
            record.State = state == EntryState.Damaged ? EntryState.Known : record.State;
        }

        var bytesMax = _random.Between(0, 30);
        var flipped = _model.Entries.FindAll(entry =>
            entry is ({ State: EntryState.Damaged } one, EntryState.Damaged) && one.Entry.Data.Length <= bytesMax
        );
        UnlessLive(group.CorrectBits(bytesMax) == flipped.Count);
        flipped.ForEach(static entry => entry.Record!.State = EntryState.Known);
    }

    private void Damage(WriteAheadLog log, GroupLog group)
    {
        for (var index = AnyIndex(); _random.Chance(0.6) && _model[index] is ({ State: EntryState.Known } record, _); index = AnyIndex())
        {
            var (name, at) = Logs.Find(_disk, record.Entry.Data);
            _disk.CorruptAt(name, at + _random.Between(0, record.Entry.Data.Length - 1));
            record.State = EntryState.Damaged;
            if (index <= _model.Last && index < group.FirstCached)
            {
                var read = new EntryBuffer();
                _ = group.Entries(group.FirstIndex, group.LastIndex.Next, ulong.MaxValue, read);
                Unless(log.IsDamaged && read.Count == (int)(index - group.FirstIndex));
                _model[index] = (record, record.State);
                _model.Compare(group);
            }
        }

        if (
            losesBatches
            && _records.Count > 0
            && _records[^_random.Between(1, Math.Min(15, _records.Count))].Batch is var batch
            && batch < _records[^1].Batch
            && Logs.TryLose(_disk, batch)
        )
        {
            _records.FindAll(record => record.Batch == batch).ForEach(static record => record.State = EntryState.Lost);
        }
    }
}
