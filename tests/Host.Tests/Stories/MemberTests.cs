using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Members;

namespace Wetware.Host.Tests.Stories;

/// <summary>An operator changes the members of a real cluster, through any of its nodes.</summary>
[Long]
[Simulated]
public sealed class MemberTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_operator_sees_the_members_and_changes_them_through_any_node()
    {
        await using var cluster = await ClusterSteps.MeetAsync(4);
        var members = await UntilAsync(cluster.Nodes[0], members =>
            members.Count(IsVoter) == 3 && members.Count(member => member.IsLive) == 4
        );
        Assert.Equal(cluster.Nodes.Select(node => node.Peer).Order(), members.Select(member => member.Peer).Order());

        // Through a follower, as through the leader.
        var spare = members.Single(member => !IsVoter(member));
        foreach (var node in cluster.Nodes)
        {
            // A node that has only just been admitted knows no other members yet.
            var voter = (await UntilAsync(node, members => members.Any(IsVoter))).First(IsVoter);
            await MembersOf(node).TransferAsync(voter.Node, s_patience, Limit);
            Assert.Equal(voter.Node, (await MembersOf(node).ListAsync(Limit)).Single(member => member.IsLeader).Node);
        }

        var leader = (await MembersOf(cluster.Nodes[0]).ListAsync(Limit)).Single(member => member.IsLeader);
        await MembersOf(cluster.Nodes[1]).ReplaceAsync(leader.Node, spare.Node, s_patience, Limit);
        members = await UntilAsync(cluster.Nodes[2], members => members.Any(member => member.Node == spare.Node && IsVoter(member)));
        Assert.DoesNotContain(members, member => member.Node == leader.Node && IsVoter(member));

        var removed = members.First(member => IsVoter(member) && !member.IsLeader);
        await MembersOf(cluster.Nodes[3]).RemoveAsync(removed.Node, s_patience, Limit);
        Assert.DoesNotContain(await MembersOf(cluster.Nodes[3]).ListAsync(Limit), member => member.Node == removed.Node);
        await MembersOf(cluster.Nodes[0]).AddAsync(removed.Peer, s_patience, Limit);
        Assert.Contains(await MembersOf(cluster.Nodes[3]).ListAsync(Limit), member => member.Node == removed.Node);

        var refused = await Assert.ThrowsAsync<WetwareException>(() =>
            MembersOf(cluster.Nodes[0]).TransferAsync(new NodeId(1), s_patience, Limit)
        );
        Assert.Equal((FailureReason.Conflict, "member 1 cannot lead: it is not a voter with data"), (refused.Reason, refused.Message));
    }

    private static MemberClient MembersOf(WetwareNode node) => node.Session.Members;

    private static bool IsVoter(MemberStatus member) => member.Role == MemberRole.Voter;

    private static async Task<IReadOnlyList<MemberStatus>> UntilAsync(WetwareNode node, Predicate<IReadOnlyList<MemberStatus>> holds)
    {
        // The state of another node may change without a signal to this one.
        IReadOnlyList<MemberStatus> members = [];
        await Eventually.TrueAsync(async () => holds(members = await MembersOf(node).ListAsync(Limit)));
        return members;
    }
}
