using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>Waiting for messages, and the removal of messages and queues.</summary>
public sealed class QueueUpkeepTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private QueueClient Queues => shared.Node.Session.Queues;

    [Fact]
    public async Task Each_message_reaches_one_of_many_idle_consumers()
    {
        const int Consumers = 20;
        var queue = await Queues.OpenAsync("waiting", cancellationToken: Limit);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        var arrived = System.Threading.Channels.Channel.CreateUnbounded<ulong>();
        var consumers = Enumerable.Range(0, Consumers).Select(_ => ConsumeAsync(queue, arrived.Writer, stop.Token)).ToArray();

        for (var i = 0UL; i < 5; i++)
        {
            await queue.PublishAsync(new byte[] { 1 }, default, Limit);
            Assert.Equal(i, await arrived.Reader.ReadAsync(Limit));
        }

        await stop.CancelAsync();
        await Task.WhenAll(consumers);
    }

    [Fact]
    public async Task A_delayed_message_arrives_although_no_other_command_is_sent()
    {
        var queue = await Queues.OpenAsync("delayed", cancellationToken: Limit);
        await queue.PublishAsync(new byte[] { 1 }, new PublishOptions { Delay = TimeSpan.FromSeconds(0.3) }, Limit);
        await foreach (var lease in queue.ConsumeAsync(cancellationToken: Limit))
        {
            await lease.AckAsync(Limit);
            break;
        }
    }

    [Fact]
    public async Task The_leader_removes_more_expired_keys_than_one_command_does_and_a_watcher_gets_each()
    {
        const int Keys = 5_000;
        var (keys, batch) = (shared.Node.Session.Keys, Queues.Transaction());
        for (var i = 0; i < Keys; i++)
        {
            batch.Put($"due/{i}", default, TimeSpan.FromMilliseconds(1));
        }

        var before = await keys.PutAsync("due", default, cancellationToken: Limit);
        await batch.CommitAsync(Limit);
        var changes = keys.WatchAsync("due/", before + 1, Limit).Where(static change => change.Kind == KeyChangeKind.Deleted);
        Assert.Equal(Keys, await changes.Take(Keys).Select(static change => change.Key).Distinct().CountAsync(Limit));
    }

    [Fact]
    public async Task A_deleted_queue_is_gone_with_more_messages_than_one_command_removes()
    {
        var queue = await Queues.OpenAsync("large", cancellationToken: Limit);
        const int Messages = QueueLimits.PurgeCountMax + 100;
        for (var sent = 0; sent < Messages; sent += 4096)
        {
            var batch = Queues.Transaction();
            for (var i = sent; i < Math.Min(Messages, sent + 4096); i++)
            {
                batch.Publish(queue, new byte[] { 1 });
            }

            await batch.CommitAsync(Limit);
        }

        await Queues.DeleteAsync("large", Limit);
        Assert.Equal(FailureReason.NotFound, (await Assert.ThrowsAsync<WetwareException>(() => Queues.FindAsync("large", Limit))).Reason);

        // A queue of the same name is another one.
        var next = await Queues.OpenAsync("large", new QueueOptions(Dedupe: true), Limit);
        Assert.NotEqual(queue.Id, next.Id);
        var lost = await Assert.ThrowsAsync<WetwareException>(() => queue.PublishAsync(new byte[] { 1 }, default, Limit).AsTask());
        Assert.Equal(FailureReason.NotFound, lost.Reason);
    }

    [Fact]
    public async Task A_consumer_learns_that_its_queue_was_deleted()
    {
        var queue = await Queues.OpenAsync("short-lived", cancellationToken: Limit);
        var consumer = ConsumeAsync(queue, System.Threading.Channels.Channel.CreateUnbounded<ulong>().Writer, Limit);
        await Queues.DeleteAsync("short-lived", Limit);
        Assert.Equal(FailureReason.NotFound, (await Assert.ThrowsAsync<WetwareException>(() => consumer)).Reason);
    }

    [Fact]
    public async Task A_purge_removes_leased_messages_and_keeps_the_keys()
    {
        var queue = await Queues.OpenAsync("purged", new QueueOptions(Dedupe: true), Limit);
        await queue.PublishAsync(new byte[] { 1 }, PublishOptions.Keyed("a"), Limit);
        await queue.PublishAsync(new byte[] { 2 }, PublishOptions.Keyed("b"), Limit);
        await foreach (var lease in queue.ConsumeAsync(new ConsumeOptions { Prefetch = 1 }, Limit))
        {
            Assert.Equal(2, await queue.PurgeAsync(Limit));
            var lost = await Assert.ThrowsAsync<WetwareException>(() => lease.AckAsync(Limit).AsTask());
            Assert.Equal(FailureReason.Conflict, lost.Reason);
            break;
        }

        Assert.Equal(PublishOutcome.Duplicate, (await queue.PublishAsync(new byte[] { 1 }, PublishOptions.Keyed("a"), Limit)).Outcome);
        Assert.Equal(0, await queue.PurgeAsync(Limit));
    }

    private static async Task ConsumeAsync(
        MessageQueue queue,
        System.Threading.Channels.ChannelWriter<ulong> arrived,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await foreach (var lease in queue.ConsumeAsync(new ConsumeOptions { Prefetch = 1 }, cancellationToken))
            {
                await lease.AckAsync(cancellationToken);
                await arrived.WriteAsync(lease.Offset, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The test is over.
        }
    }
}
