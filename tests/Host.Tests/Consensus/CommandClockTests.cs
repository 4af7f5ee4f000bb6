using Wetware.Host.Consensus.Proposals;

namespace Wetware.Host.Tests.Consensus;

/// <summary>The time of a group's commands.</summary>
public class CommandClockTests
{
    private const ulong Hour = 3_600_000;

    [Fact]
    public void A_member_without_a_leader_uses_the_systems_clock_of_its_start()
    {
        var clock = new CommandClock(10 * Hour);
        Assert.Equal((10 * Hour) + 5, clock.Read(now: 5, applied: 0));
        Assert.Equal((10 * Hour) + 9, clock.Read(now: 9, applied: (10 * Hour) + 5));
    }

    [Theory]
    [InlineData(9)]
    [InlineData(11)]
    public void A_new_leader_continues_the_time_of_the_previous_one(ulong hours)
    {
        var clock = new CommandClock(hours * Hour);
        clock.Hear((10 * Hour) + 100, now: 100);
        // This message from the leader arrives 1.8 s late.
        clock.Hear((10 * Hour) + 200, now: 2_000);
        Assert.InRange(clock.Read(now: 3_000, applied: (10 * Hour) + 150), (10 * Hour) + 2_990, (10 * Hour) + 3_000);
    }

    [Theory]
    [InlineData(0.999)]
    [InlineData(1.001)]
    public void A_member_with_a_fast_or_slow_clock_follows_its_leader(double speed)
    {
        var clock = new CommandClock(0);
        var (time, now) = (0UL, 0L);
        for (; time < 24 * Hour; time += 500)
        {
            now = (long)(time * speed);
            clock.Hear(time, now);
        }

        Assert.InRange(clock.Read(now, applied: 0), time - 510, time + 10);
    }

    [Theory]
    [InlineData(9)]
    [InlineData(11)]
    public void A_restarted_candidate_takes_the_time_of_a_voter_that_knows_it(ulong hours)
    {
        var clock = new CommandClock(hours * Hour);
        clock.Adopt(10 * Hour, now: 0);
        clock.Limit(Hour, now: 0);
        Assert.Equal((10 * Hour) + 5, clock.Read(now: 5, applied: 0));
    }

    [Fact]
    public void A_candidate_takes_the_least_delayed_answer_of_its_voter_until_it_leads()
    {
        var clock = new CommandClock(Hour);
        clock.Adopt((10 * Hour) - 7_000, now: 0, voter: new(3));
        clock.Adopt(10 * Hour, now: 0, voter: new(3));
        clock.Adopt((10 * Hour) - 3_000, now: 0, voter: new(3));
        clock.Adopt(11 * Hour, now: 0, voter: new(4));
        clock.Lead();
        clock.Adopt(11 * Hour, now: 0, voter: new(3));
        Assert.Equal(10 * Hour, clock.Read(now: 0, applied: 0));
    }

    [Fact]
    public void Only_the_first_heartbeat_of_a_term_sets_the_clock_back_by_seconds()
    {
        var clock = new CommandClock(0);
        clock.Hear(10 * Hour, now: 0, term: new(2));
        clock.Hear((10 * Hour) - 7_000, now: 0, term: new(2));
        Assert.Equal((10 * Hour) - 1, clock.Read(now: 0, applied: 0));
        clock.Hear((10 * Hour) - 7_000, now: 0, term: new(3));
        Assert.Equal((10 * Hour) - 7_000, clock.Read(now: 0, applied: 0));
    }

    [Fact]
    public void The_earliest_clock_applies_until_a_member_leads()
    {
        var clock = new CommandClock(19 * Hour);
        clock.Limit(10 * Hour, now: 0);
        clock.Limit(12 * Hour, now: 0);
        clock.Lead();
        clock.Limit(Hour, now: 0);
        Assert.Equal((10 * Hour) + 5, clock.Read(now: 5, applied: 0));
    }

    [Fact]
    public void A_clock_that_is_behind_the_state_does_not_stand_still()
    {
        var clock = new CommandClock(8 * Hour);
        Assert.Equal(10 * Hour, clock.Read(now: 50, applied: 10 * Hour));
        Assert.Equal((10 * Hour) + 1_000, clock.Read(now: 1_050, applied: 10 * Hour));
    }

    [Fact]
    public void The_time_of_a_group_is_right_although_the_clocks_differ_by_hours()
    {
        var lab = new MemberLab();
        _ = lab.Start(clock: 10 * Hour);
        _ = lab.Start(clock: 8 * Hour);
        _ = lab.Start(clock: 14 * Hour);
        lab.Until(() => lab.Voters.Count == 3, "three voters");
        for (var changes = 0; changes < 4; changes++)
        {
            lab.Write();
            var (leader, clock, now) = (lab.Leader.Id, lab.Leader.State.Clock, lab.Now);
            lab.Stop(leader);
            lab.Until(() => lab.Leader.Id != leader, "another leader");
            lab.Write();
            var (passed, shown) = (lab.Now - now, (long)(lab.Leader.State.Clock - clock));
            Assert.InRange(shown, passed - 1_000, passed + 1_000);
            lab.Return(leader);
        }
    }

    [Theory]
    [InlineData(3, "3:00:00 ahead")]
    [InlineData(-2, "2:00:00 back")]
    public void Setting_the_clock_of_a_running_node_is_logged_once(int hours, string expected)
    {
        var (clock, log) = (new SetClock(), new LogLines());
        var watch = new ClockMonitor(clock, log);
        // A slow drift is not a jump.
        for (var now = 0L; now < 1_000_000; now += 1_000)
        {
            clock.Shown = TimeSpan.FromMilliseconds(now * 1.01);
            watch.Look(now);
        }

        Assert.Empty(log.Written);
        clock.Shown += TimeSpan.FromHours(hours);
        watch.Look(999_000);
        clock.Shown += TimeSpan.FromSeconds(1);
        watch.Look(1_000_000);
        Assert.Contains(expected, Assert.Single(log.Written), StringComparison.Ordinal);
    }

    [Fact]
    public void A_difference_to_the_time_of_the_cluster_is_logged_once()
    {
        var log = new LogLines();
        var watch = new ClockMonitor(new SetClock(), log);
        watch.Compare(watch.Zero + 1_000);
        watch.Compare(watch.Zero - (9 * Hour));
        watch.Compare(watch.Zero - (9 * Hour) + 1);
        watch.Compare(watch.Zero);
        Assert.Contains("09:00:00 ahead of", Assert.Single(log.Written), StringComparison.Ordinal);
    }

    private sealed class SetClock : TimeProvider
    {
        public TimeSpan Shown { get; set; }

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddDays(20_000) + Shown;
    }
}
