using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Placement;

/// <summary>
/// The planned members of each Raft group, together with what the members have just reported about their replicas. The first group is group
/// 1, which every member replicates. A machine is an application's state machine, and a spare is a standby learner.
/// </summary>
internal sealed class ClusterSurvey
{
    private readonly Dictionary<NodeId, GroupStatus> _nodes = [];

    /// <param name="replicas">The replicas of the nodes that have answered.</param>
    /// <param name="sites">The members.</param>
    /// <param name="places">The planned placement of each group other than group 1, with the members that can run its machine.</param>
    public ClusterSurvey(IEnumerable<GroupStatus> replicas, List<Site> sites, IEnumerable<GroupPlace> places)
    {
        Replicas = replicas.ToLookup(static replica => replica.Group);
        Sites = sites;
        foreach (var first in Replicas[GroupInfo.First])
        {
            _nodes[first.Node] = first;
        }

        Places = [.. places.Select(Describe)];
    }

    public ILookup<GroupId, GroupStatus> Replicas { get; }

    public List<Site> Sites { get; }

    public List<GroupPlace> Places { get; }

    /// <summary>Whether a replica has caught up, and nothing is wrong with it or its machine.</summary>
    public static bool IsSound(GroupStatus replica) =>
        replica.IsReady
        && !replica.Conditions.Any(one =>
            one is { Severity: >= ConditionSeverity.Error, Kind: not ConditionKind.ReplicaPending }
            && one.Subject.Group == replica.Group
            && (one.Replica == replica.Node || one.Replica == NodeId.None)
        );

    /// <summary>Whether a replica is sound and runs its state machine. A node without the machine's code only stores the data.</summary>
    public static bool Works(GroupStatus replica) => IsSound(replica) && !OnlyStores(replica);

    public static bool OnlyStores(GroupStatus replica) =>
        replica.Conditions.Any(one => one.Kind == ConditionKind.MachineUnregistered && one.Subject.Group == replica.Group);

    public bool Knows(NodeId node) => Sites.Exists(site => site.Node == node) || Places.Exists(place => place.IsAt(node));

    /// <summary>A node's status in the first group; null if it has not answered.</summary>
    public GroupStatus? Find(NodeId node) => _nodes.GetValueOrDefault(node);

    public bool IsUp(NodeId node) => _nodes.ContainsKey(node);

    /// <summary>Whether a node answers, and its disk takes writes.</summary>
    public bool CanStore(NodeId node) =>
        Find(node)
            ?.Conditions.Any(static one =>
                one.Kind
                    is ConditionKind.DiskFull
                        or ConditionKind.DiskStalled
                        or ConditionKind.ConsensusStopped
                        or ConditionKind.ConsensusBlocked
            ) == false;

    /// <summary>The leader with the latest term; null if no replica leads.</summary>
    public GroupStatus? LeaderOf(GroupId group) => Replicas[group].Where(static one => one.IsLeader).MaxBy(static one => one.Term);

    /// <summary>The replica with the highest applied index, which has the latest Raft configuration; null if none has answered.</summary>
    public GroupStatus? LatestOf(GroupId group) => Replicas[group].MaxBy(static one => one.Applied);

    /// <summary>The replicas of a group, without those from before its last recovery.</summary>
    public IEnumerable<GroupStatus> CurrentReplicas(GroupPlace place) =>
        Replicas[place.Id].Where(one => GroupEpoch.Of(one.Applied) == place.Epoch);

    /// <summary>Returns a health condition if a group has lost its majority; null if it has not.</summary>
    public HealthCondition? FindLost(GroupPlace place)
    {
        var replicas = CurrentReplicas(place).ToList();
        var voters = replicas.MaxBy(static one => one.Applied)?.Voters ?? place.Wanted;
        var down = voters.RemoveAll(voter => place.IsFounded ? replicas.Exists(one => one.Node == voter) : IsUp(voter));
        return down.IsEmpty || voters.Length - down.Length > voters.Length / 2
            ? null
            : new(
                ConditionKind.GroupUnavailable,
                new(place.Id),
                $"no majority, so its queues and keys are unavailable; down: {string.Join(' ', down)}"
            )
            {
                Replica = down[0],
            };
    }

    /// <summary>
    /// The conditions that every node should report: groups without a majority, and members that report a diverged replica.
    /// </summary>
    public IEnumerable<HealthCondition> FindTroubles()
    {
        var diverged =
            from replica in Replicas.SelectMany(static all => all)
            from one in replica.Conditions
            where one.Kind is ConditionKind.DigestMismatch or ConditionKind.LogForked or ConditionKind.MachineDiverged
            where one.Replica == replica.Node || (one.Replica == NodeId.None && one.Kind == ConditionKind.DigestMismatch)
            select one with
            {
                Replica = replica.Node,
                Message = $"member {replica.Node} reports: {one.Message}",
                Severity = one.Kind == ConditionKind.DigestMismatch ? ConditionSeverity.Error : ConditionSeverity.Warning,
            };
        return Places.Select(FindLost).OfType<HealthCondition>().Concat(diverged);
    }

    /// <summary>One health condition for each member that reports a full or stalled disk, worded for other nodes to show.</summary>
    public IEnumerable<HealthCondition> FindDiskFaults() =>
        from node in _nodes.Values
        from one in node.Conditions
        where one.Kind is ConditionKind.DiskFull or ConditionKind.DiskStalled
        let fault = one.Kind == ConditionKind.DiskFull ? DiskFault.Full : DiskFault.Stalled
        select new HealthCondition(
            ConditionKind.MemberCannotStore,
            default,
            $"member {node.Node} stores no commands: {DiskMonitor.Describe(fault)}"
        )
        {
            Replica = node.Node,
        };

    /// <summary>The members that have not answered and belong to a group that has lost its majority.</summary>
    public IEnumerable<NodeId> FindMissing() =>
        Places.Where(place => FindLost(place) is not null).SelectMany(static place => place.Holders).Distinct().Where(node => !IsUp(node));

    /// <summary>Whether the directory must record an index at which the group has exactly its planned members.</summary>
    public bool IsUnsettled(GroupPlace place) => place.IsMoving || Replicas[place.Id].Any(place.IsLeftOver);

    /// <summary>Whether a group is unsettled, differs from its plan in its voters, spares or leader, or has no leader.</summary>
    public bool IsAstray(GroupPlace place)
    {
        var replicas = Replicas[place.Id];
        return IsUnsettled(place)
            || LeaderOf(place.Id) is not { } leader
            || !leader.Voters.Order().SequenceEqual(place.Wanted.Order())
            || !leader.Learners.Order().SequenceEqual(place.Spares.Order())
            // The leader of an idle group sends no heartbeats, so it does not notice that a member has lost its replica.
            || place.Wanted.Concat(place.Spares).Any(node => IsUp(node) && !replicas.Any(one => one.Node == node && one.IsReady))
            || (
                leader.Node != place.Wanted[0]
                && replicas.Any(one => one.Node == place.Wanted[0] && one.Departure == Departure.None && IsSound(one))
            );
    }

    private GroupPlace Describe(GroupPlace place)
    {
        var leader = LeaderOf(place.Id);
        var ready =
            from replica in Replicas[place.Id]
            where place.Spares.Contains(replica.Node) && place.Hosts?.Contains(replica.Node) != false
            where IsSound(replica) && CanStore(replica.Node)
            select replica.Node;
        return place with { IsStuck = leader is null, Bytes = leader?.Bytes ?? 0, ReadySpares = ready.ToHashSet() };
    }
}
