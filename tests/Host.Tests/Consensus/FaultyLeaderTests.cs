using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Protocol.Members;

namespace Wetware.Host.Tests.Consensus;

/// <summary>The leadership leaves a member whose disk is full or hangs, and stays with one that can write.</summary>
public sealed class FaultyLeaderTests
{
    [Theory]
    [InlineData((byte)DiskFault.Full)]
    [InlineData((byte)DiskFault.Stalled)]
    public void A_member_that_leads_again_hands_over_again(byte fault)
    {
        var lab = MemberLab.Grown(3);
        var faulty = lab.Leader.Id;
        for (var round = 0; round < 3; round++)
        {
            lab.SetDisk(faulty, (DiskFault)fault);
            var ticks = 0;
            lab.Until(() => lab.Leader.Id != faulty || ++ticks == 10, "an election timeout");
            Assert.NotEqual(faulty, lab.Leader.Id);
            lab.SetDisk(faulty, DiskFault.None);
            lab.Write();
            Assert.Null(lab.Order(MemberOrderKind.Transfer, faulty));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_successor_is_a_voter_that_can_write(int other)
    {
        var lab = MemberLab.Grown(5);
        NodeId[] full = [lab.Leader.Id, lab.Voters.Where(voter => voter != lab.Leader.Id).ElementAt(other)];
        lab.SetDisk(full[1], DiskFault.Full);
        lab.Write();
        lab.SetDisk(full[0], DiskFault.Full);
        lab.Until(() => lab.Leader.Id != full[0], "another leader");
        Assert.DoesNotContain(lab.Leader.Id, full);
    }

    [Fact]
    public void A_new_leader_returns_a_group_to_its_preferred_leader_only_when_that_can_write()
    {
        var lab = MemberLab.Grown(3);
        var preferred = lab.Leader.Id;
        var wanted = lab.Leader.Group.Directory.Members.OrderBy(member => member.Node != preferred).ToArray();
        lab.SetDisk(preferred, DiskFault.Full);
        lab.Until(() => lab.Leader.Id != preferred, "another leader");
        lab.Leader.Group.Steer(wanted);
        Assert.Equal(NodeId.None, lab.Leader.Raft.Transferee);

        lab.SetDisk(preferred, DiskFault.None);
        lab.Until(() => lab.Leader.Group.Steer(wanted).Note == "" && lab.Leader.Id == preferred, "the preferred leader");
    }

    [Fact]
    public void An_operator_learns_why_a_full_member_cannot_lead()
    {
        var lab = MemberLab.Grown(3);
        var full = lab.Voters.First(voter => voter != lab.Leader.Id);
        lab.SetDisk(full, DiskFault.Full);
        lab.Write();
        Assert.Equal($"member {full} cannot lead: no space is left on its disk", lab.Order(MemberOrderKind.Transfer, full));
    }

    [Fact]
    public void Full_members_do_not_pass_the_leadership_around()
    {
        var lab = MemberLab.Grown(3);
        lab.Stop(lab.Voters.First(voter => voter != lab.Leader.Id));
        lab.SetDisk(lab.Up.First(voter => voter != lab.Leader.Id), DiskFault.Full);
        lab.Write();
        lab.SetDisk(lab.Leader.Id, DiskFault.Full);
        var (term, ticks) = (lab.Leader.Raft.HardState.Term, 0);
        lab.Until(() => ++ticks > 300, "time");
        Assert.Equal(term, lab.Leader.Raft.HardState.Term);
    }
}
