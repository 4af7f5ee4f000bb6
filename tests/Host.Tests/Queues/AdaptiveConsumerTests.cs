using Wetware.Client;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Queues;

/// <summary>Consumers without a <c>Prefetch</c>. The delays are the handlers' work, in virtual time.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class AdaptiveConsumerTests
{
    public enum Way
    {
        Handler,
        Loop,
        Partitions,
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Way.Handler)]
    [InlineData(Way.Loop)]
    [InlineData(Way.Partitions)]
    public async Task When_the_work_turns_slow_the_surplus_goes_back_with_its_place_and_attempts(Way way)
    {
        const int Count = 1_500;
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await FilledAsync(cluster, way, Count);
        var seen = new List<(int Offset, uint Attempts)>();
        var slow = new List<(ulong Before, ulong After)>();
        var next = 700UL;
        await ConsumeAsync(queue, way, Count, async (offset, attempts) =>
        {
            seen.Add(((int)offset, attempts));
            if (offset != next)
            {
                return;
            }

            // Loops and partitions lease only when their window is empty, so the end of a batch has no surplus.
            var before = await queue.Partitions[0].StatsAsync(Stop);
            if (slow.Count == 0 && before.Leased <= 100)
            {
                next += 100;
            }
            else if (slow.Count < 2)
            {
                next += 20;
                await Task.Delay(1_000, Stop);
                slow.Add((before.Leased, (await queue.Partitions[0].StatsAsync(Stop)).Leased));
            }
        });

        Assert.Equal(Enumerable.Range(0, Count).Select(static i => (i, 1U)), seen);
        Assert.True(slow is [(> 100, 1), (_, 1)], string.Join(' ', slow));
        Assert.Equal(0UL, (await queue.Partitions[0].StatsAsync(Stop)).Nacked);
    }

    [Theory]
    [InlineData(Way.Handler)]
    [InlineData(Way.Loop)]
    public async Task Slow_jobs_are_shared_evenly_and_leased_once(Way way)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await FilledAsync(cluster, way, 9);
        var leased = new List<ulong>();
        await Task.WhenAll(
            Enumerable
                .Range(0, 3)
                .Select(_ => ConsumeAsync(queue, way, 3, async (_, _) =>
                    {
                        await Task.Delay(1_000, Stop);
                        leased.Add((await queue.Partitions[0].StatsAsync(Stop)).Leased);
                        await Task.Delay(1_000, Stop);
                    }))
        );

        Assert.Equal(Enumerable.Repeat(3UL, 9), leased);
    }

    [Fact]
    public async Task Large_messages_close_the_window()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await FilledAsync(cluster, Way.Handler, 200);
        for (var i = 0; i < 3; i++)
        {
            await queue.PublishAsync(new byte[QueueLimits.PayloadBytesMax], cancellationToken: Stop);
        }

        var ready = new List<ulong>();
        await ConsumeAsync(queue, Way.Handler, 201, async (offset, _) =>
        {
            for (var i = 0; offset == 200 && i < 30; i++)
            {
                await Task.Delay(10, Stop);
                ready.Add((await queue.Partitions[0].StatsAsync(Stop)).Ready);
            }
        });

        Assert.Equal(2UL, ready.Min());
    }

    [Fact]
    public async Task A_woken_consumer_that_does_not_lease_holds_up_no_other()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await cluster.Session.Queues.OpenAsync("work", cancellationToken: Stop);
        var polls = Enumerable
            .Range(0, 5)
            .Select(_ => queue.Binding.Commands.AwaitReadyAsync(queue.Id, TimeSpan.FromSeconds(1), Stop))
            .ToArray();
        await queue.PublishAsync(new byte[1], cancellationToken: Stop);

        Assert.DoesNotContain(false, await Task.WhenAll(polls));
    }

    private static async Task<PartitionedQueue> FilledAsync(TestCluster cluster, Way way, int count)
    {
        var queue = await cluster.Session.Queues.OpenPartitionedAsync("work", way == Way.Partitions ? 2 : 1, new(AttemptsMax: 1), Stop);
        await queue.Partitions[0].PublishBatchAsync(new ReadOnlyMemory<byte>[count], cancellationToken: Stop);
        return queue;
    }

    private static async Task ConsumeAsync(PartitionedQueue queue, Way way, int count, Func<ulong, uint, Task> work)
    {
        if (way == Way.Loop)
        {
            var acks = new List<Task>();
            await foreach (var lease in queue.ConsumeAsync(null, Stop).Take(count))
            {
                await work(lease.Offset, lease.Attempts);
                acks.Add(lease.AckAsync(Stop).AsTask());
            }

            await Task.WhenAll(acks);
            return;
        }

        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        await queue.ProcessAsync(HandleAsync, new() { OnError = static failure => throw failure }, done.Token);

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            await work(message.Offset, message.Attempts);
            await (--count == 0 ? done.CancelAsync() : Task.CompletedTask);
        }
    }
}
