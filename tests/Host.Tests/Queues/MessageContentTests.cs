using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

public sealed class MessageContentTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private QueueClient Queues => shared.Node.Session.Queues;

    [Fact]
    public async Task Messages_of_any_size_up_to_the_limit_arrive_whole_and_in_order()
    {
        var queue = await Queues.OpenAsync("sizes", cancellationToken: Limit);
        var (bytes, headers) = (new byte[QueueLimits.PayloadBytesMax], new Dictionary<string, string> { ["kind"] = "video" });
        new Prng(1).Fill(bytes);
        int[] sizes = [1, QueueLimits.InlineBytesMax + 1, 0, QueueLimits.InlineBytesMax, bytes.Length, (1 << 20) + 1, 2];
        foreach (var size in sizes)
        {
            await queue.PublishAsync(bytes.AsMemory(^size), new PublishOptions { Headers = size % 2 == 1 ? headers : null }, Limit);
        }

        await using var leases = queue.ConsumeAsync(cancellationToken: Limit).GetAsyncEnumerator(Limit);
        foreach (var size in sizes)
        {
            Assert.True(await leases.MoveNextAsync() && leases.Current.Payload.Span.SequenceEqual(bytes.AsSpan(^size)), $"{size} bytes");
            Assert.Equal(size % 2 == 1 ? headers : [], leases.Current.Headers);
            await leases.Current.AckAsync(Limit);
        }
    }

    [Fact]
    public async Task A_message_waits_for_its_time_and_one_that_would_never_be_delivered_is_refused()
    {
        var (day, now) = (TimeSpan.FromDays(1), DateTimeOffset.UtcNow);
        var queue = await Queues.OpenAsync("times", new QueueOptions { RetentionMilliseconds = 9 * 86_400_000 }, Limit);
        foreach (var time in new[] { DateTimeOffset.MinValue, now - day, now + (2 * day) })
        {
            await queue.PublishAsync(new byte[1], new PublishOptions { At = time }, Limit);
        }

        (PublishOptions, string)[] refused =
        [
            (new() { At = now, Delay = day }, "not both"),
            (new() { At = now, Group = "g" }, "of a group"),
            (new() { At = DateTimeOffset.MaxValue }, "the limit is 36500d"),
            (new() { At = now + (2 * day), TimeToLive = day }, "would expire before"),
            (new() { Delay = day, TimeToLive = day }, "would expire before"),
            (new() { Delay = 10 * day }, "the retention of queue 'times'"),
        ];
        foreach (var (options, reason) in refused)
        {
            var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => queue.PublishAsync(new byte[1], options, Limit).AsTask());
            Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
        }

        Assert.True(await queue.StatsAsync(Limit) is { Ready: 2, Delayed: 1 });
    }

    [Fact]
    public async Task A_node_accepts_only_headers_that_consumers_can_read()
    {
        var queue = await Queues.OpenAsync("headers", cancellationToken: Limit);
        var sound = HeaderCodec.Encode(new Dictionary<string, string> { ["name"] = "value" });
        var refused = 0;
        for (var at = 0; at < sound.Length; at++)
        {
            var damaged = sound.ToArray();
            damaged[at] ^= 0x91;
            var command = QueueCommand.Transact(QueueOperation.Enqueue(queue.Id, new byte[1]) with { Headers = damaged });
            if (await Record.ExceptionAsync(async () => await Queues.Commands.ExecuteAsync(command, Limit)) is { } failure)
            {
                Assert.Equal(FailureReason.Invalid, Assert.IsAssignableFrom<WetwareException>(failure).Reason);
                refused++;
            }
        }

        Assert.InRange(refused, 1, sound.Length - 1);
        Assert.All(await queue.ScanAsync(0, false, Limit).ToListAsync(Limit), static message => HeaderCodec.Decode(message.Headers));
    }
}
