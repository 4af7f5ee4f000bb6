using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class InterruptedStartTests
{
    private readonly SimulatedDisk _disk = new(1) { IsPrompt = true };

    [Fact]
    public void The_last_batch_survives_a_failed_start_and_a_power_failure_in_the_next()
    {
        // This large entry becomes the only batch of the second segment.
        WriteEntry(bytes: 60 * Logs.Small.SectorBytes);

        // The new segment is renamed and written, but not synced.
        FailAt(FileNames.Segment(4), step: 3);
        Assert.Throws<LogFailedException>(() => WriteAheadLog.Open(_disk, Logs.Small));

        CutPowerAtEachStepOfAStart(new() { SurviveChance = 0 });
    }

    [Fact]
    public void A_slot_survives_a_failed_checkpoint_and_a_power_failure_in_the_next_start()
    {
        WriteEntry(bytes: 16);
        using (var log = WriteAheadLog.Open(_disk, Logs.Small))
        {
            FailAt(FileNames.State, step: 2);
            Assert.Throws<LogFailedException>(() => log.Room.Reclaim());
        }

        CutPowerAtEachStepOfAStart(new() { GarbageChance = 1, GarbageFile = FileNames.State });
    }

    /// <summary>The sync of a checkpoint's second round fails, and the power fails while the next start rewrites the slots.</summary>
    [Fact]
    public void A_vote_survives_a_checkpoint_that_has_reached_the_disk_for_only_some_groups()
    {
        // With this many groups, the failed sync stores some slots and loses others.
        const int Groups = 16;
        var ids = Enumerable.Range(1, Groups).Select(static id => new GroupId((ulong)id)).ToList();
        var vote = new HardState(new(3), new(2), default);
        using (var log = WriteAheadLog.Open(_disk, Logs.Small))
        {
            ids.ForEach(id => log.Group(id).SetHardState(vote));
            log.Commit();

            // A start copies the last batch to its new segment, so the votes must be in an earlier one.
            log.Group(ids[0]).Append(1, 1, 1);
            log.Commit();
        }

        using (var log = WriteAheadLog.Open(_disk, Logs.Small))
        {
            // A round writes one slot of each group, and syncs.
            var steps = 2 * (Groups + 1);
            _disk.Stepping = name => _disk.Faults = new() { SyncFailChance = name == FileNames.State && --steps == 0 ? 1 : 0 };
            Assert.Throws<LogFailedException>(() => log.Room.Reclaim());
        }

        _disk.Faults = DiskFaults.None;
        CutPowerAtEachStepOfAStart(new() { GarbageChance = 1, GarbageFile = FileNames.State }, log =>
            Assert.All(ids, id => Assert.Equal(vote, log.Group(id).HardState))
        );
    }

    private void WriteEntry(int bytes)
    {
        using var log = WriteAheadLog.Open(_disk, Logs.Small);
        log.Group(new(1)).Append(1, 1, 1, bytes);
        log.Commit();
    }

    private void FailAt(string file, int step) =>
        _disk.Stepping = name => _ = name == file && --step == 0 ? throw new IOException("a planted failure") : 0;

    private void CutPowerAtEachStepOfAStart(DiskFaults faults) =>
        CutPowerAtEachStepOfAStart(faults, static log => Assert.Single(Logs.Dump(log.Group(new(1)))));

    private void CutPowerAtEachStepOfAStart(DiskFaults faults, Action<WriteAheadLog> check)
    {
        _disk.Stepping = _ =>
        {
            var copy = _disk.Copy(1);
            copy.Faults = faults;
            copy.Crash();
            using var log = WriteAheadLog.Open(copy, Logs.Small);
            check(log);
        };
        WriteAheadLog.Open(_disk, Logs.Small).Dispose();
    }
}
