using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class LostLastBatchTests
{
    [Theory]
    [InlineData(false, 0UL)]
    [InlineData(true, 1UL)]
    public void Each_start_tells_it_from_a_torn_write_if_the_state_file_names_it(bool writesStateFile, ulong lost)
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        WriteAheadLog.Open(disk, Logs.Small).Dispose();
        ulong last;
        using (var log = WriteAheadLog.Open(disk, Logs.Small))
        {
            log.Group(new(1)).Append(1, 1, 1);
            log.Commit();
            log.Group(new(1)).Append(1, 2, 2);
            last = log.OpenBatch;
            log.Commit();
            Assert.True(!writesStateFile || log.Room.Reclaim() > 0);
        }

        Assert.True(Logs.TryLose(disk, last));
        for (var term = 0UL; term < 3; term++)
        {
            using var log = WriteAheadLog.Open(disk, Logs.Small);
            var group = log.Group(new(1));
            Assert.Equal((lost, lost > 0, term), (log.Recovery.LostBatches, group.IsTailUncertain, group.HardState.Term.Value));
            group.SetHardState(new(new(term + 1), new(2), default));
            log.Commit();
        }
    }

    /// <summary>Otherwise the member could vote a second time in the later term.</summary>
    [Fact]
    public void An_older_vote_in_a_segment_does_not_replace_the_one_in_the_state_file()
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        WriteAheadLog.Open(disk, Logs.Small).Dispose();
        ulong last;
        using (var log = WriteAheadLog.Open(disk, Logs.Small))
        {
            log.Group(new(1)).SetHardState(new(new(1), new(2), default));
            log.Commit();
            log.Group(new(1)).SetHardState(new(new(2), new(3), default));
            last = log.OpenBatch;
            log.Commit();
            Assert.True(log.Room.Reclaim() > 0);
        }

        Assert.True(Logs.TryLose(disk, last));
        using var reopened = WriteAheadLog.Open(disk, Logs.Small);
        var state = reopened.Group(new(1)).HardState;
        Assert.Equal((2UL, 3UL), (state.Term.Value, state.Vote.Value));
    }

    [Fact]
    public void Each_start_finds_the_same_loss_if_only_the_link_is_left_of_its_copy()
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        for (var index = 1UL; index <= 2; index++)
        {
            // The second start begins its segment with a link and a copy of entry 1. They take two sectors, and their frame a third.
            using var log = WriteAheadLog.Open(disk, Logs.Small);
            log.Group(new(1)).Append(1, index, index, bytes: 600);
            log.Group(new(1)).SetHardState(new(new(1), default, new(index)));
            log.Commit();
        }

        var (newest, _) = Logs.Find(disk, Logs.Payload(1, 2, 600));
        disk.CorruptSector(newest, 2L * Logs.Small.SectorBytes);
        disk.CorruptSector(newest, 3L * Logs.Small.SectorBytes);
        for (var start = 0; start < 2; start++)
        {
            using var log = WriteAheadLog.Open(disk, Logs.Small);
            Assert.Equal((1UL, 1UL), (log.Recovery.LostBatches, Assert.Single(log.Group(new(1)).Unknown()).Index.Value));
        }
    }
}
