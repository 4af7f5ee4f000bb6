using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Protocol;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Placement;

/// <summary>
/// A model of the planner: computes the next move of one group, while the other groups stay where they are. A site is a member as the
/// planner sees it. No two sites may have the same traffic, because traffic breaks ties.
/// </summary>
internal sealed class MoveRules(Dictionary<NodeId, Site> sites, GroupPlace[] all, GroupPlace place)
{
    public const long Megabyte = 1 << 20;
    private const long Needed = 64 * Megabyte;
    private const long Low = 128 * Megabyte;
    private const long Ample = 256 * Megabyte;

    private ImmutableArray<NodeId> Voters => place.Wanted;

    /// <summary>The voters after the most urgent move; the current voters if a new voter cannot receive a replica yet.</summary>
    public ImmutableArray<NodeId> NextVoters() =>
        Voters
            .SelectMany(Repairs)
            .Concat(Additions())
            .Concat(place.IsStuck ? [] : Voters.SelectMany(Handovers))
            .Concat(Improvements())
            .Take(1)
            .FirstOrDefault(next => next.Except(Voters).Except(place.Spares).All(CanReceive), Voters);

    public IEnumerable<NodeId> SparesOf(GroupPlace next) =>
        from site in sites.Values
        where place.KeepsSpares && IsHost(site.Node) && !next.Wanted.Contains(site.Node) && !site.IsDead && !IsFilling(site.Node)
        where next.IsAt(site.Node) || (CanReceive(site.Node) && Takes(site, place.Bytes, Ample))
        select site.Node;

    private IEnumerable<ImmutableArray<NodeId>> Repairs(NodeId voter) =>
        sites.GetValueOrDefault(voter) switch
        {
            null =>
            [
                .. ToSpare(voter),
                .. ToHost(voter),
                .. ToKeeper(voter),
                .. Voters.Length > 1 ? [Voters.Remove(voter)] : Enumerable.Empty<ImmutableArray<NodeId>>(),
            ],
            { IsDead: true } => [.. ToSpare(voter), .. ToHost(voter), .. ToKeeper(voter)],
            _ => IsHost(voter) ? [] : [.. ToSpare(voter), .. ToHost(voter)],
        };

    private IEnumerable<ImmutableArray<NodeId>> Additions() =>
        Voters.Length < place.Replicas
            ? Best(Voters, 0, Needed, place.ReadySpares.Contains).Concat(Best(Voters, place.Bytes, Needed, IsHost)).Select(Voters.Add)
            : [];

    private IEnumerable<ImmutableArray<NodeId>> Handovers(NodeId voter)
    {
        var others = Voters.Remove(voter);
        return sites.GetValueOrDefault(voter) switch
        {
            { Departure: Departure.Stopping } when place.IsPinned || Voters.Most(Stays) => ToSpare(voter),
            { Departure: Departure.Stopping } => [.. ToSpare(voter), .. ToHost(voter), .. Voters.Length > 2 ? ToKeeper(voter) : []],
            { Departure: > Departure.Stopping } => ToSpare(voter)
                .Concat(ToHost(voter))
                .Concat(ToKeeper(voter))
                .Concat(others.Any(Stays) ? [others.Most(IsUp) ? others : [.. others.Where(IsUp)]] : []),
            not { IsUp: true } when place.Coming.Contains(voter) => from former in place.Leaving
            where IsUp(former) && !Stays(former) && IsHost(former)
            select Voters.Replace(voter, former),
            _ => [],
        };
    }

    private IEnumerable<ImmutableArray<NodeId>> Improvements()
    {
        var evacuations = Voters.Where(IsFilling).SelectMany(voter => ToHost(voter, Ample));
        var balancing =
            from voter in Voters
            from next in place.KeepsSpares ? ToSpare(voter, Ample) : ToHost(voter, Ample)
            let zones = Crowding(Voters) - Crowding(next)
            let load = Voters.Sum(Load) - next.Sum(Load)
            let mean = sites.Values.Where(one => one.IsOpen && one.Zone == sites[voter].Zone).Average(one => Load(one.Node))
            where zones > 0 || (zones == 0 && load >= 2 && Load(voter) >= mean)
            orderby (zones, load) descending
            select next;
        var leading =
            from voter in Voters
            where Leads(Voters[0]) - Leads(voter) >= 2
            orderby Leads(voter)
            select Voters.Remove(voter).Insert(0, voter);
        return place.IsMoving || place.IsStuck ? []
            : place.IsPinned || !Voters.All(voter => sites.GetValueOrDefault(voter) is { IsOpen: true }) ? evacuations
            : [.. evacuations, .. balancing, .. leading];
    }

    private IEnumerable<ImmutableArray<NodeId>> ToSpare(NodeId voter, long margin = Needed) =>
        Best(Voters.Remove(voter), 0, margin, place.ReadySpares.Contains).Select(next => Voters.Replace(voter, next));

    private IEnumerable<ImmutableArray<NodeId>> ToHost(NodeId voter, long margin = Needed) =>
        Best(Voters.Remove(voter), place.Bytes, margin, IsHost).Select(next => Voters.Replace(voter, next));

    /// <summary>
    /// Replaces a voter by any node, even one without the state machine's code (a keeper). The new voter goes last, because the first voter
    /// is the preferred leader, and a keeper must not be that.
    /// </summary>
    private IEnumerable<ImmutableArray<NodeId>> ToKeeper(NodeId voter) =>
        Best(Voters, place.Bytes, Needed, static _ => true).Select(Voters.Remove(voter).Add);

    private IEnumerable<NodeId> Best(ImmutableArray<NodeId> beside, long bytes, long margin, Func<NodeId, bool> suits) =>
        (
            from site in sites.Values
            where !beside.Contains(site.Node) && suits(site.Node) && Takes(site, bytes, margin)
            orderby Crowding(beside.Add(site.Node)), Load(site.Node), site.Traffic
            select site.Node
        ).Take(1);

    /// <summary>The number of pairs of nodes that share a zone.</summary>
    private int Crowding(ImmutableArray<NodeId> nodes) =>
        nodes.Where(sites.ContainsKey).CountBy(node => sites[node].Zone).Sum(static zone => zone.Value * (zone.Value - 1) / 2);

    private bool Takes(Site site, long bytes, long margin) =>
        site.IsOpen && site.FreeBytes - (2 * (bytes + Arriving(site.Node).Sum(static one => one.Bytes))) >= margin;

    private IEnumerable<GroupPlace> Arriving(NodeId node) =>
        all.Where(one => one.Coming.Contains(node) || (!one.IsStuck && one.Spares.Contains(node) && !one.ReadySpares.Contains(node)));

    private bool CanReceive(NodeId node) => Arriving(node).Count(static one => !one.IsStuck) < Planner.ArrivalsMax;

    private int Load(NodeId node) => all.Count(one => one.Wanted.Contains(node));

    private int Leads(NodeId node) => all.Count(one => one.Wanted[0] == node);

    private bool IsHost(NodeId node) => place.Hosts?.Contains(node) ?? true;

    private bool IsUp(NodeId node) => sites.GetValueOrDefault(node) is { IsUp: true };

    private bool Stays(NodeId node) => IsUp(node) && sites[node].Departure == Departure.None;

    private bool IsFilling(NodeId node) => IsUp(node) && sites[node].FreeBytes < Low;
}
