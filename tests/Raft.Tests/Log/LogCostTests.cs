using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>
/// Counts the writes, syncs, files and memory that the log spends. A mistake here loses no entry, so no model of the content sees it.
/// </summary>
public sealed class LogCostTests
{
    private readonly SimulatedDisk _disk = new(1) { IsPrompt = true };

    [Theory]
    [InlineData(8, false, 3, 9, 2)]
    [InlineData(8, true, 3, 2, 2)]
    [InlineData(2, false, 3, 4, 1)]
    [InlineData(2, false, 4, 3, 1)]
    public void A_segment_is_filled_by_the_mebibyte(int mebibytes, bool isForBulk, int format, long writes, long syncs)
    {
        const int NameSteps = 3;
        var sizes = new SegmentSizes(Logs.Small with { SegmentBytes = 8 << 20 }) { Format = format };
        var maker = new SegmentMaker(_disk, Logs.Identity, sizes, 512);
        maker.Start(1, mebibytes << 20, isForBulk);
        using var segment = maker.Take(1, mebibytes << 20);
        Assert.Equal((writes, syncs), (_disk.Steps - _disk.Syncs - NameSteps, _disk.Syncs));
    }

    [Theory]
    [InlineData(63, 2)]
    [InlineData(64, 3)]
    public void A_long_snapshot_is_synced_in_pieces(int chunks, int syncs)
    {
        var disk = new SimulatedDisk(1);
        using var writer = new SnapshotStore(disk).Begin(new(1), new(new(1), new(1), ConfState.Empty));
        writer.Write(new byte[chunks * LogLimits.SnapshotChunkBytes]);
        writer.Complete();
        Assert.Equal(syncs, disk.Syncs);
    }

    [Fact]
    public void A_segment_that_cannot_fit_is_not_attempted_until_it_is_needed()
    {
        var files = new BoundedDisk(_disk) { Reported = Logs.Small.SegmentBytes - 1 };
        var maker = new SegmentMaker(files, Logs.Identity, new(Logs.Small), 512);
        maker.Start(1, Logs.Small.SegmentBytes);
        maker.Look();
        Assert.Equal((true, 0L), (maker.IsShort, _disk.Steps));

        using var segment = maker.Take(1, Logs.Small.SegmentBytes);
        Assert.False(maker.IsShort);
    }

    [Fact]
    public void One_wanted_file_is_kept_for_the_next_segment()
    {
        var maker = new SegmentMaker(_disk, Logs.Identity, new(Logs.Small), 512);
        foreach (var name in new[] { "unwanted", "first", "second" })
        {
            _disk.Replace(name, Logs.Payload(1, 1, Logs.Small.SegmentBytes));
            maker.Reuse(name, name != "unwanted");
        }

        Assert.Equal(["first"], _disk.List());
        maker.Start(1, Logs.Small.SegmentBytes, isForBulk: true);
        maker.Stop();
        Assert.False(_disk.Contents(Assert.Single(_disk.List())).AsSpan(512).ContainsAnyExcept((byte)0));
    }

    [Theory]
    [InlineData(0, 0, 1)]
    [InlineData(0, 1, 2)]
    [InlineData(4, 0, 1)]
    [InlineData(5, 0, 2)]
    public void The_next_segment_is_made_after_an_eighth_or_when_room_is_scarce(int sectors, int lacking, int segments)
    {
        var files = new WatchedDisk(_disk, 1) { FreeBytes = (LogLimits.ScarceSegments * Logs.Small.SegmentBytes) - lacking };
        using var log = WriteAheadLog.Open(files, Logs.Small);
        log.Group(new(1)).Append(1, 1, 1, Math.Max(0, (sectors * 512) - (2 * RecordHeader.Bytes)));
        log.Commit();
        Assert.Equal(segments, _disk.List().Count(name => FileNames.TrySegment(name, out _)));
    }

