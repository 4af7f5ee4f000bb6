using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// A model says where each record goes, how large each segment is, when the next one is made, and when an old one is freed.
/// </summary>
internal sealed class SpaceTrial(ulong seed, int sectors)
{
    private const int Sector = 512;

    private readonly SimulatedDisk _disk = new(seed) { IsPrompt = true };
    private readonly int _full = sectors * Sector;
    private readonly List<(ulong Group, ulong Index, int Bytes, ulong Segment)> _entries = [];
    private SortedList<ulong, int> _segments = [];
    private readonly Dictionary<ulong, bool> _isForBulk = [];
    private Prng _random = new(seed);
    private (ulong Segment, int Position) _lookedAt;
    private (int Bytes, int Count) _batch;
    private int _format = IdentityFile.Version;
    private int _position;
    private int _prepared;
    private int _batches;
    private int _bulkBytes;
    private long _free;
    private bool _mayBeSmall;
    private bool _hasRolled;

    private ulong Active => _segments.Keys[^1];

    private bool IsPastBeginning => _position > _segments[Active] / 8;

    private int NextSize => _mayBeSmall && _format >= 4 ? Math.Min(_full, 4 * _segments[Active]) : _full;

    public void Run()
    {
        for (var life = 0; life < 4; life++)
        {
            _free = ((life == 0 && _random.Chance(0.7) ? 99 : _random.Pick(1L, 1, 4, 16, 99, 99)) * _full) - _random.Between(0, 1);
            var files = new WatchedDisk(_disk, _random.Next()) { FreeBytes = _free };
            Live(
                files,
                life,
                Logs.Small with
                {
                    SegmentBytes = _full,
                    StartsSmall = _random.Chance(0.9),
                    BulkBatchBytes = _bulkBytes = _random.Pick(3 * Sector, _full / 16, _full / 8),
                }
            );
            UnlessLive(files.OpenFiles == 0);
            UnlessLive(
                _isForBulk.All(one =>
                    (files.Writes.Find(write => write.Name == FileNames.Segment(one.Key) + FileNames.Temporary).Offset > 0) == one.Value
                )
            );
            _isForBulk.Clear();
            foreach (var (name, length) in files.Shortened.Where(file => files.IsLinked(file.Key, null)))
            {
                _disk.Replace(name, _disk.Contents(name).AsSpan(0, length));
            }
        }
    }

    private static int SizeOf(int bytes, int count) =>
        Sector * (((bytes + 48 + Sector - 1) / Sector) + ((64 + (48 * count) + Sector - 1) / Sector));

    private void Live(WatchedDisk files, int life, LogOptions options)
    {
        _hasRolled = false;
        Open(options);
        using var log = WriteAheadLog.Open(files, options);
        Unless(log.Groups.Sum(static group => Logs.Dump(group).Count) == _entries.Count && log.Recovery.LostBatches == 0);
        var isPadded = _format < 4 && _segments[Active] < _full;
        log.RaiseFormat(_format = _random.Between(_format, IdentityFile.VersionMax));
        Look(log);
        UnlessLive(files.Shortened.Count == (isPadded && _format >= 4 ? 1 : 0));
        Action<WriteAheadLog>[] steps = [Append, Append, Append, Append, Append, Vote, Vote, Look, Compact, Move];
        for (var step = _random.Pick(0, 2, 15 * life); step > 0; step--)
        {
            _random.Pick(steps)(log);
            Commit(log);
        }

        // The next start writes the last batch again. So end with a small batch that is not the first of its segment.
        for (var votes = 0; votes == 0 || _position == 3 * Sector; votes++)
        {
            Vote(log);
            Commit(log);
        }
    }

    private void Open(LogOptions options)
    {
        _mayBeSmall = options.StartsSmall && sectors % 16 == 0 && sectors >= 128 && _free >= 16L * _full;
        _segments =
        [
            with(_segments.Keys.ToDictionary(static number => number, number => _disk.Contents(FileNames.Segment(number)).Length)),
        ];
        var keepsSize = _format >= 4 && (_mayBeSmall || (_free < _full && _prepared < _full));
        if (_segments.Count == 0)
        {
            _segments[1] = _mayBeSmall ? _full / 16 : _full;
        }
        else
        {
            _segments.Add(Active + (_prepared > 0 ? 2UL : 1), keepsSize ? _segments[Active] : _full);
        }

        (_position, _prepared, _batches, _batch) = (Sector, 0, 0, (48, 1));
        Seal();
    }

    private void Seal()
    {
        _batches += _batch.Count > 0 ? 1 : 0;
        (_position, _batch) = (_position + (_batch.Count > 0 ? SizeOf(_batch.Bytes, _batch.Count) : 0), default);
        if (_prepared == 0 && _free >= NextSize && (IsPastBeginning || _free < 4L * _full))
        {
            (_prepared, _isForBulk[Active + 1]) = (NextSize, _free >= 4L * _full && _position / _batches > _bulkBytes);
        }
    }

