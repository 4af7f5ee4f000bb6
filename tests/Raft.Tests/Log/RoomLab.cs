using System.Globalization;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>The parts of a log that divide its disk space, without entries. Sizes are in units of the smallest segment; a full one has 16.</summary>
internal sealed class RoomLab
{
    public const int Unit = 16 * 512;

    public static readonly LogOptions Options = Logs.Small with { SegmentBytes = 16 * Unit, KeepsBallast = true };

    /// <param name="old">The old segments. "16:4" has 16 units, of which 4 are needed. With ":kept", a snapshot refers to its bytes.</param>
    public RoomLab(string old = "")
    {
        Files = new(Disk);
        var health = new DiskHealth(Files);
        var parts = new PartFiles(Files);
        Maker = new(Files, Logs.Identity, Sizes, Options.SectorBytes);
        Tail = new(Options, Segments, Sizes, Maker, health);
        Recycling = new(Segments, Tail, Sizes, parts.Segments);
        Room = new(Files, Segments, Tail, health, null!, new([]), Sizes, Maker, parts);
        foreach (var fields in old.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static one => one.Split(':')))
        {
            var number = (ulong)Segments.Count + 1;
            var segment = new Segment(number, Disk.Create(FileNames.Segment(number), 0), 1) { Bytes = BytesOf(fields[0]) };
            Segments.Add(segment);
            if (BytesOf(fields[1]) is > 0 and var needed)
            {
                segment.AddLive(needed - RecordHeader.Occupied(0));
            }

            if (fields is [_, _, "kept"])
            {
                Assert.True(parts.Segments.TryAdd(default, number));
            }
        }
    }

    public SimulatedDisk Disk { get; } = new(1) { IsPrompt = true, Capacity = 10_000 * Unit };

    public BoundedDisk Files { get; }

    public SegmentSizes Sizes { get; } = new(Options) { Format = SegmentSizes.FormatMin };

    public SegmentTable Segments { get; } = new();

    public SegmentMaker Maker { get; }

    public LogTail Tail { get; }

    /// <summary>A planner of recycling for tests that call it directly. <see cref="Room"/> has its own.</summary>
    public Recycling Recycling { get; }

    public LogRoom Room { get; }

    /// <summary>
    /// Begins the current segment. Until the next call of <c>Look</c>, the log believes that <paramref name="free"/> units are free.
    /// </summary>
    public RoomLab Start(int current = 16, int free = 5_000)
    {
        Files.Reported = free * Unit;
        Tail.Start((ulong)Segments.Count + 1, sequence: 1, previous: (ulong)Segments.Count, end: 0, current * Unit);
        Files.Reported = null;
        return this;
    }

    /// <summary>Another program takes or returns space, so that this much is free.</summary>
    public void SetFree(int units) => Disk.Capacity += (units * Unit) - Files.FreeBytes;

    public void Look(int free, int times = 1)
    {
        SetFree(free);
        for (var look = 0; look < times; look++)
        {
            Room.Look();
        }
    }

    private static int BytesOf(string units) => int.Parse(units, CultureInfo.InvariantCulture) * Unit;
}
