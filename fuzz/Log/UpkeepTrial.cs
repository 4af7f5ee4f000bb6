using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Consensus;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>While a log is open, its metadata and records are damaged, its files deleted, and its disk fills up or fails.</summary>
internal sealed class UpkeepTrial(ulong seed)
{
    private const int Sector = 512;

    private static readonly LogOptions s_options = Logs.Small with { SegmentBytes = 16 * Sector, CacheBytes = 0 };
    private static readonly HardState s_vote = new(new(3), new(0x1122_3344_5566_7788), default);

    private SimulatedDisk _disk = new(seed);
    private Prng _random = new(seed);

    public void Run()
    {
        Action<WriteAheadLog, WatchedDisk>[] cases =
        [
            RepairMetadata,
            KeepDoubts,
            MisplaceRecord,
            HideDamage,
            DeleteFiles,
            DeleteActive,
            FillDisk,
            FailReclaim,
            FailFlush,
            FailRaise,
            VoteDuringReclaim,
        ];
        foreach (var run in cases)
        {
            _disk = new(_random.Next()) { IsPrompt = true };
            using (var first = WriteAheadLog.Open(_disk, s_options))
            {
                first.Group(new(1)).SetHardState(s_vote);
                first.Commit();
            }

            var files = new WatchedDisk(_disk, _random.Next());
            var log = WriteAheadLog.Open(files, s_options);
            using (log)
            {
                run(log, files);
            }

            Unless(Throws<IOException>(() => log.Snapshots.Parts.Write([1]).Dispose()));
            UnlessLive(files.OpenFiles == 0);
        }
    }

    private static int Repair(WriteAheadLog log) => log.LocateMetadata().Count(static piece => piece.Repair());

    private void DamageVote()
    {
        var (name, at) = Logs.Find(_disk, BitConverter.GetBytes(s_vote.Vote.Value));
        _disk.CorruptAt(name, at);
    }

    private void RepairMetadata(WriteAheadLog log, WatchedDisk files)
    {
        DamageVote();
        Unless(Repair(log) == 1 && log.PendingBytes > 0);
        log.Commit();
        log.Room.Reclaim();
        UnlessLive(log.LocateMetadata().Count == 3);
        log.RaiseFormat(4);
        foreach (var (name, stride) in ((string, int)[])[(FileNames.State, Sector), (FileNames.Identity, IdentityFile.Bytes / 2)])
        {
            var (whole, syncs) = (_disk.Contents(name), _disk.Syncs);
            _disk.CorruptAt(name, _random.Pick(0, stride) + _random.Between(0, 47));
            Unless(
                Repair(log) == 1 && files.IsSynced(name) && _disk.Contents(name).AsSpan().SequenceEqual(whole) && _disk.Syncs == syncs + 1
            );
        }

        var steps = _disk.Steps;
        log.RaiseFormat(_random.Between(3, 4));
        Unless(log.Format == 4 && Throws<ArgumentException>(() => log.RaiseFormat(IdentityFile.VersionMax + 1)));
        files.IsUnreadable = true;
        Unless(log.LocateMetadata().All(static piece => piece.IsDamaged()));
        UnlessLive(_disk.Steps == steps);
        _disk.Delete(_random.Pick(FileNames.State, FileNames.Identity));
        Unless(Throws<LogFailedException>(() => log.LocateMetadata()[0].Repair()) && _disk.Steps == steps + 1);
    }

    private void KeepDoubts(WriteAheadLog log, WatchedDisk files)
    {
        var group = log.Group(new(1));
        group.IsHardStateUnknown = true;
        DamageVote();
        Unless(Repair(log) == 0 && group.IsHardStateUnknown);
        log.Room.Reclaim();
        group.Append(1, 1, 1, log.EntryBytesMax);
        log.Commit();
        var pieces = log.LocateMetadata();
        _disk.CorruptAt(FileNames.State, 0);
        UnlessLive(log.Room.BeginReclaim());
        Unless(!pieces.Any(static piece => piece.Repair()));
        UnlessLive(log.LocateMetadata().Count == 1);
    }

    private void MisplaceRecord(WriteAheadLog log, WatchedDisk files)
    {
        var (group, entry) = (log.Group(new(1)), Logs.Entry(1, 1));
        group.Append([entry]);
        log.Commit();
        var (name, at) = Logs.Find(_disk, entry.Data);
        var own = RecordHeader.Read(_disk.Contents(name).AsSpan(at - RecordHeader.Bytes));
        using var file = _disk.Open(name);
        foreach (
            var header in (RecordHeader[])
                [own with { Group = new(2) }, own with { Index = new(2) }, own with { Term = new(2) }, own with { Length = 8 }, own]
        )
        {
            var record = new byte[RecordHeader.Padded(header.Length)];
            header.Write(record, entry.Data.Span[..header.Length], Logs.SaltOf(name));
            file.WriteAt(record, at - RecordHeader.Bytes);
            Unless(group.ReadStored(entry.Index).HasValue == (header == own));
        }

        // Moving entries out of the oldest segment must not mistake a damaged entry for one that is no longer needed.
        _disk.CorruptAt(name, at);
        group.Append(1, 2, 2, log.EntryBytesMax);
        log.Commit();
        log.Room.Reclaim();
        UnlessLive(!log.Room.MoveOldest());
        Unless(!log.Room.CanReclaim);
        UnlessLive(!log.Room.IsSparse);
    }