    [Fact]
    public void A_log_is_sparse_beyond_twice_its_data_and_two_segments()
    {
        using var log = WriteAheadLog.Open(_disk, Logs.Small);
        var (idle, busy) = (log.Group(new(1)), log.Group(new(2)));
        idle.Append(1, 1, 1, (Logs.Small.SegmentBytes / 2) - RecordHeader.Occupied(0));
        for (var index = 1UL; log.SegmentCount < 5; index++)
        {
            busy.Append(1, index, index, 10_000);
            busy.Compact(new(index));
            log.Commit();
            Assert.Equal(log.SegmentCount > 3, log.Room.IsSparse);
        }

        Assert.True(log.Room.MoveOldest());
        Assert.False(log.Room.MoveOldest());
        log.Commit();
        Assert.True(log.Room.IsOversized);
        Assert.Equal((4, false, false), (log.Room.Reclaim(), log.Room.IsSparse, log.Room.IsOversized));
    }

    [Fact]
    public void The_table_of_segments_does_not_grow_with_their_numbers()
    {
        var (table, file) = (new SegmentTable(), _disk.Create("any", 0));
        var before = GC.GetAllocatedBytesForCurrentThread();
        table.Add(new(1 << 20, file, 0));
        table.Add(new((1 << 20) + 16, file, 0));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        Assert.All(table.All, segment => Assert.Same(segment, table[(uint)segment.Number]));
    }

    [Theory]
    [InlineData(511, false)]
    [InlineData(512, true)]
    public void Recovery_reuses_a_buffer_that_is_large_enough(int bytes, bool isReused)
    {
        var (loader, buffer) = (new SegmentLoader(_disk), new byte[bytes]);
        _disk.Replace("any", new byte[512]);
        loader.Return(buffer);
        loader.Start(_disk.Open("any"), 1, 512, 512);
        Assert.Equal(isReused, loader.Take() == buffer);
    }

    [Fact]
    public void Recovery_needs_less_memory_than_half_of_a_long_log()
    {
        const int Segments = 200;
        using (var log = WriteAheadLog.Open(_disk, Logs.Small))
        {
            log.Group(new(1)).Append(1, 1, Segments, log.EntryBytesMax);
            log.Commit();
        }

        var before = GC.GetAllocatedBytesForCurrentThread();
        WriteAheadLog.Open(_disk, Logs.Small).Dispose();
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Segments * Logs.Small.SegmentBytes / 2);
    }

    [Fact]
    public void Moving_an_entry_out_of_an_old_segment_allocates_nothing()
    {
        using var log = WriteAheadLog.Open(_disk, Logs.Small);
        log.Group(new(1)).Append(1, 1, 9, 16);
        log.Group(new(2)).Append(1, 1, 3, log.EntryBytesMax);
        log.Commit();
        var bytes = new long[7];
        for (var i = 0; i < bytes.Length; i++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var hasMoved = log.Room.MoveOldest(bytesMax: 1);
            bytes[i] = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.True(hasMoved);
        }

        // The median, because one of the moves may start a segment.
        Assert.Equal(0, bytes.Order().ElementAt(bytes.Length / 2));
    }

    [Fact]
    public void A_look_shows_the_current_room()
    {
        var files = new WatchedDisk(_disk, 1);
        using var log = WriteAheadLog.Open(files, Logs.Small);
        files.FreeBytes = 1000;
        log.Room.Look();
        Assert.Equal(1000, log.Room.FreeBytes);
    }

    [Fact]
    public void A_segment_that_fails_at_any_step_leaves_no_file_open()
    {
        const int Steps = 6;
        for (var step = 0; step < Steps; step++)
        {
            var (disk, left) = (new SimulatedDisk(1), step);
            disk.Stepping = _ => left = left > 0 ? left - 1 : throw new IOException("broken");
            var files = new WatchedDisk(disk, 1);
            var maker = new SegmentMaker(files, Logs.Identity, new(Logs.Small), 512);
            Assert.Throws<IOException>(() => maker.Take(1, Logs.Small.SegmentBytes));
            Assert.Equal(0, files.OpenFiles);
        }
    }
}
