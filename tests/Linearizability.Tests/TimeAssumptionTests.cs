using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>A test may assume that little time passes. A race that needs time still fails it.</summary>
public sealed class TimeAssumptionTests
{
    private static readonly ExploreOptions s_options = Small with { Programs = 20 };

    [Fact]
    public void A_lock_may_time_out_but_its_timeout_must_not_be_ignored()
    {
        IsListed(() => AddAsync(ignoresTimeout: false));
        Fails(() => AddAsync(ignoresTimeout: false), s_options with { TimeJumpMax = TimeSpan.FromMinutes(1) });
        Fails(() => AddAsync(ignoresTimeout: true), s_options);

        static async Task AddAsync(bool ignoresTimeout)
        {
            var till = new Till(ignoresTimeout);
            await InParallelAsync(till.Add, till.Add);
            Assert.Equal(2, till.Total);
        }
    }

    [Fact]
    public void A_timer_may_remove_items_but_not_lose_them_between_two_locks()
    {
        IsListed(static async () =>
        {
            using var buffer = new Batcher();
            await InParallelAsync(buffer.Add, buffer.Add);
            Assert.Equal(0, buffer.Sent);
        });
        Fails(
            static async () =>
            {
                using var buffer = new Batcher();
                await InParallelAsync(buffer.Add, buffer.Add);
                Assert.Equal(2, buffer.Total);
            },
            s_options with
            {
                Programs = 100,
            }
        );
    }

    [Fact]
    public void A_value_may_expire_without_a_timer_but_its_refresh_must_not_race()
    {
        IsListed(static async () =>
        {
            var rates = new Rates();
            await InParallelAsync(rates.Refresh, rates.Refresh);
            Assert.Equal(0, rates.Loads);
        });
        Assert.StartsWith("data race", Fails(ReadAsync, s_options), StringComparison.Ordinal);
        var summary = Passes(ReadAsync, Small with { TimeJumpMax = TimeSpan.Zero });
        Assert.Matches(@"^TimeAssumptionTests\.cs:\d+, \d+, \d+ \(Rates\.Refresh\)$", Assert.Single(summary.Unreached));
        Assert.Empty(summary.NeverOverlapped);

        static Task ReadAsync()
        {
            var rates = new Rates();
            return Task.WhenAll(Task.Run(rates.Get), Task.Run(rates.Get));
        }
    }

    [Fact]
    public void A_value_that_has_expired_may_be_null_but_a_timer_must_not_clear_it()
    {
        IsListed(static async () =>
        {
            var session = new Session();
            await InParallelAsync(session.Greet, session.Greet);
        });
        Fails(
            static async () =>
            {
                var session = new Session();
                using var timer = new Timer(_ => session.User = null, null, 60_000, Timeout.Infinite);
                await InParallelAsync(session.Greet, session.Greet);
            },
            s_options
        );
    }

