using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class MisplacedBatchTests
{
    [Fact]
    public void The_batch_before_a_misplaced_last_one_settles_no_doubt()
    {
        var disk = new SimulatedDisk(1);
        using (var log = WriteAheadLog.Open(disk, Logs.Small))
        {
            for (var term = 1UL; term <= 2; term++)
            {
                log.Group(new(1)).Append(term, term, term);
                log.Group(new(1)).SetHardState(new(new(term), new(term), default));
                log.Commit();
            }
        }

        // The header has one sector, and each of the three batches has two.
        var bytes = disk.Contents(FileNames.Segment(1));
        bytes.AsSpan(5 * 512, 1024).CopyTo(bytes.AsSpan(20 * 512));
        bytes.AsSpan(5 * 512, 1024).Clear();
        disk.Replace(FileNames.Segment(1), bytes);
        for (var start = 0; start < 3; start++)
        {
            using var log = WriteAheadLog.Open(disk, Logs.Small);
            Assert.Equal(
                (1UL, true, true),
                (log.Recovery.LostBatches, log.Group(new(1)).IsHardStateUnknown, log.Group(new(1)).IsTailUncertain)
            );
        }
    }
}
