using System.Threading.Channels;

namespace Wetware.Bench.Service.App;

/// <summary>A queue in the memory of one copy. It shows what HTTP alone costs.</summary>
internal sealed class ChannelQueue : IRivalQueue
{
    private readonly Channel<Order> _orders = Channel.CreateUnbounded<Order>();

    public string Client => "";

    public ValueTask PublishAsync(Order order, CancellationToken stop) => _orders.Writer.WriteAsync(order, stop);

    public Task SetPrefetchAsync(ushort count) => throw new NotSupportedException();

    public async Task RunAsync()
    {
        await foreach (var order in _orders.Reader.ReadAllAsync())
        {
            OrderWorker.Handle(order);
        }
    }
}
