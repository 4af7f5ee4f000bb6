using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>The second of three segments has only zeros after its header, so it looks like a spare that was never written.</summary>
public sealed class BlankSegmentTests
{
    private static readonly GroupId s_early = new(1);
    private static readonly GroupId s_late = new(2);
    private readonly SimulatedDisk _disk = new(1) { IsPrompt = true };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_older_segment_without_a_readable_batch_stays_in_the_log(bool isLinkToItDamaged)
    {
        Fill();
        var blank = Blank(FileNames.Segment(2));
        if (isLinkToItDamaged)
        {
            var newest = _disk.Contents(FileNames.Segment(3));
            Array.Clear(newest, Logs.Small.SectorBytes, 2 * Logs.Small.SectorBytes);
            _disk.Replace(FileNames.Segment(3), newest);
        }

        using var log = Open();
        Assert.Equal(3, log.Recovery.Segments);
        Assert.Equal(blank, _disk.Contents(FileNames.Segment(2)));
        Assert.Equal((1UL, 1UL, 16), Logs.Dump(log.Group(s_early))[0]);
    }

    /// <summary>A node that forgot its vote in silence could vote twice in a term.</summary>
    [Theory]
    [InlineData(1, 512)]
    [InlineData(2, 0)]
    [InlineData(2, 512)]
    [InlineData(2, 1536)]
    public void Each_start_reports_the_loss_of_its_batches(ulong segment, int from)
    {
        Fill();
        var bytes = _disk.Contents(FileNames.Segment(segment));
        bytes.AsSpan(from).Clear();
        _disk.Replace(FileNames.Segment(segment), bytes);
        for (var start = 0; start < 2; start++)
        {
            using var log = Open();
            Assert.NotEqual(0UL, log.Recovery.LostBatches);
            Assert.True(segment == 1 || log.Group(s_early) is { IsHardStateUnknown: true, IsTailUncertain: true });
        }
    }

    [Fact]
    public void Intact_segments_report_no_loss()
    {
        Fill();
        using var log = Open();
        Assert.Equal((0UL, false), (log.Recovery.LostBatches, log.Group(s_early).IsHardStateUnknown));
    }

    private WriteAheadLog Open() => WriteAheadLog.Open(_disk, Logs.Small);

    /// <summary>Each start begins a segment, and repeats the last batch before it. That batch is always the late group's.</summary>
    private void Fill()
    {
        for (var start = 1UL; start <= 3; start++)
        {
            using var log = Open();
            if (start < 3)
            {
                log.Group(s_early).Append(start, start, start);
                log.Group(s_early).SetHardState(new(new(start), new(start), new(start)));
                log.Commit();
            }

            log.Group(s_late).Append(1, start, start);
            log.Commit();
        }
    }

    private byte[] Blank(string segment)
    {
        var bytes = _disk.Contents(segment);
        bytes.AsSpan(Logs.Small.SectorBytes).Clear();
        _disk.Replace(segment, [.. bytes]);
        return bytes;
    }
}
