using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Opens a log whose folder lacks a file, or has a foreign or damaged one. The log has already deleted a segment, and has therefore saved
/// each group's hard state in a pair of slots in the state file. If it refuses to open, it must change nothing.
/// </summary>
internal sealed class StartTrial(ulong seed)
{
    private const int Sector = 512;

    private static readonly LogOptions s_options = Logs.Small with { SegmentBytes = 12 * Sector };
    private static readonly HardState s_vote = new(new(3), new(2), default);

    private SimulatedDisk _disk = new(seed) { IsPrompt = true };
    private Prng _random = new(seed);
    private string[] _chain = [];
    private byte[] _freed = [];
    private ulong _last;

    public void Run()
    {
        Live(Write);
        var whole = _disk;
        Action[] cases =
        [
            ChangeOptions,
            DeleteFile,
            DeleteSegments,
            SwapSegments,
            ForgeLink,
            LoseLink,
            LoseTail,
            LoseNewestBatches,
            KeepOnlyFreedSegment,
            LoseOldBatch,
            DamageSlots,
            ForgeSlot,
            LeaveGarbage,
        ];
        foreach (var run in cases)
        {
            _disk = whole.Copy(_random.Next());
            run();
        }
    }

    private void Live(Action<WriteAheadLog> life, LogOptions? options = null)
    {
        var files = new WatchedDisk(_disk, _random.Next());
        using (var log = WriteAheadLog.Open(files, options ?? s_options))
        {
            Unless(files.IsSynced(FileNames.State));
            life(log);
        }

        UnlessLive(files.OpenFiles == 0);
    }

    private bool IsRefused(LogOptions? options = null, bool closesFiles = true)
    {
        var (steps, files) = (_disk.Steps, new WatchedDisk(_disk, _random.Next()));
        var isRefused = Throws<LogException>(() => WriteAheadLog.Open(files, options ?? s_options).Dispose());
        UnlessLive(!closesFiles || files.OpenFiles == 0);
        return isRefused && _disk.Steps == steps;
    }

    private bool Says(string cause) =>
        MessageOf<LogException>(() => WriteAheadLog.Open(_disk, s_options).Dispose()).Contains(cause, StringComparison.Ordinal);

    /// <summary>The second group is idle, so only its slots have its vote.</summary>
    private void Write(WriteAheadLog log)
    {
        Unless(log.Recovery.IsFresh);
        log.RaiseFormat(SegmentHeader.SealFormatMin);
        log.Group(new(1)).SetHardState(s_vote);
        log.Group(new(2)).SetHardState(s_vote);
        _last = (ulong)_random.Between(15, 22);
        for (var index = 1UL; index <= _last; index++)
        {
            log.Group(new(1)).Append(1, index, index);
            if (index == 8)
            {
                _freed = _disk.Contents(FileNames.Segment(1));
                log.Group(new(1)).Compact(new(5));
            }

            log.Commit();
            log.Room.Reclaim();
        }

        _chain = Logs.Segments(_disk)[..log.SegmentCount];
    }

    private void RequireWhole(WriteAheadLog log)
    {
        Unless(Logs.Dump(log.Group(new(1))).Count == (int)_last - 5 && log.Groups.Count == 2 && !log.Recovery.IsFresh);
        Unless(log.Groups.All(static group => group.HardState == s_vote) && log.Identity == Logs.Identity);
    }

    private void Edit(string name, Action<byte[]> change)
    {
        var bytes = _disk.Contents(name);
        change(bytes);
        _disk.Replace(name, bytes);
    }

