using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>What the manual promises of a cluster whose members all run, as an operator sees it.</summary>
internal sealed class SteadyState(Drill drill, int voters)
{
    private readonly List<DrillNode> _sites = drill.Nodes.FindAll(static node => node.Options.Votes && node.Host.FreeDiskBytes > 1 << 30);

    public async Task CheckAsync()
    {
        foreach (var node in drill.Nodes)
        {
            var conditions = (await node.GetConditionsAsync()).Where(static one =>
                one is { Severity: >= ConditionSeverity.Warning, Kind: not ConditionKind.OpenAccess }
            );
            Expect.Same([], conditions.Select(static one => $"{one.Kind}: {one.Message}"), $"the health of {node}");
            Expect.That(await node.IsReadyAsync());
            Expect.Equal(voters, node.Groups[0].Voters.Length);
        }

        CheckMembers(await drill.Session.Members.ListAsync());
        var groups = await drill.Session.Groups.ListAsync();
        var machines = (await drill.Session.Machines.ListAsync()).Select(static one => one.Group).ToList();
        foreach (var group in groups)
        {
            CheckGroup(group, machines.Contains(group.Id));
        }

        if (_sites.Count == drill.Nodes.Count && machines.Count == 0)
        {
            CheckBalance([.. groups.Skip(1)]);
        }

        var stopping = drill.Pick(drill.Nodes);
        var needed = groups.Where(group =>
            group.Voters.Contains(stopping.Id) && group.Voters.Length < (stopping.Options.LeaveOnStop ? 2 : 3)
        );
        Expect.Same(
            needed.Select(static group => group.Id.Value),
            (await drill.Session.Members.CanStopAsync(stopping.Id)).Risks.Select(static risk => risk.Subject.Group.Value)
        );
    }

    private void CheckMembers(IReadOnlyList<MemberStatus> members)
    {
        Expect.Same(drill.Nodes.Select(static node => node.Id), members.Select(static member => member.Node));
        foreach (var member in members)
        {
            var node = drill.NodeOf(member.Node);
            Expect.Equal(
                (node.Peer, node.Zone, node.Leads, node.Votes),
                (member.Peer, member.Zone, member.IsLeader, member.Role == MemberRole.Voter)
            );
            Expect.That(
                member is { IsLive: true, Behind: 0, Silent.TotalSeconds: < 1, RepairsUpTo.Value: 0, RunsTwice: false },
                $"a sound member, not {member}"
            );
            Expect.Equal(node.Groups[0].Applied, member.Match);
        }
    }

    private void CheckGroup(GroupInfo group, bool hasMachine)
    {
        Expect.That(group is { IsMoving: false, Down: [], SplitFrom: null, SplitPercent: 0 });
        var replicas = drill.Nodes.SelectMany(static node => node.Groups).Where(one => one.Group == group.Id).ToList();
        foreach (var replica in replicas)
        {
            Expect.Same(group.Voters, replica.Voters);
            Expect.Same(replicas.Select(static one => one.Node), replica.Voters.Concat(replica.Learners));
            Expect.Equal((group.Leader, drill.Leader.Groups[0].Level, replicas[0].Digest), (replica.Leader, replica.Level, replica.Digest));
        }

        if (group.Id == GroupInfo.First)
        {
            return;
        }

        Expect.Same(group.Wanted, group.Voters);
        Expect.Equal(group.Wanted[0], group.Leader);
        var hosts = _sites.FindAll(node => !hasMachine || node.Options.Machines.Count > 0);
        Expect.Same(
            hasMachine && !group.IsPinned ? hosts.Select(static node => node.Id) : group.Voters,
            replicas.Select(static one => one.Node)
        );
        if (!group.IsPinned)
        {
            Expect.Equal(Math.Min(drill.Replicas, hosts.Count), group.Voters.Length);
            Expect.That(group.Voters.Select(drill.NodeOf).All(hosts.Contains));
            Expect.Equal(
                Math.Min(3, hosts.DistinctBy(static node => node.Zone).Count()),
                group.Voters.DistinctBy(id => drill.NodeOf(id).Zone).Count()
            );
        }
    }

    /// <summary>Checks the balance: no replica or leadership could move to a node that has at least two fewer.</summary>
    private void CheckBalance(List<GroupInfo> groups)
    {
        foreach (var group in groups.Where(static one => !one.IsPinned))
        {
            Expect.That(group.Voters.All(voter => Leads(voter) + 1 >= Leads(group.Leader)));
            foreach (var voter in group.Voters)
            {
                var others = _sites.Where(node => !group.Voters.Contains(node.Id) && node.Zone == drill.NodeOf(voter).Zone);
                Expect.That(others.All(node => Replicas(node.Id) + 1 >= Replicas(voter)));
            }
        }

        int Leads(NodeId node) => groups.Count(group => group.Leader == node);
        int Replicas(NodeId node) => groups.Count(group => group.Voters.Contains(node));
    }
}
