using FsCheck.Fluent;
using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Property = Wetware.Testing.Property;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Tests;

/// <summary>The limits of a queue on its concurrency and its rate, judged by what consumers get.</summary>
public class LeaseLimitTests
{
    private static readonly QueueOptions s_limited = new() { ConcurrencyMax = 2, RateMax = 100 };

    [Fact]
    public void No_period_has_more_starts_than_the_limit() =>
        Property.Check(
            from most in Gen.Elements(1, 2, 7, 30, 100)
            from period in Gen.Elements(1, 50, 1_000, 60_000)
            from seed in Gen.Choose(0, 1_000_000)
            select (most, period, seed),
            drawn =>
            {
                var (replica, queue) = Backlog(new() { RateMax = (uint)drawn.most, RatePeriodMilliseconds = (uint)drawn.period }, 2_000);
                var random = new Random(drawn.seed);
                List<ulong> starts = [];
                for (var step = 0; step < 300; step++)
                {
                    replica.Now += (ulong)random.Next(random.Next(40) == 0 ? 3 * drawn.period : 2 + (drawn.period / 30));
                    starts.AddRange(replica.Lease(queue, random.Next(1, 50)).Select(_ => replica.Now));
                    if (step % 100 == 50)
                    {
                        replica.Reincarnate();
                    }
                }

                Assert.True(starts.Count > drawn.most);
                Assert.All(starts.Zip(starts.Skip(drawn.most)), pair => Assert.True(pair.Second - pair.First > (ulong)drawn.period));
                Assert.InRange(starts.CountBy(static time => time).Max(static same => same.Value), 1, 1 + (drawn.most / 10));
            },
            cases: 40
        );

    /// <summary>The worst case: each prefetched message starts at the last moment, and another consumer then takes all that it can.</summary>
    [Fact]
    public void Prefetched_messages_that_start_late_exceed_no_limit() =>
        Property.Check(
            from period in Gen.Elements(40, 300, 1_000)
            from seed in Gen.Choose(0, 1_000_000)
            select (period, seed),
            drawn =>
            {
                const int Most = 700;
                var options = new QueueOptions { RateMax = Most, RatePeriodMilliseconds = (uint)drawn.period };
                var (replica, queue) = Backlog(options, 4_000, FeatureLevel.DistantLimits);
                var random = new Random(drawn.seed);
                List<ulong> starts = [];
                for (var step = 0; step < 150; step++)
                {
                    var mayWait = step < 8 || random.Next(4) == 0;
                    var reply = replica.Do(Prefetch(queue, Most) with { MayWait = mayWait });
                    starts.AddRange(reply.Messages.Select(message => replica.Now + (mayWait ? message.StartWithin : 0u)));
                    Assert.True(step > 0 || reply.Messages is [{ StartWithin: > 0 }, ..]);
                    replica.Now += (ulong)random.Next(2 + (drawn.period / 25));
                    if (step == 20)
                    {
                        replica.Reincarnate();
                    }
                }

                starts.Sort();
                Assert.True(starts.Count > 2 * Most);
                Assert.All(starts.Zip(starts.Skip(Most)), pair => Assert.True(pair.Second - pair.First > (ulong)drawn.period));
            },
            cases: 12
        );

    [Theory]
    [InlineData(20, 0, 0)]
    [InlineData(0, 100, 0)]
    [InlineData(63, 0, 0)]
    [InlineData(64, 0, 32)]
    [InlineData(100, 0, 50)]
    [InlineData(0, 2_000, 100)]
    [InlineData(0, 2_000, 100, 3_000)]
    [InlineData(0, 2_000, 0, 4_000)]
    public void A_consumer_prefetches_only_within_half_of_a_large_limit(uint concurrency, uint rate, int count, uint period = 1_000)
    {
        var options = new QueueOptions
        {
            ConcurrencyMax = concurrency,
            RateMax = rate,
            RatePeriodMilliseconds = period,
        };
        var (replica, queue) = Backlog(options, 500, FeatureLevel.DistantLimits);
        Assert.Equal(count, replica.Do(Prefetch(queue, 500)).Messages.Count);

        var refused = replica.Do(Prefetch(queue, 500));
        Assert.Equal((0, LeaseHint.NearLimit), (refused.Messages.Count, (LeaseHint)refused.Failed));
        Assert.Equal(0, Assert.Single(replica.Do(Prefetch(queue, 1) with { MayWait = false }).Messages).StartWithin);
    }

