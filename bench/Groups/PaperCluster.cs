using System.Diagnostics;
using Wetware.Core;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;

namespace Wetware.Bench.Groups;

/// <summary>
/// Runs the real planner, which places the replicas of groups on nodes, with nodes and groups that exist only as numbers. In a simulated
/// hour, a tenth of the nodes is lost one by one, and an empty node replaces each in the same zone. A round of planning stands for ten
/// seconds, and moving a replica takes one round.
/// </summary>
internal sealed class PaperCluster
{
    private const int RoundsPerHour = 360;
    private const int Zones = 5;

    private readonly Site[] _sites;
    private readonly GroupPlace[] _places;
    private Prng _random = new(1);
    private long _lost;
    private long _moved;
    private int _movingMost;

    private PaperCluster(int nodes, int groups)
    {
        _sites = [.. Enumerable.Range(0, nodes).Select(i => new Site(new NodeId(_random.Next()), $"zone{i % Zones}"))];
        var planner = new Planner(_sites, []);
        _places = [.. Enumerable.Range(2, groups).Select(id => planner.Add(new GroupId((ulong)id), 3)!.SettleAt(new LogIndex(1)))];
    }

    /// <returns>Whether the placement has come to rest, with each group in three zones.</returns>
    public static bool Run(bool isSmoke)
    {
        var (nodes, groups) = isSmoke ? (30, 300) : (1_000, 100_000);
        var (cluster, clock, round) = (new PaperCluster(nodes, groups), Stopwatch.StartNew(), 0);
        for (var replaced = 0; (cluster.RunRound() || round < RoundsPerHour) && round < 3 * RoundsPerHour; round++)
        {
            for (; replaced < nodes / 10 && replaced * RoundsPerHour <= round * nodes / 10; replaced++)
            {
                cluster.Replace();
            }
        }

        Console.WriteLine($"{nodes:#,0} nodes in {Zones} zones, {groups:#,0} groups of 3, {nodes / 10} nodes replaced in an hour");
        Console.WriteLine(
            $"at rest {(round - RoundsPerHour) * 10} s after that hour; a round is planned in {clock.ElapsedMilliseconds / round} ms"
        );
        return cluster.Report() && round < 3 * RoundsPerHour;
    }

    private void Replace()
    {
        var i = (int)_random.Below((ulong)_sites.Length);
        _lost += _places.Count(place => place.Wanted.Contains(_sites[i].Node));
        _sites[i] = _sites[i] with { Node = new NodeId(_random.Next()) };
    }

    private bool RunRound()
    {
        var changes = new Planner(_sites, _places).Plan();
        var moving = changes.Sum(static place => place.Coming.Length);
        (_moved, _movingMost) = (_moved + moving, Math.Max(_movingMost, moving));
        changes.ForEach(place => _places[place.Id.Value - 2] = place.SettleAt(place.Settled.Next));
        return changes.Count > 0;
    }

    private bool Report()
    {
        var zones = _sites.ToDictionary(static site => site.Node, static site => site.Zone);
        var crowded = _places.Count(place => place.Wanted.Where(zones.ContainsKey).DistinctBy(node => zones[node]).Take(3).Count() < 3);
        Console.WriteLine(
            $"replicas lost {_lost:#,0}, copied {_moved:#,0} ({(double)_moved / _lost:0.00} for each), at most {_movingMost} at a time"
        );
        Console.WriteLine($"replicas of a node: {Range(_places.SelectMany(static place => place.Wanted))}");
        Console.WriteLine($"groups that a node leads: {Range(_places.Select(static place => place.Wanted[0]))}");
        Console.WriteLine($"groups in fewer than three zones: {crowded}");
        Console.WriteLine(
            $"directory: {_places.Sum(static place => place.Encode().Length + $"ww/groups/places/{place.Id}".Length):#,0} bytes"
        );
        return crowded == 0;
    }

    private string Range(IEnumerable<NodeId> nodes)
    {
        var counts = nodes.CountBy(static node => node).ToDictionary();
        return $"{_sites.Min(site => counts.GetValueOrDefault(site.Node))} to {counts.Values.Max()}";
    }
}
