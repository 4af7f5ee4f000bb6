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

    [Fact]
    public void Each_level_has_the_digest_of_its_blank_state()
    {
        var digests = Enumerable.Range(ClusterLevel.First, ClusterLevel.Max).Select(level => BlankState.At(level).Digest).ToArray();
        Assert.True(
            BlankState.Digests.SequenceEqual(digests),
            $"BlankState.Digests must be:\n{string.Concat(digests.Select(static digest => $"0x{digest:x16},\n"))}"
        );
    }

    [Fact]
    public void Each_kind_of_command_has_its_number_in_the_schema() =>
        Assert.All(Enum.GetValues<CommandKind>(), kind =>
            Assert.Equal(kind.ToString(), ((Protocol.Queues.Generated.Command.Which)kind).ToString())
        );

    [Fact]
    public void A_message_is_discarded_once_and_only_from_the_level_of_that_command_on()
    {
        var replica = new Replica();
        var jobs = replica.Queue("jobs");
        replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(jobs, new byte[1])));
        var discard = QueueCommand.Discard(jobs, 0);
        Assert.Equal(QueueStatus.Malformed, replica.Do(discard).Status);

        replica.Do(QueueCommand.RaiseLevel(FeatureLevel.DamageTolerance));
        Assert.Equal(1, replica.Do(discard).Purged);
        Assert.Equal(0, replica.Do(discard).Purged);
        replica.Reincarnate();
        Assert.Empty(replica.Lease(jobs));
    }
}
