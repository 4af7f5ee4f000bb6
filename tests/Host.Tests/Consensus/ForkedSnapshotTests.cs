using Wetware.Core;
using Wetware.Host.Consensus.Storage;

namespace Wetware.Host.Tests.Consensus;

/// <summary>A member compares the terms in a leader's snapshot with the last entry that it has applied.</summary>
public sealed class ForkedSnapshotTests
{
    /// <summary>The snapshot's index, and the first index of the leader's term, are relative to the applied index.</summary>
    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(0, -1, true)]
    [InlineData(1, 0, true)]
    [InlineData(1, 1, false)]
    [InlineData(-1, -1, false)]
    public void A_snapshot_loses_an_applied_entry_if_it_covers_its_index_with_another_term(int snapshot, int termStart, bool loses)
    {
        var lab = MemberLab.Founded(3);
        lab.Elect(0);
        lab.Replicate();
        lab.Replicate();
        var member = lab[1].Group;
        var (applied, term) = member.Applied;
        var terms = new TermHistory([]).With(new(2), term).With(At(termStart), new(term.Value + 1));
        Assert.Equal(loses, member.WouldLose(At(snapshot), terms));

        LogIndex At(int distance) => new((ulong)((long)applied.Value + distance));
    }
}
