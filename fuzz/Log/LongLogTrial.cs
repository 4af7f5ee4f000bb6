using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Compares a log with a plain list while the log outgrows its cache, the pages of its index and its first small segments. Changes overlap
/// with flushes, as on a node.
/// </summary>
internal sealed class LongLogTrial(ulong seed)
{
    private readonly SimulatedDisk _disk = new(seed);
    private readonly byte[] _payloads = Logs.Payload(1, 1, 300);

    // Each entry at its index, also the compacted ones.
    private readonly List<Entry> _entries = [default];
    private Prng _random = new(seed);
    private int _first = 1;
    private int _durable;
    private int _flushing;
    private ulong _term = 1;

    private int Last => _entries.Count - 1;

    public void Run()
    {
        var options = Logs.Small with
        {
            SegmentBytes = (_random.Chance(0.5) ? 512 : 32) * 512,
            StartsSmall = true,
            CacheBytes = _random.Between(0, 4000),
        };
        for (var (life, format) = (0, IdentityFile.Version); life < 3; life++)
        {
            using var log = WriteAheadLog.Open(_disk, options);
            var group = log.Group(new(1));
            TrialFailure.Unless(log.Format == format && log.Groups.Count == 1);
            log.RaiseFormat(format = _random.Between(format, IdentityFile.VersionMax));
            for (var turns = life == 0 ? 2 : 5; turns > 0; turns--)
            {
                Turn(log, group);
            }

            log.Commit();
            _durable = Last;
            _disk.Crash();
        }
    }

    private static LogIndex At(int index) => new((ulong)index);

    private void Turn(WriteAheadLog log, GroupLog group)
    {
        if (_random.Chance(log.Recovery.IsFresh ? 0.5 : 0.05))
        {
            _entries.Add(Logs.Entry(_term, (ulong)Last + 1, _random.Between(8, log.EntryBytesMax)));
            group.Append([_entries[^1]]);
        }

        Change(group);
        // In a fresh log, move no entries, so that the next start still finds the first, small segments.
        _ = !log.Recovery.IsFresh && (log.Room.IsSparse || _random.Chance(0.5)) && log.Room.MoveOldest();
        var flushes = log.BeginFlush();
        _flushing = Last;
        Change(group);
        if (flushes)
        {
            log.RunFlush();
            log.EndFlush();
        }

        _durable = _flushing;
        log.Room.Reclaim();
        Compare(group);
    }

    private void Change(GroupLog group)
    {
        var kind = _random.Below(6);
        if (kind == 0 && _first <= _durable)
        {
            _first = _random.Between(_first, _durable) + 1;
            group.Compact(At(_first - 1));
            return;
        }

        if (kind == 1 && _first <= Last)
        {
            var from = _random.Between(Math.Max(_first, Last - 600), Last);
            _entries.RemoveRange(from, _entries.Count - from);
            (_term, _durable, _flushing) = (_term + 1, Math.Min(_durable, Last), Math.Min(_flushing, Last));
        }

        for (var count = _random.Between(1, _random.Chance(0.1) ? 3000 : 20); count > 0; count--)
        {
            var type = _random.Chance(0.1) ? EntryType.ConfChangeV2 : EntryType.Normal;
            _entries.Add(new(new(_term), At(Last + 1), type, _payloads.AsMemory(_random.Between(0, 250), _random.Between(10, 20))));
            group.Append([_entries[^1]]);
        }
    }

    private void Compare(GroupLog group)
    {
        TrialFailure.Unless((group.FirstIndex, group.LastIndex) == (At(_first), At(Last)) && group.DurableIndex <= At(_durable));
        TrialFailure.Unless(group.Bytes == BytesOf(_first, Last + 1));
        TrialFailure.Unless(group.Term(At(_first - 1), out var term) == LogRead.Ok && term == _entries[_first - 1].Term);
        TrialFailure.Unless(group.Entries(At(_first - 1), At(_first), 0, new()) == LogRead.Compacted);
        TrialFailure.Unless(group.Entries(At(_first), At(Last + 2), 0, new()) == LogRead.Unavailable);
        TrialFailure.Unless(group.Entries(At(Last), At(Last), 0, new()) != LogRead.Ok);
        TrialFailure.Unless(group.FirstWithin(default, At(Last + 1), group.Bytes) == At(_first));
        int[] starts = _first > Last ? [] : [_first, _random.Between(_first, Last), (int)group.FirstCached.Value - 2, Last];
        foreach (var from in starts.Select(start => Math.Clamp(start, _first, Last)))
        {
            CompareRange(group, from, Math.Min(Last + 1, from + _random.Between(1, 20)));
        }
    }

    private void CompareRange(GroupLog group, int from, int until)
    {
        // Reads from disk do not count length prefixes toward the size limit. With at most three entries, the difference is too small for
        // another entry to fit.
        var (read, wanted) = (new EntryBuffer(), _entries[from.._random.Between(from + 1, Math.Min(from + 3, until))]);
        var limit = wanted.Count == 1 ? 0 : (ulong)wanted.Sum(static entry => (long)entry.EncodedBytes);
        TrialFailure.Unless(group.Entries(At(from), At(until), limit, read) == LogRead.Ok && read.Count == wanted.Count);
        foreach (var (i, entry) in wanted.Index())
        {
            TrialFailure.Unless((read[i].Index, read[i].Term, read[i].Type) == (entry.Index, entry.Term, entry.Type));
            TrialFailure.Unless(read[i].Data.Span.SequenceEqual(entry.Data.Span));
        }

        var change = _entries.FindIndex(from, until - from, static entry => entry.IsConfChange);
        TrialFailure.Unless(group.FindConfChange(At(from), At(until)) == At(change < 0 ? until : change));
        TrialFailure.Unless(group.FirstWithin(default, At(until - 1), BytesOf(from, until)) == At(from));
    }

    private long BytesOf(int from, int until) => _entries.Take(from..until).Sum(static entry => RecordHeader.Occupied(entry.Data.Length));
}
