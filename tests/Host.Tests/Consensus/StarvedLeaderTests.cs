namespace Wetware.Host.Tests.Consensus;

/// <summary>A leader whose application blocks the thread pool. The election timeout is a second.</summary>
public sealed class StarvedLeaderTests
{
    private const int ElectionTicks = 10;
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(100);

    [Theory]
    [InlineData(2 * ElectionTicks, new[] { 0 }, new[] { 1, 2 })]
    [InlineData(2 * ElectionTicks, new[] { 0, 1 }, new[] { 2 })]
    [InlineData(2 * ElectionTicks, new[] { 0, 2 }, new[] { 1 })]
    [InlineData(9 * ElectionTicks, new[] { 0, 1, 2 }, new[] { 0 })]
    [InlineData(ElectionTicks - 1, new[] { 0 }, new[] { 0 })]
    public void It_hands_all_groups_to_a_voter_that_is_well_within_two_election_timeouts(int ticks, int[] starved, int[] leaders)
    {
        var lab = MemberLab.Founded(3, groups: 2);
        lab.Elect(0, 0);
        lab.Elect(0, 1);
        for (var tick = 1; tick <= ticks; tick++)
        {
            Array.ForEach(starved, node => lab[node].Groups.ReportStarvation(tick * s_tick));
            lab.Tick();
        }

        for (var group = 0; group < 2; group++)
        {
            Assert.Contains(lab.LeaderOf(group), leaders);
            lab.Replicate(group);
        }
    }
}
