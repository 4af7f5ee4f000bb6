using Wetware.Core;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Testing;

namespace Wetware.Host.Tests.Groups;

/// <summary>The placement after any series of nodes that join, leave or die.</summary>
public sealed class PlannerTests
{
    [Fact]
    public void It_comes_to_rest_with_whole_groups_in_different_zones_and_even_nodes() =>
        Property.Check(FsCheck.Fluent.Gen.Choose(0, 99), Run, cases: 30, steps: 12);

    [Fact]
    public void A_replica_leaves_a_disk_that_fills_only_for_one_with_ample_room()
    {
        var place = new GroupPlace(new(2), 3, [new(1), new(2), new(3)]) { Bytes = 50 << 20 }.SettleAt(new(1));
        Assert.Equal([new(1), new(4), new(3)], Assert.Single(Plan(place, 1 << 30)).Wanted.AsEnumerable());
        Assert.Empty(Plan(place, 200 << 20));
        Assert.True(Assert.Single(Plan(place with { IsPinned = true }, 1 << 30)).IsPinned);

        static List<GroupPlace> Plan(GroupPlace place, long room) =>
            new Planner(
                [new(new(1), ""), new(new(2), "") { FreeBytes = 100 << 20 }, new(new(3), ""), new(new(4), "") { FreeBytes = room }],
                [place]
            ).Plan();
    }

    [Fact]
    public void A_node_gets_only_the_replicas_that_its_disk_can_take()
    {
        List<Site> sites = [new(new(1), ""), new(new(2), "") { FreeBytes = 3L << 30 }, new(new(3), "") { FreeBytes = 0 }];
        var places = Enumerable
            .Range(2, 6)
            .Select(static id => new GroupPlace(new((ulong)id), 3, [new(1)]) { Bytes = 1 << 30 }.SettleAt(new(1)));
        Assert.Equal([new(2), new(2)], new Planner(sites, [.. places]).Plan().SelectMany(static place => place.Coming));
        Assert.Equal(2, new Planner(sites, []).Add(new(2), 3)!.Wanted.Length);
    }

    [Theory]
    [InlineData(768, false, true)]
    [InlineData(900, false, false)]
    [InlineData(768, true, false)]
    public void Messages_that_arrive_as_parts_can_take_three_quarters_of_a_disk(int mebibytes, bool isMachine, bool fits)
    {
        var planner = new Planner([new(new(1), "") { FreeBytes = 1 << 30 }], []);
        var hosts = isMachine ? new HashSet<NodeId> { new(1) } : null;
        Assert.Equal(fits, planner.Add(new(2), replicas: 1, (long)mebibytes << 20, hosts) is not null);
    }

    [Fact]
    public void The_group_of_a_machine_is_only_on_its_hosts_and_keeps_a_former_one_until_another_can_take_over()
    {
        List<Site> sites = [.. Enumerable.Range(1, 5).Select(static node => new Site(new((ulong)node), ""))];
        var place = new Planner(sites, []).Add(new(2), 3, hosts: Hosts(2, 4))!.SettleAt(new(1));
        Assert.Equal([new(2), new(4)], place.Wanted.Order());
        Assert.Empty(new Planner(sites, [place with { Hosts = Hosts(2) }]).Plan());
        Assert.Equal([new(2), new(5)], new Planner(sites, [place with { Hosts = Hosts(2, 5) }]).Plan().Single().Wanted.Order());

        static HashSet<NodeId> Hosts(params ulong[] nodes) => [.. nodes.Select(static node => new NodeId(node))];
    }

    private static void Run(int[] events)
    {
        List<Site> sites = [new(new NodeId(1), "0")];
        var first = new Planner(sites, []);
        var places = Enumerable.Range(2, 40).Select(id => first.Add(new((ulong)id), 3 + (id % 2 * 2))!.SettleAt(new(1))).ToArray();
        foreach (var (step, drawn) in events.Index())
        {
            var i = drawn % sites.Count;
            if (drawn < 70 || i == 0)
            {
                sites.Add(new(new NodeId((ulong)step + 2), $"{drawn % 4}"));
            }
            else if (drawn < 85)
            {
                sites.RemoveAt(i);
            }
            else
            {
                sites[i] = sites[i] with { IsDead = true, IsOpen = false };
            }

            Settle(sites, places);
            var open = sites.Where(static site => site.IsOpen).ToDictionary(static site => site.Node, static site => site.Zone);
            var zones = open.GroupBy(static site => site.Value, site => places.Count(place => place.IsAt(site.Key))).ToArray();
            Assert.All(places, place => Assert.Equal(Math.Min(place.Replicas, open.Count), place.Wanted.Count(open.ContainsKey)));
            if (places.All(place => place.Wanted.All(open.ContainsKey)))
            {
                Assert.All(places, place =>
                    Assert.Equal(Math.Min(place.Replicas, zones.Length), place.Wanted.DistinctBy(node => open[node]).Count())
                );
                Assert.All(zones, static counts => Assert.InRange(counts.Max() - counts.Min(), 0, 1));
            }
        }
    }

    private static void Settle(List<Site> sites, GroupPlace[] places)
    {
        for (var round = 0; new Planner(sites, places).Plan() is [_, ..] changes; round++)
        {
            Assert.InRange(round, 0, 200);
            Assert.All(changes.SelectMany(static place => place.Coming).CountBy(static node => node), static node =>
                Assert.InRange(node.Value, 1, Planner.ArrivalsMax)
            );
            changes.ForEach(place => places[place.Id.Value - 2] = GroupPlace.Decode(place.Encode())!.SettleAt(new(1)));
        }
    }
}
