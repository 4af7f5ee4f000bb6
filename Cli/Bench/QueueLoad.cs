using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Bench;

/// <summary>Publishes to a queue of its own. With a consumer, an operation lasts until the handler has its message.</summary>
internal sealed class QueueLoad(BenchPlan plan, QueueClient queues, QueueClient? consumer, ClusterRoom room) : IBenchLoad
{
    /// <summary>As many handlers as the README's service has.</summary>
    private const int Concurrency = 16;

    private readonly byte[] _payload = RandomNumberGenerator.GetBytes(plan.Bytes);
    private readonly ConcurrentDictionary<long, TaskCompletionSource> _awaited = new();
    private readonly ConcurrentBag<byte[]> _buffers = [];
    private readonly TaskCompletionSource _removing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private MessageQueue? _queue;
    private Task _consuming = Task.CompletedTask;
    private bool _mayExist;
    private long _begun;
    private long _acknowledged;
    private long _purged;

    public string Rights => $"the rights 'manage', 'publish' and 'consume' on the queue '{plan.Name}'";

    public async Task OpenAsync(CancellationToken stop)
    {
        _mayExist = true;
        try
        {
            _queue = await queues.Placed(QueuePlacement.In(plan.Group)).OpenAsync(plan.Name, default, stop);
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Denied or FailureReason.Invalid or FailureReason.NotFound)
        {
            _mayExist = false;
            throw;
        }

        // The checks read the queue, so a missing right to do that fails before the load.
        await _queue.PeekAtAsync(0, stop);
        if (consumer is not null)
        {
            _consuming = ConsumeAsync(await consumer.FindAsync(plan.Name, stop));
        }
    }

    public async ValueTask CallAsync(CancellationToken stop)
    {
        room.Add(plan.Bytes);
        if (consumer is null)
        {
            await _queue!.PublishPooledAsync(_payload, default, stop);
            Interlocked.Increment(ref _acknowledged);
            return;
        }

        var number = Interlocked.Increment(ref _begun);
        var handled = _awaited[number] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var payload = _buffers.TryTake(out var free) ? free : [.. _payload];
        BinaryPrimitives.WriteInt64LittleEndian(payload, number);
        await _queue!.PublishPooledAsync(payload, default, stop);
        _buffers.Add(payload);
        Interlocked.Increment(ref _acknowledged);
        await handled.Task.WaitAsync(stop);
        room.Add(-plan.Bytes);
    }

    public async Task CheckAsync(TimeSpan timeout, CancellationToken stop)
    {
        var stats = await RequestTimeout.WithinAsync(timeout, _queue!.StatsAsync, stop);
        var stored = (long)(stats.Open + stats.Acked) + _purged;
        if (stored != _acknowledged)
        {
            throw new InvalidDataException($"the cluster has acknowledged {_acknowledged} messages, but has stored {stored}");
        }

        if (consumer is null && stored > _purged)
        {
            var last = await RequestTimeout.WithinAsync(timeout, limit => _queue.PeekAtAsync((ulong)stored - 1, limit), stop);
            if (last is null || !last.Value.Payload.Span.SequenceEqual(_payload))
            {
                throw new InvalidDataException("the last stored message differs from the one that was published");
            }

            room.Add(-(stored - _purged) * plan.Bytes);
            _purged += await _queue.PurgeAsync(stop);
        }
    }

    public async Task RemoveAsync(CancellationToken stop)
    {
        _removing.SetResult();
        await _consuming.WaitAsync(stop);
        try
        {
            if (_mayExist)
            {
                await queues.DeleteAsync(plan.Name, stop);
            }
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            // Its creation has failed.
        }
    }

    private async Task ConsumeAsync(MessageQueue queue)
    {
        using var stop = new CancellationTokenSource();
        var processing = queue.ProcessAsync(HandleAsync, new() { Concurrency = Concurrency }, stop.Token);
        await Task.WhenAny(processing, _removing.Task);
        await stop.CancelAsync();
        await processing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // No further message will be handled, so no caller may go on waiting for one.
        while (processing.Exception?.InnerException is { } failure && !_removing.Task.IsCompleted)
        {
            foreach (var handled in _awaited.Values)
            {
                handled.TrySetException(failure);
            }

            await Task.WhenAny(_removing.Task, Task.Delay(100, CancellationToken.None));
        }
    }

    private ValueTask HandleAsync(QueueMessage message, CancellationToken stop)
    {
        var payload = message.PayloadSpan;

        // After a failover, a message can come a second time.
        if (_awaited.TryRemove(BinaryPrimitives.ReadInt64LittleEndian(payload), out var handled))
        {
            if (payload[sizeof(long)..].SequenceEqual(_payload.AsSpan(sizeof(long))))
            {
                handled.TrySetResult();
            }
            else
            {
                handled.TrySetException(new InvalidDataException("a delivered message differs from the one that was published"));
            }
        }

        return default;
    }
}
