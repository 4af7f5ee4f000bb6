namespace Wetware.Raft.Tests;

/// <summary>
/// Edge cases of the two ways to answer a read without a round of heartbeats: by a lease, and when the leader and the asking follower are a
/// quorum.
/// </summary>
public sealed class ReadQuorumTests
{
    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(20, 7, 1)]
    [InlineData(20, 8, 0)]
    public void ALeaseNeedsARoundAndEndsEarlyByTheDriftAndTwoTicks(int ticksBefore, int ticksCutOff, int answers)
    {
        var cluster = new TestCluster(3, static config => config with { ReadMode = ReadMode.LeaseBased });
        cluster.Elect(1);
        cluster.Tick(ticksBefore);
        cluster.Cut(1);
        cluster.Tick(ticksCutOff);
        cluster[1].Raft.ReadIndex(1);
        cluster.Settle();
        Assert.Equal(answers, cluster[1].Reads.Count);
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 1)]
    [InlineData(2, 2)]
    public void OnlyTwoDifferentVotersAreAQuorumOfThree(ulong reader, ulong demoted)
    {
        var cluster = new TestCluster(4, static config => config with { StepDownOnRemoval = false });
        cluster.Elect(1);
        cluster.Change(1, ConfChangeTransition.Auto, new ConfChangeSingle(ConfChangeType.AddLearnerNode, new(demoted)));
        cluster.Passes = static message => message.Type != MessageType.MsgHeartbeat;
        cluster[1]
            .Raft.Step(
                new()
                {
                    Type = MessageType.MsgReadIndex,
                    From = new(reader),
                    Index = new(cluster[1].Raft.HardState.Term.Value),
                }
            );
        cluster.Settle();
        Assert.Empty(cluster[reader].Reads);
        cluster.Heal();
        cluster.Tick(1);
        Assert.Single(cluster[reader].Reads);
    }
}
