using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;

namespace Wetware.Host.Tests.Consensus;

/// <summary>A leader with many commits sends fewer requests, and no command waits long because of that. Node 0 leads.</summary>
public sealed class BusyLeaderTests
{
    private const int Commands = 40;
    private readonly MemberLab _lab = MemberLab.Founded(3);
    private readonly ulong _before;

    public BusyLeaderTests()
    {
        GroupOf(1).Waiters.IsCounted = GroupOf(2).Waiters.IsCounted = true;
        _lab.Elect(0);
        for (var i = 0; i < Commands; i++)
        {
            _lab.Submit();
        }

        (_before, _lab.Requests) = (GroupOf(0).Status.Applied.Value, 0);
    }

    [Fact]
    public void A_follower_learns_a_commit_at_once_if_a_request_waits_there_and_otherwise_at_the_next_tick()
    {
        GroupOf(1).Waiters.Enter();
        _lab.Submit();
        Assert.Equal((1, 1, 0), (Applied(0), Applied(1), Applied(2)));
        _lab.Tick();
        Assert.Equal(1, Applied(2));
    }

    [Theory]
    [InlineData(8, 2)]
    [InlineData(128 << 10, Commands)]
    public void Small_commands_that_arrive_during_a_commit_share_the_next_append(int bytes, int appends)
    {
        Propose(bytes);
        Assert.Equal(Commands, Applied(0));
        Assert.Equal(4 * appends, _lab.Requests);
    }

    [Fact]
    public void Commands_wait_at_most_two_ticks_for_a_commit_that_does_not_come()
    {
        _lab[1].IsSilent = true;
        _lab[2].IsSilent = true;
        var last = Propose(8)[^1];
        _lab.Tick();
        _lab.Tick();
        Assert.Equal(0, Applied(0));
        Assert.Equal(_before + Commands, last.Index.Value);
    }

    private RaftGroup GroupOf(int node) => _lab[node].Group;

    private int Applied(int node) => (int)(GroupOf(node).Status.Applied.Value - _before);

    private List<Proposal> Propose(int bytes)
    {
        var (completions, command) = (new Completions(Core.Threading.Guard.Unowned), new byte[bytes]);
        var proposals = Enumerable
            .Range(1, Commands)
            .Select(i => Proposal.Rent(completions, command, new EntryHeader(1, (ulong)i), long.MaxValue, default))
            .ToList();
        _lab.Deliver(0, proposals.Select(proposal => new RaftEvent(RaftEventKind.Proposal, GroupOf(0).Id) { Subject = proposal }));
        return proposals;
    }
}
