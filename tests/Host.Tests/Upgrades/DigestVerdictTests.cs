using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Control.Digests;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Upgrades;

public sealed class DigestVerdictTests
{
    /// <summary>
    /// This node is member 1, and has digest 0 at every index. Each answer is "member:index:digest", with a star for another build. Members
    /// beyond the voters are learners.
    /// </summary>
    [Theory]
    [InlineData(3, "", DigestState.Agreed, false)]
    [InlineData(3, "2:9:0 3:9:0", DigestState.Agreed, false)]
    [InlineData(3, "2:9:0 3:9:7", DigestState.OthersDiffer, false)]
    [InlineData(3, "2:9:7 3:9:7", DigestState.Diverged, true)]
    [InlineData(3, "2:9:7 3:9:7*", DigestState.Diverged, false)]
    [InlineData(3, "2:9:7 3:9:8", DigestState.Disputed, false)]
    [InlineData(3, "2:9:7 3:8:7", DigestState.Disputed, false)]
    [InlineData(3, "2:9:7 3:8:0", DigestState.Disputed, false)]
    [InlineData(3, "2:9:7", DigestState.Disputed, false)]
    [InlineData(3, "2:9:7 4:9:7 5:9:7", DigestState.Disputed, false)]
    [InlineData(2, "2:9:7", DigestState.Disputed, false)]
    [InlineData(1, "2:9:7 3:9:7", DigestState.OthersDiffer, false)]
    [InlineData(5, "2:9:0 3:9:7 4:9:7", DigestState.Disputed, false)]
    [InlineData(5, "2:9:0 3:9:7 4:9:7 5:9:7", DigestState.Diverged, true)]
    public void Only_a_majority_of_voters_with_one_digest_and_the_same_build_repairs_a_replica(
        int voters,
        string answers,
        DigestState state,
        bool isRepairable
    )
    {
        var comparisons =
            from answer in answers.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            let parts = answer.TrimEnd('*').Split(':').Select(ulong.Parse).ToArray()
            let release = answer.EndsWith('*') ? Release.Current with { Commit = "other" } : Release.Current
            select new DigestComparison(new(parts[0]), release, new(new(parts[1]), new(1), parts[2]), Ours: 0);
        NodeId[] all = [.. Enumerable.Range(1, voters).Select(static one => new NodeId((ulong)one))];
        var verdict = DigestVerdict.Of(new(1), Release.Current, all, [.. comparisons]);
        Assert.Equal(
            (state, isRepairable, state == DigestState.Agreed),
            (verdict.State, verdict.IsRepairable, verdict.Finding.Length == 0)
        );
    }

    [Fact]
    public void The_history_has_the_latest_digests_since_a_snapshot()
    {
        var history = new DigestHistory();
        Assert.Null(history.UpTo(new(1)));
        const ulong Last = 10 + (3 * DigestHistory.EntriesMax);
        for (var index = 10UL; index <= Last; index++)
        {
            history.Add(new(index), new(1), digest: 7 * index);
            var oldest = Math.Max(10 + DigestHistory.EntriesMax, index + 1) - DigestHistory.EntriesMax;
            Assert.Equal((7 * oldest, null), (history.UpTo(new(oldest))?.Digest, history.UpTo(new(oldest - 1))));
        }

        history.Trim();
        Assert.Equal((new LogIndex(Last), null), (history.UpTo(new(Last + 5))?.Index, history.UpTo(new(Last - 1))));
        history.Add(new(Last + 2), new(2), digest: 1);
        Assert.Equal((1UL, null), (history.UpTo(new(Last + 2))?.Digest, history.UpTo(new(Last + 1))));
    }
}
