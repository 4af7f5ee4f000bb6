using System.Collections.Concurrent;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Fuzz.Schedules;

/// <summary>The real consumer, batchers and publisher of a client, against a <see cref="QueueInMemory"/>.</summary>
internal static class ConsumerScenarios
{
    private const int Messages = 4;

    /// <summary>Publishes race with replies, handlers and the timer of the acks. Each message is handled once, and acked.</summary>
    public static async Task HandlersAsync()
    {
        using var node = new QueueInMemory();
        using var stop = new CancellationTokenSource();
        var handled = new ConcurrentQueue<ulong>();
        var processing = node.Queue.ProcessAsync(HandleAsync, Options(concurrency: 2), stop.Token);
        await Task.WhenAll(PublishAsync(node.Queue, Messages / 2), PublishAsync(node.Queue, Messages / 2), processing);
        Invariant.Check(handled.Distinct().Count() == Messages && handled.Count == Messages, "each message is handled once");
        Invariant.Check(node.Stats is { Acked: Messages, Leased: 0 }, "each message is acked");

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            await Task.Yield();
            handled.Enqueue(message.Offset);
            if (handled.Count == Messages)
            {
                await stop.CancelAsync();
            }
        }
    }

    /// <summary>A stop comes at any moment. What was handled is acked, in order, and the rest is back in the queue as if never leased.</summary>
    public static async Task StopAsync()
    {
        using var node = new QueueInMemory();
        using var stop = new CancellationTokenSource();
        var handled = new ConcurrentQueue<ulong>();
        var first = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await PublishAsync(node.Queue, Messages);
        var processing = node.Queue.ProcessAsync(HandleAsync, Options(concurrency: 1), stop.Token);
        await Task.WhenAll(PublishAsync(node.Queue, 1), StopAfterAsync(first.Task, stop), processing);
        RequireReturned(node, handled, Messages + 1);

        ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            handled.Enqueue(message.Offset);
            first.TrySetResult();
            return default;
        }
    }

    /// <summary>The same for a loop, which is cancelled while it works or waits.</summary>
    public static async Task LoopAsync()
    {
        using var node = new QueueInMemory();
        using var stop = new CancellationTokenSource();
        var handled = new ConcurrentQueue<ulong>();
        var first = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Task.WhenAll(PublishAsync(node.Queue, Messages), StopAfterAsync(first.Task, stop), ConsumeAsync());
        RequireReturned(node, handled, Messages);

        async Task ConsumeAsync()
        {
            try
            {
                await foreach (var lease in node.Queue.ConsumeAsync(null, stop.Token))
                {
                    handled.Enqueue(lease.Offset);
                    first.TrySetResult();
                    await lease.AckAsync(CancellationToken.None);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // That is how a loop ends.
            }
        }
    }

    private static HandlerOptions Options(int concurrency) =>
        new() { Concurrency = concurrency, OnError = static failure => throw failure };

    private static Task PublishAsync(MessageQueue queue, int count) =>
        Task.Run(async () =>
        {
            for (var i = 0; i < count; i++)
            {
                await queue.PublishAsync(new byte[1].AsMemory());
            }
        });

    private static async Task StopAfterAsync(Task first, CancellationTokenSource stop)
    {
        await first;
        await stop.CancelAsync();
    }

    private static void RequireReturned(QueueInMemory node, ConcurrentQueue<ulong> handled, int published)
    {
        Invariant.Check(handled.Index().All(static one => one.Item == (ulong)one.Index), "one handler gets the messages in order");
        var stats = node.Stats;
        Invariant.Check(stats is { Leased: 0, Nacked: 0 }, "a stop returns all prefetched messages");
        Invariant.Check(stats.Acked == (ulong)handled.Count && stats.Ready == (ulong)(published - handled.Count), "no message is lost");
    }
}
