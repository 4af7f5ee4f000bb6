using System.Text.Json;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Wetware.Bench.Service.App;

/// <summary>
/// A quorum queue with publisher confirms. The consumer has its own connection, and acks a quarter of its prefetch at once.
/// </summary>
internal sealed class RabbitQueue(IChannel publishing, IChannel consuming) : IRivalQueue
{
    private const string Queue = "bench";

    private static readonly BasicProperties s_persistent = new() { Persistent = true };
    private string? _consumer;
    private ulong _delivered;
    private ulong _acked;

    public string Client => IRivalQueue.LibraryOf<IChannel>();

    public static async Task<RabbitQueue> ConnectAsync(string address)
    {
        var factory = new ConnectionFactory { Uri = new(address) };
        var confirmed = new CreateChannelOptions(
            publisherConfirmationsEnabled: true,
            publisherConfirmationTrackingEnabled: true,
            outstandingPublisherConfirmationsRateLimiter: null
        );
        var publisher = await factory.CreateConnectionAsync();
        var consumer = await factory.CreateConnectionAsync();
        var queue = new RabbitQueue(await publisher.CreateChannelAsync(confirmed), await consumer.CreateChannelAsync());
        await queue.SetPrefetchAsync(IRivalQueue.FirstPrefetch);
        return queue;
    }

    public ValueTask PublishAsync(Order order, CancellationToken stop) =>
        publishing.BasicPublishAsync("", Queue, mandatory: false, s_persistent, JsonSerializer.SerializeToUtf8Bytes(order), stop);

    public async Task SetPrefetchAsync(ushort count)
    {
        if (_consumer is not null)
        {
            await AckAsync(countMin: 1);
            await consuming.BasicCancelAsync(_consumer);
        }

        var consumer = new AsyncEventingBasicConsumer(consuming);
        consumer.ReceivedAsync += (_, message) =>
        {
            _delivered = message.DeliveryTag;
            OrderWorker.Handle(JsonSerializer.Deserialize<Order>(message.Body.Span)!);
            return AckAsync(countMin: count / 4UL);
        };
        await consuming.BasicQosAsync(0, count, global: false);
        _consumer = await consuming.BasicConsumeAsync(Queue, autoAck: false, consumer);
    }

    public Task RunAsync()
    {
        var ended = new TaskCompletionSource();
        consuming.ChannelShutdownAsync += (_, reason) => Task.FromResult(ended.TrySetException(new IOException(reason.ReplyText)));
        return ended.Task;
    }

    private async Task AckAsync(ulong countMin)
    {
        if (_delivered - _acked >= countMin)
        {
            _acked = _delivered;
            await consuming.BasicAckAsync(_acked, multiple: true);
        }
    }
}
