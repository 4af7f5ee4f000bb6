using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Changes the files in a log's folder from outside, for each format version and each segment size. The log must keep all its entries,
/// report the loss, or refuse to open. It must close its files in every case.
/// </summary>
internal sealed class FolderTrial(ulong seed)
{
    private const int Sector = 512;
    private const int BatchBytes = 2 * Sector;

    // With a smaller SegmentBytes, the second segment would be made at its full size before the format is raised.
    private static readonly LogOptions s_options = Logs.Small with { SegmentBytes = 384 * Sector, StartsSmall = true, CacheBytes = 0 };

    private SimulatedDisk _disk = new(seed);
    private Prng _random = new(seed);
    private ulong _last;
    private int _format;

    public void Run()
    {
        (_last, _format) = ((ulong)_random.Between(4, 40), _random.Between(IdentityFile.Version, IdentityFile.VersionMax));
        Live(Write);
        var whole = _disk;
        Action[] cases =
        [
            AddForeignFiles,
            DamageHeaders,
            Cut,
            MisplaceLastBatch,
            () => Live(Scrub),
            () => Live(Remove),
            () => Live(ChangeUnflushed),
            KeepSnapshots,
        ];
        foreach (var run in cases)
        {
            _disk = whole.Copy(_random.Next());
            run();
        }
    }

    private void Live(Action<WriteAheadLog, GroupLog> life, bool mayRefuse = false)
    {
        var files = new WatchedDisk(_disk, _random.Next());
        var isRefused = TrialFailure.Throws<LogFormatException>(() =>
        {
            using var log = WriteAheadLog.Open(files, s_options);
            life(log, log.Group(new(1)));
        });
        TrialFailure.Unless(isRefused ? mayRefuse : files.PendingWork == 0);
        TrialFailure.UnlessLive(files.OpenFiles == 0);
    }

    private void Write(WriteAheadLog log, GroupLog group)
    {
        log.RaiseFormat(_format);
        for (var index = 1UL; index <= _last; index++)
        {
            group.Append(1, index, index);
            group.SetHardState(new(new(1), new(1), new(index)));
            log.Commit();
        }
    }

    private void RequireWhole(WriteAheadLog log, GroupLog group) =>
        TrialFailure.Unless(Logs.Dump(group).Count == (int)_last && group.HardState.Commit.Value == _last && log.Recovery.LostBatches == 0);

    private (string Name, int At) BatchOf(ulong index) =>
        Logs.Segments(_disk)
            .Select(name => (name, At: _disk.Contents(name).AsSpan().IndexOf(Logs.Payload(1, index, 16)) & -Sector))
            .Last(static found => found.At >= 0);

    /// <summary>Adds files whose names differ from a valid name by one character. The log must neither use nor delete them.</summary>
    private void AddForeignFiles()
    {
        string[] own = [FileNames.Segment(99), FileNames.Part(99), FileNames.Snapshot(new(1), new(1), new(1))];
        var names = own.SelectMany(name =>
                Enumerable.Range(0, name.Length).SelectMany(at => new[] { name.Insert(at, "x"), name.Remove(at, 1).Insert(at, "x") })
            )
            .ToList();
        names.ForEach(name => _disk.Replace(name, []));
        Live(RequireWhole);
        TrialFailure.Unless(!names.Except(_disk.List()).Any());
    }

    private void DamageHeaders()
    {
        foreach (var name in Logs.Segments(_disk))
        {
            _disk.CorruptAt(name, _random.Between(0, SegmentHeader.SizedBytes + 7));
        }

        Live(RequireWhole);
    }

    /// <summary>Truncates a segment, usually to a length that a small segment could validly have.</summary>
    private void Cut()
    {
        var name = BatchOf(_random.Chance(0.7) ? _last : 1 + _random.Below(_last)).Name;
        var bytes = _disk.Contents(name);
        int[] sectors = [24, 24, 96, _random.Between(0, 383)];
        // If the format allows small segments, only the header distinguishes them from truncated ones. So damage the header only in older
        // formats.
        bytes[0] ^= (byte)(_format < SegmentSizes.FormatMin ? 1 : 0);
        _disk.Replace(name, bytes.AsSpan(0, Math.Min(bytes.Length, sectors[_random.Below(4)] * Sector)));
        Live(RequireWhole, mayRefuse: true);
    }

