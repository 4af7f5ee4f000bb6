using FsCheck.Fluent;
using Wetware.Client.Scheduling;
using Wetware.Testing;
using Kind = Wetware.Host.Tests.Consumers.ConsumerWorld.Kind;

namespace Wetware.Host.Tests.Consumers;

/// <summary>The consumer's core under generated publishes, replies, failures, handlers and times. <see cref="ConsumerWorld"/> has the rules.</summary>
public sealed class ConsumerCoreTests
{
    private static readonly ConsumerSettings s_usual = new(16, null, TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(20));

    private static readonly FsCheck.Gen<Move> s_moves =
        from verb in Gen.Frequency(
            (8, Gen.Constant(Verb.Publish)),
            (16, Gen.Constant(Verb.Deliver)),
            (12, Gen.Constant(Verb.Finish)),
            (6, Gen.Constant(Verb.Wait)),
            (6, Gen.Constant(Verb.Settle)),
            (3, Gen.Constant(Verb.Rush)),
            (2, Gen.Elements(Verb.Fail, Verb.Assign, Verb.Approach)),
            (1, Gen.Constant(Verb.Stop))
        )
        from a in Gen.Choose(0, 59)
        from b in Gen.Choose(0, 59)
        select new Move(verb, a, b);

    private enum Verb
    {
        Publish,
        Deliver,
        Fail,
        Finish,
        Wait,
        Settle,

        /// <summary>Fast handlers and a fast network, which open the window.</summary>
        Rush,
        Assign,

        /// <summary>The limits of the queues come near, or recede.</summary>
        Approach,
        Stop,
    }

    public static TheoryData<int, int?, int, bool, int?> Consumers() =>
        new()
        {
            { 1, null, 1, false, null },
            { 1, null, 3, false, 500 },
            { 1, 0, 1, false, null },
            { 1, 8, 1, false, 500 },
            { 4, null, 1, false, 500 },
            { 4, 0, 1, false, null },
            { 4, 2, 3, false, null },
            { 64, null, 1, false, null },
            { 64, null, 3, false, null },
            { 1, null, 1, true, null },
            { 1, 1, 1, true, null },
            { 1, 8, 3, true, null },
            { 1, null, 3, true, null },
        };

    [Theory]
    [MemberData(nameof(Consumers))]
    public void No_message_is_lost_repeated_reordered_or_left_waiting(
        int concurrency,
        int? prefetch,
        int partitions,
        bool isLoop,
        int? timeout
    ) => Check(concurrency, prefetch, partitions, isLoop, timeout, cases: 150);

    [Theory]
    [MemberData(nameof(Consumers))]
    public void A_consumer_of_a_limited_queue_starts_no_message_later_than_the_queue_allows(
        int concurrency,
        int? prefetch,
        int partitions,
        bool isLoop,
        int? timeout
    )
    {
        var settings = SettingsOf(concurrency, prefetch, partitions, isLoop, timeout);
        Property.Check(s_moves, moves => Run(new(settings with { IsLimited = true }), moves), cases: 30, steps: 150);

        // The limits were set after the consumer had opened its queue.
        Property.Check(s_moves, moves => Run(new(settings) { IsLimited = true }, moves), cases: 30, steps: 150);
    }

    [Theory]
    [MemberData(nameof(Consumers))]
    [Long]
    public void The_same_holds_for_many_more_programs(int concurrency, int? prefetch, int partitions, bool isLoop, int? timeout) =>
        Check(concurrency, prefetch, partitions, isLoop, timeout, cases: 5_000);

    [Fact]
    public void Suspects_in_a_partition_whose_poll_has_failed_do_not_hold_up_the_others() =>
        Run(
            new(SettingsOf(concurrency: 4, prefetch: 2, partitions: 3, isLoop: false, timeout: null)),
            [new(Verb.Publish, 7, 21), new(Verb.Settle, 0, 0), new(Verb.Publish, 38, 49), new(Verb.Fail, 42, 0), new(Verb.Publish, 16, 19)]
        );

    [Fact]
    public void A_retried_lease_that_is_answered_late_loses_no_suspect() =>
        Run(
            new(SettingsOf(concurrency: 64, prefetch: null, partitions: 3, isLoop: false, timeout: null)),
            [new(Verb.Settle, 0, 0), new(Verb.Publish, 39, 59), new(Verb.Fail, 35, 0), new(Verb.Publish, 28, 9), new(Verb.Wait, 28, 0)]
        );

    [Fact]
    public void Suspects_whose_return_is_slow_do_not_hold_up_another_partition() =>
        Run(
            new(SettingsOf(concurrency: 1, prefetch: null, partitions: 3, isLoop: true, timeout: null)),
            [
                new(Verb.Publish, 51, 49),
                new(Verb.Publish, 56, 19),
                new(Verb.Rush, 33, 0),
                new(Verb.Wait, 29, 0),
                new(Verb.Finish, 33, 17),
                new(Verb.Deliver, 41, 0),
                new(Verb.Deliver, 41, 0),
            ]
        );

