using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Host.Tests.Consumers;

/// <summary><see cref="Lease.Complete"/>, in virtual time.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class CompletedLeaseTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(60_000, true)]
    public async Task The_end_of_a_loop_waits_for_its_acks(int millisecondsAfterStop, bool cancels)
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Stop);
        var queue = await FilledAsync(cluster, 100);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var ended = await Record.ExceptionAsync(async () =>
        {
            await foreach (var next in queue.ConsumeAsync(null, done.Token))
            {
                await using var lease = next;
                if (lease.Offset == 49 && cancels)
                {
                    await done.CancelAsync();
                    await Task.Delay(millisecondsAfterStop, Stop);
                }

                lease.Complete();
                if (lease.Offset == 49 && !cancels)
                {
                    break;
                }
            }
        });

        Assert.Equal(cancels, ended is OperationCanceledException);
        Assert.True(await queue.StatsAsync(Stop) is { Acked: 50, Ready: 50, Leased: 0, Nacked: 0 });
    }

    [Fact]
    public async Task An_ack_goes_while_the_loop_is_still_busy_and_also_after_its_end()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await FilledAsync(cluster, 2);
        Lease? kept = null;
        await foreach (var lease in queue.ConsumeAsync(null, Stop))
        {
            if (lease.Offset == 1)
            {
                kept = lease;
                break;
            }

            lease.Complete();
            Assert.Equal(LeaseState.Acked, lease.State);
            Assert.Throws<InvalidOperationException>(lease.Complete);
            await Task.Delay(70, Stop);
            Assert.Equal(1UL, (await queue.StatsAsync(Stop)).Acked);
        }

        kept!.Complete();
        await Eventually.TrueAsync(async () => (await queue.StatsAsync(Stop)).Acked == 2);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_ack_that_fails_is_reported_before_the_loop_ends(bool isOutage)
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Stop);
        var queue = await FilledAsync(cluster, 1);
        List<WetwareException> errors = [];
        await foreach (var lease in queue.ConsumeAsync(new() { OnError = errors.Add, OnDamaged = static _ => { } }, Stop))
        {
            await (
                isOutage
                    ? Task.WhenAll(cluster.Nodes.Skip(1).Select(static node => node.DisposeAsync().AsTask()))
                    : queue.PurgeAsync(cancellationToken: Stop)
            );
            lease.Complete();
            break;
        }

        var error = Assert.IsType<MessageException>(errors[0]);
        Assert.Equal((0UL, !isOutage), (error.Offset, error.Reason == FailureReason.Conflict));
    }

    [Fact]
    public async Task A_handler_and_a_constructed_message_can_complete_too()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await FilledAsync(cluster, 1);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        await queue.ProcessAsync(HandleAsync, null, done.Token);
        Assert.Equal(1UL, (await queue.StatsAsync(Stop)).Acked);

        var constructed = new QueueMessage(new byte[1]);
        await HandleAsync(constructed, Stop);
        Assert.Equal(LeaseState.Acked, constructed.Lease.State);

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            message.Lease.Complete();
            await done.CancelAsync();
        }
    }

    private static async Task<MessageQueue> FilledAsync(TestCluster cluster, int count)
    {
        var queue = await cluster.Nodes[0].Session.Queues.OpenAsync("orders", default, Stop);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[count], cancellationToken: Stop);
        return queue;
    }
}
