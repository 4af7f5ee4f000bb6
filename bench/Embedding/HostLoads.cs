using System.Buffers;
using Wetware.Client;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Routing;

namespace Wetware.Bench.Embedding;

/// <summary>
/// What an application does through the public API. Each load checks its results, and its own code allocates nothing per operation.
/// </summary>
internal sealed class HostLoads(WetwareSession session, MessageQueue queue)
{
    public const int PayloadBytes = 256;
    public const int InFlight = 256;
    private const string Key = "orders/1234";

    private readonly byte[] _payload = [.. Enumerable.Range(0, PayloadBytes).Select(static i => (byte)i)];
    private readonly ArrayBufferWriter<byte> _value = new(PayloadBytes);

    public static async Task<HostLoads> OpenAsync(WetwareSession session, CancellationToken stop)
    {
        var loads = new HostLoads(session, await session.Queues.OpenAsync("orders", cancellationToken: stop));
        await loads.PutAsync(1, done: null, stop);
        return loads;
    }

    public ValueTask<PublishResult> PublishOneAsync(CancellationToken stop) => queue.PublishPooledAsync(_payload, cancellationToken: stop);

    public Task PurgeAsync(CancellationToken stop) => queue.PurgeAsync(stop);

    public async Task PublishAsync(int count, Action? published, CancellationToken stop)
    {
        for (var i = 0; i < count; i++)
        {
            Check((await PublishOneAsync(stop)).IsAccepted);
            published?.Invoke();
        }
    }

    /// <summary>Publishes with <see cref="InFlight"/> callers.</summary>
    public Task PublishManyAsync(int count, Action? published, CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, InFlight).Select(_ => PublishAsync(count / InFlight, published, stop)));

    public async Task PutAsync(int count, Action? done, CancellationToken stop)
    {
        for (var i = 0; i < count; i++)
        {
            Check(await session.Keys.PutAsync(Key, _payload, cancellationToken: stop) > 0);
            done?.Invoke();
        }
    }

    /// <summary>A node keeps recent values for watches. Puts have no steady state until that memory is full.</summary>
    public Task FillKeyHistoryAsync(CancellationToken stop) =>
        Parallel.ForAsync(
            0,
            (int)(QueueLimits.ChangeBytesMax / PayloadBytes),
            new ParallelOptions { MaxDegreeOfParallelism = InFlight, CancellationToken = stop },
            async (i, token) => await session.Keys.PutAsync($"orders/{i % 1_000:0000}", _payload, cancellationToken: token)
        );

    public async Task PutSpanAsync(int count, Action? done, CancellationToken stop)
    {
        for (var i = 0; i < count; i++)
        {
            Check(await session.Keys.PutAsync(Key, _payload.AsSpan(), cancellationToken: stop) > 0);
            done?.Invoke();
        }
    }

    public async Task GetAsync(int count, Action? done, CancellationToken stop)
    {
        for (var i = 0; i < count; i++)
        {
            Check(await session.Keys.GetAsync(Key, stop) is { } entry && IsPayload(entry.Value));
            done?.Invoke();
        }
    }

    public async Task GetToBufferAsync(int count, Action? done, CancellationToken stop)
    {
        for (var i = 0; i < count; i++)
        {
            _value.ResetWrittenCount();
            Check(await session.Keys.GetAsync(Key, _value, stop) > 0 && IsPayload(_value.WrittenMemory));
            done?.Invoke();
        }
    }

    /// <summary>Queries the routing table until at least <c>count</c> records have been read.</summary>
    public async Task QueryAsync(int count, CancellationToken stop)
    {
        while (count > 0)
        {
            var records = await session.QueryAsync(Query.All, static record => !record.Peer.IsNone, stop);
            Check(records > 0);
            count -= records;
        }
    }

    /// <summary>Leases and acks messages that are in the queue.</summary>
    /// <param name="count">The number of messages.</param>
    /// <param name="acked">Called after each ack.</param>
    /// <param name="stop">Ends the load.</param>
    public async Task ConsumeAsync(int count, Action acked, CancellationToken stop)
    {
        var number = 0;
        await foreach (var lease in queue.ConsumeAsync(cancellationToken: stop))
        {
            await using (lease)
            {
                Check(IsPayload(lease.Payload));
                await lease.AckPooledAsync(stop);
            }

            acked();
            if (++number == count)
            {
                return;
            }
        }
    }

    /// <summary>Consumes messages with a handler, <see cref="InFlight"/> at a time.</summary>
    public async Task ProcessAsync(int count, Action handled, CancellationToken stop)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var number = 0;
        var options = new HandlerOptions
        {
            Concurrency = InFlight,
            Prefetch = 0,
            OnError = static failure => throw failure,
        };
        await queue.ProcessAsync(
            (message, _) =>
            {
                Check(message.PayloadSpan.SequenceEqual(_payload));
                handled();
                return Interlocked.Increment(ref number) == count ? new(done.CancelAsync()) : default;
            },
            options,
            done.Token
        );
        stop.ThrowIfCancellationRequested();
    }

    public static void Check(bool isRight)
    {
        if (!isRight)
        {
            throw new InvalidDataException("the node gave a wrong answer");
        }
    }

    private bool IsPayload(ReadOnlyMemory<byte> bytes) => bytes.Span.SequenceEqual(_payload);
}
