using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class StoredMetadataTests
{
    private static readonly GroupId s_one = new(1);
    private static readonly HardState s_vote = new(new Term(7), new NodeId(2), new LogIndex(100));

    [Fact]
    public void An_open_log_repairs_its_vote_and_both_copies_of_its_identity_and_state()
    {
        var disk = Fill();
        using (var log = WriteAheadLog.Open(disk, Logs.Small))
        {
            Assert.DoesNotContain(log.LocateMetadata(), static piece => piece.Repair());
            var (segment, offset, _) = log.Group(s_one).HardStateRecord;
            disk.CorruptAt(segment!.Name, offset + 20);
            for (var copy = 0; copy < 2; copy++)
            {
                disk.CorruptAt(FileNames.Identity, (copy * LogLimits.SectorBytesMax) + 20);
                disk.CorruptAt(FileNames.State, (copy * Logs.Small.SectorBytes) + 20);
            }

            Assert.Equal(4, log.LocateMetadata().Count(static piece => piece.Repair()));
            log.Commit();
            Assert.Equal(4, log.LocateMetadata().Count(static piece => !piece.IsDamaged()));
            disk.Crash();
        }

        using var again = WriteAheadLog.Open(disk, Logs.Small);
        Assert.Equal((s_vote, 0), (again.Group(s_one).HardState, again.Recovery.DamagedSlots));
    }

    [Fact]
    public void A_start_reports_a_damaged_slot()
    {
        var disk = Fill();
        disk.CorruptAt(FileNames.State, 20);
        using var log = WriteAheadLog.Open(disk, Logs.Small);
        Assert.Equal(1, log.Recovery.DamagedSlots);
    }

    [Theory]
    [InlineData(FileNames.Identity)]
    [InlineData(FileNames.State)]
    public void A_repair_that_misses_a_file_stops_the_log_and_all_later_repairs(string name)
    {
        var disk = Fill();
        using var log = WriteAheadLog.Open(new WatchedDisk(disk, 1), Logs.Small);
        disk.CorruptAt(FileNames.Identity, 20);
        disk.CorruptAt(FileNames.State, 20);
        disk.Delete(name);
        var steps = disk.Steps;
        foreach (var piece in log.LocateMetadata())
        {
            var failure = Assert.Throws<LogFailedException>(() => piece.Repair());
            Assert.Contains($"because its file {name} was deleted", failure.Message, StringComparison.Ordinal);
        }

        Assert.Equal((true, steps), (log.IsFailed, disk.Steps));
    }

    [Fact]
    public void The_record_of_a_vote_is_verified_until_a_slot_has_it()
    {
        using var log = WriteAheadLog.Open(Fill(), Logs.Small);
        log.Group(s_one).Append(7, 101, 200, 1000);
        log.Group(s_one).Compact(new(200));
        log.Commit();
        Assert.Contains(log.LocateMetadata(), static piece => piece.Name == "the vote of group 1");
        Assert.True(log.Room.Reclaim() > 0);
        Assert.DoesNotContain(log.LocateMetadata(), static piece => piece.Name == "the vote of group 1");
    }

    private static SimulatedDisk Fill()
    {
        var disk = new SimulatedDisk(1);
        using var log = WriteAheadLog.Open(disk, Logs.Small);
        log.Group(s_one).Append(1, 1, 100, 1000);
        log.Commit();
        log.Group(s_one).Compact(new(100));
        log.Commit();
        Assert.True(log.Room.Reclaim() > 0);
        log.Group(s_one).SetHardState(s_vote);
        log.Commit();
        return disk;
    }
}
