using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Protocol;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Placement;

/// <summary>The planner of placement groups, and the records of each group's members (<c>GroupPlace</c>) that it changes.</summary>
internal static class PlannerTrials
{
    public static void NextMove(Trial trial)
    {
        var nodes = UpTo(trial.Between(3, 6));
        var sites = DrawSites(trial, nodes);
        var place = DrawPlace(trial, nodes);

        // The other groups are not founded yet, so they count as load on their nodes but never move.
        var others = Enumerable
            .Range(0, trial.Between(0, 3))
            .SelectMany(_ =>
                Enumerable.Repeat(DrawPlace(trial, nodes) with { Id = new(3), Settled = default }, trial.Pick(1, 1, 1, 2, 7, 8))
            );
        GroupPlace[] all = [place, .. others];
        var rules = new MoveRules(sites, all, place);
        var changes = new Planner(sites.Values, all).Plan();
        var next = changes.SingleOrDefault(place);
        Expect.InOrder(rules.NextVoters(), next.Wanted);
        Expect.Same(rules.SparesOf(place.MoveTo(next.Wanted)), next.Spares);
        Expect.Equal(!next.Encode().SequenceEqual(place.Encode()), changes.Count > 0);
    }

    /// <summary>
    /// After a change of the nodes, the planner first replaces lost replicas, and stops moving groups once they are spread evenly.
    /// </summary>
    public static void Convergence(Trial trial)
    {
        var sites = UpTo(trial.Between(4, 7)).Select(static node => new Site(node, "")).ToList();
        var planner = new Planner(sites, []);
        var places = Enumerable.Range(0, 40).Select(id => planner.Add(new((ulong)id), 3)!.SettleAt(new(1))).ToArray();
        Expect.That(new Planner([], []).Add(Placed, 3) is null);
        ExpectEven();
        Expect.That(places.DistinctBy(static one => string.Concat(one.Wanted.Order())).Count() >= 4);
        sites.RemoveRange(0, trial.Between(0, 1));
        sites.AddRange(Ids(8, 9, 10).Select(static node => new Site(node, "")));
        for (var round = 0; new Planner(sites, places).Plan() is [_, ..] changes; round++)
        {
            var isRepairing = sites[0].Node != Self && places.Any(static one => one.IsAt(Self));
            Expect.That(
                round < 20
                    && changes
                        .SelectMany(static one => one.Coming)
                        .CountBy(static node => node)
                        .All(static one => one.Value <= Planner.ArrivalsMax)
            );
            Expect.That(!isRepairing || changes.TrueForAll(static one => one.Leaving.Contains(Self)));
            changes.ForEach(one => places[one.Id.Value] = one.SettleAt(new(1)));
        }

        ExpectEven();

        void ExpectEven()
        {
            var loads = sites.ConvertAll(site => places.Count(one => one.IsAt(site.Node)));
            Expect.That(loads.Max() - loads.Min() <= 1 && loads.Sum() == 3 * places.Length);
        }
    }

    public static void Places(Trial trial)
    {
        var place = DrawPlace(trial, UpTo(6)) with
        {
            Epoch = trial.Between(0, 254),
            IsEmptied = trial.Chance(),
            AwaitsSplit = trial.Chance(),
        };
        var bytes = place.Encode();
        Expect.Equal(Describe(place), Describe(GroupPlace.Decode(bytes)!));
        Expect.That(GroupPlace.Decode(bytes.AsSpan(..^(8 * (place.Leaving.Length + 1)))) is null);
        Expect.Same(place.Holders.Union(place.Spares), UpTo(6).Where(place.IsAt));
        var settled = place.SettleAt(new(1));
        var recovered = place.RecoverAt(Self, isEmptied: false);
        Expect.That(settled is { IsFounded: true, IsMoving: false } && recovered is { IsFounded: false, IsMoving: true });
        Expect.Equal(place.Epoch + 1, recovered.Epoch);
        var goal = trial.Shuffle(UpTo(4))[..trial.Between(1, 4)];
        Expect.Equal(!goal.ToHashSet().SetEquals(place.Wanted), settled.MoveTo(goal).IsMoving);
        Expect.Equal(place is { Hosts: not null, IsPinned: false }, place.WithHosts(place.Hosts).KeepsSpares);

        static string Describe(GroupPlace one) =>
            $"{(one.Id, one.Replicas, one.Settled, one.Epoch, one.IsPinned, one.IsEmptied, one.AwaitsSplit)} "
            + string.Join('/', new[] { one.Wanted, one.Coming, one.Leaving, one.Spares }.Select(static ids => string.Join(' ', ids)));
    }

