using System.Text.Json.Serialization;
using Microsoft.Extensions.Hosting;
using Wetware.Client;

namespace Wetware.NativeApp;

public sealed record Order(string Item, int Quantity = 1);

public sealed class SalesState
{
    public Dictionary<string, long> Sold { get; } = [];
}

public sealed class Sales : JsonMachine<SalesState, Order, string, long>
{
    public override long Query(string query) => State.Sold.GetValueOrDefault(query);

    protected override long Apply(Order command) => State.Sold[command.Item] = Query(command.Item) + command.Quantity;
}

public sealed class OrderHandler(IRemoteMachine<Order, string, long> sales) : IMessageHandler<Order>
{
    public async ValueTask HandleAsync(QueueMessage<Order> message, CancellationToken cancellationToken) =>
        await sales.ExecuteAsync(message.Value, cancellationToken);
}

public sealed class Buyer(IMessageQueue<Order> orders) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken) =>
        await orders.PublishAsync(new("milk"), cancellationToken: stoppingToken);
}

[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(SalesState))]
internal sealed partial class ShopJson : JsonSerializerContext;
