using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>Readers, which leave the messages in the queue, and what publishers say about messages.</summary>
public sealed class QueueReaderTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private QueueClient Queues => shared.Node.Session.Queues;

    [Fact]
    public async Task Readers_see_every_message_and_wait_for_new_ones()
    {
        var queue = await Queues.OpenAsync("news", new QueueOptions { RetentionMilliseconds = 600_000 }, Limit);
        await PublishAsync(queue, 0, 3);
        var readers = Enumerable.Range(0, 3).Select(_ => ReadAsync(queue.FollowAsync(cancellationToken: Limit), 6)).ToArray();
        var late = ReadAsync(queue.FollowAsync(QueuePosition.At(2), Limit), 4);
        await PublishAsync(queue, 3, 3);
        foreach (var reader in readers)
        {
            Assert.Equal(["0", "1", "2", "3", "4", "5"], await reader);
        }

        Assert.Equal(["2", "3", "4", "5"], await late);
        Assert.Equal(6UL, await queue.OffsetOfAsync(QueuePosition.End, Limit));
        Assert.Equal(0UL, await queue.OffsetOfAsync(QueuePosition.Since(DateTimeOffset.UtcNow.AddHours(-1)), Limit));
        Assert.Equal(6UL, await queue.OffsetOfAsync(QueuePosition.Since(DateTimeOffset.UtcNow.AddHours(1)), Limit));
        await Queues.DeleteAsync(queue.Name, Limit);
        var failure = await Assert.ThrowsAsync<WetwareException>(() => ReadAsync(queue.FollowAsync(QueuePosition.At(6), Limit), 1));
        Assert.Equal(FailureReason.NotFound, failure.Reason);
    }

    [Fact]
    public async Task The_position_of_a_group_passes_to_its_next_reader()
    {
        var queue = await Queues.OpenAsync("stream", cancellationToken: Limit);
        var results = await Queues.OpenAsync("stream results", cancellationToken: Limit);
        await PublishAsync(queue, 0, 5);
        var first = await Queues.OpenReaderAsync(queue, "billing", cancellationToken: Limit);
        Assert.Equal(["0", "1"], await ReadAsync(first.ReadAsync(Limit), 2));
        await first.CommitAsync(1, Queues.Transaction().Publish(results, "done"u8.ToArray()), Limit);

        var second = await Queues.OpenReaderAsync(queue, "billing", QueuePosition.End, Limit);
        Assert.Equal(["2", "3", "4"], await ReadAsync(second.ReadAsync(Limit), 3));
        var failure = await Assert.ThrowsAsync<WetwareException>(() =>
            first.CommitAsync(4, Queues.Transaction().Publish(results, "twice"u8.ToArray()), Limit).AsTask()
        );
        Assert.Equal(FailureReason.Conflict, failure.Reason);
        Assert.Equal(1UL, (await results.StatsAsync(Limit)).Accepted);

        // Another group has its own position, and a queue that was created again starts from its beginning.
        Assert.Equal(5UL, (await Queues.OpenReaderAsync(queue, "audit", QueuePosition.End, Limit)).Position);
        await Queues.DeleteAsync(queue.Name, Limit);
        queue = await Queues.OpenAsync(queue.Name, cancellationToken: Limit);
        Assert.Equal(0UL, (await Queues.OpenReaderAsync(queue, "billing", cancellationToken: Limit)).Position);
    }

    [Fact]
    public async Task Nothing_sets_the_position_of_a_group_back_by_accident()
    {
        var shop = await Queues.OpenAsync("shop", cancellationToken: Limit);
        var orders = await Queues.OpenAsync("shop/orders", cancellationToken: Limit);
        var reader = await Queues.OpenReaderAsync(orders, "audit", cancellationToken: Limit);
        await reader.CommitAsync(1, cancellationToken: Limit);
        foreach (var group in new[] { "orders/audit", "" })
        {
            var failure = await Assert.ThrowsAsync<WetwareException>(() => Queues.OpenReaderAsync(shop, group, cancellationToken: Limit));
            Assert.Equal(FailureReason.Invalid, failure.Reason);
        }

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => reader.CommitAsync(ulong.MaxValue, null, Limit).AsTask());
        Assert.Equal(2UL, (await Queues.OpenReaderAsync(orders, "audit", cancellationToken: Limit)).Position);
    }

    [Fact]
    public async Task Urgent_messages_come_first_with_their_headers_and_expired_ones_never()
    {
        var queue = await Queues.OpenAsync("mixed", cancellationToken: Limit);
        await queue.PublishAsync("expired"u8.ToArray(), new PublishOptions { TimeToLive = TimeSpan.FromMilliseconds(1) }, Limit);
        await Eventually.TrueAsync(async () => await queue.StatsAsync(Limit) is { Dropped: 1 });
        await queue.PublishAsync("plain"u8.ToArray(), default, Limit);
        var headers = new Dictionary<string, string> { ["trace"] = "7", ["größe"] = "" };
        await queue.PublishAsync("urgent"u8.ToArray(), new PublishOptions { Priority = 7, Headers = headers }, Limit);
        var seen = new List<string>();
        await foreach (var lease in queue.ConsumeAsync(cancellationToken: Limit))
        {
            seen.Add(Encoding.UTF8.GetString(lease.Payload.Span));
            Assert.Equal(lease.Priority == 7 ? headers : [], lease.Headers);
            await lease.AckAsync(Limit);
            if (seen.Count == 2)
            {
                break;
            }
        }

        Assert.Equal(["urgent", "plain"], seen);
        Assert.Equal((0UL, 1UL), await queue.StatsAsync(Limit) is var stats ? (stats.Ready, stats.Dropped) : default);
    }

    [Fact]
    public async Task A_full_queue_says_which_limit_it_has_reached()
    {
        var queue = await Queues.OpenAsync("narrow", new QueueOptions(MessagesMax: 2) { BytesMax = 10 }, Limit);
        await queue.PublishAsync(new byte[6], default, Limit);
        var bytes = await Assert.ThrowsAsync<WetwareException>(() => queue.PublishAsync(new byte[6], default, Limit).AsTask());
        Assert.Equal(new ExceededLimit("BytesMax", 10), bytes.Limit);
        await queue.PublishAsync(new byte[1], default, Limit);
        var messages = await Assert.ThrowsAsync<WetwareException>(() => queue.PublishAsync(new byte[1], default, Limit).AsTask());
        Assert.Equal((FailureReason.Exhausted, new ExceededLimit("MessagesMax", 2)), (messages.Reason, messages.Limit));
    }

    private static async Task PublishAsync(MessageQueue queue, int first, int count)
    {
        for (var i = first; i < first + count; i++)
        {
            await queue.PublishAsync(Encoding.UTF8.GetBytes($"{i}"), default, Limit);
        }
    }

    private static async Task<string[]> ReadAsync(IAsyncEnumerable<ScannedMessage> messages, int count)
    {
        var read = new List<string>();
        await foreach (var message in messages)
        {
            read.Add(Encoding.UTF8.GetString(message.Payload.Span));
            if (read.Count == count)
            {
                break;
            }
        }

        return [.. read];
    }
}
