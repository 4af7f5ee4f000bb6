using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Snapshots;

namespace Wetware.Host.Tests.Consensus;

public sealed class SnapshotRetryTests
{
    [Fact]
    public void The_interval_doubles_up_to_its_limit_and_starts_over_after_a_success()
    {
        var retry = new SnapshotRetry(new MemoryLogs());
        Assert.Equal([200, 400, 800, 1_600, 3_200, 6_000, 6_000], Enumerable.Range(0, 7).Select(_ => FailAndWait(retry)));

        retry.Record(isStored: true);
        Assert.False(retry.HasFailed);
        Assert.Equal(200, FailAndWait(retry));
    }

    [Fact]
    public void No_retry_is_due_until_a_faulty_disk_has_recovered()
    {
        var disk = new MemoryLogs { Trouble = DiskFault.Full };
        var retry = new SnapshotRetry(disk);
        _ = FailAndWait(retry);
        Assert.False(retry.IsDue);

        disk.Trouble = DiskFault.None;
        Assert.True(retry.IsDue);
    }

    private static int FailAndWait(SnapshotRetry retry)
    {
        retry.Record(isStored: false);
        var ticks = 0;
        for (; ticks < 10_000 && !retry.IsDue; ticks++)
        {
            retry.Tick();
        }

        return ticks;
    }
}
