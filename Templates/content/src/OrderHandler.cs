using Wetware.Client;

namespace Service;

/// <summary>Books each order. The message is acked when this returns, and retried if it throws.</summary>
public sealed class OrderHandler(IRemoteMachine<Order, string, long> sales, Warehouse warehouse, ILogger<OrderHandler> logger)
    : IMessageHandler<Order>
{
    public async ValueTask HandleAsync(QueueMessage<Order> message, CancellationToken cancellationToken)
    {
        var order = message.Value;
        await warehouse.ReserveAsync(order, cancellationToken);

        // A message can be delivered twice. With this key, a repeat has no effect.
        var total = await sales.ExecuteAsync(order, idempotencyKey: order.Id, cancellationToken);
        logger.LogInformation("booked order {Id}; {Total} sold", order.Id, total);
    }
}
