using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Threading.Channels;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>Consumers with handlers, and what ends no consumer.</summary>
public sealed class HandlerTests(QueueNode shared) : IClassFixture<QueueNode>, IDisposable
{
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(Limit);
    private readonly Channel<WetwareException> _errors = Channel.CreateUnbounded<WetwareException>();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private QueueClient Queues => shared.Node.Session.Queues;

    private HandlerOptions Options =>
        new()
        {
            OnError = failure => _errors.Writer.TryWrite(failure),
            Visibility = TimeSpan.FromMinutes(10),
            DrainTimeout = TimeSpan.FromMinutes(10),
        };

    public void Dispose() => _stop.Dispose();

    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(1, 1, 8)]
    [InlineData(1, 16, 0)]
    [InlineData(3, 4, 2)]
    public async Task Each_message_is_handled_once_and_acked_with_so_many_at_a_time(int partitions, int concurrency, int prefetch)
    {
        const int Count = 48;
        var queue = await Queues.OpenPartitionedAsync($"all-{partitions}-{concurrency}-{prefetch}", partitions, default, Limit);
        await Task.WhenAll(Enumerable.Range(0, Count).Select(i => queue.PublishAsync(Bytes(i), default, Limit).AsTask()));
        var (running, seen, full) = (0, new ConcurrentQueue<int>(), NewSignal());
        await queue.ProcessAsync(HandleAsync, Options with { Concurrency = concurrency, Prefetch = prefetch }, _stop.Token);

        Assert.Equal(Enumerable.Range(0, Count), seen.Order());
        var stats = await Task.WhenAll(queue.Partitions.Select(one => one.StatsAsync(Limit)));
        Assert.Equal((Count, 0), (stats.Sum(static one => (int)one.Acked), _errors.Reader.Count));

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            var now = Interlocked.Increment(ref running);
            Assert.InRange(now, 1, concurrency);
            _ = now == concurrency && full.TrySetResult();
            await full.Task.WaitAsync(lost);
            seen.Enqueue(Number(message.Payload));
            Interlocked.Decrement(ref running);
            await (seen.Count == Count ? _stop.CancelAsync() : Task.CompletedTask);
        }
    }

    [Fact]
    public async Task A_handler_that_throws_delays_only_its_message_and_the_error_names_it()
    {
        var queue = await FilledAsync("throws", 3);
        var options = Options with { RetryDelay = TimeSpan.FromHours(1) };
        await queue.ProcessAsync(HandleAsync, options, _stop.Token);

        var error = Assert.IsType<MessageException>(await _errors.Reader.ReadAsync(Limit));
        Assert.Equal("message 1 of queue 'throws', attempt 1: IOException: the database is down", error.Message);
        Assert.IsType<IOException>(error.InnerException);
        Assert.True(await queue.StatsAsync(Limit) is { Acked: 2, Delayed: 1, Leased: 0 });

        ValueTask HandleAsync(QueueMessage message, CancellationToken lost) =>
            message.Offset switch
            {
                1 => throw new IOException("the database is down"),
                2 => new(_stop.CancelAsync()),
                _ => default,
            };
    }

    [Theory]
    [InlineData(1u, 1)]
    [InlineData(4u, 8)]
    [InlineData(10u, 300)]
    [InlineData(uint.MaxValue, 300)]
    public void The_delay_doubles_up_to_its_limit(uint attempt, int seconds) =>
        Assert.InRange(HandlerOptions.Default.DelayAfter(attempt).TotalSeconds, seconds * 0.749, seconds);

    [Fact]
    public async Task A_stop_waits_for_the_running_handler_and_releases_the_rest_without_an_attempt()
    {
        var queue = await FilledAsync("drain", 5);
        var (began, go) = (NewSignal(), NewSignal());
        var processing = queue.ProcessAsync(HandleAsync, Options, _stop.Token);
        await began.Task.WaitAsync(Limit);
        await _stop.CancelAsync();
        Assert.False(processing.IsCompleted);
        go.SetResult();
        await processing;

        var left = await queue.ScanAsync(cancellationToken: Limit).ToListAsync(Limit);
        Assert.Equal([1, 2, 3, 4], left.Select(static one => one.Offset));
        Assert.All(left, static one => Assert.Equal((MessageState.Ready, 0u), (one.State, one.Attempts)));

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            began.SetResult();
            await go.Task.WaitAsync(lost);
        }
    }

    [Fact]
    public async Task After_the_drain_timeout_a_handler_is_cancelled_and_its_attempt_does_not_count()
    {
        var queue = await FilledAsync("late", 1);
        await queue.ProcessAsync(HandleAsync, Options with { DrainTimeout = TimeSpan.Zero }, _stop.Token);
        Assert.True(await queue.ScanAsync(cancellationToken: Limit).SingleAsync(Limit) is { State: MessageState.Ready, Attempts: 0 });

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            await _stop.CancelAsync();
            await Task.Delay(Timeout.Infinite, lost);
        }
    }

    [Fact]
    public async Task A_lost_lease_is_reported_and_ends_no_consumer()
    {
        var queue = await FilledAsync("lost", 3);
        await queue.ProcessAsync(HandleAsync, Options, _stop.Token);
        Assert.True(await _errors.Reader.ReadAsync(Limit) is MessageException { Reason: FailureReason.Conflict, Offset: 0 });

        await using var lease = await queue.ConsumeAsync(null, Limit).FirstAsync(Limit);
        await queue.RemoveAsync(lease.Offset, Limit);
        Assert.False(await lease.TryAckAsync(Limit));

        ValueTask HandleAsync(QueueMessage message, CancellationToken lost) =>
            new(message.Offset == 0 ? queue.RemoveAsync(0, lost) : _stop.CancelAsync());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_messages_of_two_dead_consumers_are_handled_alone_and_have_lost_no_attempt(int partitions)
    {
        var queue = await Queues.OpenPartitionedAsync($"suspects-{partitions}", partitions, new(AttemptsMax: 1), Limit);
        var first = queue.Partitions[0];
        await first.PublishBatchAsync([.. Enumerable.Range(0, 4).Select(static i => Bytes(i).AsMemory())], cancellationToken: Limit);
        await CrashAsync(first, 4);
        await first.PublishBatchAsync([.. Enumerable.Range(4, 8).Select(static i => Bytes(i).AsMemory())], cancellationToken: Limit);
        await CrashAsync(first, 4);
        var (running, seen) = (0, new ConcurrentQueue<(uint Deliveries, uint Attempts, int Running)>());
        await queue.ProcessAsync(HandleAsync, Options with { Concurrency = 8, Prefetch = 8 }, _stop.Token);

        // The first cohort has half of the suspects.
        Assert.Equal(4, seen.Count(static one => one is { Deliveries: 3, Attempts: 1, Running: <= 2 }));
        Assert.True(await first.StatsAsync(Limit) is { Acked: 12, Dead: 0 });

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            var before = Interlocked.Increment(ref running);
            await first.StatsAsync(lost);
            seen.Enqueue((message.Deliveries, message.Attempts, Math.Max(before, Interlocked.Decrement(ref running) + 1)));
            await (seen.Count == 12 ? _stop.CancelAsync() : Task.CompletedTask);
        }
    }

    [Fact]
    public async Task A_handler_that_hangs_does_not_keep_a_message_that_is_leased_alone_from_its_turn()
    {
        var (queue, began, deliveries) = (await FilledAsync("hangs", 1), NewSignal(), 0u);
        var options = Options with { Concurrency = 4, Visibility = TimeSpan.FromSeconds(1), DrainTimeout = TimeSpan.Zero };
        await queue.PublishAsync(Bytes(1), new() { Priority = 7 }, Limit);
        await CrashAsync(queue, 1);
        var lease = QueueCommand.Lease(queue.Id, 1, 600_000) with { Sharing = LeaseSharing.Idle };
        var token = (await Queues.Commands.ExecuteAsync(lease, Limit)).Messages[0].Token;
        var processing = queue.ProcessAsync(HandleAsync, options, _stop.Token);
        await began.Task.WaitAsync(Limit);
        await Queues.Commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Extend(queue.Id, token, 1)), Limit);
        await processing;
        Assert.InRange(deliveries, 3u, uint.MaxValue);

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            began.TrySetResult();
            if (message.Offset == 1)
            {
                deliveries = message.Deliveries;
                await _stop.CancelAsync();
            }
            else if (message.Deliveries == 1)
            {
                await Task.Delay(Timeout.Infinite, lost);
            }
        }
    }

    [Fact]
    public async Task A_handler_can_end_its_lease_in_a_transaction_and_cannot_use_its_message_later()
    {
        var (queue, results) = (await FilledAsync("transact", 30), await FilledAsync("results", 0));
        var (kept, leases) = (default(QueueMessage), new List<Lease>());
        await queue.ProcessAsync(HandleAsync, Options with { Prefetch = 0 }, _stop.Token);

        Assert.Equal((30UL, 0), ((await results.StatsAsync(Limit)).Ready, _errors.Reader.Count));
        Assert.Equal(Enumerable.Range(0, 30), leases.Select(static lease => Number(lease.Payload)));
        Assert.Throws<InvalidOperationException>(() => kept.Payload);

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            kept = message;
            leases.Add(message.Lease);
            await Queues.Transaction().Ack(message.Lease).Publish(results, message.Payload).CommitAsync(lost);
            await (leases.Count == 30 ? _stop.CancelAsync() : Task.CompletedTask);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_bad_payload_fails_only_its_own_message(bool hasHandler)
    {
        var queue = await Queues.OpenAsync($"typed-{hasHandler}", new Numbers(), new(AttemptsMax: 1), Limit);
        await queue.Messages.PublishAsync("oops"u8.ToArray(), default, Limit);
        await queue.PublishAsync(7, default, Limit);
        var value = 0;
        if (hasHandler)
        {
            await queue.ProcessAsync(HandleAsync, Options, _stop.Token);
        }
        else
        {
            await using var lease = await queue.ConsumeAsync(new() { OnError = Options.OnError }, Limit).FirstAsync(Limit);
            value = lease.Value;
            await lease.AckAsync(Limit);
        }

        var error = await _errors.Reader.ReadAsync(Limit);
        Assert.StartsWith($"message 0 of queue 'typed-{hasHandler}', attempt 1: FormatException", error.Message, StringComparison.Ordinal);
        Assert.True(value == 7 && await queue.Messages.StatsAsync(Limit) is { Acked: 1, Dead: 1 });

        ValueTask HandleAsync(QueueMessage<int> message, CancellationToken lost)
        {
            value = message.Value;
            return new(_stop.CancelAsync());
        }
    }

    [Fact]
    public async Task A_deleted_queue_or_a_callback_that_throws_ends_the_consumer()
    {
        var queue = await FilledAsync("ends", 1);
        var strict = Options with { OnError = static failure => throw failure };
        await Assert.ThrowsAsync<MessageException>(() => queue.ProcessAsync(static (_, _) => throw new IOException(), strict, Limit));

        await Queues.DeleteAsync("ends", Limit);
        var gone = await Assert.ThrowsAnyAsync<WetwareException>(() => queue.ProcessAsync(static (_, _) => default, Options, Limit));
        Assert.Equal(FailureReason.NotFound, gone.Reason);
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static byte[] Bytes(int number) => Encoding.UTF8.GetBytes($"{number}");

    private static int Number(ReadOnlyMemory<byte> payload) => new Numbers().Deserialize(payload.Span);

    /// <summary>Leases the first messages as a consumer that dies, and waits until their leases have expired.</summary>
    private async Task CrashAsync(MessageQueue queue, int count)
    {
        await Queues.Commands.ExecuteAsync(QueueCommand.Lease(queue.Id, count, 1) with { Sharing = LeaseSharing.Idle }, Limit);
        while ((await queue.StatsAsync(Limit)).Leased > 0)
        {
            await Queues.Commands.ExecuteAsync(QueueCommand.Tick, Limit);
        }
    }

    private async Task<MessageQueue> FilledAsync(string name, int count)
    {
        var (queue, batch) = (await Queues.OpenAsync(name, default, Limit), Queues.Transaction());
        for (var i = 0; i < count; i++)
        {
            batch.Publish(queue, Bytes(i));
        }

        await batch.CommitAsync(Limit);
        return queue;
    }

    private sealed class Numbers : IPayloadSerializer<int>
    {
        public void Serialize(int value, IBufferWriter<byte> output) => output.Write(Bytes(value));

        public int Deserialize(ReadOnlySpan<byte> payload) => int.Parse(payload, CultureInfo.InvariantCulture);
    }
}
