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
    public void A_vote_survives_a_checkpoint_that_has_reached_the_disk_for_only_some_groups() =>
        Assert.Null(Record.Exception(new FaultTrial(7570870266078743698).Run));

    private void WriteEntry(int bytes)
    {
        using var log = WriteAheadLog.Open(_disk, Logs.Small);
        log.Group(new(1)).Append(1, 1, 1, bytes);
        log.Commit();
    }

    private void FailAt(string file, int step) =>
        _disk.Stepping = name => _ = name == file && --step == 0 ? throw new IOException("a planted failure") : 0;

    private void CutPowerAtEachStepOfAStart(DiskFaults faults)
    {
        _disk.Stepping = _ =>
        {
            var copy = _disk.Copy(1);
            copy.Faults = faults;
            copy.Crash();
            using var log = WriteAheadLog.Open(copy, Logs.Small);
            Assert.Single(Logs.Dump(log.Group(new(1))));
        };
        WriteAheadLog.Open(_disk, Logs.Small).Dispose();
    }
}