    /// <summary>A node is not ready while it lacks a planned replica, or may be needed for a missing one.</summary>
    public static void PendingReplicas(Trial trial)
    {
        var group = new StubGroup(Placed);
        var groups = new RaftGroups();
        groups.Add(group.Group);
        for (var round = 0; round < 50; round++)
        {
            var place = DrawPlace(trial, UpTo(5)) with { Settled = new(trial.Vary(0.1, 1UL, 0UL)) };
            var replica = group.Status = group.Status with
            {
                Voters = trial.Some([Self], 0.7),
                Learners = trial.Some([Self]),
                IsJoint = trial.Chance(0.2),
            };
            var lost = trial.Vary(0.5, 9, 2);
            var self = InfoOf(1) with { Votes = trial.Chance(0.8), Addresses = [AddressOf(lost)] };
            var isNew = trial.Chance();
            var isHost = place.Hosts?.Contains(Self) ?? true;
            var lack = PlannedReplicas.FindPending([place], self, DirectoryOf(5), groups, isNew).SingleOrDefault()?.Message.Split(' ')[^1];
            Expect.Equal(
                place switch
                {
                    _ when !self.Votes && !place.IsAt(Self) => null,
                    { IsFounded: true } when place.Wanted.Except(place.Coming).Intersect(replica.Voters).Any() && !replica.IsJoint => null,
                    _ when place.Wanted.Contains(Self) => "vote",
                    _ when place.Wanted.Contains(Id(lost)) || (isHost && place.Wanted.Length < place.Replicas) => "replaced",
                    { Coming: not [] } when isNew && place.Leaving.Contains(Id(lost)) => "replaced",
                    _ when place.Spares.Contains(Self) && replica.HasMember(Self) => null,
                    _ => isHost && place.KeepsSpares ? "spare" : null,
                },
                lack
            );
        }
    }

    public static GroupPlace DrawPlace(Trial trial, ImmutableArray<NodeId> nodes)
    {
        var hosts = trial.Chance() ? trial.Some(nodes, trial.Pick(0.6, 1)).ToHashSet() : null;
        var place = PlaceOn() with
        {
            Wanted = Voters(),
            IsPinned = trial.Chance(0.15),
            IsStuck = trial.Chance(0.1),
            Bytes = trial.Pick(0, 32 * MoveRules.Megabyte),
        };
        place = trial.Chance(0.3) ? place.MoveTo(Voters()) : place;
        place = place.WithHosts(hosts).WithSpares(trial.Some((hosts ?? []).Except(place.Wanted), 0.6));
        return place with { ReadySpares = trial.Some(place.Spares, 0.6).ToHashSet() };

        ImmutableArray<NodeId> Voters() => [.. trial.Shuffle(nodes).Take(trial.Vary(0.3, 3, 1, 2, 2, 4, 5))];
    }

    private static Dictionary<NodeId, Site> DrawSites(Trial trial, ImmutableArray<NodeId> nodes)
    {
        var zones = trial.Between(1, 3);
        var (down, stopping, tight) = (trial.Pick(0, 0, 0.3), trial.Pick(0, 0.3), trial.Pick(0, 0.5));
        return trial.Shuffle(trial.Some(nodes, 1 - (down / 3))).Select(Draw).ToDictionary(static site => site.Node);

        Site Draw(NodeId node, int traffic)
        {
            var site = new Site(node, $"{trial.Between(1, zones)}")
            {
                Traffic = (ulong)traffic,
                FreeBytes = trial.Vary(tight, 99_999, 63, 64, 127, 128, 192, 256, 320, 384) * MoveRules.Megabyte,
            };
            return trial.Chance(down) ? site with { IsOpen = false, IsUp = false, IsDead = trial.Chance(0.3) }
                : trial.Chance(stopping) ? site with { IsOpen = false, Departure = trial.Pick(Departure.Stopping, Departure.Leaving) }
                : site with { IsOpen = trial.Chance(0.95) };
        }
    }
}
