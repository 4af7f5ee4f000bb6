using Microsoft.AspNetCore.Builder;
using Wetware.AspNetCore.Display;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Access;
using Wetware.Host.Health;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Routing;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>
/// The dashboard's routes for nodes, Raft groups and state machines. Nodes and groups can be read even without a quorum, because that is
/// when an operator needs them most.
/// </summary>
internal static class ClusterRoutes
{
    public static void Map(HttpApi api)
    {
        api.View("/api/cluster", ReadAsync).WithMetadata(RouteKind.Status);
        api.View("/api/health", static async (call, stop) => HealthDisplay.Of(await call.Session.Members.HealthAsync(stop)))
            .WithMetadata(RouteKind.Status);
        api.View("/api/machines", async (call, stop) => Rows.Of((await call.Session.Machines.ListAsync(stop)).Select(MachineDisplay.Row)));
        api.View("/api/members/{member}/can-stop", CanStopAsync).WithMetadata(RouteKind.Status);
        api.Action("/api/members/{member}/transfer", async (call, stop) =>
        {
            var member = await FindAsync(call, stop);
            await call.Session.Members.TransferAsync(member, HttpLimits.ActionTimeout / 2, stop);
            return $"{member} is the leader";
        });
    }

    private static async Task<object> CanStopAsync(HttpCall call, CancellationToken stop)
    {
        var check = await call.Session.Members.CanStopAsync(await FindAsync(call, stop), stop);
        return new
        {
            check.CanStop,
            risks = check.Risks.Select(ConditionDisplay.Row),
            effects = AssessmentDisplay.Rows(check.Assessment),
        };
    }

    private static async Task<NodeId> FindAsync(HttpCall call, CancellationToken stop) =>
        MemberDisplay.Find(await call.Session.Members.ListAsync(stop), call.Text("member")).Node;

    private static async Task<object> ReadAsync(HttpCall call, CancellationToken stop)
    {
        var (session, mayRead) = (call.Session, call.May(ServiceNames.MemberAdmin, GrantText.Read));
        var peers = await session.QueryAsync(Query.All, stop).ToDictionaryAsync(static peer => peer.Peer, cancellationToken: stop);
        var members = mayRead ? await session.Members.ListAsync(stop) : [];
        var groups = mayRead ? await session.StatusAsync(stop) : [];
        var others = peers.Keys.Except(members.Select(static member => member.Peer)).ToArray();
        var directory = call.Node.Running?.Layers.Replication.First.Group.Directory;
        var nodes = members
            .OrderBy(static member => (member.Role == MemberRole.Learner, member.Node))
            .Select(member => Describe(member, peers.GetValueOrDefault(member.Peer), directory?.Find(member.Node)?.Addresses))
            .Concat(others.Select(peer => Describe(null, peers[peer], stored: null)));
        var health = call.Node.CheckHealth();
        return new
        {
            problem = mayRead ? health.Problem : health.Faults.Select(ConditionText.PublicReason).FirstOrDefault(),
            conditions = Rows.Of(
                health
                    .Conditions.Where(one => mayRead || one.Kind == ConditionKind.OpenAccess)
                    .OrderByDescending(static one => one.Severity)
                    .Select(ConditionDisplay.Row)
            ),
            exposure = call.Node.Running?.Layers.Access.Mode.Exposure is { } address ? AccessMode.Describe(address) : null,
            mayChange = call.May(ServiceNames.MemberAdmin, GrantText.Change),
            up = members.Count(static member => member.IsLive) + others.Length,
            count = members.Count + others.Length,
            nodes = Rows.Of(nodes),
            groups = Rows.Of(groups.Select(Describe)),
        };
    }

    /// <summary>The record of a dead node expires, and then the addresses in the list of members stand in for it.</summary>
    private static object Describe(MemberStatus? member, ClusterRecord? record, IEnumerable<Core.Multiformats.Multiaddr>? stored) =>
        new
        {
            name = member is null ? NodeName.Of(record!.Peer) : member.Node.ToString(),
            peer = (member?.Peer ?? record!.Peer).ToString(),
            member = member?.Node.ToFullString(),
            role = member is null ? "peer" : MemberDisplay.Role(member),
            live = member?.IsLive ?? true,
            state = member is null ? "up" : MemberDisplay.State(member with { Behind = 0 }),
            member?.Behind,
            member?.Zone,
            record?.Host,
            record?.Version,
            labels = record?.Meta ?? [],
            addresses = record?.Addresses.Select(static address => address.ToString())
                ?? stored?.Select(static address => address.ToString())
                ?? [],
        };

    private static object Describe(GroupStatus group) =>
        new
        {
            group = group.Group.Value,
            leader = group.Leader == NodeId.None ? null : group.Leader.ToString(),
            term = group.Term.Value,
            commit = group.Commit.Value,
            applied = group.Applied.Value,
            voters = group.Voters.Length,
            learners = group.Learners.Length,
            group.Note,
        };
}
