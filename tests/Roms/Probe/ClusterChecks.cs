using System.Security.Cryptography;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Rom;

namespace Probe;

/// <summary>The typed clients, over the program's socket.</summary>
internal static partial class ClusterChecks
{
    /// <param name="name">A name that no earlier run has used.</param>
    public static async Task RunAsync(string name)
    {
        var session = await Guest.ConnectAsync();
        Check.That(ReferenceEquals(session, await Guest.ConnectAsync()));
        var path = $"/{session.Peer}/{name}";

        using var subscription = await session.Topics.SubscribeAsync(name);
        await session.Topics.PublishAsync(name, new byte[] { 1 });
        Check.Equal(1, (await subscription.ReadAsync().FirstAsync()).Data.Span[0]);

        Check.That(await session.Anchors.StoreAsync(path, new byte[] { 2 }));
        using var anchor = await session.Anchors.LoadAsync(path);
        Check.Equal(2, anchor.Data.Span[0]);

        using var channel = await session.Channels.MakeAsync();
        var received = channel.ReceiveAsync();
        await channel.SendAsync(new byte[] { 3 });
        Check.Equal(3, (await received).Data.Span[0]);

        var changes = session.Keys.ListAndWatchAsync(name).FirstAsync(change => change.Key == name);
        await session.Keys.PutAsync(name, new byte[] { 4 });
        Check.Equal(4, (await session.Keys.GetAsync(name))!.Value.Span[0]);
        await changes;

        await using (var held = await session.Locks.AcquireAsync(name))
        {
            Check.That(held.IsHeld);
        }

        // This is larger than the socket's buffers, so both sides have to wait for each other.
        var content = RandomNumberGenerator.GetBytes(1 << 20);
        var blob = await session.Blobs.PutAsync(new MemoryStream(content));
        using var copy = new MemoryStream();
        await session.Blobs.GetAsync(blob, copy);
        Check.That(copy.ToArray().AsSpan().SequenceEqual(content));

        Check.Equal(0, (await session.Processes.ListAsync()).Count);
        await QueuesAsync(session, name);
    }

    public static async Task RunWithAnchorsOnlyAsync()
    {
        var session = await Guest.ConnectAsync();
        using var node = await session.Anchors.LoadAsync($"/{session.Peer}");
        await DeniedAsync("queues", () => session.Queues.OpenAsync("jobs"));
        await DeniedAsync("queues", () => session.Keys.GetAsync("key"));
        await DeniedAsync("pubsub", () => session.Topics.PublishAsync("hello", new byte[1]));
        await DeniedAsync("channels", () => session.Channels.MakeAsync());
        await DeniedAsync("processes", () => session.Processes.ListAsync());
        await DeniedAsync("processes", () => node.Session!.Processes.ListAsync());
    }

    private static async Task QueuesAsync(WetwareSession session, string name)
    {
        var orders = await session.Queues.OpenAsync(name, new JsonPayloadSerializer<Order>(Json.Default.Order));
        await Task.WhenAll(Enumerable.Range(1, 200).Select(number => orders.PublishAsync(new(number)).AsTask()));
        using var done = new CancellationTokenSource();
        var seen = new HashSet<int>();
        var processing = orders.ProcessAsync(
            (order, _) =>
            {
                if (order.Value.Number == 7 && order.Message.Deliveries == 1)
                {
                    throw new InvalidOperationException("the first attempt fails");
                }

                seen.Add(order.Value.Number);
                return ValueTask.CompletedTask;
            },
            new() { Concurrency = 8, RetryDelay = TimeSpan.FromMilliseconds(10) },
            done.Token
        );
        while ((await orders.Messages.StatsAsync()).Acked < 200 && !processing.IsCompleted)
        {
            await Task.Delay(20);
        }

        await done.CancelAsync();
        await processing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Check.Equal(200, seen.Count);
    }

    private static async Task DeniedAsync(string grant, Func<Task> call)
    {
        var failure = await Check.ThrowsAsync<WetwareException>(call);
        Check.That(failure.Reason == FailureReason.Denied && failure.Message.EndsWith($"--grant {grant}"), failure.ToString());
    }

    private sealed record Order(int Number);

    [JsonSerializable(typeof(Order))]
    private sealed partial class Json : JsonSerializerContext;
}
