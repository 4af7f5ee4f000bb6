using Wetware.Client;

namespace Wetware.Samples.Orders;

/// <summary>Ships an order. The handlers of all instances of the application share the queue.</summary>
internal sealed class ShippingHandler(OrderBook book) : IMessageHandler<Order>
{
    public async ValueTask HandleAsync(QueueMessage<Order> message, CancellationToken cancellationToken) =>
        await book.ShipAsync(message, cancellationToken);
}
