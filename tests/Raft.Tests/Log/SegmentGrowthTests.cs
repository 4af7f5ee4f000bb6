using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>The segments of a young log are small, but only in a format that allows it.</summary>
public sealed class SegmentGrowthTests : IDisposable
{
    private const int Full = 1024 * 512;
    private static readonly GroupId s_group = new(1);
    private static readonly LogOptions s_options = Logs.Small with { SegmentBytes = Full, StartsSmall = true };
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-growth-").FullName;

    private string[] Segments => [.. Directory.GetFiles(_folder, "*.log").Order(StringComparer.Ordinal)];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(3, 500, Full, Full, Full)]
    [InlineData(4, 500, Full / 16, Full / 4, Full)]
    [InlineData(4, Full / 2, Full / 16, Full, Full)]
    public void Files_grow_with_the_log_and_its_entries(int format, int entryBytes, params int[] lengths)
    {
        var count = (ulong)(Full * 5 / 4 / entryBytes);
        using (var log = Open())
        {
            log.RaiseFormat(format);
            log.Room.Look();
            log.Group(s_group).Append(1, 1, count, entryBytes);
            log.Commit();
        }

        Assert.Equal(lengths, Segments.Take(3).Select(static path => (int)new FileInfo(path).Length));
        using var again = Open();
        Assert.Equal((int)count, Logs.Dump(again.Group(s_group)).Count);
    }

    [Fact]
    public void Small_segments_open_after_a_power_failure_has_undone_the_raise_of_the_format()
    {
        var disk = new SimulatedDisk(seed: 1);
        byte[] identity;
        using (var log = WriteAheadLog.Open(disk, s_options))
        {
            identity = disk.Contents(FileNames.Identity);
            log.RaiseFormat(4);
            log.Room.Look();
            log.Group(s_group).Append(1, 1, 200, 500);
            log.Commit();
        }

        disk.Replace(FileNames.Identity, identity);
        using var again = WriteAheadLog.Open(disk, s_options);
        Assert.Equal((3, 200), (again.Format, Logs.Dump(again.Group(s_group)).Count));
    }

    [Fact]
    public void A_start_does_not_grow_a_log_and_a_damaged_header_loses_nothing()
    {
        WriteSmall();
        using (var file = File.OpenWrite(Segments[0]))
        {
            file.Write(new byte[512]);
        }

        using var log = Open();
        Assert.Equal(2, Logs.Dump(log.Group(s_group)).Count);
        Assert.All(Segments, static path => Assert.InRange(new FileInfo(path).Length, Full / 16, Full / 4));
        Assert.Equal(Full / 16, new FileInfo(Segments[1]).Length);
    }

    [Theory]
    [InlineData(1, Full / 16)]
    [InlineData(2, Full / 4)]
    [InlineData(2, 0)]
    public void A_file_that_was_cut_to_the_size_of_a_smaller_segment_is_refused(int segment, int length)
    {
        using (var log = Open())
        {
            log.RaiseFormat(4);
            log.Group(s_group).Append(1, 1, 400, 500);
            log.Commit();
        }

        using (var file = File.OpenWrite(Segments[segment]))
        {
            file.SetLength(length);
        }

        Assert.Contains("it was cut", Assert.Throws<ShortReadException>(Open).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_disk_with_little_room_gets_a_full_segment_as_its_reserve()
    {
        var sizes = new SegmentSizes(s_options) { Format = 4 };
        Assert.Equal([Full, Full, Full], [sizes.AtOpen(0, 15 * Full), sizes.AtOpen(Full / 16, Full), sizes.After(Full / 16, 15 * Full)]);
        Assert.Equal(Full / 16, sizes.AtOpen(Full / 16, Full - 1));
    }

    [Fact]
    public void A_crash_at_any_step_of_the_growth_loses_no_acknowledged_entry()
    {
        for (var (step, isDone) = (0, false); !isDone; step++)
        {
            var (disk, acknowledged) = (new SimulatedDisk((ulong)step) { CrashAtStep = step }, 0);
            try
            {
                using var log = WriteAheadLog.Open(disk, s_options);
                log.RaiseFormat(4);
                foreach (var bytes in new[] { 12_000, 12_000, 12_000, 36_000, 36_000, Full / 2 })
                {
                    log.Group(s_group).Append([Logs.Entry(1, (ulong)acknowledged + 1, bytes)]);
                    log.Commit();
                    acknowledged++;
                }

                isDone = true;
            }
            catch (SimulatedCrashException)
            {
                disk.Restart();
            }

            disk.CrashAtStep = -1;
            using var again = WriteAheadLog.Open(disk, s_options);
            Assert.InRange(Logs.Dump(again.Group(s_group)).Count, acknowledged, acknowledged + 1);
        }
    }

    private WriteAheadLog Open() => WriteAheadLog.Open(new DiskFileSystem(_folder), s_options);

    private void WriteSmall()
    {
        using var log = Open();
        log.RaiseFormat(4);
        log.Group(s_group).Append(1, 1, 2);
        log.Commit();
    }
}
