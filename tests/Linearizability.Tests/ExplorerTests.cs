using System.Collections.Immutable;
using System.Diagnostics;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Linearizability.Tests.Races;
using Property = Wetware.Testing.Property;

namespace Wetware.Linearizability.Tests;

public sealed class ExplorerTests(ITestOutputHelper output)
{
    private static readonly ExploreOptions Quiet = new() { Seed = 1, ReportFolder = null };
    private static readonly Arbitrary<CounterCall> Increments = Gen.Constant(CounterCall.Add(1)).ToArbitrary();
    private static int s_step;

    public static TheoryData<string> Subjects() => ["aba", "ring", "resize", "monitor", "spinning", "channel", "cache", .. Counters.Ways];

    [Theory]
    [MemberData(nameof(Subjects))]
    [Long]
    public async Task A_race_is_found_shrunk_and_replayed(string subject)
    {
        var options = Quiet with { Seed = Property.Seed(), ShrinkSchedules = subject == "resize" ? 2_000 : Quiet.ShrinkSchedules };
        var failure = await FailsAsync(subject, options);
        Assert.InRange(
            failure.Calls,
            2,
            subject switch
            {
                "resize" => 300,
                "aba" => 8,
                _ => 6,
            }
        );
        Assert.Equal(failure.Message, (await Assert.ThrowsAsync<LinearizabilityException>(() => RunAsync(subject, true, options))).Message);
    }

    [Theory]
    [MemberData(nameof(Subjects))]
    [Long]
    public async Task A_correct_object_raises_no_alarm(string subject)
    {
        var summary = await RunAsync(
            subject,
            isBroken: false,
            Quiet with
            {
                Seed = Property.Seed(),
                Programs = 50,
                Schedules = 10,
                FillCallsMax = 10,
            }
        );
        Assert.InRange(summary.OverlappingRuns, summary.Runs / 4, summary.Runs);
    }

