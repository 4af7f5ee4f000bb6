using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Host.Tests.Consumers;

/// <summary>The backlog of a message group under real consumers, in virtual time.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class GroupRunTests
{
    private const int Count = 600;

    public enum Mishap
    {
        Throw,
        Postpone,
        Reject,
        Release,
        Transaction,
        Slow,
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Mishap.Throw, 2, 2)]
    [InlineData(Mishap.Postpone, 2, 1)]
    [InlineData(Mishap.Release, 2, 1)]
    [InlineData(Mishap.Reject, 1, 1)]
    [InlineData(Mishap.Transaction, 1, 1)]
    [InlineData(Mishap.Slow, 1, 1)]
    public async Task A_mishap_in_a_run_costs_no_other_message_its_place_or_an_attempt(Mishap mishap, int deliveries, uint attempts)
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Stop);
        var queue = await BacklogAsync(cluster);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        List<(ulong Offset, uint Deliveries, uint Attempts)> seen = [];
        List<WetwareException> errors = [];
        var running = 0;
        var options = new HandlerOptions { Concurrency = 4, OnError = errors.Add };
        var before = cluster.Nodes[0].Groups[0].Commit.Value;
        var processing = Task.WhenAll(
            queue.ProcessAsync(HandleAsync, options, done.Token),
            queue.ProcessAsync(HandleAsync, options, done.Token)
        );
        await Eventually.TrueAsync(async () => await queue.StatsAsync(Stop) is { Ready: 0, Leased: 0, Waiting: 0, Delayed: 0 });
        await done.CancelAsync();
        await processing;

        var expected =
            from offset in Enumerable.Range(0, Count)
            from delivery in Enumerable.Range(1, IsUnlucky((ulong)offset) ? deliveries : 1)
            select ((ulong)offset, (uint)delivery, Math.Min((uint)delivery, attempts));
        Assert.Equal(expected, seen);
        Assert.Equal(mishap == Mishap.Throw ? 3 : 0, errors.Count);
        Assert.InRange(cluster.Nodes[0].Groups[0].Commit.Value - before, 1UL, Count / 4UL);

        static bool IsUnlucky(ulong offset) => offset % 200 == 150;

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            seen.Add((message.Offset, message.Deliveries, message.Attempts));
            Assert.Equal(1, ++running);
            await Task.Yield();
            if (IsUnlucky(message.Offset) && mishap == Mishap.Slow)
            {
                await Task.Delay(35_000, lost);
            }

            running--;
            if (!IsUnlucky(message.Offset) || message.Deliveries > 1)
            {
                return;
            }

            await (
                mishap switch
                {
                    Mishap.Throw => throw new IOException("down"),
                    Mishap.Postpone => message.Lease.PostponeAsync(TimeSpan.Zero, lost).AsTask(),
                    Mishap.Reject => message.Lease.RejectAsync("gone", lost).AsTask(),
                    Mishap.Release => message.Lease.ReleaseAsync().AsTask(),
                    Mishap.Transaction => CommitAsync(message.Lease),
                    _ => Task.CompletedTask,
                }
            );
        }

        // No crash may bring back an earlier message once this has committed.
        async Task CommitAsync(Lease lease)
        {
            await cluster.Session.Queues.Transaction().Ack(lease).Put("last", new byte[1]).CommitAsync(Stop);
            Assert.Equal(lease.Offset + 1, (await queue.StatsAsync(Stop)).Acked);
        }
    }

    [Fact]
    public async Task A_loop_that_ends_within_a_run_leaves_the_rest_undelivered()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await BacklogAsync(cluster);
        var next = 0UL;
        foreach (var end in (ulong[])[100, 333, Count])
        {
            await foreach (var lease in queue.ConsumeAsync(new() { OnError = static failure => throw failure }, Stop))
            {
                Assert.Equal((next++, 1u, 1u), (lease.Offset, lease.Deliveries, lease.Attempts));
                lease.Complete();
                if (next == end)
                {
                    break;
                }
            }

            var stats = await queue.StatsAsync(Stop);
            Assert.Equal((end, 0UL), (stats.Acked, stats.Leased));
        }
    }

    [Fact]
    public async Task A_loop_that_holds_a_lease_gets_no_later_message_of_its_group()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await BacklogAsync(cluster);
        await using var leases = queue.ConsumeAsync(null, Stop).GetAsyncEnumerator(Stop);
        while (await leases.MoveNextAsync() && leases.Current.Offset < 100)
        {
            leases.Current.Complete();
        }

        var held = leases.Current;
        var next = leases.MoveNextAsync().AsTask();
        await Task.Delay(5_000, Stop);
        Assert.False(next.IsCompleted);

        held.Complete();
        Assert.True(await next);
        await using var last = leases.Current;
        Assert.Equal((101UL, 1u), (last.Offset, last.Deliveries));
    }

    private static async Task<MessageQueue> BacklogAsync(TestCluster cluster)
    {
        var queue = await cluster.Session.Queues.OpenAsync("orders", default, Stop);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[Count], options: new() { Group = "acme" }, cancellationToken: Stop);
        return queue;
    }
}
