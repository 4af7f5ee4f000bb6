using System.Text.Json;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Samples.Orders;

/// <summary>Stores each order as a key, and moves it from one queue to the next. Each step is one transaction.</summary>
internal sealed class OrderBook(WetwareSession session)
{
    public const string Orders = "orders";
    public const string Shipments = "shipments";

    private MessageQueue<Order>? _orders;
    private MessageQueue<Order>? _shipments;

    public static JsonPayloadSerializer<Order> Serializer { get; } = new(OrderJson.Default.Order);

    /// <summary>Returns false if the id is taken.</summary>
    public async Task<bool> PlaceAsync(Order order, CancellationToken stop)
    {
        var orders = _orders ??= await session.Queues.OpenAsync(Orders, Serializer, QueueOptions.Default, stop);
        var key = KeyOf(order.Id);
        try
        {
            await session.Queues.Transaction().Expect(key, revision: 0).Put(key, Encode(order)).Publish(orders, order).CommitAsync(stop);
            return true;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
        {
            return false;
        }
    }

    public async Task<Order?> FindAsync(Guid id, CancellationToken stop) =>
        await session.Keys.GetAsync(KeyOf(id), stop) is { } entry ? Serializer.Deserialize(entry.Value.Span) : null;

    /// <summary>The ack is part of the transaction, so an order that is delivered twice is shipped once.</summary>
    public async Task ShipAsync(QueueMessage<Order> message, CancellationToken stop)
    {
        var shipments = _shipments ??= await session.Queues.OpenAsync(Shipments, Serializer, QueueOptions.Default, stop);
        var order = message.Value with { IsShipped = true };
        await session
            .Queues.Transaction()
            .Ack(message.Lease)
            .Put(KeyOf(order.Id), Encode(order))
            .Publish(shipments, order)
            .CommitAsync(stop);
    }

    private static string KeyOf(Guid id) => $"orders/{id}";

    private static byte[] Encode(Order order) => JsonSerializer.SerializeToUtf8Bytes(order, OrderJson.Default.Order);
}
