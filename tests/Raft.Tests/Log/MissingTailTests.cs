using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>A log without its newest segments must not look like a complete, shorter one.</summary>
public sealed class MissingTailTests
{
    private static readonly GroupId s_one = new(1);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public void A_log_has_every_entry_or_is_refused_until_the_segments_are_back(int restarts)
    {
        for (var kept = 1; kept < Segments(Fill(restarts)).Length; kept++)
        {
            var disk = Fill(restarts);
            var gone = Segments(disk)[kept..];
            Array.ForEach(gone, name => disk.Rename(name, name + ".away"));
            if (Record.Exception(() => WriteAheadLog.Open(disk, Logs.Small).Dispose()) is { } refusal)
            {
                Assert.Contains("lacks the segment after", refusal.Message, StringComparison.Ordinal);
                Array.ForEach(gone, name => disk.Rename(name + ".away", name));
            }

            using var log = WriteAheadLog.Open(disk, Logs.Small);
            Assert.Equal(101UL, log.Group(s_one).LastIndex.Value);
        }
    }

    [Fact]
    public void A_loss_that_was_allowed_once_shows_at_each_later_start()
    {
        var disk = Fill(restarts: 0);
        Array.ForEach(Segments(disk)[1..], disk.Delete);
        for (var start = 0; start < 3; start++)
        {
            using var log = WriteAheadLog.Open(disk, Logs.Small with { AllowsMissingTail = start == 0 });
            Assert.Equal(
                (1UL, true, true),
                (log.Recovery.LostBatches, log.Group(s_one).IsHardStateUnknown, log.Group(s_one).IsTailUncertain)
            );
        }
    }

    private static string[] Segments(SimulatedDisk disk) =>
        [.. disk.List().Where(static name => FileNames.TrySegment(name, out _)).Order(StringComparer.Ordinal)];

    private static SimulatedDisk Fill(int restarts)
    {
        var disk = new SimulatedDisk(1);
        for (var start = 0; start <= restarts; start++)
        {
            using var log = WriteAheadLog.Open(disk, Logs.Small);
            if (start == 0)
            {
                log.RaiseFormat(SegmentHeader.SealFormatMin);
                log.Group(s_one).Append(1, 1, 100, 1000);
            }

            if (start == restarts)
            {
                log.Group(s_one).Append(1, 101, 101);
            }

            log.Commit();
        }

        return disk;
    }
}
