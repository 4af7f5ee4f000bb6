using Wetware.Membership.Gossip;
using Wetware.Membership.Gossip.Wire;
using Wetware.Testing;

namespace Wetware.Membership.Tests.Gossip;

/// <summary>How long a silent node stays in the routing tables, in virtual time. Only that node has a TTL of its own.</summary>
public sealed class TtlTests : IDisposable
{
    private readonly Cluster _cluster = new(Property.Seed());

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(5, null, 1_000)]
    [InlineData(5, 1_000u, 1_000)]
    [InlineData(5, 10_000u, 10_000)]
    [InlineData(3, 60_000u, 60_000)]
    [InlineData(2, 60_000u, 59_000)]
    public void A_silent_node_stays_for_the_TTL_that_its_user_has_set(int count, uint? ttlMs, int staysMs)
    {
        using var silent = Start(count, ttlMs);
        _cluster.Nodes[^1] = null;
        Assert.False(_cluster.RunUntil(() => _cluster.Nodes.Exists(node => node?.Table.Count < count), staysMs));
        Assert.True(_cluster.RunUntil(() => _cluster.IsWhole(count - 1), 8_000));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void Live_nodes_with_the_shortest_TTL_stay_when_another_one_dies(int count)
    {
        for (var run = 0UL; run < 20; run++)
        {
            using var cluster = new Cluster(Property.Seed() + run) { TtlMs = 1_000 };
            for (var number = 0; number < count; number++)
            {
                cluster.Start(number, number == 0 ? null : 0);
            }

            cluster.Run(10_000);
            using var dead = cluster.Nodes[^1];
            cluster.Nodes[^1] = null;
            cluster.Run(10_000);
            Assert.True(cluster.IsWhole(count - 1));
            foreach (var node in cluster.Nodes[..^1])
            {
                while (node!.TryTakeChange(out var change))
                {
                    Assert.False(change.Kind == MemberChangeKind.Died && change.Record.Record.Peer != cluster.Peer(count - 1));
                }
            }
        }
    }

    [Fact]
    public void A_node_that_returns_in_time_is_never_missing_and_one_that_leaves_goes_at_once()
    {
        var paused = Start(3, 20_000);
        _cluster.Nodes[^1] = null;
        _cluster.Run(12_000);
        _cluster.Nodes[^1] = paused;
        Assert.False(_cluster.RunUntil(() => _cluster.Nodes[0]!.Table.Count < 3, 30_000));

        paused.Leave(_cluster.Now);
        Assert.True(_cluster.RunUntil(() => _cluster.Nodes[0]!.Table.Count == 2, 500));
    }

    [Theory]
    [InlineData(10_000u, false)]
    [InlineData(60_000u, true)]
    public void The_TTL_of_an_earlier_release_counts_as_set_unless_it_is_the_default(uint ttlMs, bool isSet)
    {
        var record = _cluster.Start(0).Node.Own.Record with { TtlMs = ttlMs };
        using var codec = new HeartbeatCodec("ww");
        Assert.True(codec.TryOpen(codec.Seal(_cluster.Key(0), record, leave: false).Envelope.Span, null, out var opened));
        Assert.Equal(isSet, opened.IsTtlSet);
    }

    private GossipEndpoint Start(int count, uint? ttlMs)
    {
        _cluster.Start(0);
        for (var number = 1; number < count; number++)
        {
            _cluster.TtlMs = number == count - 1 ? ttlMs : null;
            _cluster.Start(number, 0);
        }

        _cluster.Run(10_000);
        Assert.True(_cluster.IsWhole(count));
        return _cluster.Nodes[^1]!;
    }
}