    private void MisplaceLastBatch()
    {
        var (name, at) = BatchOf(_last);
        var bytes = _disk.Contents(name);
        // Never move the first batch of a segment. It has the link record, which tells recovery which batch numbers to expect.
        if (at > Sector && at + (2 * BatchBytes) <= bytes.Length)
        {
            var target = _random.Between((at + BatchBytes) / Sector, (bytes.Length - BatchBytes) / Sector) * Sector;
            bytes.AsSpan(at, BatchBytes).CopyTo(bytes.AsSpan(target));
            bytes.AsSpan(at, BatchBytes).Clear();
            _disk.Replace(name, bytes);
            Live(static (_, group) => TrialFailure.Unless(group.IsHardStateUnknown && group.IsTailUncertain));
        }
    }

    private void Scrub(WriteAheadLog log, GroupLog group)
    {
        var (name, at) = BatchOf(1);
        using var file = _disk.Open(name);
        file.WriteAt(_disk.Contents(name).AsSpan(at, BatchBytes), at + BatchBytes);
        TrialFailure.Unless(group.ReadStored(new(2)) is null && group.Locate(default, long.MaxValue)!.FindDamaged()?.Value == 2);
        group.Compact(new(_last));
        log.Commit();
        log.Room.Reclaim();
        group.SetHardState(group.HardState with { Term = new(2) });
        group.Append(1, _last + 1, _last + 1);
        TrialFailure.UnlessLive(!log.LocateMetadata().Any(static piece => piece.IsDamaged()));
        log.Commit();
        (name, at) = BatchOf(_last + 1);
        _disk.CorruptAt(name, at + _random.Between(0, RecordHeader.Bytes - 1));
        _disk.CorruptAt(FileNames.Identity, _random.Between(0, IdentityFile.Bytes - 1));
        _disk.CorruptAt(FileNames.State, (_random.Between(0, 1) * Sector) + _random.Between(0, 80));
        TrialFailure.Unless(log.LocateMetadata().Count(static piece => piece.Repair()) == 3);
        log.Commit();
        TrialFailure.Unless(!log.LocateMetadata().Any(static piece => piece.IsDamaged()));
    }

    private void Remove(WriteAheadLog log, GroupLog group)
    {
        log.RequireFiles();
        string[] names = [FileNames.Identity, FileNames.State, BatchOf(1).Name, BatchOf(_last).Name];
        _disk.Delete(names[_random.Below(4)]);
        TrialFailure.Unless(TrialFailure.Throws<LogFailedException>(log.RequireFiles) && log.IsFailed);
        TrialFailure.Unless(TrialFailure.Throws<LogFailedException>(() => group.SetHardState(default)));
    }

    /// <summary>Entries that are not on disk stay readable, whatever is removed before or after them.</summary>
    private void ChangeUnflushed(WriteAheadLog log, GroupLog group)
    {
        var (offset, last) = (1 + _random.Below(_last), _last + 2 + _random.Below(3));
        group.Append(1, _last + 1, _last + 4);
        group.Append(2, last, last);
        group.Compact(new(offset));
        TrialFailure.Unless(Logs.Dump(group).Count == (int)(last - offset) && !log.IsDamaged);
    }

    /// <summary>When the log is opened, it chooses the group's newest snapshot whose index and term match an entry in the log.</summary>
    private void KeepSnapshots()
    {
        (ulong Group, ulong Index, ulong Term)[] snapshots = [(1, 1, 1), (1, 2, 1), (1, 3, 2), (2, 3, 1), (1, _last + 1, 1)];
        foreach (var (group, index, term) in snapshots)
        {
            using var writer = new SnapshotStore(_disk).Begin(new(group), new(new(index), new(term), ConfState.Empty));
            writer.Complete();
        }

        Live(static (_, group) => TrialFailure.Unless(group.LatestSnapshot?.Metadata.Index.Value == 2));
    }
}
