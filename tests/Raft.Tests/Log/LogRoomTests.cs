using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>What the log spends: room, writes and syncs.</summary>
public sealed class LogRoomTests : IDisposable
{
    private readonly SimulatedDisk _disk = new(1) { IsPrompt = true };
    private readonly WriteAheadLog _log;

    public LogRoomTests() => _log = WriteAheadLog.Open(_disk, Logs.Small);

    public void Dispose() => _log.Dispose();

    [Fact]
    public void A_full_disk_is_announced_while_the_segment_fills()
    {
        _disk.Capacity = 0;
        for (var batch = 1; batch < 20; batch++)
        {
            var used = 512 + (1024 * (batch + 1));
            Commit();
            _log.Room.Look();
            Assert.Equal(Logs.Small.SegmentBytes - used, _log.Room.ReserveBytes);
            Assert.Equal(
                used < 4096 ? LogSpace.Enough
                    : used < 16384 ? LogSpace.Short
                    : LogSpace.Full,
                _log.Room.Space
            );
        }
    }

    [Fact]
    public void A_look_is_due_after_more_than_an_eighth_of_a_segment()
    {
        _log.Room.Look();
        for (var batch = 1; batch <= 5; batch++)
        {
            Commit();
            Assert.Equal(batch == 5, _log.Room.IsLookDue);
        }
    }

    [Fact]
    public void A_flush_syncs_each_of_its_segments_once()
    {
        _log.Group(new(1)).Append(1, 1, 100, 1000);
        Assert.True(_log.BeginFlush());
        var before = _disk.Syncs;
        _log.RunFlush();
        _log.RaiseFormat(_log.Format);
        Assert.Equal(_log.SegmentCount, _disk.Syncs - before);
    }

    [Fact]
    public void All_groups_share_the_budget_of_a_move()
    {
        _log.Group(new(1)).Append(1, 1, 2, 1000);
        _log.Group(new(2)).Append(1, 1, 40, 1000);
        _log.Commit();
        Assert.True(_log.Room.MoveOldest(3 * RecordHeader.Padded(1000)));
        Assert.Equal(3 * RecordHeader.Padded(1000), _log.PendingBytes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Entries_that_end_during_their_move_keep_no_segment(bool areCompacted)
    {
        var group = _log.Group(new(1));
        group.Append(1, 1, 40, 1000);
        _log.Commit();
        Assert.True(_log.Room.MoveOldest());
        group.Append(areCompacted ? 1UL : 2UL, 2, 2);
        group.Compact(new(2));
        Commit();
        group.Compact(group.LastIndex);
        _log.Commit();
        _log.Room.Reclaim();
        Assert.Equal(1, _log.SegmentCount);
    }

    [Fact]
    public void Snapshots_that_never_came_into_use_are_deleted_one_by_one()
    {
        var group = _log.Group(new(1));
        _ = Store(5, 1);
        var (dropped, kept) = (Store(7, 1), Store(7, 2));
        group.Install(kept);
        _log.Snapshots.Drop(group.Id, dropped);
        _log.Snapshots.Prune(group);
        Assert.Same(kept, _log.Snapshots.Find(group.Id, new(7), new(2)));
        Assert.Single(_disk.List(), name => FileNames.TrySnapshot(name, out _, out _, out _, out _));

        Snapshot Store(ulong index, ulong term) => _log.Snapshots.Begin(group.Id, new(new(index), new(term), ConfState.Empty)).Complete();
    }

    [Fact]
    public void Pages_of_positions_are_used_again()
    {
        var page = _log.PositionPages.Take();
        _log.PositionPages.Return(page);
        Assert.Same(page, _log.PositionPages.Take());
    }

    private void Commit()
    {
        var group = _log.Group(new(1));
        group.Append([Logs.Entry(2, group.LastIndex.Value + 1)]);
        _log.Commit();
    }
}
