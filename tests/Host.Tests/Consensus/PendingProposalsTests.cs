using Wetware.Core;
using Wetware.Host.Consensus.Proposals;

namespace Wetware.Host.Tests.Consensus;

/// <summary>How long proposals wait.</summary>
public sealed class PendingProposalsTests
{
    // Found by 'fuzz raft --world Removals --seed 20122 --steps 50000': a client of a removed leader never timed out, because an earlier
    // proposal had no timeout.
    [Fact]
    public void A_proposal_times_out_independently_of_earlier_ones()
    {
        var (pending, proposals) = (new PendingProposals(), new List<Proposal>());
        foreach (var deadline in (long[])[long.MaxValue, 100, 300, 200])
        {
            var proposal = new Proposal(default, default, deadline) { Index = new LogIndex((ulong)proposals.Count + 1) };
            proposals.Add(proposal);
            pending.Add(proposal);
        }

        Assert.Equal("", Done(99));
        Assert.Equal("1", Done(100));
        Assert.Equal("13", Done(200));
        Assert.Equal("123", Done(1000));

        string Done(long now)
        {
            pending.Expire(now);
            return string.Concat(Enumerable.Range(0, proposals.Count).Where(i => proposals[i].IsDone));
        }
    }

    [Fact]
    public void A_proposal_that_only_this_log_has_lost_may_still_be_committed()
    {
        var pending = new PendingProposals();
        var overwritten = new Proposal(default, default, long.MaxValue) { Index = new(20) };
        pending.Add(overwritten);

        pending.Add(new(default, default, long.MaxValue) { Index = new(20) });

        Assert.Equal(Protocol.OutcomeKind.Unknown, overwritten.Outcome.Kind);
    }

    [Fact]
    public void A_proposal_is_dropped_when_another_leader_commits_an_entry_at_its_index()
    {
        var lab = MemberLab.Grown(3);
        var old = lab.Leader.Id;
        var others = lab.Up.Where(node => node != old).ToList();
        others.ForEach(lab.Stop);
        var lost = lab.Propose();
        lab.Stop(old);
        others.ForEach(lab.Return);
        lab.Write();
        Assert.False(lost.IsDone);

        lab.Return(old);
        lab.Until(() => lost.IsDone, "an outcome");
        Assert.Equal(Protocol.OutcomeKind.Dropped, lost.Outcome.Kind);
    }
}
