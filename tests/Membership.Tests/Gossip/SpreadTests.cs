using Wetware.Core;
using Wetware.Fuzz.Membership;
using Wetware.Membership.Gossip;
using Wetware.Testing;

namespace Wetware.Membership.Tests.Gossip;

/// <summary>How fast new members become known, in virtual time. One run depends on its lazy links, so these tests count many.</summary>
[Long]
public sealed class SpreadTests
{
    private const int Nodes = 48;
    private const int Runs = 101;
    private const ulong MedianMsMax = 500;

    [Fact]
    public void Most_starts_and_joins_complete_all_views_within_half_a_second()
    {
        var (starts, joins) = CountInTime(GossipOptions.Default);
        Assert.InRange(starts, (Runs / 2) + 1, Runs);
        Assert.InRange(joins, (Runs / 2) + 1, Runs);
    }

    [Fact]
    public void A_tree_that_repairs_itself_slowly_is_detected()
    {
        var (starts, joins) = CountInTime(GossipOptions.Default with { GraftMs = 500 });
        Assert.InRange(starts, 0, Runs / 2);
        Assert.InRange(joins, 0, Runs / 2);
    }

    private static (int Starts, int Joins) CountInTime(GossipOptions options)
    {
        var seeds = new Prng(Property.Seed());
        var (starts, joins) = (0, 0);
        for (var run = 0; run < Runs; run++)
        {
            using var sim = new Simulation(seeds.Next(), options);
            for (var i = 0; i < Nodes; i++)
            {
                sim.Start(i, 0);
            }

            starts += CompletesInTime(sim) ? 1 : 0;
            sim.Run(10_000);
            sim.Start(Nodes, (int)sim.Random.Below(Nodes));
            joins += CompletesInTime(sim) ? 1 : 0;
        }

        return (starts, joins);
    }

    private static bool CompletesInTime(Simulation sim) =>
        sim.RunUntil(() => sim.Nodes.TrueForAll(node => node.Node.Count == sim.Nodes.Count), MedianMsMax) is not null;
}