    private void ChangeOptions()
    {
        Unless(IsRefused(s_options with { Identity = Logs.Identity with { Cluster = 1 } }));
        Unless(IsRefused(s_options with { Identity = Logs.Identity with { Node = new(1) } }));
        Unless(WriteAheadLog.ReadIdentity(_disk) == Logs.Identity);
        var progress = (0L, 0L);
        Live(
            log =>
            {
                RequireWhole(log);
                var bytes = (_chain.Length * 11 * Sector) + Sector;
                UnlessLive(
                    progress == (bytes, bytes)
                        && log.Recovery
                            == new RecoveryReport
                            {
                                Segments = _chain.Length,
                                Bytes = bytes,
                                Batches = (long)_last - 4,
                                Records = (long)_last - 3 + _chain.Length,
                            }
                );
            },
            new()
            {
                Identity = Logs.Identity with { Incarnation = 1 },
                SegmentBytes = 1 << 16,
                Progress = (done, all) => progress = (done, all),
            }
        );
    }

    private void DeleteFile()
    {
        foreach (var name in (string[])[FileNames.Identity, FileNames.State, .. _chain])
        {
            _disk.Rename(name, "aside");
            Unless(IsRefused());
            UnlessLive(Says(name == _chain[^1] ? "latest writes" : name) && (Says("lacks") || Says("but no")));
            _disk.Rename("aside", name);
        }
    }

    /// <summary>The slots prove that there were segments, and so does a snapshot.</summary>
    private void DeleteSegments()
    {
        var slots = _disk.Contents(FileNames.State);
        _disk.Replace(FileNames.State, []);
        Unless(IsRefused());
        _disk.Replace(FileNames.State, slots);
        Array.ForEach(Logs.Segments(_disk), _disk.Delete);
        Unless(IsRefused());
        _disk.Replace(FileNames.State, []);
        _disk.Replace(FileNames.Snapshot(new(1), new(1), new(1)), []);
        Unless(IsRefused());
    }

    private void SwapSegments()
    {
        foreach (var name in _chain)
        {
            var own = _disk.Contents(name);
            Edit(name, static bytes => SegmentHeader.Write(bytes, 99, Logs.Identity.Incarnation));
            Unless(IsRefused(closesFiles: false));
            _disk.Replace(name, [.. own, 0]);
            UnlessLive(IsRefused() && Says($"instead of {own.Length}") && !Says("it was cut"));
            _disk.Replace(name, own.AsSpan(..^1));
            Unless(IsRefused());
            UnlessLive(Says($"instead of {own.Length}: it was cut"));
            _disk.CorruptAt(name, 0);
            Unless(IsRefused());
            _disk.Replace(name, own);
        }
    }

    private void ForgeLink()
    {
        foreach (var link in (LinkRecord[])[new(3, 11 * Sector, 10), new(2, 13 * Sector, 10), new(2, (11 * Sector) + 8, 10)])
        {
            Edit(_chain[1], bytes => link.ToHeader(11).Write(bytes.AsSpan(Sector, 48), [], Logs.SaltOf(_chain[1])));
            UnlessLive(IsRefused() && Says("invalid previous segment"));
        }
    }

    private void LoseLink()
    {
        Edit(_random.Pick(_chain.AsSpan(..^1)), static bytes => Array.Clear(bytes, Sector, 2 * Sector));
        Live(log => Unless(log.Recovery.LostBatches > 0 && log.Group(new(1)).StoredLast.Value == _last));
    }

    /// <summary>
    /// An idle group's vote and log tail stay marked as uncertain, even after the segments that showed the loss are deleted.
    /// </summary>
    private void LoseTail()
    {
        _disk.Delete(_chain[^1]);
        for (var life = 0; life < 4; life++)
        {
            Live(
                log =>
                {
                    Unless(
                        log.Group(new(2)) is { IsHardStateUnknown: true, IsTailUncertain: true }
                            && (life > 2 || log.Recovery.LostBatches > 0)
                    );
                    UnlessLive(life > 2 || log.Recovery.LostBatches == 1);
                    if (life == 2)
                    {
                        log.Group(new(1)).Install(new(new(new(99), new(1), ConfState.Empty), default));
                        log.Group(new(1)).Append(1, 100, 100, log.EntryBytesMax);
                        log.Commit();
                        log.Room.Reclaim();
                    }
                },
                s_options with
                {
                    AllowsMissingTail = life == 0,
                }
            );
        }
    }

