using System.Text.Json;
using System.Threading.Channels;
using StackExchange.Redis;

namespace Wetware.Bench.Service.App;

/// <summary>
/// A stream with a consumer group. Concurrent publishes share a pipeline, which ends when the primary and a replica have synced. The
/// consumer has its own connection, and acks and deletes each batch without waiting.
/// </summary>
internal sealed class ValkeyQueue(IDatabase publishing, IDatabase consuming) : IRivalQueue
{
    private const string Stream = "orders";
    private const string Group = "workers";
    private const int WaitMilliseconds = 30_000;
    private const int BlockMilliseconds = 1_000;

    private readonly Channel<(byte[] Order, TaskCompletionSource Synced)> _waiting = Channel.CreateUnbounded<(
        byte[],
        TaskCompletionSource
    )>();
    private int _prefetch = IRivalQueue.FirstPrefetch;

    public string Client => IRivalQueue.LibraryOf<IDatabase>();

    public static async Task<ValkeyQueue> ConnectAsync(string address)
    {
        var options = $"{address},protocol=resp2,asyncTimeout={2 * WaitMilliseconds}";
        var publisher = await ConnectionMultiplexer.ConnectAsync(options);
        var consumer = await ConnectionMultiplexer.ConnectAsync(options);
        try
        {
            await consumer.GetDatabase().StreamCreateConsumerGroupAsync(Stream, Group, StreamPosition.Beginning);
        }
        catch (RedisServerException failure) when (failure.Message.StartsWith("BUSYGROUP", StringComparison.Ordinal))
        {
            // Another copy has created the group.
        }

        return new(publisher.GetDatabase(), consumer.GetDatabase());
    }

    public async ValueTask PublishAsync(Order order, CancellationToken stop)
    {
        var synced = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _waiting.Writer.WriteAsync((JsonSerializer.SerializeToUtf8Bytes(order), synced), stop);
        await synced.Task;
    }

    public Task SetPrefetchAsync(ushort count)
    {
        _prefetch = count;
        return Task.CompletedTask;
    }

    public Task RunAsync() => Task.WhenAny(SendAsync(), ConsumeAsync()).Unwrap();

    private async Task SendAsync()
    {
        while (await _waiting.Reader.WaitToReadAsync())
        {
            var pipeline = publishing.CreateBatch();
            List<Task> replies = [];
            List<TaskCompletionSource> callers = [];
            while (_waiting.Reader.TryRead(out var next))
            {
                replies.Add(pipeline.StreamAddAsync(Stream, "m", next.Order));
                callers.Add(next.Synced);
            }

            // Without the WAIT, a replica would report its sync only on its next timer.
            var received = pipeline.ExecuteAsync("WAIT", 1, WaitMilliseconds);
            var synced = pipeline.ExecuteAsync("WAITAOF", 1, 1, WaitMilliseconds);
            pipeline.Execute();
            await received;

            // Valkey 9.1.0 can leave a command behind a WAIT unread until more data arrives, which an idle client sends after a minute.
            await publishing.PingAsync(CommandFlags.FireAndForget);
            if ((int[]?)await synced is not [1, >= 1])
            {
                throw new TimeoutException("no replica of Valkey has synced a write");
            }

            await Task.WhenAll(replies);
            callers.ForEach(static caller => caller.SetResult());
        }
    }

    private async Task ConsumeAsync()
    {
        while (true)
        {
            object[] read = ["GROUP", Group, Environment.ProcessId, "COUNT", _prefetch, "BLOCK", BlockMilliseconds, "STREAMS", Stream, ">"];
            if (await consuming.ExecuteAsync("XREADGROUP", read) is not { IsNull: false } streams)
            {
                continue;
            }

            // The reply is [[stream, [[id, [field, value]], ...]]].
            var entries = streams[0][1];
            var ids = new RedisValue[entries.Length];
            for (var i = 0; i < ids.Length; i++)
            {
                ids[i] = (RedisValue)entries[i][0];
                OrderWorker.Handle(JsonSerializer.Deserialize<Order>((byte[])entries[i][1][1]!)!);
            }

            await consuming.StreamAcknowledgeAsync(Stream, Group, ids, CommandFlags.FireAndForget);
            await consuming.StreamDeleteAsync(Stream, ids, CommandFlags.FireAndForget);
        }
    }
}
