using Microsoft.Extensions.Time.Testing;
using Wetware.Core;
using Wetware.Host.Control.Members;

namespace Wetware.Host.Tests.Consensus;

public sealed class KnownSendersTests
{
    private static readonly NodeId s_stranger = new(99);

    /// <summary>All members that it knew were replaced. So no other member is in its directory.</summary>
    [Fact]
    public async Task A_member_that_was_away_follows_a_leader_that_joined_in_the_meantime()
    {
        using var cluster = new MemoryCluster(3);
        var leader = await cluster.LeaderAsync();
        var away = cluster.Members.First(member => member.Id != leader.Id);
        var time = new FakeTimeProvider();
        var known = new KnownSenders(away.Loop, time);
        cluster.Cut(away.Id);
        await UntilAsync(away, isLed: false);
        Assert.False(known.Accepts(MemoryCluster.Group, s_stranger));
        Assert.False(known.Accepts(MemoryCluster.Group, leader.Id));

        for (var waited = TimeSpan.Zero; waited <= KnownSenders.Patience; waited += TimeSpan.FromSeconds(1))
        {
            time.Advance(TimeSpan.FromSeconds(1));
            _ = known.Accepts(MemoryCluster.Group, leader.Id);
        }

        Assert.True(known.Accepts(MemoryCluster.Group, leader.Id));
        cluster.Heal(away.Id);
        await UntilAsync(away, isLed: true);
        Assert.True(known.Accepts(MemoryCluster.Group, away.Group.Status.Leader));
        Assert.False(known.Accepts(MemoryCluster.Group, s_stranger));
    }

    private static async Task UntilAsync(MemoryCluster.Member member, bool isLed)
    {
        while (true)
        {
            var changed = member.Group.Changed;
            if (member.Group.Status.Leader != NodeId.None == isLed)
            {
                return;
            }

            await changed.WaitAsync(MemoryCluster.Patience, TestContext.Current.CancellationToken);
        }
    }
}