    /// <summary>The consumer leases only after a tick has woken it, and both are late.</summary>
    [Theory]
    [InlineData(1, 99)]
    [InlineData(10, 98)]
    [InlineData(30, 95)]
    public void A_backlog_gets_nearly_the_whole_rate(int latencyMax, int rateMin)
    {
        var (replica, queue) = Backlog(new() { RateMax = 100 }, 7_000);
        var random = new Random(1);
        var (end, started) = (replica.Now + 60_000, 0);
        while (replica.Now < end)
        {
            started += replica.Lease(queue, 16, visibility: 100_000).Count;
            if (replica.Machine.CountLeasable(queue) == 0)
            {
                replica.Now = replica.Machine.NextDue + (ulong)random.Next(latencyMax);
                replica.Do(QueueCommand.Tick);
                Assert.Contains(queue, replica.Machine.Changed);
                Assert.True(replica.Machine.CountLeasable(queue) > 0);
            }

            replica.Now += (ulong)random.Next(latencyMax);
        }

        Assert.InRange(started, 60 * rateMin, 60 * 100);
    }

    [Fact]
    public void A_tick_is_due_only_while_the_rate_alone_keeps_a_message_back()
    {
        var (replica, queue) = Backlog(new() { RateMax = 1, ConcurrencyMax = 1 }, 2);
        Assert.Equal(0UL, replica.Machine.NextDue);
        var first = Assert.Single(replica.Lease(queue, 2, visibility: 5_000));
        Assert.Equal(first.Deadline, replica.Machine.NextDue);

        replica.Do(QueueCommand.Transact(QueueOperation.Ack(queue, first.Token)));
        Assert.Equal(replica.Now + 1_001, replica.Machine.NextDue);
        var refused = replica.Do(QueueCommand.Lease(queue, 1, 1_000) with { ReportsBacklog = true });
        Assert.Equal((0, LeaseHint.Drained), (refused.Messages.Count, (LeaseHint)refused.Failed));
        Assert.True(replica.Ask(QueueQuery.Stats(queue)) is { IsHeldBack: true, Stats.Ready: 1 });

        replica.Now += 1_001;
        replica.Do(QueueCommand.Tick);
        Assert.Equal(0UL, replica.Machine.NextDue);
        Assert.False(replica.Ask(QueueQuery.Stats(queue)).IsHeldBack);
        var second = Assert.Single(replica.Lease(queue));
        replica.Do(QueueCommand.Transact(QueueOperation.Ack(queue, second.Token)));
        Assert.Equal((1u, 0UL), (second.Attempts, replica.Machine.NextDue));
    }

    [Theory]
    [InlineData(FeatureLevel.LeaseLimits - 1, QueueStatus.Malformed)]
    [InlineData(FeatureLevel.LeaseLimits, QueueStatus.Ok)]
    internal void Limits_need_their_level(int level, QueueStatus status)
    {
        var replica = new Replica();
        replica.Do(QueueCommand.RaiseLevel(level));
        Assert.Equal(status, replica.Do(QueueCommand.CreateQueue("new", s_limited)).Status);
        Assert.Equal(status, replica.Do(QueueCommand.UpdateQueue(replica.Queue("old"), default, s_limited)).Status);
    }

    [Fact]
    public void An_update_by_an_earlier_release_keeps_the_limits()
    {
        var (replica, queue) = Backlog(s_limited, 1);
        using var message = new MessageBuilder();
        var update = message.InitRoot<Wire.Command.Builder>().InitUpdateQueue();
        update.Queue = queue.Value;
        OptionsCodec.Write(update.InitExpected(), default);
        OptionsCodec.Write(update.InitOptions(), new(AttemptsMax: 5));

        Assert.Equal(QueueStatus.Ok, replica.Apply(message.ToArray()).Status);
        Assert.Equal(s_limited with { AttemptsMax = 5 }, replica.Ask(QueueQuery.Find("limited")).Queue!.Options);
    }

    private static QueueCommand Prefetch(QueueId queue, int count) =>
        QueueCommand.Lease(queue, count, 1_000_000) with
        {
            ReportsBacklog = true,
            MayWait = true,
        };

    private static (Replica Replica, QueueId Queue) Backlog(QueueOptions options, int messages, int level = FeatureLevel.LeaseLimits)
    {
        var replica = new Replica(new QueueMachine());
        replica.Do(QueueCommand.RaiseLevel(level));
        var queue = replica.Queue("limited", options);
        replica.Do(QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(queue, new byte[1]), messages)]));
        return (replica, queue);
    }
}
