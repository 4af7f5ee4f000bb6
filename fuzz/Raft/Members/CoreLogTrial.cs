using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft;
using Wetware.Raft.Consensus;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// Compares the core's view of its log with a list, while leaders replace its end, and the storage and the state machine lag.
/// </summary>
internal sealed class CoreLogTrial(ulong seed)
{
    private readonly MemoryStorage _storage = new();
    private readonly ApplyQueue _apply = new(default, 1 + (seed % 100));
    private readonly Queue<ReadOnlyMemory<Entry>> _applying = new();

    // Each entry at its index, also the compacted ones.
    private readonly List<Entry> _entries = [default];
    private Prng _random = new(seed);
    private int _offset;
    private int _commit;
    private int _durable;
    private int _writing;
    private int _taken;
    private ulong _term;

    private int Last => _entries.Count - 1;

    public void Run()
    {
        var log = new RaftLog(_storage);
        Action<RaftLog>[] steps = [Append, Append, Append, Persist, Persist, Apply, Apply, Compact, Restore];
        for (var step = 0; step < 40; step++)
        {
            var (version, last) = (log.Version, _entries[^1]);
            steps[_random.Below((ulong)steps.Length)](log);

            // Readers may share entries while the log's version is unchanged, so replacing an entry must change the version.
            TrialFailure.Unless(log.Version != version || _entries.Contains(last));
            Compare(log);
        }

        var commit = At(_random.Between(Math.Max(0, _offset - 1), (int)_storage.LastIndex.Value + 2));
        var starts = !TrialFailure.Throws<InconsistentStorageException>(() => new RaftLog(_storage).StartAt(commit));
        TrialFailure.UnlessExactly(starts, commit >= At(_offset) && commit <= _storage.LastIndex);
    }

    private static LogIndex At(int index) => new((ulong)index);

    /// <summary>Continues the model after an index, with the entries of a new term.</summary>
    private void Fork(int kept)
    {
        _entries.RemoveRange(kept + 1, Last - kept);
        (_term, _durable, _writing) = (_term + 1, Math.Min(_durable, kept), Math.Min(_writing, kept));
        for (var count = _random.Between(1, 12); count > 0; count--)
        {
            var type = _random.Chance(0.1) ? EntryType.ConfChangeV2 : EntryType.Normal;
            _entries.Add(Logs.Entry(_term, (ulong)Last + 1, _random.Between(1, 20)) with { Type = type });
        }
    }

    private void Append(RaftLog log)
    {
        var (kept, replaced) = (_random.Between(_commit, Last), _entries[^1]);
        var previous = _random.Between(_offset, kept);
        Fork(kept);
        var (entries, commit) = (_entries[(previous + 1)..].ToArray(), _random.Between(0, Last + 1));
        TrialFailure.Unless(log.MaybeAppend(At(previous), _entries[previous].Term.Next, entries, At(commit)) == AppendOutcome.Mismatch);
        TrialFailure.UnlessLive(log.MaybeAppend(At(previous), _entries[previous].Term, entries, At(commit)) == AppendOutcome.Appended);
        _commit = Math.Clamp(commit, _commit, Last);
        if (replaced.Index > At(kept))
        {
            // The write of the replaced entry ends late.
            log.Unstable.StableTo(replaced.Index, replaced.Term);
        }
    }

    private void Persist(RaftLog log)
    {
        var upTo = _random.Between(_durable, Last);
        log.Unstable.AcceptInProgress();
        _storage.Append([.. _entries[(_durable + 1)..(upTo + 1)]]);
        log.Unstable.StableTo(At(upTo), _entries[upTo].Term);
        (_durable, _writing) = (upTo, Last);
    }

