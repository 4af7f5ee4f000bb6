using FsCheck.Fluent;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>An invariant sees what the concurrent calls have left, when all is at rest.</summary>
public sealed class InvariantTests
{
    private static Linearizable<Wallet> Racy => Linearizable.Of(() => new Wallet()).Operation(wallet => wallet.Visit());

    [Fact]
    public void Later_calls_cannot_repair_the_state()
    {
        var test = Linearizable.Of(() => new Profile()).Operation((Profile profile, string name) => profile.Rename(name));
        Assert.StartsWith("the invariant", Fails(test.Invariant(profile => profile.IsCacheRight)), StringComparison.Ordinal);
    }

    [Fact]
    public void It_may_change_the_object() =>
        Passes(
            Linearizable
                .Of(() => new int[1])
                .Operation(count => Interlocked.Increment(ref count[0]))
                .Invariant(count => Interlocked.Exchange(ref count[0], 0) > 0)
        );

    [Fact]
    public void A_property_is_judged()
    {
        Assert.Contains(
            "each has its point",
            Fails(Racy.Invariant(one => one.IsSound.Label("each has its point"))),
            StringComparison.Ordinal
        );
        Fails(Racy.Invariant(one => Prop.ForAll<int>(number => number < 20 || one.IsSound)));
        Passes(Racy.Invariant(one => (one.Visits > 0).ToProperty()));
    }

    [Fact]
    public void Any_other_result_is_refused()
    {
        Assert.Throws<ArgumentException>(() => Racy.Invariant(one => new List<string>()));
        Assert.Throws<ArgumentException>(() => Racy.Invariant(one => Task.FromResult(one.Visits)));
        Assert.Throws<ArgumentException>(() => Racy.Invariant(one => (bool?)one.IsSound));
        Fails(Racy.Invariant(one => new ValueTask<bool>(one.IsSound).ConfigureAwait(false)));
    }

    [Fact]
    public void No_timer_fires_within_it() =>
        Passes(
            Linearizable.Of(() => new CarPark()).Operation(park => park.Enter()).Invariant(park => park.Free + park.Taken == 3),
            Brief with
            {
                Programs = 100,
            }
        );

    [Fact]
    public void One_that_time_breaks_fails_until_that_is_accepted()
    {
        var test = Linearizable.Of(() => new CarPark()).Operation(park => park.Enter()).Invariant(park => park.Taken == park.Entered);
        Passes(test, Brief with { Accepts = AdviceOf(Fails(test)) });
    }

    [Theory]
    [InlineData(20_000, 0)]
    [InlineData(100, 10)]
    public void It_waits_for_long_work(int readers, int milliseconds) =>
        Passes(
            Linearizable
                .Of(() => new Newsletter(readers, milliseconds))
                .Operation(letter => letter.Publish())
                .Invariant(letter => letter.IsDelivered),
            Brief with
            {
                Programs = 2,
                Schedules = 2,
            }
        );

    [Fact]
    public void A_short_periodic_timer_is_no_obstacle() =>
        Passes(
            Linearizable
                .Of(() => (Count: new int[1], Timer: new Timer(static _ => { }, null, 50, 50)))
                .Operation(both => Interlocked.Increment(ref both.Count[0]))
                .Invariant(both => both.Count[0] > 0)
        );

    [Fact]
    public void Work_that_never_rests_is_named()
    {
        var test = Linearizable.Of(() => new Spinner()).Operation(one => one.Next()).Invariant(one => one.Next() > 0);
        var options = Brief with { Programs = 2, StepsMax = 100_000 };
        var report = Fails(test, options);
        Assert.StartsWith("background work did not come to rest", report, StringComparison.Ordinal);
        Assert.Contains(Passes(test, options with { Accepts = AdviceOf(report) }).Unchecked, gap => gap.Kind == GapKinds.UnobservedWork);
    }

    private sealed class Profile
    {
        private volatile string? _stored;
        private volatile string? _cached;

        public bool IsCacheRight => _stored == _cached;

        public void Rename(string name)
        {
            _stored = name;
            _cached = name;
        }
    }

    private sealed class Wallet
    {
        private volatile int _points;
        private int _visits;

        public int Visits => _visits;

        public bool IsSound => _points == _visits;

        public void Visit()
        {
            Interlocked.Increment(ref _visits);
            _points++;
        }
    }

    private sealed class CarPark
    {
        private int _taken;
        private int _entered;

        public int Entered => _entered;

        public int Free => 3 - Taken;

        public int Taken => Volatile.Read(ref _taken);

        public void Enter()
        {
            Interlocked.Increment(ref _entered);
            Interlocked.Increment(ref _taken);
            _ = LeaveLaterAsync();
        }

        private async Task LeaveLaterAsync()
        {
            await Task.Delay(TimeSpan.FromHours(2));
            Interlocked.Decrement(ref _taken);
        }
    }

    private sealed class Newsletter(int readers, int milliseconds)
    {
        private int _issues;
        private int _mails;

        public bool IsDelivered => Volatile.Read(ref _mails) == Volatile.Read(ref _issues) * readers;

        public int Publish()
        {
            _ = Task.Run(async () =>
            {
                for (var reader = 0; reader < readers; reader++)
                {
                    if (milliseconds > 0)
                    {
                        await Task.Delay(milliseconds);
                    }

                    Interlocked.Increment(ref _mails);
                }
            });
            return Interlocked.Increment(ref _issues);
        }
    }

    private sealed class Spinner : IDisposable
    {
        private volatile bool _isDisposed;
        private int _count;

        public Spinner() =>
            _ = Task.Run(() =>
            {
                while (!_isDisposed)
                {
                    Thread.Yield();
                }
            });

        public int Next() => Interlocked.Increment(ref _count);

        public void Dispose() => _isDisposed = true;
    }
}