    [Fact]
    public void A_clock_that_is_read_before_the_lock_is_stale_after_a_millisecond()
    {
        Assert.Contains("1 ms pass", Classes.Fails(TestOf(readsEarly: true)), StringComparison.Ordinal);
        Assert.Empty(Classes.Passes(TestOf(readsEarly: false)).Unchecked);

        static Linearizable<Stamps> TestOf(bool readsEarly) =>
            Linearizable.Of(() => new Stamps(readsEarly)).Operation(stamps => stamps.TryNext());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_timer_that_explains_one_wrong_result_does_not_hide_the_race_of_another(ulong seed)
    {
        var options = Classes.Brief with { Seed = seed, Programs = 400, ShrinkSchedules = 0 };
        Assert.StartsWith("not linearizable", Classes.Fails(TestOf(isAtomic: false), options), StringComparison.Ordinal);
        Assert.Contains(Classes.Passes(TestOf(isAtomic: true), options with { Programs = 40 }).Unchecked, static gap =>
            gap.Kind == GapKinds.TimeAssumption
        );

        static Linearizable<Shop> TestOf(bool isAtomic) =>
            Linearizable.Of(() => new Shop(isAtomic)).Operation(shop => shop.Visit()).Operation(shop => shop.Sell());
    }

    [Fact]
    public void An_expiry_does_not_excuse_the_exception_of_a_call_that_races_with_it()
    {
        Assert.Contains(nameof(ObjectDisposedException), Classes.Fails(TestOf(isLocked: false)), StringComparison.Ordinal);
        Assert.Contains(Classes.Passes(TestOf(isLocked: true)).Unchecked, static gap => gap.Kind == GapKinds.TimeAssumption);

        static Linearizable<Lease> TestOf(bool isLocked) => Linearizable.Of(() => new Lease(isLocked)).Operation(lease => lease.TryUse());
    }

    private static void IsListed(Func<Task> scenario)
    {
        Assert.Contains(Passes(scenario, s_options).Unchecked, static gap => gap.Kind == GapKinds.TimeAssumption);
        Assert.Matches(
            @"^the passing of time causes .* Strict fails .*\n.*Accepts = GapKinds\.TimeAssumption",
            Fails(scenario, s_options with { Strict = true })
        );
        Passes(scenario, s_options with { Strict = true, Accepts = GapKinds.TimeAssumption | GapKinds.MissingBarrier.For("Batcher.Sent") });
    }

    /// <summary>One timer forgets the visits, which is meant. From the third sale on, another one books the open sales.</summary>
    private sealed class Shop(bool isAtomic) : IDisposable
    {
        private readonly Lock _gate = new();
        private Timer? _expiry;
        private Timer? _flush;
        private int _visits;
        private int _open;
        private int _booked;

        public int Visit()
        {
            lock (_gate)
            {
                _expiry ??= new(_ => Interlocked.Exchange(ref _visits, 0), null, 20_000, Timeout.Infinite);
                return Interlocked.Increment(ref _visits);
            }
        }

        public int Sell()
        {
            lock (_gate)
            {
                if (++_open == 3)
                {
                    _flush ??= new(_ => Book(), null, 5_000, Timeout.Infinite);
                }

                return _open + _booked;
            }
        }

        public void Dispose()
        {
            _expiry?.Dispose();
            _flush?.Dispose();
        }

        private void Book()
        {
            var early = Volatile.Read(ref _open);
            lock (_gate)
            {
                _booked += isAtomic ? _open : early;
                _open = 0;
            }
        }
    }

    private sealed class Lease : IDisposable
    {
        private readonly object _gate = new();
        private readonly bool _isLocked;
        private readonly Timer _expiry;
        private volatile bool _hasExpired;

        public Lease(bool isLocked)
        {
            _isLocked = isLocked;
            _expiry = new(_ => Locked(_gate, () => _hasExpired = true), null, 60_000, Timeout.Infinite);
        }

        public bool TryUse()
        {
            lock (_isLocked ? _gate : new object())
            {
                if (_hasExpired)
                {
                    return false;
                }

                ObjectDisposedException.ThrowIf(_hasExpired, this);
                return true;
            }
        }

        public void Dispose() => _expiry.Dispose();
    }

    private sealed class Session
    {
        private readonly DateTime _expiry = DateTime.UtcNow.AddMinutes(20);

        public string? User
        {
            get => DateTime.UtcNow < _expiry ? field : null;
            set;
        } = "ann";

        public void Greet() => Assert.NotEqual(0, User!.Length);
    }

    private sealed class Stamps(bool readsEarly)
    {
        private readonly Lock _gate = new();
        private long _last;

        public bool TryNext()
        {
            var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            lock (_gate)
            {
                now = readsEarly ? now : DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
                var isInOrder = now >= _last;
                _last = now;
                return isInOrder;
            }
        }
    }

    private sealed class Till(bool ignoresTimeout)
    {
        private readonly Lock _gate = new();

        public int Total { get; private set; }

        public void Add()
        {
            if (_gate.TryEnter(TimeSpan.FromSeconds(30)))
            {
                Total++;
                _gate.Exit();
            }
            else if (ignoresTimeout)
            {
                Total++;
            }
        }
    }

    private sealed class Batcher : IDisposable
    {
        private readonly List<int> _items = [];
        private readonly Timer _timer;

        public Batcher() => _timer = new(_ => Flush(), null, TimeSpan.FromMinutes(5), Timeout.InfiniteTimeSpan);

        public int Sent { get; private set; }

        public int Total
        {
            get
            {
                lock (_items)
                {
                    return Sent + _items.Count;
                }
            }
        }

        public void Add()
        {
            lock (_items)
            {
                _items.Add(1);
            }
        }

        public void Dispose() => _timer.Dispose();

        private void Flush()
        {
            var total = Total;
            lock (_items)
            {
                Sent = total;
                _items.Clear();
            }
        }
    }

    private sealed class Rates
    {
        private readonly Dictionary<int, int> _rates = new() { [0] = 7 };
        private DateTime _loaded = DateTime.UtcNow;

        public int Loads { get; private set; }

        public int Get()
        {
            Refresh();
            return _rates[0];
        }

        public void Refresh()
        {
            lock (_rates)
            {
                if (DateTime.UtcNow >= _loaded.AddMinutes(5))
                {
                    _rates[0] = 7;
                    _loaded = DateTime.UtcNow;
                    Loads++;
                }
            }
        }
    }
}