    [Fact]
    public void Hung_handlers_beyond_the_limit_keep_their_places_until_they_return()
    {
        var world = new ConsumerWorld(SettingsOf(concurrency: 4, prefetch: null, partitions: 1, isLoop: false, timeout: 500));
        world.Publish(0, 100, Kind.Plain, isLocal: false);
        for (var i = 0; i < 20; i++)
        {
            world.Settle();
            world.Wait(TimeSpan.FromSeconds(1));
        }

        Assert.Equal((0, 4), (world.Running, world.TakenPlaces));
        world.Complete();
    }

    [Theory]
    [InlineData(false, true, 1)]
    [InlineData(false, false, 2)]
    [InlineData(true, true, 2)]
    public void A_message_at_a_light_load_costs_so_many_entries(bool isGrouped, bool isLocal, int entries)
    {
        var world = new ConsumerWorld(s_usual);
        world.Settle();
        var before = world.Entries;
        for (var i = 0; i < 100; i++)
        {
            world.Publish(0, 1, isGrouped ? Kind.Grouped : Kind.Plain, isLocal);
            world.Settle();
            world.Finish(1, HandlerEnd.Ack);
            world.Settle();
            world.Wait(TimeSpan.FromMilliseconds(15));
        }

        Assert.Equal(100 * entries, world.Entries - before);
        world.Complete();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void A_busy_group_and_a_distant_limit_cost_few_entries(bool isLoop, bool isLimited)
    {
        var settings = SettingsOf(concurrency: 1, prefetch: null, partitions: 1, isLoop, timeout: null);
        var world = new ConsumerWorld(settings with { IsLimited = isLimited }) { IsFar = true };
        world.Publish(0, 500, isLimited ? Kind.Plain : Kind.Backlog, isLocal: false);
        for (var i = 0; i < 500; i++)
        {
            world.Settle();
            world.Wait(TimeSpan.FromMicroseconds(50));
            world.Finish(1, HandlerEnd.Ack);
        }

        world.Complete();
        Assert.InRange(world.LateStarts, 450, 500);
        Assert.InRange(world.Entries, 1, 40);
    }

    private static void Check(int concurrency, int? prefetch, int partitions, bool isLoop, int? timeout, int cases)
    {
        var settings = SettingsOf(concurrency, prefetch, partitions, isLoop, timeout);
        Property.Check(s_moves, moves => Run(new(settings), moves), cases, steps: 150);
    }

    private static ConsumerSettings SettingsOf(int concurrency, int? prefetch, int partitions, bool isLoop, int? timeout) =>
        new(concurrency, prefetch, TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(1))
        {
            Partitions = partitions,
            IsLoop = isLoop,
            Timeout = timeout is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : null,
        };

    private static void Run(ConsumerWorld world, Move[] moves)
    {
        int[] counts = [1, 1, 2, 5, 40, 100];
        int[] waits = [1, 1, 10, 44, 60, 150, 700, 1_100, 2_500, 7_000];
        Kind[] kinds =
        [
            Kind.Plain,
            Kind.Plain,
            Kind.Plain,
            Kind.Plain,
            Kind.Backlog,
            Kind.Backlog,
            Kind.Grouped,
            Kind.Grouped,
            Kind.Large,
            Kind.Suspect,
        ];
        HandlerEnd[] ends = [HandlerEnd.Ack, HandlerEnd.Ack, HandlerEnd.Ack, HandlerEnd.Other, HandlerEnd.Pause];
        foreach (var (verb, a, b) in moves)
        {
            switch (verb)
            {
                case Verb.Publish:
                    world.Publish(a, counts[a / 10], kinds[b % 10], isLocal: b >= 30);
                    break;
                case Verb.Deliver or Verb.Fail:
                    world.Deliver(a, fails: verb == Verb.Fail);
                    break;
                case Verb.Finish:
                    world.Finish(a, ends[b % 5]);
                    break;
                case Verb.Wait:
                    world.Wait(TimeSpan.FromMilliseconds(waits[a % 10]));
                    break;
                case Verb.Settle:
                    world.Settle();
                    break;
                case Verb.Rush:
                    Rush(world, a);
                    break;
                case Verb.Assign:
                    world.Assign(a);
                    break;
                case Verb.Approach:
                    world.IsFar = a < 45;
                    break;
                case Verb.Stop when a < 20:
                    world.Stop();
                    break;
            }
        }

        world.Complete();
    }

    private static void Rush(ConsumerWorld world, int rounds)
    {
        for (var i = 0; i < rounds; i++)
        {
            world.Deliver(0, fails: false);
            world.Wait(TimeSpan.FromMicroseconds(50));
            world.Finish(1, HandlerEnd.Ack);
        }
    }

    private sealed record Move(Verb Verb, int A, int B);
}
