using System.Collections.Concurrent;
using Wetware.Client;
using Wetware.Core;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>A handler that does not return holds up only its own message.</summary>
[Simulated]
public sealed class HungHandlerTests : IAsyncDisposable
{
    private static readonly TimeSpan s_visibility = TimeSpan.FromSeconds(2);

    private readonly Copies _copies = new();
    private readonly TaskCompletionSource _hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _goesOn = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Its_prefetched_messages_go_to_another_consumer(int partitions, bool isLoop)
    {
        await _copies.StartAsync();
        var queue = await _copies.Queues.OpenPartitionedAsync("jobs", partitions, new(AttemptsMax: 1), Stop);
        for (var i = 0; i < 9; i++)
        {
            await queue.Partitions[i % partitions].PublishAsync(new byte[1], default, Stop);
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var options = new HandlerOptions { Visibility = s_visibility };
        var hung = isLoop ? LoopAsync() : queue.ProcessAsync(async (_, _) => await HangAsync(), options, stop.Token);
        await _hangs.Task.WaitAsync(Stop);

        var attempts = new ConcurrentQueue<uint>();
        var idle = queue.ProcessAsync(Handle, options, stop.Token);
        await Eventually.TrueAsync(() => attempts.Count == 8);
        Assert.All(attempts, static attempt => Assert.Equal(1U, attempt));

        _goesOn.SetResult();
        await stop.CancelAsync();
        await Task.WhenAll(hung, idle);

        ValueTask Handle(QueueMessage message, CancellationToken token)
        {
            attempts.Enqueue(message.Attempts);
            return default;
        }

        async Task LoopAsync()
        {
            await foreach (var lease in queue.ConsumeAsync(new() { Visibility = s_visibility }, Stop))
            {
                await HangAsync();
                await lease.AckAsync(Stop);
                return;
            }
        }
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task Slow_handlers_keep_the_order()
    {
        await _copies.StartAsync();
        var queue = await _copies.Queues.OpenAsync("jobs", default, Stop);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[12], default, default, Stop);
        var offsets = new ConcurrentQueue<ulong>();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var consumer = queue.ProcessAsync(HandleAsync, new() { Visibility = s_visibility }, stop.Token);
        await Eventually.TrueAsync(() => offsets.Count == 12);
        await stop.CancelAsync();
        await consumer;
        Assert.Equal(offsets.Order(), offsets);

        async ValueTask HandleAsync(QueueMessage message, CancellationToken token)
        {
            await Task.Delay(s_visibility / 2, token);
            offsets.Enqueue(message.Offset);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_timeout_fails_the_attempt_and_the_consumer_goes_on(bool heedsToken)
    {
        await _copies.StartAsync();
        var queue = await _copies.Queues.OpenAsync("jobs", new(AttemptsMax: 2), Stop);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[3], default, default, Stop);
        var errors = new ConcurrentQueue<WetwareException>();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var consumer = queue.ProcessAsync(
            async (message, token) => await (message.Offset == 0 ? _goesOn.Task.WaitAsync(heedsToken ? token : Stop) : Task.CompletedTask),
            new() { Timeout = TimeSpan.FromSeconds(1), OnError = errors.Enqueue },
            stop.Token
        );
        await Eventually.TrueAsync(async () => await queue.StatsAsync(Stop) is { Acked: 2, Dead: 1 });
        Assert.Equal([FailureReason.TimedOut, FailureReason.TimedOut], errors.Select(static error => error.Reason));

        _goesOn.SetResult();
        await queue.PublishAsync(new byte[1], default, Stop);
        await Eventually.TrueAsync(async () => await queue.StatsAsync(Stop) is { Acked: 3, Dead: 1 });
        await stop.CancelAsync();
        await consumer;
    }

    private Task HangAsync()
    {
        _hangs.TrySetResult();
        return _goesOn.Task;
    }
}