    [Theory]
    [InlineData("lock order", "waits for a lock that client", "at Counters.WithTwoLocks, Counters.cs:")]
    [InlineData("async lock", "lost wake-up", "await in Counters.WithAsyncLockAsync, Counters.cs:")]
    [InlineData("monitor", "waits for Monitor.Pulse", "at MonitorQueue.Take, Containers.cs:")]
    [InlineData("spinning", "livelock", "at SpinningQueue.Take, Containers.cs:")]
    [InlineData("hash set", "data race", "HashSet.Add at Counters.cs:")]
    [Long]
    public async Task A_hang_or_a_data_race_names_its_place(string subject, string problem, string place)
    {
        var failure = await FailsAsync(subject, Quiet with { StepsMax = 20_000, ShrinkSchedules = 0 });
        Assert.All([problem, place], text => Assert.Contains(text, failure.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_lost_update_needs_one_switch_and_is_in_the_timeline()
    {
        var failure = await FailsAsync("synchronized", Quiet);
        using var page = new StringWriter();
        failure.Result!.WriteHtml(page);
        Assert.Single(failure.Interleaving!.Split('\n'), line => line.Contains("preempted", StringComparison.Ordinal));
        Assert.All([failure.Interleaving, page.ToString()], text =>
            Assert.Matches(@"Counters\.cs:\d+.*is preempted before: write _count", text)
        );
    }

    [Theory]
    [InlineData("lazy")]
    [InlineData("initializer")]
    [InlineData("key")]
    [InlineData("key and argument")]
    public void A_later_factory_may_publish_its_result_first(string way)
    {
        var model = Model.Create(0, (int state, string _) => (state, 1));
        var failure = Assert.Throws<LinearizabilityException>(() =>
            model.Explore(
                Gen.Constant(way).ToArbitrary(),
                () => new Singleton(),
                (one, call) => one.Get(call),
                Quiet with
                {
                    Programs = 50,
                    ShrinkSchedules = 100,
                }
            )
        );
        Assert.Contains("is preempted before: publish the factory's result", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Captured_objects_and_static_fields_reach_the_rewritten_code()
    {
        var steps = new Dictionary<Cache.Key, Func<int>> { [new("a")] = static () => s_step };
        s_step = 1;
        var summary = Model
            .Counter()
            .Explore(
                Increments,
                () => new long[1],
                (sum, _) => Interlocked.Add(ref sum[0], steps[new("a")]()),
                Quiet with
                {
                    Programs = 2,
                }
            );
        Assert.Equal(80, summary.Runs);
        Assert.Equal(1, steps[new("a")]());
    }

    [Fact]
    public void Time_and_randomness_follow_from_the_seed()
    {
        Assert.Equal(Run(1), Run(1));
        Assert.NotEqual(Run(1), Run(2));
        Assert.StartsWith("2025-01-03 2 ", Run(1), StringComparison.Ordinal);

        static string Run(ulong seed) =>
            Assert
                .Throws<LinearizabilityException>(() =>
                    Explorer.ExploreScenario(
                        static async () =>
                        {
                            var watch = Stopwatch.StartNew();
                            Thread.Sleep(TimeSpan.FromDays(1));
                            await Task.Delay(TimeSpan.FromDays(1));
                            throw new IOException(
                                $"{DateTimeOffset.UtcNow:yyyy-MM-dd} {watch.Elapsed.Days} {Guid.NewGuid()} {new Random().Next()} {new object().GetHashCode()}"
                            );
                        },
                        Quiet with
                        {
                            Seed = seed,
                        }
                    )
                )
                .InnerException!.Message;
    }

    [Fact]
    public void A_wait_that_no_schedule_controls_is_refused()
    {
        using var pipe = new System.IO.Pipes.AnonymousPipeServerStream(System.IO.Pipes.PipeDirection.In);
        Assert.Throws<NotSupportedException>(() =>
            Explorer.ExploreScenario(
                () => Task.FromResult(pipe.ReadByte()),
                Quiet with
                {
                    UncontrolledTimeout = TimeSpan.FromMilliseconds(100),
                }
            )
        );
        pipe.DisposeLocalCopyOfClientHandle();
    }

    [Fact]
    public void Calls_that_never_overlap_are_no_pass()
    {
        var reads = Gen.Constant(CounterCall.Read()).ToArbitrary();
        var failure = Assert.Throws<LinearizabilityException>(() =>
            Model.Counter().Explore(reads, () => 0, (_, _) => 0, Quiet with { Programs = 2 })
        );
        Assert.Contains("never overlapped", failure.Message, StringComparison.Ordinal);
    }

    private static async Task<FuzzSummary> RunAsync(string subject, bool isBroken, ExploreOptions options)
    {
        if (Counters.Ways.Contains(subject))
        {
            return await Model
                .Counter()
                .ExploreAsync(
                    Increments,
                    () => Task.FromResult(new Counters(isBroken)),
                    async (counter, _) => (long?)await counter.NextAsync(subject),
                    options
                );
        }

        if (subject == "cache")
        {
            var keys = Gen.Elements("a", "b", "c").Select(name => new Cache.Key(name));
            var calls =
                from key in keys
                from link in keys
                from verb in Gen.Elements(Verb.Read, Verb.Write)
                select new MapCall<Cache.Key, Cache.Page>(verb, key, new([link]));
            return Model
                .Map<Cache.Key, Cache.Page>()
                .Explore(calls.ToArbitrary(), () => new Cache(isBroken), (cache, call) => cache.Execute(call), options);
        }

        var blocks = subject is "monitor" or "spinning" or "channel";
        var model = Model.Create([], (ImmutableArray<int> items, int put) =>
            put > 0
                ? (items.Insert(subject == "aba" ? 0 : items.Length, put), 0)
                : ([.. items.Skip(1)], items.FirstOrDefault(blocks ? -1 : 0))
        ) with
        {
            MayBlock = blocks ? (items, put) => put == 0 && items.IsEmpty : null,
        };
        return model.Explore(Gen.OneOf(Gen.Constant(0), Gen.Choose(1, 9)).ToArbitrary(), Create, Execute, options);

        IContainer Create() =>
            subject switch
            {
                "aba" => new AbaStack(isBroken),
                "ring" => new RingBuffer(isBroken),
                "resize" => new GrowingQueue(isBroken),
                "monitor" => new MonitorQueue(isBroken),
                "spinning" => new SpinningQueue(isBroken),
                _ => new ChannelQueue(isBroken),
            };

        static int Execute(IContainer container, int put)
        {
            if (put == 0)
            {
                return container.Take();
            }

            container.Put(put);
            return 0;
        }
    }

    private async Task<LinearizabilityException> FailsAsync(string subject, ExploreOptions options)
    {
        var failure = await Assert.ThrowsAsync<LinearizabilityException>(() => RunAsync(subject, isBroken: true, options));
        output.WriteLine(failure.Message);
        return failure;
    }
}