    private void Apply(RaftLog log)
    {
        var allowUnstable = _random.Chance(0.5);
        var taken = _apply.Take(log, allowUnstable, new());
        if (!taken.IsEmpty)
        {
            TrialFailure.Unless(_entries.Skip(_taken + 1).Take(taken.Length).SequenceEqual(taken.ToArray()));
            _taken += taken.Length;
            TrialFailure.Unless(_taken <= _commit && (allowUnstable || _taken <= _durable));
            _applying.Enqueue(taken);
        }

        TrialFailure.UnlessLive(_applying.Count > 0 || _taken >= Math.Min(_commit, _durable));
        while (_random.Chance(0.5) && _applying.TryDequeue(out var done))
        {
            _apply.AppliedTo(done.Span[^1].Index, ApplyQueue.BytesOf(done.Span));
        }
    }

    private void Compact(RaftLog log)
    {
        if (Math.Min(_taken, _durable) is var limit && At(limit) >= log.FirstIndex)
        {
            _storage.Compact(At(_offset = _random.Between(_offset + 1, limit)));
        }
    }

    private void Restore(RaftLog log)
    {
        Fork(_random.Between(_commit, Last));
        var snapshot = new Snapshot(new(At(Last), new(_term), ConfState.Empty), default);
        log.Restore(snapshot);
        log.Unstable.StableSnapshotTo(At(_offset));
        _offset = _commit = _durable = _writing = _taken = Last;
        Compare(log);
        TrialFailure.Unless(log.Snapshot() == snapshot && !_apply.HasNext(log, allowUnstable: true));
        _storage.Install(snapshot);
        log.Unstable.StableSnapshotTo(At(Last));
        _apply.AppliedTo(At(Last), 0);
    }

    private void Compare(RaftLog log)
    {
        TrialFailure.Unless((log.FirstIndex, log.LastIndex, log.LastTerm) == (At(_offset + 1), At(Last), _entries[^1].Term));
        TrialFailure.Unless(
            log.Committed <= At(_commit) && log.DurableIndex <= At(_durable) && log.Unstable.InProgress <= At(_writing + 1)
        );
        TrialFailure.UnlessLive(log.Committed == At(_commit) && log.DurableIndex == At(_durable));
        var index = _random.Between(Math.Max(0, _offset - 2), Last + 1);
        var term = new Term(Math.Max(1, _entries[Math.Min(index, Last)].Term.Value) + _random.Below(3) - 1);
        var matches = index >= _offset && index <= Last && _entries[index].Term == term;
        var isPossible =
            index > _commit ? term >= _entries[_commit].Term
            : index < _offset ? term <= _entries[_commit].Term
            : matches;
        TrialFailure.UnlessExactly(log.Matches(At(index), term), matches);
        TrialFailure.UnlessExactly(!log.Contradicts(At(index), term, []), isPossible);
        TrialFailure.UnlessExactly(log.IsUpToDate(At(index), term), (term.Value, index).CompareTo((_term, Last)) >= 0);
        if (index > _offset && index <= Last)
        {
            Entry[] entry = [_entries[index] with { Term = term }];
            TrialFailure.UnlessExactly(!log.Contradicts(At(index - 1), _entries[index - 1].Term, entry), matches || index > _commit);
            CompareRange(log, _entries[index.._random.Between(index + 1, Last + 1)]);
        }
    }

    private void CompareRange(RaftLog log, List<Entry> range)
    {
        var (read, count) = (new EntryBuffer(), _random.Between(0, range.Count));
        var limit = count == range.Count ? ulong.MaxValue : (ulong)range.Take(count).Sum(static entry => (long)entry.EncodedBytes);
        // Start with a buffer that is not empty, because several reads share one buffer.
        read.Add(_entries[^1]);
        TrialFailure.Unless(log.TryRead(range[0].Index, range[^1].Index.Next, limit, read) && read.Count > 1);
        TrialFailure.Unless(range.Take(read.Count - 1).SequenceEqual(read.Span[1..].ToArray()));
        TrialFailure.UnlessLive(read.Count - 1 == Math.Max(1, count));
        TrialFailure.UnlessExactly(
            !log.HasConfChange(range[0].Index.Previous, range[^1].Index),
            !range.Exists(static entry => entry.IsConfChange)
        );
    }
}
