using Microsoft.Extensions.Time.Testing;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Members;
using Wetware.Host.Tests.Hosting;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Testing;

namespace Wetware.Host.Tests.Consensus;

[Simulated]
public sealed class KnownSendersTests
{
    private static readonly NodeId s_newLeader = new(98);
    private static readonly NodeId s_stranger = new(99);

    /// <summary>The test plays the new leader, which is not in the member's directory.</summary>
    [Fact]
    public async Task A_member_that_was_away_follows_a_leader_that_joined_in_the_meantime()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: TestContext.Current.CancellationToken);
        var away = cluster.Nodes[2];
        var time = new FakeTimeProvider();
        var known = new KnownSenders(away.Consensus.Loop, time);
        cluster.Partition(away);
        await UntilLedByAsync(away, NodeId.None);
        for (var waited = TimeSpan.Zero; waited <= KnownSenders.Patience; waited += TimeSpan.FromSeconds(1))
        {
            Assert.False(known.Accepts(GroupInfo.First, s_newLeader));
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.True(known.Accepts(GroupInfo.First, s_newLeader));
        var heartbeat = new Message
        {
            Type = MessageType.MsgHeartbeat,
            From = s_newLeader,
            To = away.Groups[0].Node,
            Term = new(away.Groups[0].Term.Value + 1),
        };
        Assert.True(away.Consensus.Loop.Post(RaftEvent.Of(GroupInfo.First, heartbeat)));
        await UntilLedByAsync(away, s_newLeader);
        Assert.True(known.Accepts(GroupInfo.First, s_newLeader));
        Assert.False(known.Accepts(GroupInfo.First, s_stranger));
    }

    private static Task UntilLedByAsync(WetwareNode node, NodeId leader) =>
        node.UntilGroupsAsync(() => Task.FromResult(node.Groups[0].Leader == leader));
}
