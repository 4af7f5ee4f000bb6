using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Raft.Tests.Log.RoomLab;

namespace Wetware.Raft.Tests.Log;

/// <summary>When a log on a full disk copies entries out of old segments, in the units of <see cref="RoomLab"/>.</summary>
public sealed class RecyclingPlanTests
{
    [Theory]
    [InlineData("", 0, false)]
    [InlineData("", 1, true)]
    [InlineData("16:0", 0, true)]
    [InlineData("16:4", 4, true)]
    [InlineData("16:5", 4, false)]
    [InlineData("4:2 16:4", 2, true)] // The first segment takes 2 and returns 4.
    [InlineData("4:2 16:5", 2, false)]
    [InlineData("16:2:kept 16:2", 4, true)] // The first segment takes 2 and returns nothing.
    [InlineData("16:2:kept 16:3", 4, false)]
    [InlineData("16:5 16:0", 4, false)]
    public void Each_segment_must_fit_into_the_room_that_the_older_ones_leave(string old, int free, bool fits) =>
        Assert.Equal(fits, new RoomLab(old).Start(current: 1, free).Recycling.CanFreeAll());

    [Theory]
    [InlineData("16:12", 12, true)] // It gains 4, which doubles the writable space.
    [InlineData("16:12", 16, false)] // The disk is not full.
    [InlineData("16:12", 8, false)] // The copies do not fit.
    [InlineData("16:13", 12, false)]
    [InlineData("16:13", 10, true)] // After a few more writes, the copies would not fit.
    [InlineData("16:16", 13, false)] // The same, but it gains nothing.
    [InlineData("4:1", 12, true)] // The oldest segment is cheap to empty.
    [InlineData("4:2", 12, false)]
    [InlineData("4:1:kept", 12, false)]
    [InlineData("4:1:kept 16:12", 12, false)]
    public void A_pass_begins_only_if_it_is_worth_its_copies(string old, int free, bool begins)
    {
        var recycling = new RoomLab(old).Start(current: 4, free).Recycling;
        recycling.Update();
        Assert.Equal(begins, recycling.IsRunning);
    }

    [Fact]
    public void The_padding_of_an_earlier_pass_is_no_gain()
    {
        var lab = new RoomLab("16:12").Start(current: 4, free: 12);
        lab.Segments.Oldest.SlackBytes = Unit;
        lab.Recycling.Update();
        Assert.False(lab.Recycling.IsRunning);
    }

    [Theory]
    [InlineData("16:12")]
    [InlineData("4:1")]
    public void A_pass_notes_the_padding_only_of_the_segments_that_it_has_filled(string old)
    {
        var lab = new RoomLab(old).Start(current: 4, free: 12);
        lab.Recycling.Update();
        lab.Tail.Leave();
        var filled = lab.Tail.Active;
        lab.Tail.Leave();
        lab.Recycling.End();
        Assert.Equal([0, 0, filled.Bytes / 4, 0], lab.Segments.All.Select(static one => one.SlackBytes));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pass_waits_for_a_loan_and_ends_with_its_last_segment_or_with_the_shortage(bool roomReturns)
    {
        var lab = new RoomLab("4:1").Start(current: 4, free: 12);
        Assert.True(lab.Room.TryLend(Unit));
        lab.Recycling.Update();
        Assert.False(lab.Recycling.IsRunning);
        lab.Room.EndLoan();
        lab.Recycling.Update();
        Assert.True(lab.Recycling.IsRunning);
        if (roomReturns)
        {
            lab.Look(free: 100);
        }
        else
        {
            lab.Segments.RemoveOldest();
        }

        lab.Recycling.Update();
        Assert.False(lab.Recycling.IsRunning);
    }

    [Theory]
    [InlineData("16:15", 1, 4, true, true)]
    [InlineData("16:4", 1, 4, false, true)]
    [InlineData("16:15", 4, 4, false, true)]
    [InlineData("16:15", 16, 0, false, false)]
    [InlineData("16:15", 1, 16, false, false)]
    public void The_owner_learns_how_urgent_the_shortage_is(string old, int current, int free, bool isCramped, bool awaitsSegment)
    {
        var room = new RoomLab(old).Start(current, free).Room;
        Assert.Equal((isCramped, awaitsSegment), (room.IsCramped, room.AwaitsSegment));
    }

    [Fact]
    public void A_pass_asks_for_the_flush_that_frees_an_empty_segment()
    {
        var lab = new RoomLab("16:0").Start(free: 12);
        lab.Segments.Oldest.NeedUntil(lab.Tail.Sequence);
        Assert.True(lab.Room.Recycle(Unit));
        Assert.True(lab.Room.AwaitsSegment);
    }

    [Fact]
    public void A_pass_ends_at_a_segment_whose_entries_no_group_can_copy()
    {
        var room = new RoomLab("16:1").Start(free: 12).Room;
        Assert.True(room.IsSparse);
        Assert.False(room.Recycle(Unit));
        Assert.False(room.IsSparse || room.AwaitsSegment);
    }

    [Fact]
    public void A_pass_waits_for_the_next_segment_if_its_copies_would_fill_the_current_one()
    {
        var lab = new RoomLab("16:4").Start(current: 4, free: 12);
        Assert.False(lab.Room.Recycle(Unit));

        // This lab has no group, so an attempt to copy would have given up on the segment.
        Assert.True(lab.Room.IsSparse);
    }

    [Fact]
    public void A_snapshot_may_grow_by_its_ballast_but_not_into_the_room_for_a_pass()
    {
        using var other = WriteAheadLog.Open(new SimulatedDisk(1), Logs.Small);
        var lab = new RoomLab("16:4").Start(current: 1, free: 4);
        lab.Maker.HoldBallast();
        lab.Room.SnapshotBytes = 20 * Unit;
        lab.Maker.ForState.Adjust(lab.Segments, 0, 0);
        var ballast = lab.Sizes.LoanBallastBytes + (24 * Unit);
        Assert.True(lab.Room.CanAfford(other.Group(new(1)), ballast));
        Assert.False(lab.Room.CanAfford(other.Group(new(1)), ballast + 1));
        Assert.True(lab.Recycling.CanFreeAll(takenBytes: 2 * Unit, keptShare: 0.5));
    }
}
