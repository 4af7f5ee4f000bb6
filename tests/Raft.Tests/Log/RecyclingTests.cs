using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>A log of several full segments on a disk without a free byte.</summary>
public sealed class RecyclingTests
{
    private const int Segment = 1024 * 512;

    private static readonly LogOptions s_options = Logs.Small with { SegmentBytes = Segment, KeepsBallast = true };

    [Theory]
    [InlineData(30)]
    [InlineData(30, 1_000)]
    public void Small_batches_outlast_the_segment(int percent, int segments = 20)
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        using var log = Fill(disk, percent, segments);
        var kept = Logs.Dump(log.Group(new(1)));
        for (var batch = 0; batch < 1_000; batch++)
        {
            Commit(log);
            Assert.True(log.Room.UsableBytes > Segment / 32, $"batch {batch}");
        }

        Assert.Equal(kept, Logs.Dump(log.Group(new(1))));
    }

    [Theory]
    [InlineData(140)]
    [InlineData(350)]
    public void A_log_that_is_too_dense_to_copy_leaves_room_for_its_snapshot(int percent)
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        var bytes = Segment / 100 * percent;
        using var log = Fill(disk, percent, snapshotBytes: bytes);
        for (var batch = 0; batch < 1_500 && !log.Room.IsCramped; batch++)
        {
            Commit(log);
        }

        Assert.True(log.Room.IsCramped);
        using var writer = log.Snapshots.Begin(new(1), new(new((ulong)percent), new(1), ConfState.Empty));
        writer.Write(new byte[bytes]);
        Assert.Equal((ulong)percent, writer.Complete().Metadata.Index.Value);
    }

    [Fact]
    public void A_start_frees_the_sparse_segment_of_the_run_before()
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        Fill(disk, 5).Dispose();
        using var log = WriteAheadLog.Open(new BoundedDisk(disk), s_options);
        for (var batch = 0; batch < 600; batch++)
        {
            Commit(log);
            Assert.True(log.Room.UsableBytes > Segment / 32, $"batch {batch}");
        }
    }

    [Fact]
    public void It_opens_after_a_crash_at_any_time_of_a_pass()
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        using var log = Fill(disk, 30);
        var kept = Logs.Dump(log.Group(new(1)));
        var copies = new List<(SimulatedDisk Disk, LogIndex Last)>();
        while (copies.Count == 0)
        {
            Commit(log, () => disk.Stepping = _ => copies.Add((disk.Copy((ulong)copies.Count), log.Group(new(2)).LastIndex)));
            disk.Stepping = null;
        }

        foreach (var (copy, last) in copies)
        {
            copy.Crash();
            copy.Capacity = disk.Capacity;
            using var again = WriteAheadLog.Open(new BoundedDisk(copy), s_options);
            Assert.Equal(kept, Logs.Dump(again.Group(new(1))));
            Assert.Equal(last, again.Group(new(2)).LastIndex);
        }
    }

    [Fact]
    public void A_log_that_has_room_for_its_next_segment_can_free_an_old_one()
    {
        const int Smallest = Segment / 16;
        for (var free = 3 * Smallest; free <= 10 * Smallest; free += Smallest / 8)
        {
            var disk = new SimulatedDisk(1) { IsPrompt = true };
            var files = new BoundedDisk(disk);
            Fill(disk, 70, segments: 1_000).Dispose();
            disk.Delete(FileNames.Segment(2));
            disk.Capacity += free - files.FreeBytes;
            using var log = WriteAheadLog.Open(files, s_options);
            log.Room.Look();
            disk.Capacity -= files.FreeBytes;
            log.Room.Look();
            if (!disk.List().Contains(FileNames.Segment(3)))
            {
                // Opening the log has created a larger segment, and left no room for another.
                Assert.InRange(free, 6 * Smallest, int.MaxValue);
                continue;
            }

            log.Group(new(1)).Compact(new(70));
            log.Room.MoveOldest();
            log.Commit();

            // The state file must grow. A first attempt may find that it cannot, and then the second gives up the next segment.
            if (Record.Exception(() => log.Room.Reclaim()) is { } failure)
            {
                Assert.IsType<DiskFullException>(failure);
                log.Room.Reclaim();
            }

            Assert.DoesNotContain(FileNames.Segment(1), disk.List());
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Room_that_returns_is_noticed_without_a_write(bool restarts)
    {
        for (var batches = 0; batches < 400; batches += 80)
        {
            var disk = new SimulatedDisk(1) { IsPrompt = true };
            using var first = Fill(disk, 70);
            for (var batch = 0; batch < batches; batch++)
            {
                Commit(first);
            }

            if (restarts)
            {
                first.Dispose();
            }

            using var second = restarts ? WriteAheadLog.Open(new BoundedDisk(disk), s_options) : null;
            var room = (second ?? first).Room;
            room.Look();
            disk.Capacity = 1_000 * Segment;
            for (var look = 0; look < 3; look++)
            {
                room.Look();
            }

            Assert.Equal(LogSpace.Enough, room.Space);
        }
    }

    [Fact]
    public void A_snapshot_of_several_segments_finds_room_that_new_data_does_not_get()
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        using var log = Fill(disk, 70);
        disk.Capacity += 10 * Segment;
        log.Room.SnapshotBytes = 3 * Segment;
        for (var look = 0; look < 4; look++)
        {
            log.Room.Look();
        }

        disk.Capacity -= new BoundedDisk(disk).FreeBytes;
        log.Room.Look();
        using var writer = log.Snapshots.Begin(new(1), new(new(70), new(1), ConfState.Empty));
        log.Room.Look();
        Assert.NotEqual(LogSpace.Enough, log.Room.Space);
        writer.Write(new byte[Segment * 5 / 2]);
        Assert.Equal(70UL, writer.Complete().Metadata.Index.Value);
    }

    private static WriteAheadLog Fill(SimulatedDisk disk, int percent, int segments = 20, int snapshotBytes = 0)
    {
        disk.Capacity = segments * Segment;
        var files = new BoundedDisk(disk);
        var log = WriteAheadLog.Open(files, s_options);
        log.RaiseFormat(SegmentSizes.FormatMin + 1);
        for (var index = 1UL; index <= (ulong)percent; index++)
        {
            log.Group(new(1)).Append(1, index, index, (Segment / 100) - 100);
            if (index % 10 == 0)
            {
                log.Commit();
            }
        }

        log.Room.SnapshotBytes = snapshotBytes;
        for (var look = 0; look <= 2 * snapshotBytes / Segment; look++)
        {
            Commit(log);
        }

        disk.Capacity -= files.FreeBytes;
        log.Room.Look();
        return log;
    }

    /// <summary>Writes a small batch, and then all that the log does for its room.</summary>
    private static void Commit(WriteAheadLog log, Action? committed = null)
    {
        var acks = log.Group(new(2));
        acks.Append([Logs.Entry(1, acks.LastIndex.Value + 1, bytes: 8)]);
        log.Commit();
        log.Room.Look();
        committed?.Invoke();
        while (log.Room.Reclaim() > 0 || log.Room.Recycle(Segment / 8))
        {
            log.Commit();
            log.Room.Look();
        }
    }
}
