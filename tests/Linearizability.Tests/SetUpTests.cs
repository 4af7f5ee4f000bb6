using System.Collections.Concurrent;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>Creating the object takes nothing from the search, and its own races are still found.</summary>
public sealed class SetUpTests
{
    private static readonly ExploreOptions s_defaults = new() { Seed = 1, ReportFolder = null };

    [Fact]
    public void A_costly_constructor_leaves_each_program_its_schedules()
    {
        var options = Brief with { Programs = 2, Schedules = 20 };
        Assert.Equal(40, Passes(CounterOf(items: 0), options).Runs);
        Assert.Equal(40, Passes(CounterOf(items: 3_000), options).Runs);
    }

    [Fact]
    [Long]
    public void It_leaves_the_default_budget_its_runs()
    {
        var plain = Passes(CounterOf(items: 0), s_defaults).Runs;
        Assert.InRange(Passes(CounterOf(items: 300), s_defaults).Runs, plain * 9 / 10, plain * 11 / 10);
    }

    [Fact]
    [Long]
    public void Its_own_budget_ends_a_test() =>
        Assert.Contains("short search", Passes(CounterOf(items: 100_000), s_defaults).ToString(), StringComparison.Ordinal);

    [Theory]
    [InlineData("field", "NullReferenceException")]
    [InlineData("list", "data race")]
    [InlineData("flag", "missing barrier")]
    public void A_race_with_the_thread_that_it_starts_is_found(string shared, string report)
    {
        Assert.Contains(report, Fails(TestOf(startsEarly: true), Brief), StringComparison.Ordinal);
        Passes(TestOf(startsEarly: false));

        Linearizable<Server> TestOf(bool startsEarly) =>
            Linearizable.Of(() => new Server(shared, startsEarly)).Operation(server => server.Next());
    }

    private static Linearizable<Counter> CounterOf(int items) =>
        Linearizable.Of(() => new Counter(items)).Operation(counter => counter.Next());

    private class Counter(int items)
    {
        private int _last = Work(items);

        public int Next() => Interlocked.Increment(ref _last);

        /// <summary>Takes some steps for each item in a rewritten library, as a container of services does in its package.</summary>
        protected static int Work(int items) => new ConcurrentBag<int>(Enumerable.Range(0, items)).Count;
    }

    private sealed class Server : Counter
    {
        private readonly List<int> _ports = [];
        private readonly string _name;

        public Server(string shared, bool startsEarly)
            : base(0)
        {
            var thread = new Thread(() => Serve(shared));
            if (startsEarly)
            {
                thread.Start();
            }

            _ = Work(20);
            _name = "a";
            Retries = 1;
            IsReady = true;
            _ports.Add(1);
            if (!startsEarly)
            {
                thread.Start();
            }
        }

        public int Retries { get; set; }

        public bool IsReady { get; set; }

        private int Serve(string shared) =>
            shared switch
            {
                "field" => _name.Length,
                "list" => _ports.IndexOf(1),
                _ => IsReady ? 1 / Retries : 0,
            };
    }
}
