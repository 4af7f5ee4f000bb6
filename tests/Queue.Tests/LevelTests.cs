using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

public class LevelTests
{
    [Fact]
    public void The_level_is_in_the_digest_and_in_snapshots_and_never_falls()
    {
        var (raised, other) = (new Replica(), new Replica());
        Assert.Equal(QueueStatus.Ok, raised.Do(QueueCommand.RaiseLevel(2)).Status);
        other.Do(QueueCommand.Tick);
        Assert.NotEqual(other.Machine.Digest, raised.Machine.Digest);
        Assert.Equal("WWQ7"u8, other.Snapshot().AsSpan(0, 4));

        raised.Reincarnate();
        Assert.Equal(QueueStatus.Ok, raised.Do(QueueCommand.RaiseLevel(1)).Status);
        Assert.Equal((1, 2), (other.Machine.Level, raised.Machine.Level));
    }

    [Fact]
    public void A_level_above_the_range_is_reported_and_not_taken()
    {
        var replica = new Replica();
        Assert.Equal(QueueStatus.LevelUnsupported, replica.Do(QueueCommand.RaiseLevel(ClusterLevel.Max + 1)).Status);
        Assert.Equal((1, ClusterLevel.Max + 1), (replica.Machine.Level, replica.Machine.UnsupportedLevel));
    }
}
