using Microsoft.Extensions.Time.Testing;
using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol;
using Wetware.Queue;

namespace Wetware.Host.Tests.Consensus;

/// <summary>When the leader of three records the date. A date that is too late would expire data.</summary>
public sealed class DateKeeperTests
{
    private const ulong Zero = 1_000_000_000;
    private const long Now = 500;
    private const ulong Time = Zero + Now;
    private const long Minute = 60_000;

    private readonly MemberLab _lab = MemberLab.Founded(3);
    private readonly StubState _state = new() { Clock = Time };
    private readonly CommandClock _clock = new(Zero);
    private readonly DateKeeper _dates;
    private ulong _ownZero = Zero;

    public DateKeeperTests()
    {
        _lab.Elect(0);
        _lab.Replicate();
        _dates = new(_lab[0].Raft, _state, _clock, new(() => _ownZero, static () => FeatureLevel.Dates, TimeSpan.FromMinutes(5)));
    }

    [Fact]
    public void One_clock_cannot_move_the_date_and_a_majority_can()
    {
        Hear(1, -Minute);
        Assert.Null(Next());
        Hear(2, -2 * Minute);
        Assert.Equal(Time - Minute, DateOf(Next()));
    }

    [Fact]
    public void Before_any_report_the_leaders_clock_may_only_move_the_date_back()
    {
        _state.Dates = new(Offset: 10 * Minute);
        Assert.Null(Next(isUrgent: true));
        _ownZero = Zero - (20 * Minute);
        Assert.Null(Next());
        Assert.Equal(Time - (20 * Minute), DateOf(Next(isUrgent: true)));
    }

    [Fact]
    public void Reports_are_forgotten_when_the_leaders_clock_is_set()
    {
        Hear(1, -Minute);
        Hear(2, -Minute);
        _ownZero += ClockState.Tolerance;
        Assert.Null(Next());
    }

    [Fact]
    public void A_report_counts_only_if_it_is_a_voters_and_a_time()
    {
        _ownZero = Zero - Minute;
        _dates.Hear(_lab[1].Id, 0, Now);
        _dates.Hear(new(77), Time - Minute, Now);
        Assert.Null(Next());
        Hear(1, -Minute);
        Assert.Equal(Time - Minute, DateOf(Next()));
    }

    [Fact]
    public void One_date_is_proposed_at_a_time_unless_the_clock_is_set_meanwhile()
    {
        _state.LacksDate = true;
        var first = Next();
        Assert.Equal(Time, DateOf(first));
        Assert.True(first!.Deadline > Now);
        Assert.Null(Next());
        _ownZero += Minute;
        var second = Next();
        Assert.NotNull(second);
        second.Commit(new(5), []);
        Assert.NotNull(Next());
    }

    [Fact]
    public void The_date_is_recorded_after_an_hour_without_a_command_but_not_below_its_level()
    {
        _state.Clock = Time - DateKeeper.QuietMillisecondsMax;
        Assert.Null(Next());
        _state.Clock--;
        _state.Level--;
        Assert.Null(Next());
        _state.Level++;
        Assert.Equal(Time, DateOf(Next()));
    }

    [Fact]
    public void The_reading_has_the_skew_of_the_own_clock_once_that_exceeds_the_tolerance()
    {
        _ownZero = Zero + ClockState.Tolerance;
        _dates.Tick();
        Assert.Equal(0, _dates.Reading.Skew);
        _clock.Lead();
        _dates.Tick();
        Assert.Equal(ClockState.Tolerance, _dates.Reading.Skew);
        _ownZero += ClockState.Tolerance - 1;
        _dates.Tick();
        Assert.Equal(ClockState.Tolerance, _dates.Reading.Skew);
        _state.Dates = new(Offset: 1);
        _dates.Tick();
        Assert.Equal(new(_state.Dates, 2 * ClockState.Tolerance), _dates.Reading);
        Assert.Equal(_ownZero + Now, _dates.SystemTime(Now));
    }

    [Fact]
    public void A_jump_of_the_system_clock_is_logged_once_and_drift_never()
    {
        var (system, log) = (new FakeTimeProvider(), new LogLines());
        var monitor = new ClockMonitor(system, log);
        for (var second = 1; second <= 10; second++)
        {
            system.Advance(TimeSpan.FromMilliseconds(5_999));
            monitor.Look(second * 1_000);
        }

        Assert.Empty(log.Written);
        monitor.Look(15_000);
        monitor.Look(15_000);
        Assert.Contains("back", Assert.Single(log.Written), StringComparison.Ordinal);

        log.Written.Clear();
        foreach (var ahead in (ulong[])[Minute - 1, Minute, Minute + 1, 0])
        {
            monitor.Compare(monitor.Zero - ahead);
        }

        Assert.Contains("ahead of", Assert.Single(log.Written), StringComparison.Ordinal);
    }

    private static ulong DateOf(Proposal? proposal)
    {
        Assert.NotNull(proposal);
        var request = Queue.Applications.DateEntry.From(proposal.Command.Span);
        return Protocol.Machines.MachineRequest.Read(request).Number;
    }

    private void Hear(int host, long ahead) => _dates.Hear(_lab[host].Id, (ulong)((long)Time + ahead), Now);

    private Proposal? Next(bool isUrgent = false) => _dates.Next(Time, Now, isUrgent);
}