    /// <summary>The Raft core must not get any entry that follows an unreadable entry.</summary>
    private void HideDamage(WriteAheadLog log, WatchedDisk files)
    {
        var (group, read) = (log.Group(new(1)), new EntryBuffer());
        group.Append(1, 1, 4);
        log.Commit();
        var (core, damaged) = (new RaftLog(group), new LogIndex(1 + _random.Below(3)));
        core.Append([default], new(1));
        var (name, at) = Logs.Find(_disk, Logs.Payload(1, damaged.Value, 16));
        _disk.CorruptAt(name, at);
        Unless(core.TryRead(new(1), new(6), ulong.MaxValue, read) == (damaged.Value > 1) && read.Count == (int)damaged.Value - 1);
        Unless(
            !core.TryRead(damaged, new(6), ulong.MaxValue, read) && !core.TryTerm(damaged, out _) && core.HasConfChange(default, new(5))
        );
    }

    private void DeleteFiles(WriteAheadLog log, WatchedDisk files)
    {
        foreach (var name in (string[])[FileNames.Identity, FileNames.State, .. Logs.Segments(_disk)[..2]])
        {
            _disk.Rename(name, "aside");
            var failure = MessageOf<LogFailedException>(log.RequireFiles);
            Unless(failure.Length > 0);
            UnlessLive(failure.Contains($"because its file {FileNames.Identity}", StringComparison.Ordinal));
            _disk.Rename("aside", name);
        }
    }

    private void DeleteActive(WriteAheadLog log, WatchedDisk files)
    {
        log.Group(new(1)).Append(1, 1, 1);
        _disk.Delete(Logs.Segments(_disk)[1]);
        Unless(Throws<LogFailedException>(log.Commit));
    }

    private void FillDisk(WriteAheadLog log, WatchedDisk files)
    {
        var (group, steps, isFull) = (log.Group(new(1)), 0, true);

        // The file of the next segment can be created and deleted, but not written.
        _disk.Stepping = name =>
            _ =
                isFull && name.EndsWith(FileNames.Temporary, StringComparison.Ordinal) && steps++ % 3 == 1
                    ? throw new DiskFullException("a planted lack of room")
                    : 0;
        UnlessLive(!Throws<DiskFullException>(() => group.Append(1, 1, 1, log.EntryBytesMax)));
        UnlessLive(Throws<DiskFullException>(() => group.Append(1, 2, 2, log.EntryBytesMax)));
        log.Commit();
        Unless(group.DurableIndex.Value == 1 && group.LastIndex.Value == 1);
        log.Room.Look();
        log.Room.Look();
        UnlessLive(
            log.Room.Space == LogSpace.Full
                && !_disk.List().Any(static name => name.EndsWith(FileNames.Temporary, StringComparison.Ordinal))
        );
        (isFull, files.FreeBytes) = (false, 1 << 30);
        if (_random.Chance(0.5))
        {
            log.Room.Look();
            log.Room.Look();
            UnlessLive(log.Room is { Space: LogSpace.Enough, FreeBytes: 1 << 30 });
        }

        group.Append(1, 2, 2, log.EntryBytesMax);
        log.Commit();
        UnlessLive(log.Room.Space == LogSpace.Enough);
        RequireDurable(log);
    }

    private void FailReclaim(WriteAheadLog log, WatchedDisk files)
    {
        var (busy, idle) = (log.Group(new(1)), log.Group(new(2)));
        for (var index = 1UL; index < 6; index++)
        {
            var isChanged = index == 1 || _random.Chance(0.6);
            if (isChanged)
            {
                idle.SetHardState(s_vote with { Term = new(index) });
            }

            busy.Append(1, index, index, log.EntryBytesMax);
            busy.Compact(new(index));
            log.Commit();
            _disk.Stepping = static _ => throw new DiskFullException("a planted lack of room");
            Unless(_random.Chance(0.5) || Throws<DiskFullException>(() => log.Room.Reclaim()));
            var steps = 0;
            _disk.Stepping = name => steps += name == FileNames.State ? 1 : 0;
            log.Room.Reclaim();
            RequireDurable(log);
            UnlessLive(log.SegmentCount == 1 && steps == (isChanged ? 9 : 6));
        }
    }

    private void VoteDuringReclaim(WriteAheadLog log, WatchedDisk files)
    {
        var (busy, idle) = (log.Group(new(1)), log.Group(new(2)));
        idle.SetHardState(s_vote);
        log.Room.Reclaim();
        busy.Append(1, 1, 1, log.EntryBytesMax);
        log.Commit();
        log.Room.Reclaim();
        RequireDurable(log);
    }

    /// <summary>
    /// Raises the format again after a failed sync. The identity file can then read as raised without being on the disk, so the second
    /// attempt must still make it durable.
    /// </summary>
    private void FailRaise(WriteAheadLog log, WatchedDisk files)
    {
        _disk.Faults = new() { SyncFailChance = 1 };
        Unless(Throws<IOException>(() => log.RaiseFormat(4)) && log.Format == IdentityFile.Version);
        _disk.Faults = DiskFaults.None;
        log.RaiseFormat(4);
        RequireDurable(log);
    }

    private void FailFlush(WriteAheadLog log, WatchedDisk files)
    {
        _disk.Faults = new() { SyncFailChance = 1 };
        log.Group(new(1)).Append(1, 1, 1, _random.Pick(1, log.EntryBytesMax));
        Unless(log.BeginFlush() && Throws<LogFailedException>(log.RunFlush) && Throws<LogFailedException>(log.EndFlush));
    }

    private void RequireDurable(WriteAheadLog log)
    {
        var copy = _disk.Copy(_random.Next());
        copy.Crash();
        using var again = WriteAheadLog.Open(copy, s_options);
        Unless(again.Format == log.Format);
        Unless(
            log.Groups.All(group =>
                again.Group(group.Id) is var found
                && (found.HardState, found.FirstIndex, found.LastIndex) == (group.HardState, group.FirstIndex, group.LastIndex)
            )
        );
    }
}
