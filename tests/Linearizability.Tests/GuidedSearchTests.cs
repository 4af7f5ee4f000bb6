using FsCheck.Fluent;

namespace Wetware.Linearizability.Tests;

/// <summary>The search reaches races that need a certain state or time first.</summary>
public sealed class GuidedSearchTests
{
    private static readonly ExploreOptions s_options = Scenarios.Small with { Programs = 40, Schedules = 10 };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public void The_calls_at_a_limit_are_overlapped()
    {
        var test = Linearizable.Of(static () => new Seats()).Operation(static seats => seats.Take());
        Assert.StartsWith(
            "not linearizable",
            Assert.Throws<LinearizabilityException>(() => test.Explore(s_options, Stop)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    [Long]
    public void With_a_model_too()
    {
        var model = Model.Create(0, static (int taken, int _) => (taken + 1, taken < 100));
        var options = new ExploreOptions { Seed = 1, ReportFolder = null };
        var failure = Assert.Throws<LinearizabilityException>(() =>
            model.Explore(Gen.Constant(0).ToArbitrary(), static () => new Seats(), static (seats, _) => seats.Take(), options, Stop)
        );
        Assert.Equal(101, failure.Calls);
    }

    [Fact]
    public void Results_after_an_expiry_are_judged()
    {
        Assert.Matches(
            @"^not linearizable(.*\n)+.*\| wait [\d.]+ s",
            Assert.Throws<LinearizabilityException>(() => Explore(isLocked: false)).Message
        );
        Assert.Empty(Explore(isLocked: true).Unreached);

        static FuzzSummary Explore(bool isLocked) =>
            Linearizable.Of(() => new Tokens(isLocked)).Operation(static tokens => tokens.Get()).Explore(s_options, Stop);
    }

    [Fact]
    public void An_assertion_that_expects_no_expiry_is_only_listed()
    {
        var test = Linearizable.Of(static () => new Tokens(isLocked: true)).Operation(static tokens => Assert.Equal(0, tokens.Get()));
        Assert.Equal(
            [GapKinds.TimeAssumption, GapKinds.UncomparedResult],
            test.Explore(s_options with { Programs = 10 }, Stop).Unchecked.Select(static gap => gap.Kind)
        );
    }

    [Fact]
    public void A_result_may_depend_on_whether_a_timer_has_noticed_an_expiry()
    {
        var test = Linearizable.Of(static () => new Session()).Operation(static session => session.IsExpired);
        Assert.Contains(test.Explore(s_options with { Programs = 20 }, Stop).Unchecked, static gap => gap.Kind == GapKinds.TimeAssumption);
    }

    [Fact]
    public void Small_arguments_in_a_tuple_are_not_all_zero()
    {
        var transfers = new Sequential.Arguments(FsCheck.Fluent.ArbMap.Default)
            .Of<(int, int, decimal)>()
            .Generator.Sample(500, new FsCheck.Rnd(1), 2);
        Assert.Contains((1, 2, 1m), transfers);
    }

    [Fact]
    public void Only_arguments_of_one_type_are_mirrored()
    {
        Assert.Equal((2, 1, 5m), Assert.Single(Sequential.Arguments.Mirror([(1, 2, 5m)])!));
        Assert.Null(Sequential.Arguments.Mirror([1, "a"]));
    }

    [Fact]
    public void An_operation_with_a_generator_gets_no_other_arguments() =>
        Linearizable
            .Of(static () => new int[1])
            .Operation(static (int[] sum, int any) => Interlocked.Add(ref sum[0], any))
            .Operation(Gen.Constant(7).ToArbitrary(), static (_, seven) => Assert.Equal(7, seven))
            .Explore(s_options with { Schedules = 2 }, Stop);

    private sealed class Session : IDisposable
    {
        private readonly DateTime _expiry = DateTime.UtcNow.AddHours(1);
        private readonly Timer _timer;

        public Session() => _timer = new(_ => IsExpired = DateTime.UtcNow > _expiry, null, 50, Timeout.Infinite);

        public bool IsExpired { get; private set; }

        public void Dispose() => _timer.Dispose();
    }

    private sealed class Seats
    {
        private int _taken;

        public bool Take() => _taken < 100 && Interlocked.Increment(ref _taken) > 0;
    }

    private sealed class Tokens(bool isLocked)
    {
        private readonly Lock _gate = new();
        private DateTime _expiry = DateTime.UtcNow.AddHours(1);
        private int _token;

        public int Get()
        {
            lock (isLocked ? _gate : new())
            {
                if (DateTime.UtcNow > _expiry)
                {
                    _token++;
                    _expiry = DateTime.UtcNow.AddHours(1);
                }

                return _token;
            }
        }
    }
}
