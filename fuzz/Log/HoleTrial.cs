using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Loses whole batches (the records of one write), in the middle or at the end of a segment. A lost batch is zeroed, or overwritten by an
/// earlier batch. Each later start must treat as unknown everything that the lost batches could have changed, until a later record settles
/// it.
/// </summary>
internal sealed class HoleTrial(ulong seed)
{
    private const int Sector = 512;
    private const int BatchBytes = 2 * Sector;

    /// <summary>
    /// Each entry is written in its own batch. Together with the batch of the link record, which starts every segment and names the
    /// previous one, they fill the first segment.
    /// </summary>
    private const int Entries = 6;

    private static readonly LogOptions s_options = Logs.Small with { SegmentBytes = 16 * Sector };

    private readonly SimulatedDisk _disk = new(seed);
    private Prng _random = new(seed);

    public void Run()
    {
        var (isVoteLater, isSnapshotLater) = (_random.Chance(0.5), _random.Chance(0.3));
        var (count, last) = (_random.Between(1, 2), _random.Between(Entries - 1, Entries));
        Write(isVoteLater, isSnapshotLater);
        Lose(last - count + 1, count);
        for (var life = 0; life < 2; life++)
        {
            using var log = WriteAheadLog.Open(_disk, s_options);
            var group = log.Group(new(1));
            TrialFailure.Unless(log.Recovery.LostBatches == (ulong)count && log.Group(new(2)).IsHardStateUnknown);
            TrialFailure.Unless(group.IsHardStateUnknown == !isVoteLater && group.IsTailUncertain == (last == Entries && !isSnapshotLater));
            TrialFailure.Unless(isSnapshotLater ? !group.HasUnknown : group is { HasUnknown: true, LastIndex.Value: 1 });
            // Recovery must not replay data that the link records skip, because that data may not be durable.
            TrialFailure.Unless(log.Recovery.Bytes == (2 * s_options.SegmentBytes) - Sector);
            if (!isSnapshotLater)
            {
                // A leader fills the hole. The entries stored after the hole may belong to a different history than the new entries.
                group.DoubtBehindLost();
                group.Append(2, 2, (ulong)last);
                TrialFailure.Unless(group.LastIndex.Value == (ulong)last);
            }

            _disk.Crash();
        }

        if (!isSnapshotLater)
        {
            Refill((ulong)last, doubts: _random.Chance(0.5));
        }
    }

    /// <summary>
    /// Fills the hole, and restarts. The entries after the hole must stay marked as lost if <c>DoubtBehindLost</c> was called, and
    /// otherwise be readable.
    /// </summary>
    private void Refill(ulong last, bool doubts)
    {
        using (var log = WriteAheadLog.Open(_disk, s_options))
        {
            if (doubts)
            {
                log.Group(new(1)).DoubtBehindLost();
            }

            log.Group(new(1)).Append(1, 2, last);
            log.Commit();
        }

        using var again = WriteAheadLog.Open(_disk, s_options);
        TrialFailure.Unless(again.Group(new(1)).LastIndex.Value == (doubts ? last : Entries));
    }

    private void Write(bool isVoteLater, bool isSnapshotLater)
    {
        using var log = WriteAheadLog.Open(_disk, s_options);
        var group = log.Group(new(1));
        for (var index = 1UL; index <= Entries; index++)
        {
            group.Append(1, index, index);
            if (index == 1)
            {
                group.SetHardState(new(new(1), new(1), new(1)));
            }

            log.Commit();
        }

        if (isVoteLater)
        {
            group.SetHardState(new(new(2), new(2), new(1)));
        }

        if (isSnapshotLater)
        {
            using var writer = log.Snapshots.Begin(group.Id, new(new(Entries + 1), new(1), ConfState.Empty));
            group.Install(writer.Complete());
        }

        log.Group(new(2)).Append(1, 1, 1);
        log.Commit();
        _disk.Crash();
    }

    private void Lose(int first, int count)
    {
        var bytes = _disk.Contents(FileNames.Segment(1));
        var hole = bytes.AsSpan(Sector + (first * BatchBytes), count * BatchBytes);
        hole.Clear();
        if (_random.Chance(0.5))
        {
            bytes.AsSpan(Sector + BatchBytes, BatchBytes).CopyTo(hole);
        }

        if (_random.Chance(0.3))
        {
            // Damage the length of the link record, so that recovery must use the record's copy.
            bytes[Sector + 4] ^= 1;
        }

        _disk.Replace(FileNames.Segment(1), bytes);
    }
}