    private ulong Add(int payload)
    {
        var bytes = RecordHeader.Padded(payload);
        if (_position + SizeOf(_batch.Bytes + bytes, _batch.Count + 1) > _segments[Active])
        {
            Seal();
            _hasRolled = true;
            _segments.Add(Active + 1, Math.Max(_prepared, payload <= NextSize - (4 * Sector) ? NextSize : _full));
            (_position, _prepared, _batches, _batch) = (Sector, 0, 0, (48, 1));
        }

        _batch = (_batch.Bytes + bytes, _batch.Count + 1);
        return Active;
    }

    private void Append(WriteAheadLog log)
    {
        var (group, rest) = (log.Group(new(1 + _random.Below(2))), _segments[Active] - _position - Sector - 96);
        var bytes =
            _random.Pick(8, 8, 8, 100, 100, 100, 100, _full / 8, (_full / 2) - 96, rest, NextSize - (4 * Sector), log.EntryBytesMax)
            + _random.Between(0, 1);
        var entry = Logs.Entry(1, group.LastIndex.Value + 1, Math.Clamp(bytes, 0, log.EntryBytesMax));
        Unless(Sector + SizeOf(48 + RecordHeader.Padded(log.EntryBytesMax), 2) <= _full);
        group.Append([entry]);
        _entries.Add((group.Id.Value, entry.Index.Value, entry.Data.Length, Add(entry.Data.Length)));
        UnlessLive(log.PendingBytes == _batch.Bytes && log.Room.ReserveBytes == _segments[Active] - _position - _batch.Bytes);
    }

    private void Vote(WriteAheadLog log)
    {
        log.Group(new(1)).SetHardState(new(new(1), default, default));
        Add(0);
    }

    private void Look(WriteAheadLog log)
    {
        log.Room.Look();
        _lookedAt = (Active, _position);
    }

    private void Compact(WriteAheadLog log)
    {
        if (_entries.Count > 0)
        {
            var (group, index, _, _) = _entries[_random.Between(0, _entries.Count - 1)];
            log.Group(new(group)).Compact(new(index));
            _entries.RemoveAll(entry => entry.Group == group && entry.Index <= index);
            Add(0);
            Unless(!log.Room.CanReclaim);
        }
    }

    private void Move(WriteAheadLog log)
    {
        var old = log
            .Groups.SelectMany(group =>
                _entries.Where(entry => entry.Group == group.Id.Value && entry.Segment == _segments.Keys[0] && entry.Segment != Active)
            )
            .ToList();
        old = [.. old.Take(_random.Between(1, 3))];
        UnlessLive(log.Room.MoveOldest(Math.Max(1, old.Sum(static entry => RecordHeader.Padded(entry.Bytes)))) == (old.Count > 0));
        old.ForEach(entry => _entries[_entries.IndexOf(entry)] = entry with { Segment = Add(entry.Bytes) });
    }

    private void Commit(WriteAheadLog log)
    {
        log.Commit();
        Seal();
        var (room, live) = (log.Room, _entries.ToLookup(static entry => entry.Segment, static entry => RecordHeader.Occupied(entry.Bytes)));
        var unused = _segments.Keys.TakeWhile(number => number != Active && !live.Contains(number)).ToList();
        UnlessLive(room.CanReclaim == (unused.Count > 0) && !(room.CanReclaim && room.IsSparse) && room.Reclaim() == unused.Count);
        unused.ForEach(number => _segments.Remove(number));
        var isSparse =
            live[_segments.Keys[0]].Sum() < _segments.Values[0] / 2 || _segments.Values.Sum() > 2 * (_full + live.Sum(Enumerable.Sum));
        UnlessLive(room.IsSparse == (_segments.Count > 1 && isSparse) && log.SegmentCount == _segments.Count);
        UnlessLive(
            room.ReserveBytes == _segments[Active] - _position && room.FreeBytes == _free && log.EntryBytesMax == _full - (4 * Sector)
        );
        UnlessLive(room.IsLookDue == (_lookedAt.Segment != Active || _position - _lookedAt.Position > _segments[Active] / 8));
        UnlessLive(
            room.Space
                == (
                    (!IsPastBeginning && !_hasRolled) || _free >= _full ? LogSpace.Enough
                    : _position < _segments[Active] / 2 ? LogSpace.Short
                    : LogSpace.Full
                )
        );
        UnlessLive(Logs.Segments(_disk).Length == _segments.Count + (_prepared > 0 ? 1 : 0));
    }
}
