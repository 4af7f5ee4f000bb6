using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol.Members;

namespace Wetware.Host.Tests.Consensus;

/// <summary>A group manages its members, and can commit after each step.</summary>
public class MembersTests
{
    [Fact]
    public void A_group_grows_to_three_five_and_seven_voters_and_shrinks_to_one()
    {
        var lab = new MemberLab();
        lab.Start();
        for (var size = 2; size <= 7; size++)
        {
            lab.Start();
            // Two nodes are both voters. A larger cluster keeps the number of voters odd, so with an even size one node is a learner.
            var voters = size == 2 ? 2 : size - ((size + 1) % 2);
            lab.Until(() => lab.Voters.Count == voters && lab.Voters.Count + lab.Learners.Count == size, $"{voters} voters of {size}");
            lab.Write();
        }

        while (lab.Up.Count() > 1)
        {
            var next = lab.Up.First();
            Assert.Null(lab.Order(MemberOrderKind.Remove, next));
            Assert.DoesNotContain(next, lab.Voters);
            lab.Stop(next);
            lab.Write();
        }

        Assert.Equal(lab.Up, lab.Voters);
        Assert.Contains("is the only voter", lab.Order(MemberOrderKind.Remove, lab.Voters[0]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    public void All_members_are_replaced_one_at_a_time(int size)
    {
        var lab = MemberLab.Grown(size);
        foreach (var old in lab.Up.ToArray())
        {
            var fresh = lab.Start();
            lab.Until(() => lab.Learners.Contains(fresh), "a learner");
            Assert.Null(lab.Order(MemberOrderKind.Replace, old));
            Assert.Contains(fresh, lab.Voters);
            Assert.DoesNotContain(old, lab.Voters);
            lab.Stop(old);
            lab.Write();
        }

        Assert.Equal(size, lab.Voters.Count);
        Assert.Equal(lab.Up.Order(), lab.Voters);
    }

    [Fact]
    public void The_only_voter_cannot_be_removed()
    {
        var lab = MemberLab.Grown(1);
        Assert.Contains("is the only voter", lab.Order(MemberOrderKind.Remove, lab.Leader.Id), StringComparison.Ordinal);
    }

    [Fact]
    public void A_leader_forgets_the_reports_of_removed_members()
    {
        var lab = MemberLab.Grown(3);
        var (group, raft) = (new GroupId(1), lab.Leader.Raft);
        var quorum = new QuorumMonitor(group, raft, new(group, raft, NullLogger.Instance), goneTicks: 1, NullLogger.Instance);
        var others = raft.ConfState.Voters.Remove(raft.Id);
        quorum.Hear(others[0], DiskFault.Full);
        quorum.Hear(others[1], DiskFault.None);
        quorum.Tick();

        Assert.Null(lab.Order(MemberOrderKind.Remove, others[0]));
        quorum.Tick();
        Assert.Equal((DiskFault.None, VoterHealth.Unfit), (quorum.FaultOf(others[0]), quorum.HealthOf(others[0])));
        Assert.Equal(VoterHealth.Healthy, quorum.HealthOf(others[1]));
    }

    [Fact]
    public void A_leader_refuses_commands_while_no_majority_can_store_them()
    {
        var lab = MemberLab.Grown(5);
        var others = lab.Voters.Where(voter => voter != lab.Leader.Id).ToArray();
        lab.SetDisk(others[0], DiskFault.Full);
        lab.Stop(others[1]);
        lab.Write();
        lab.SetDisk(others[2], DiskFault.Stalled);
        lab.Until(() => lab.WhyRefused() is not null, "a refusal");
        var why = lab.WhyRefused();
        Assert.Contains($"member {others[0]}: no space is left on its disk", why, StringComparison.Ordinal);
        Assert.Contains($"member {others[1]}: it does not answer", why, StringComparison.Ordinal);
        Assert.Contains($"member {others[2]}: its disk does not finish a write", why, StringComparison.Ordinal);

        lab.SetDisk(others[0], DiskFault.None);
        lab.Until(() => lab.WhyRefused() is null, "a majority");
        Assert.Null(lab.Leader.Group.Hindrance);
    }

    [Fact]
    public void A_learner_replaces_a_silent_voter_which_returns_as_a_learner()
    {
        var lab = MemberLab.Grown(4);
        var (learner, dead) = (lab.Learners[0], lab.Voters.First(voter => voter != lab.Leader.Id));
        lab.Stop(dead);
        lab.Until(() => lab.Voters.Contains(learner), "a substitute");
        Assert.Equal(3, lab.Voters.Count);
        Assert.DoesNotContain(dead, lab.Voters);
        lab.Write();

        lab.Return(dead);
        lab.Until(() => lab.Learners.Contains(dead), "the old voter as a learner");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_machine_with_an_empty_disk_replaces_its_former_member(bool hasIdentity)
    {
        var lab = MemberLab.Grown(3);
        // Replace two hosts. A cluster that kept its dead voters would lose its majority at the second one.
        for (var i = 0; i < 2; i++)
        {
            var lost = lab.Voters.First(voter => voter != lab.Leader.Id);
            lab.Stop(lost);
            var again = hasIdentity ? lab.Start(former: lost) : lab.Start(port: lab.PortOf(lost));
            lab.Until(() => lab.Voters.Contains(again) && !lab.Leader.Raft.ConfState.IsJoint, "its former self's place");
            Assert.Equal(3, lab.Voters.Count);
            Assert.DoesNotContain(lost, lab.Voters);
            lab.Write();
        }
    }

    [Fact]
    public void A_replacement_keeps_the_voters_in_different_zones()
    {
        var lab = new MemberLab();
        string[] zones = ["a", "b", "c", "a"];
        foreach (var zone in zones)
        {
            var node = lab.Start(zone);
            lab.Until(() => lab.Voters.Contains(node) || lab.Learners.Contains(node), "a member");
            lab.Until(() => lab.Voters.Count == Math.Min(3, lab.Up.Count()), "a voter");
        }

        var third = lab.Voters.Single(voter => lab.ZoneOf(voter) == "c");
        lab.Stop(third);
        lab.Until(() => !lab.Leader.Group.DescribeMembers(TimeSpan.Zero).Single(member => member.Node == third).IsLive, "silence");
        var inC = lab.Start("c");
        lab.Until(() => lab.Voters.Contains(inC), "a substitute in the zone that lost its voter");
        Assert.Equal(["a", "b", "c"], lab.Voters.Select(lab.ZoneOf).Order());
    }

    [Fact]
    public void A_vote_moves_to_a_zone_without_one()
    {
        var lab = new MemberLab();
        NodeId[] first = [lab.Start("a"), lab.Start("a"), lab.Start("a")];
        lab.Until(() => first.All(lab.Voters.Contains), "three voters");
        var other = lab.Start("b");
        lab.Until(() => lab.Voters.Contains(other) && lab.Learners.Count == 1, "a voter in the other zone");
        lab.Write();
        var (last, until) = (lab.Leader.Raft.LastIndex, lab.Now + 5000);
        lab.Until(() => lab.Now > until, "five seconds");
        Assert.Equal(last, lab.Leader.Raft.LastIndex);
        Assert.Equal(["a", "a", "b"], lab.Voters.Select(lab.ZoneOf).Order());
    }

    [Fact]
    public void A_change_that_leaves_too_few_running_voters_is_refused()
    {
        var lab = MemberLab.Grown(3);
        var followers = lab.Voters.Where(voter => voter != lab.Leader.Id).ToArray();
        lab.Stop(followers[0]);
        lab.Until(() => !lab.Leader.Group.DescribeMembers(TimeSpan.Zero).Single(member => member.Node == followers[0]).IsLive, "silence");
        Assert.Contains("only 1 of 2 voters would be running", lab.Order(MemberOrderKind.Remove, followers[1]), StringComparison.Ordinal);
        Assert.Contains("no running node can replace", lab.Order(MemberOrderKind.Replace, followers[0]), StringComparison.Ordinal);
        Assert.Null(lab.Order(MemberOrderKind.Remove, followers[0]));
        Assert.Equal(2, lab.Voters.Count);
    }

    [Fact]
    public void A_new_leader_does_not_count_on_voters_that_it_never_heard()
    {
        var lab = MemberLab.Grown(5);
        var (next, leaving) = (lab.Voters.First(voter => voter != lab.Leader.Id), lab.Leader.Id);
        foreach (var dead in lab.Voters.Where(voter => voter != next && voter != leaving).Take(2).ToArray())
        {
            lab.Stop(dead);
        }

        Assert.Null(lab.Order(MemberOrderKind.Transfer, next));
        Assert.Contains("only 2 of 4 voters would be running", lab.Order(MemberOrderKind.Remove, leaving), StringComparison.Ordinal);
        lab.Write();
    }

    [Fact]
    public void A_removed_member_does_not_come_back_by_itself()
    {
        var lab = MemberLab.Grown(3);
        var removed = lab.Voters.First(voter => voter != lab.Leader.Id);
        Assert.Null(lab.Order(MemberOrderKind.Remove, removed));
        for (var i = 0; i < 20; i++)
        {
            lab.Write();
            Assert.False(lab.Leader.Raft.ConfState.Contains(removed));
        }

        Assert.Null(lab.Order(MemberOrderKind.Add, removed));
        lab.Until(() => lab.Voters.Count == 3, "three voters again");
    }

    [Fact]
    public void Leadership_passes_to_the_given_member()
    {
        var lab = MemberLab.Grown(3);
        foreach (var voter in lab.Voters.ToArray())
        {
            Assert.Null(lab.Order(MemberOrderKind.Transfer, voter));
            Assert.Equal(voter, lab.Leader.Id);
        }
    }
}
