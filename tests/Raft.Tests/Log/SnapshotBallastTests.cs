using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Raft.Tests.Log.RoomLab;

namespace Wetware.Raft.Tests.Log;

/// <summary>
/// The space that a log reserves for a large snapshot, in the units of <see cref="RoomLab"/>. Each placeholder file reserves 4 units.
/// </summary>
public sealed class SnapshotBallastTests
{
    [Theory]
    [InlineData("16:1", 16, 16, 0, 0)] // It can borrow the next segment.
    [InlineData("16:1", 16, 20, 0, 24)]
    [InlineData("16:1", 16, 22, 0, 26)]
    [InlineData("16:1", 16, 20, 8, 32)]
    [InlineData("16:1", 0, 20, 8, 32)]
    [InlineData("4:1 16:1", 16, 20, 8, 28)] // The log has 4 more than two full segments, and returns them after the snapshot.
    [InlineData("16:1 16:1", 16, 20, 8, 24)]
    public void The_reserve_covers_the_snapshot_its_growth_and_one_more_file(string old, int next, int snapshot, int growth, int reserved)
    {
        var lab = Create(old, free: 100, snapshot);
        lab.Room.SnapshotGrowthBytes = growth * Unit;
        Assert.Equal((reserved / 4 * 4, reserved % 4), Adjust(lab, next));
        Assert.Equal(reserved * Unit, lab.Maker.ForState.Bytes);
        Assert.Equal((100 - reserved) * Unit, lab.Maker.FreeBytes);
        Assert.Equal(reserved > 0, lab.Room.ExpectsSnapshot);
    }

    [Theory]
    [InlineData("16:1", 16, 0, 1_048, 0, 24)] // 64 full segments fit beside the reserve.
    [InlineData("16:1", 16, 0, 1_047, 24, 0)]
    [InlineData("16:1", 0, 0, 30, 12, 2)] // A second segment has priority.
    [InlineData("16:1", 16, 3, 21, 16, 2)] // So has the other ballast.
    [InlineData("16:1", 16, 0, 4, 4, 0)]
    [InlineData("16:1", 16, 0, 3, 0, 0)] // The snapshot does not fit even with the next segment.
    [InlineData("16:0 16:1", 0, 0, 4, 4, 0)] // It fits when the empty segment has gone.
    [InlineData("16:0 16:0", 0, 0, 3, 0, 0)] // The current segment stays.
    [InlineData("16:1 16:0 16:1", 0, 0, 4, 0, 0)] // Only the oldest segment can go.
    public void Files_hold_the_reserve_only_if_that_helps(string old, int next, int other, int free, int held, int withheld) =>
        Assert.Equal((held, withheld), Adjust(Create(old, free), next, other));

    [Theory]
    [InlineData("16:1 16:1", 19, true)]
    [InlineData("16:1 16:1", 20, false)]
    [InlineData("16:0 16:1", 4, false)]
    [InlineData("4:1 16:1", 19, false)]
    public void The_next_segment_must_go_if_the_snapshot_needs_it_and_two_others_remain(string old, int free, bool isShort)
    {
        var lab = Create(old, free);
        Adjust(lab);
        Assert.Equal(isShort, lab.Maker.ForState.IsShort);
        lab.Room.SnapshotBytes = 0;
        Assert.Equal((0, 0), Adjust(lab));
        Assert.False(lab.Maker.ForState.IsShort);
    }

    [Fact]
    public void The_files_grow_by_a_segment_at_a_time_and_shrink_with_the_state()
    {
        var lab = Create("16:1", free: 100, snapshot: 40);
        Assert.Equal((16, 28), Adjust(lab, times: 1));
        Assert.Equal((44, 0), Adjust(lab));
        lab.Room.SnapshotBytes = 20 * Unit;
        Assert.Equal((28, 0), Adjust(lab));
        Assert.Equal(28 * Unit, SnapshotBallast.AtOpen(lab.Disk.List(), static _ => 4 * Unit, lab.Sizes));
        lab.Room.SnapshotBytes = 200 * Unit;
        Assert.Equal((0, 0), Adjust(lab));
    }

    [Theory]
    [InlineData(75, 0)]
    [InlineData(76, 24)]
    public void A_snapshot_gets_the_files_unless_it_fits_beside_them_with_two_segments(int free, int held)
    {
        var lab = Create("16:1", free);
        Adjust(lab);
        lab.Maker.ForState.Lend();
        Assert.Equal((held, 24 - held), Adjust(lab, times: 0));
    }

    [Fact]
    public void While_a_snapshot_is_written_its_rest_is_withheld_and_no_file_takes_it()
    {
        var lab = Create("16:1", free: 100);
        using var log = WriteAheadLog.Open(new SimulatedDisk(1), Logs.Small);
        using (var writer = log.Snapshots.Begin(new(1), new(new(1), new(1), ConfState.Empty)))
        {
            lab.Maker.ForState.Await(writer);
            Assert.True(lab.Room.ExpectsSnapshot);
            writer.Write(new byte[10 * Unit]);
            Assert.Equal(0, Adjust(lab).Held);
            Assert.Equal((24 * Unit) - writer.FileBytes, lab.Maker.ForState.WithheldBytes);
        }

        Assert.False(lab.Maker.ForState.IsInUse);
        Assert.Equal((24, 0), Adjust(lab));
    }

    private static RoomLab Create(string old, int free, int snapshot = 20)
    {
        var lab = new RoomLab(old);
        lab.SetFree(free);
        lab.Room.SnapshotBytes = snapshot * Unit;
        return lab;
    }

    private static (long Held, long Withheld) Adjust(RoomLab lab, int next = 16, int other = 0, int times = 5)
    {
        for (var i = 0; i < times; i++)
        {
            lab.Maker.ForState.Adjust(lab.Segments, next * Unit, other * Unit);
        }

        return ((lab.Disk.Capacity - lab.Files.FreeBytes) / Unit, lab.Maker.ForState.WithheldBytes / Unit);
    }
}
