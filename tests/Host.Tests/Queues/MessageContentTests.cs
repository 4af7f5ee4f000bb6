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
