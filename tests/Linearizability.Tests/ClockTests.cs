using System.Globalization;

namespace Wetware.Linearizability.Tests;

/// <summary>Without a model, the runs with one thread see the same passage of time.</summary>
public sealed class ClockTests
{
    private static readonly ExploreOptions s_thorough = Classes.Brief with { Programs = 100 };

    [Fact]
    public void An_expiry_is_no_race()
    {
        var test = Linearizable
            .Of(static () => Tuple.Create(DateTime.UtcNow.AddMinutes(5)))
            .Operation(static until => DateTime.UtcNow < until.Item1);
        Assert.Empty(Classes.Passes(test, s_thorough).Unchecked);
    }

    [Fact]
    public void A_date_may_be_added_after_the_number_was_drawn() =>
        Classes.Passes(
            Linearizable
                .Of(static () => new int[1])
                .Operation(static last =>
                    string.Create(CultureInfo.InvariantCulture, $"{Interlocked.Increment(ref last[0])}-{DateTime.UtcNow:yyyyMMddHHmmss}")
                ),
            s_thorough
        );

    [Theory]
    [InlineData(1)]
    [InlineData(60)]
    public void A_stale_clock_must_not_reset_a_window(int seconds)
    {
        var report = Classes.Fails(TestOf(readsEarly: true));
        Assert.StartsWith("not linearizable", report, StringComparison.Ordinal);
        Assert.Contains("wait 0.004 s", report, StringComparison.Ordinal);
        Assert.Empty(Classes.Passes(TestOf(readsEarly: false), s_thorough).Unchecked);

        Linearizable<Window> TestOf(bool readsEarly) =>
            Linearizable.Of(() => new Window(seconds, readsEarly)).Operation(window => window.TryEnter());
    }

    [Fact]
    public void An_id_that_differs_between_runs_is_left_out_but_its_exception_is_not()
    {
        Assert.Contains("throws InvalidOperationException", Classes.Fails(TestOf(readsEarly: true)), StringComparison.Ordinal);
        Assert.Contains(Classes.Passes(TestOf(readsEarly: false)).Unchecked, static gap =>
            gap.Name.EndsWith("as an id, it was checked only for duplicates", StringComparison.Ordinal)
        );

        static Linearizable<Ids> TestOf(bool readsEarly) => Linearizable.Of(() => new Ids(readsEarly)).Operation(ids => ids.Next());
    }

    private sealed class Window(int seconds, bool readsEarly)
    {
        private readonly Lock _gate = new();
        private long _window;
        private int _count;

        public bool TryEnter()
        {
            var now = DateTimeOffset.UtcNow;
            lock (_gate)
            {
                var window = (readsEarly ? now : DateTimeOffset.UtcNow).ToUnixTimeSeconds() / seconds;
                _count = window == _window ? _count + 1 : 1;
                _window = window;
                return _count <= 2;
            }
        }
    }

    private sealed class Ids(bool readsEarly)
    {
        private readonly Lock _gate = new();
        private long _last;
        private long _count;

        public long Next()
        {
            var now = DateTimeOffset.UtcNow;
            lock (_gate)
            {
                var time = (readsEarly ? now : DateTimeOffset.UtcNow).ToUnixTimeMilliseconds();
                _last = time >= _last ? time : throw new InvalidOperationException("the clock went back");
                return (time << 12) + _count++;
            }
        }
    }
}
