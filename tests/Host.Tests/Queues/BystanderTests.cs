using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Queues;

/// <summary>
/// One client runs into the limits and error paths of a cluster's commands, while others check each byte that they get back. Released
/// memory is poisoned in this project, so a buffer that has two owners shows at once.
/// </summary>
[Simulated]
public sealed class BystanderTests
{
    private enum Trouble
    {
        ValueTooLarge,
        PayloadTooLarge,
        QueueFull,
        QueueDeleted,
        Cancel,
        Disconnect,
    }

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public Task No_bystander_gets_an_error_or_a_foreign_byte() => RunAsync(rounds: 12);

    [Fact]
    [Long]
    public Task Neither_in_a_long_run() => RunAsync(rounds: 200);

    [Fact]
    public async Task A_payload_that_a_handler_keeps_is_not_overwritten_by_the_next_message()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var queue = await cluster.Session.Queues.OpenAsync("kept", default, Limit);
        for (byte n = 0; n < 20; n++)
        {
            await queue.PublishAsync(new[] { n }.AsMemory(), default, Limit);
        }

        List<ReadOnlyMemory<byte>> kept = [];
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        var processing = queue.ProcessAsync(
            (message, _) =>
            {
                Assert.True(message.PayloadSpan.SequenceEqual(message.Payload.Span));
                kept.Add(message.Payload);
                return default;
            },
            new() { Concurrency = 1 },
            stop.Token
        );
        await Eventually.TrueAsync(() => kept.Count == 20);
        await stop.CancelAsync();
        await processing;
        Assert.Equal(Enumerable.Range(0, 20), kept.Select(static payload => (int)payload.Span[0]).Order());
    }

    private static async Task RunAsync(int rounds)
    {
        var random = new Prng(Property.Seed());
        await using var cluster = await TestCluster.StartAsync(
            3,
            static (options, _) => options with { PoisonsBuffers = true },
            null,
            Limit
        );
        WetwareSession[] bystanders = [cluster.Session, cluster.Nodes[1].Session, cluster.Nodes[2].Session];
        var troubles = Enum.GetValues<Trouble>();
        for (var round = 0; round < rounds; round++)
        {
            var address = cluster.Addresses[random.Between(0, 2)];
            await using var client = await WetwareClient.ConnectAsync([address], cluster.ClientOptions with { Held = new() }, Limit);
            var causing = CauseAsync(client, troubles[round % troubles.Length], $"trouble{round}", random.Next());
            var seeds = Array.ConvertAll(bystanders, _ => random.Next());
            await Task.WhenAll([causing, .. bystanders.Select((session, i) => WatchAsync(session, $"own{i}", seeds[i], causing))]);
        }
    }

    private static async Task WatchAsync(WetwareSession session, string name, ulong seed, Task until)
    {
        var random = new Prng(seed);
        var queue = await session.Queues.OpenAsync(name, default, Limit);
        do
        {
            var (value, payload) = (NewBytes(ref random), NewBytes(ref random));
            await session.Keys.PutAsync(name, value.AsMemory(), default, Limit);
            var published = await queue.PublishAsync(payload.AsMemory(), default, Limit);
            Assert.Equal(value, (await session.Keys.GetAsync(name, Limit))?.Value.ToArray());
            var stored = await queue.ScanAsync(published.Offset, cancellationToken: Limit).SingleAsync(Limit);
            Assert.Equal(payload, stored.Payload.ToArray());
        } while (!until.IsCompleted);
    }

    private static async Task CauseAsync(WetwareClient client, Trouble trouble, string name, ulong seed)
    {
        var random = new Prng(seed);
        var session = client.Session;
        var queue = await session.Queues.OpenAsync(name, new(MessagesMax: trouble == Trouble.QueueFull ? 5UL : 0), Limit);
        using var stop = new CancellationTokenSource();
        var large = new byte[trouble == Trouble.PayloadTooLarge ? QueueLimits.PayloadBytesMax + 1 : QueueLimits.ValueBytesMax + 1];
        List<Task> calls = [];
        for (var left = 20; left > 0; left--)
        {
            calls.Add(queue.PublishAsync(NewBytes(ref random).AsMemory(), default, stop.Token).AsTask());
        }

        var failing = trouble switch
        {
            Trouble.ValueTooLarge => Task.Run(async () => await session.Keys.PutAsync(name, large.AsMemory(), default, Limit), Limit),
            Trouble.PayloadTooLarge => Task.Run(async () => await queue.PublishAsync(large.AsMemory(), default, Limit), Limit),
            Trouble.QueueDeleted => session.Queues.DeleteAsync(name, Limit),
            Trouble.Cancel => stop.CancelAsync(),
            Trouble.Disconnect => client.DisposeAsync().AsTask(),
            _ => Task.CompletedTask,
        };
        calls.Add(failing);
        foreach (var call in calls)
        {
            var failure = await Record.ExceptionAsync(() => call);
            Assert.True(
                failure is null or WetwareException or OperationCanceledException or ObjectDisposedException,
                $"{trouble}: {failure}"
            );
        }

        if (trouble is Trouble.ValueTooLarge or Trouble.PayloadTooLarge or Trouble.QueueFull)
        {
            Assert.Contains(calls, static call => call.IsFaulted);
        }
    }

    private static byte[] NewBytes(ref Prng random)
    {
        var bytes = new byte[random.Between(1, 1 << random.Between(3, 16))];
        random.Fill(bytes);
        return bytes;
    }
}
