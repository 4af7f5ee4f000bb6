using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Samples.Orders;

/// <summary>Stores each order as a key, and moves it from one queue to the next. Each step is one transaction.</summary>
internal sealed class OrderBook(
    IQueueClient queues,
    IKeyClient keys,
    [FromKeyedServices(OrderBook.Orders)] IMessageQueue<Order> orders,
    [FromKeyedServices(OrderBook.Shipments)] IMessageQueue<Order> shipments
)
{
    public const string Orders = "orders";
    public const string Shipments = "shipments";

    public static JsonPayloadSerializer<Order> Serializer { get; } = new(OrderJson.Default.Order);

    /// <summary>Returns false if the id is taken.</summary>
    public async Task<bool> PlaceAsync(Order order, CancellationToken stop)
    {
        var key = KeyOf(order.Id);
        try
        {
            await queues.Transaction().Expect(key, revision: 0).Put(key, Encode(order)).Publish(orders, order).CommitAsync(stop);
            return true;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
        {
            return false;
        }
    }

    public async Task<Order?> FindAsync(Guid id, CancellationToken stop) =>
        await keys.GetAsync(KeyOf(id), stop) is { } entry ? Serializer.Deserialize(entry.Value.Span) : null;

    /// <summary>The ack is part of the transaction, so an order that is delivered twice is shipped once.</summary>
    public async Task ShipAsync(QueueMessage<Order> message, CancellationToken stop)
    {
        var order = message.Value with { IsShipped = true };
        await queues.Transaction().Ack(message.Lease).Put(KeyOf(order.Id), Encode(order)).Publish(shipments, order).CommitAsync(stop);
    }

    private static string KeyOf(Guid id) => $"orders/{id}";

    private static byte[] Encode(Order order) => JsonSerializer.SerializeToUtf8Bytes(order, OrderJson.Default.Order);
}
