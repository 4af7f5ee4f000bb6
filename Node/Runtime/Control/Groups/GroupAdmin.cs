using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Lists the Raft groups for operators, and writes their requests into the directory: the placement of all groups, which group 1 (the first
/// group) stores. Safe for concurrent use.
/// </summary>
internal sealed class GroupAdmin(GroupDirectory directory, GroupPeers peers, GroupSites sites, QueueDirectory homes, GroupRouter groups)
{
    /// <summary>
    /// The maximum number of attempts to change the directory while other writes conflict. A backup blocks changes while it is being
    /// opened, so the attempts together last longer than that.
    /// </summary>
    private const int AttemptsMax = 300;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <exception cref="WetwareException">The first group has no quorum.</exception>
    public async Task<List<GroupInfo>> ListAsync(CancellationToken stop)
    {
        var places = await directory.ReadAsync().ConfigureAwait(false);
        var split = await SplitPlan.ReadAsync(groups, stop).ConfigureAwait(false);
        var queues = (await homes.ListAllAsync(stop).ConfigureAwait(false)).CountBy(static queue => queue.Id.Group).ToDictionary();
        var survey = await peers.SurveyAsync(places.SelectMany(static place => place.Holders), stop).ConfigureAwait(false);
        var replicas = survey.ToLookup(static replica => replica.Group);
        var up = survey.Select(static replica => replica.Node).ToHashSet();
        return
        [
            Describe(GroupInfo.First, []),
            .. places.Select(place => Describe(place.Id, place.Wanted) with { IsMoving = place.IsMoving, IsPinned = place.IsPinned }),
        ];

        GroupInfo Describe(GroupId id, ImmutableArray<NodeId> wanted)
        {
            var leader = GroupPeers.LeaderAmong(replicas[id]);
            var voters = (leader ?? replicas[id].MaxBy(static replica => replica.Applied))?.Voters ?? wanted;
            // Judge voters by their replicas: a running node may have lost its replica, or have a diverged one.
            var sound = replicas[id].Where(replica => leader is null || replica.IsReady).Select(static replica => replica.Node).ToHashSet();
            // Count the running voters too: a quiescent leader (idle, and sending no heartbeats) does not notice that it has lost its
            // majority.
            var isLed = leader is not null && voters.Count(up.Contains) > voters.Length / 2;
            return new GroupInfo
            {
                Id = id,
                Leader = isLed ? leader!.Node : NodeId.None,
                Voters = voters,
                Wanted = wanted,
                Down = [.. voters.Union(wanted).Where(node => !(voters.Contains(node) ? sound : up).Contains(node))],
                SplitFrom = split?.Target == id ? split.Source : null,
                SplitPercent = split?.Target == id ? split.Percent : 0,
                Queues = queues.GetValueOrDefault(id),
            };
        }
    }

    /// <summary>Adds groups until the cluster has <c>count</c> of them.</summary>
    /// <exception cref="WetwareException">The numbers are invalid, or the first group has no quorum.</exception>
    public Task GrowAsync(uint count, int replicas, CancellationToken stop)
    {
        Require(count is > 0 and <= GroupInfo.GroupsMax, $"a cluster has from 1 to {GroupInfo.GroupsMax} groups");
        Require(replicas is 3 or 5, "a group has 3 or 5 replicas");
        return ChangeAsync(
            (places, members) =>
            {
                Require(count > places.Count, $"the cluster has {places.Count + 1} groups already, and groups cannot be merged");
                var planner = new Planner(members, places);
                var ids = Enumerable
                    .Range(2, (int)count - 1)
                    .Select(static id => new GroupId((ulong)id))
                    .Except(places.Select(static place => place.Id));
                return
                [
                    .. ids.Select(id =>
                        planner.Add(id, replicas)
                        ?? throw new WetwareException(FailureReason.Unavailable, "no running member has room for a replica")
                    ),
                ];
            },
            [],
            stop
        );
    }

    /// <summary>
    /// Starts a split: adds the group <c>target</c>, and records that queues of <c>source</c> are to move there. Repeating the call during
    /// the split has no effect.
    /// </summary>
    /// <returns>The names of the queues that move.</returns>
    /// <exception cref="WetwareException">The groups or the queues cannot be used for this split, or a group has no quorum.</exception>
    public async Task<string[]> SplitAsync(GroupId source, GroupId target, string[] names, int replicas, bool isDry, CancellationToken stop)
    {
        if (source.Value == 0 || source.Value >= target.Value)
        {
            throw new WetwareException(FailureReason.NotFound, $"there is no group {source}; 'ww group ls' lists them");
        }

        Require(target.Value <= GroupInfo.GroupsMax, $"a cluster has at most {GroupInfo.GroupsMax} groups");
        Require(replicas is 3 or 5, "a group has 3 or 5 replicas");
        Require(
            groups.First.Group.Clocks is not { State.Gap: > 0 },
            "a split must wait for the end of the clock's grace period; see 'ww status'"
        );
        var running = await SplitPlan.ReadAsync(groups, stop).ConfigureAwait(false);
        var all = (await groups.AskAsync(QueueQuery.Queues.In(source), stop).ConfigureAwait(false)).Queues;
        if (running is not null)
        {
            Require((running.Source, running.Target) == (source, target), $"group {running.Source} is being split; wait for that");
            return [.. all.IntersectBy(running.Queues, static queue => queue.Id.Value).Select(static queue => queue.Name)];
        }

        // Move only queues that group 1's list of queue locations has. A queue is missing from it if a queue with the same name was created
        // in another group at the same time, and got the name.
        var placed = (await homes.ListAsync().ConfigureAwait(false)).Select(static queue => queue.Id).ToHashSet();
        var moving = SplitPlan.Choose(
            all.Where(queue => source == GroupInfo.First || placed.Contains(queue.Id with { Group = source })),
            names
        );
        Require(
            source != GroupInfo.First || placed.Count + moving.Count <= QueueDirectory.PlacedQueuesMax,
            $"at most {QueueDirectory.PlacedQueuesMax} queues can be outside group 1"
        );
        if (!isDry)
        {
            await ChangeAsync(Add, new SplitPlan(source, target, [.. moving.Select(static queue => queue.Id.Value)]).Start(), stop)
                .ConfigureAwait(false);
        }

        return [.. moving.Select(static queue => queue.Name)];

        List<GroupPlace> Add(List<GroupPlace> places, List<Site> members)
        {
            Require(target.Value == (ulong)places.Count + 2, "the groups have changed meanwhile; see 'ww group ls'");
            var place = new Planner(members, places).Add(target, replicas, moving.Sum(static queue => (long)queue.Stats.Bytes));
            // Require as many replicas as the source has, so that the queues are not less safe than before, unless the operator has asked
            // for fewer.
            var needed = Math.Min(replicas, places.Find(one => one.Id == source)?.Wanted.Length ?? groups.First.Group.Status.Voters.Length);
            return place?.Wanted.Length >= needed
                ? [place]
                : throw new WetwareException(
                    FailureReason.Exhausted,
                    $"the new group needs {needed} running members with room for twice its size; see 'ww member ls'"
                );
        }
    }

    /// <summary>Cancels the split that is in progress, if there is one.</summary>
    /// <exception cref="WetwareException">The split has already copied its queues, or the first group has no quorum.</exception>
    public async Task CancelSplitAsync(CancellationToken stop)
    {
        var cancel = QueueCommand.Transact(
            QueueOperation.Expect(SplitPlan.Closed, 0),
            QueueOperation.Expect(SplitPlan.Moved, 0),
            QueueOperation.Delete(SplitPlan.Copying)
        );
        Require(
            (await groups.ExecuteAsync(cancel, stop).ConfigureAwait(false)).Status == QueueStatus.Ok,
            "the split has copied its queues, and cannot be cancelled any more"
        );
    }

    /// <summary>Pins a group to the given members. An empty list unpins it, so that the cluster chooses the members.</summary>
    /// <exception cref="WetwareException">The group or the members are invalid, or the first group has no quorum.</exception>
    public Task MoveAsync(GroupId group, ImmutableArray<NodeId> wanted, CancellationToken stop)
    {
        Require(group != GroupInfo.First, "all members have group 1; 'ww member' changes its voters and its leader");
        Require(wanted.Length is 0 or 3 or 5 && wanted.Distinct().Count() == wanted.Length, "a group has 3 or 5 different members");
        return ChangeAsync(
            (places, members) =>
            {
                var place = places.Find(one => one.Id == group)
                    ?? throw new WetwareException(FailureReason.NotFound, $"there is no group {group}; 'ww group ls' lists them");
                Require(place.IsFounded, $"group {group} is being founded; try again");
                foreach (var node in wanted)
                {
                    Require(
                        members.Exists(site => site.Node == node && site.IsOpen),
                        $"member {node} is not running, or was started without a vote; see 'ww member ls'"
                    );
                }

                return
                [
                    wanted.IsEmpty
                        ? place with
                        {
                            IsPinned = false,
                        }
                        : place.MoveTo(wanted) with
                        {
                            IsPinned = true,
                            Replicas = wanted.Length,
                        },
                ];
            },
            [],
            stop
        );
    }

    private static void Require(bool isValid, string otherwise)
    {
        if (!isValid)
        {
            throw new WetwareException(FailureReason.Invalid, otherwise);
        }
    }

    private async Task ChangeAsync(
        Func<List<GroupPlace>, List<Site>, List<GroupPlace>> change,
        QueueOperation[] more,
        CancellationToken stop
    )
    {
        var members = await sites.DescribeAsync(await peers.SurveyAsync([], stop).ConfigureAwait(false)).ConfigureAwait(false);
        var retry = new Retry(s_pause, peers.Time);
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (
                await directory
                    .WriteAsync(change(await directory.ReadAsync().ConfigureAwait(false), members), more, stop)
                    .ConfigureAwait(false)
            )
            {
                return;
            }

            await retry.DelayAsync(stop).ConfigureAwait(false);
        }

        throw new WetwareException(FailureReason.Unavailable, "a backup is being opened, or the groups change all the time; try again");
    }
}
