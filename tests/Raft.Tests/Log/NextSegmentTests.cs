using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Raft.Tests.Log.RoomLab;

namespace Wetware.Raft.Tests.Log;

/// <summary>
/// How a log divides a filling disk between its next segment, its ballast (placeholder files that reserve space) and a snapshot, in the
/// units of <see cref="RoomLab"/>.
/// </summary>
public sealed class NextSegmentTests
{
    [Theory]
    [InlineData(1_024, false, 0)]
    [InlineData(1_023, true, 0)]
    [InlineData(64, true, 0)]
    [InlineData(63, true, 16)]
    [InlineData(15, true, 4)]
    [InlineData(3, true, 1)]
    public void A_filling_disk_gets_the_ballast_and_then_the_next_segment_early(int free, bool hasBallast, int next)
    {
        var lab = new RoomLab().Start();
        lab.Look(free);
        Assert.Equal((hasBallast, next * Unit), (lab.Maker.HasBallast, lab.Tail.NextBytes));
    }

    [Fact]
    public void A_small_next_segment_is_replaced_when_room_returns()
    {
        var lab = new RoomLab().Start();
        lab.Look(free: 15);
        lab.Look(free: 13);
        Assert.Equal(4 * Unit, lab.Tail.NextBytes);
        lab.Look(free: 14);
        Assert.Equal(16 * Unit, lab.Tail.NextBytes);
    }

    [Fact]
    public void The_small_segment_of_a_new_log_is_prepared_only_once()
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        using var log = WriteAheadLog.Open(disk, Options with { StartsSmall = true, SegmentBytes = 64 * Unit });
        log.RaiseFormat(SegmentSizes.FormatMin);
        log.Group(new(1)).Append(1, 1, 1, Unit);
        log.Commit();
        Assert.Equal(16 * Unit, disk.Contents(FileNames.Segment(2)).Length);
        var steps = disk.Steps;
        log.Room.Look();
        Assert.Equal(steps, disk.Steps);
    }

    [Fact]
    public void The_room_for_segments_is_the_next_one_a_spare_file_and_the_free_space()
    {
        var lab = Prepared();
        lab.Look(free: 3);
        Assert.Equal(19 * Unit, lab.Tail.RoomBytes);
        lab.Maker.Reuse("spare", isWanted: true);
        Assert.Equal(35 * Unit, lab.Tail.RoomBytes);
    }

    [Fact]
    public void A_loan_can_take_all_but_the_ballast_for_a_restart()
    {
        var lab = Prepared();
        lab.Room.SnapshotBytes = 20 * Unit;
        lab.Look(free: 26, times: 3);
        var all = ((26 + 16) * Unit) + lab.Sizes.LoanBallastBytes;
        Assert.False(lab.Room.TryLend(all + 1));
        Assert.True(lab.Room.TryLend(all));
        Assert.False(lab.Room.TryLend(1));
        lab.Maker.ForState.Lend();
        Assert.Equal(all, lab.Files.FreeBytes);
        lab.Look(free: 100);
        Assert.Equal((0, lab.Sizes.StartBallastBytes), (lab.Tail.NextBytes, lab.Maker.BallastBytes));
        lab.Room.EndLoan();
        lab.Room.Look();
        Assert.Equal(16 * Unit, lab.Tail.NextBytes);
    }

    [Theory]
    [InlineData(0, 16)]
    [InlineData(1, 0)]
    public void A_loan_of_up_to_half_of_its_ballast_spares_the_next_segment(int moreBytes, int next)
    {
        var lab = Prepared();
        Assert.True(lab.Room.TryLend((lab.Sizes.LoanBallastBytes / 2) + moreBytes));
        Assert.Equal((next * Unit, 0), (lab.Tail.NextBytes, lab.Maker.ForLoan.Bytes));
    }

    [Fact]
    public void The_state_file_gets_the_next_segment_only_after_the_ballast_and_a_failure()
    {
        var lab = Prepared();
        lab.Tail.MakeRoomForState(hasFailed: true);
        lab.Tail.MakeRoomForState(hasFailed: false);
        Assert.Equal((16 * Unit, 0), (lab.Tail.NextBytes, lab.Maker.ForLoan.Bytes));
        lab.Tail.MakeRoomForState(hasFailed: true);
        Assert.Equal(0, lab.Tail.NextBytes);
    }

    [Fact]
    public void A_next_segment_that_blocks_a_snapshot_becomes_its_reserve()
    {
        var lab = Prepared("16:1 16:1");
        lab.Room.SnapshotBytes = 20 * Unit;
        lab.Look(free: 9);
        Assert.Equal((24 * Unit, Unit), (lab.Maker.ForState.Bytes, lab.Tail.NextBytes));
    }

    [Fact]
    public void A_second_segment_and_both_ballast_files_have_priority_over_a_snapshot()
    {
        var lab = new RoomLab().Start();
        lab.Room.SnapshotBytes = 20 * Unit;
        lab.Look(free: 30);
        Assert.Equal((16 * Unit, (14 * Unit) - lab.Maker.BallastBytes), (lab.Tail.NextBytes, lab.Maker.ForState.Bytes));
    }

    [Theory]
    [InlineData(32, true)]
    [InlineData(31, false)]
    public void A_start_keeps_an_incomplete_snapshot_if_two_segments_fit(int free, bool isKept)
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        using (var log = WriteAheadLog.Open(disk, Options))
        {
            log.RaiseFormat(SegmentSizes.FormatMin);
            using var writer = log.Snapshots.Begin(new(1), new(new(1), new(1), ConfState.Empty));
            writer.Write(new byte[10 * Unit]);
        }

        using var again = WriteAheadLog.Open(new BoundedDisk(disk) { Reported = free * Unit }, Options);
        Assert.Equal(isKept, disk.List().Any(static name => FileNames.TrySnapshot(name, out _, out _, out _, out _)));
    }

    [Fact]
    public void A_log_opens_whole_after_a_full_disk_has_shrunk_its_segments()
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        var files = new BoundedDisk(disk);
        for (var start = 0UL; start < 4; start++)
        {
            using var log = WriteAheadLog.Open(files, Options);
            log.RaiseFormat(SegmentSizes.FormatMin);
            Assert.Equal((start == 0 ? 16 : 1) * Unit, log.Segments.Newest!.Bytes);
            Assert.Equal(2 * (int)start, Logs.Dump(log.Group(new(1))).Count);
            foreach (var bytes in (int[])[start == 0 ? 8 * Unit : 16, 16])
            {
                log.Group(new(1)).Append([Logs.Entry(1, log.Group(new(1)).LastIndex.Value + 1, bytes)]);
                log.Commit();
            }

            // Another program fills the disk, and also gets the space of the prepared segment.
            Assert.True(log.Room.TryLend(Unit));
            files.Reported = 2 * Unit;
        }
    }

    [Theory]
    [InlineData(7, true)]
    [InlineData(8, false)]
    public void Space_is_tight_below_one_and_a_half_full_segments(int room, bool isTight) =>
        Assert.Equal(isTight, new RoomLab().Start().Tail.IsTight(room * Unit));

    /// <summary>Has a full next segment, and both ballast files.</summary>
    private static RoomLab Prepared(string old = "")
    {
        var lab = new RoomLab(old).Start();
        lab.Look(free: 40);
        return lab;
    }
}