    /// <summary>
    /// A torn batch proves that the batch before it was acknowledged. That holds even if the torn batch is the only one left in its
    /// segment, and no segment has a seal (the mark that a later segment has data).
    /// </summary>
    private void LoseNewestBatches()
    {
        _disk.Delete(_chain[^1]);
        Edit(_chain[^3], static bytes => Array.Clear(bytes, SegmentHeader.SizedBytes, 8));
        Edit(_chain[^2], static bytes => Array.Clear(bytes, SegmentHeader.SizedBytes, (10 * Sector) - SegmentHeader.SizedBytes));
        Live(static log => Unless(log.Group(new(1)).IsTailUncertain));
    }

    private void KeepOnlyFreedSegment()
    {
        Array.ForEach(_chain, _disk.Delete);
        Array.Clear(_freed, SegmentHeader.SizedBytes, 8);
        _disk.Replace(FileNames.Segment(1), _freed);
        Unless(IsRefused());
    }

    /// <summary>The slots were saved after batch 9, so only the loss of a later batch makes a vote unknown.</summary>
    private void LoseOldBatch()
    {
        var batch = (ulong)_random.Between(8, 10);
        Unless(Logs.TryLose(_disk, batch));
        Live(log => UnlessExactly(!log.Group(new(2)).IsHardStateUnknown, batch <= 9));
    }

    private void DamageSlots()
    {
        foreach (var slot in _random.Pick<int[]>([0, 1, 2, 3], [3, 2, 1, 0], [2, 3], [1, 0]))
        {
            var isBlank = _random.Chance(0.4);
            Edit(FileNames.State, bytes => bytes.AsSpan(slot * Sector, Sector).Fill(isBlank ? (byte)0 : (byte)1));
            Live(log =>
            {
                RequireWhole(log);
                UnlessLive(log.Recovery.DamagedSlots == (isBlank ? 0 : 1));
            });
        }

        _disk.Replace(
            FileNames.State,
            _disk.Contents(FileNames.State).AsSpan(0, _random.Between((2 * Sector) + StateSlot.Bytes, 4 * Sector))
        );
        Live(RequireWhole);
        Edit(FileNames.State, static bytes => bytes[2 * Sector] = bytes[3 * Sector] = 1);
        Unless(IsRefused());
    }

    private void ForgeSlot()
    {
        var (own, salt) = (_disk.Contents(FileNames.State), StateSlot.Salt(Logs.Identity.Incarnation));
        var (slot, beyond) = (new StateSlot { Group = new(3) }, new LogIndex(LogLimits.IndexMax + 1));
        var highest = slot with { Offset = beyond.Previous, HardState = new(default, default, beyond.Previous) };
        foreach (
            var forged in (StateSlot[])
                [
                    slot with
                    {
                        Group = new(1),
                    },
                    slot with
                    {
                        Offset = beyond,
                    },
                    slot with
                    {
                        HardState = new(default, default, beyond),
                    },
                    highest,
                ]
        )
        {
            var sector = new byte[Sector];
            forged.Write(sector, salt);
            _disk.Replace(FileNames.State, [.. own, .. sector]);
            UnlessLive(IsRefused() == (forged != highest));
        }
    }

    private void LeaveGarbage()
    {
        string[] garbage = [FileNames.Segment(1), FileNames.Segment(90), FileNames.Segment(91), "any" + FileNames.Temporary];
        Array.ForEach([.. garbage, FileNames.Segment(0)], name => _disk.Replace(name, _random.Bytes(s_options.SegmentBytes)));
        Live(RequireWhole);
        Live(log => UnlessLive(log.Recovery.TornBytes == 0 && !_disk.List().Intersect(garbage).Any()));
        Unless(_disk.List().Contains(FileNames.Segment(0)));
        Live(RequireWhole);
    }
}
