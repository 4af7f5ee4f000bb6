using Microsoft.EntityFrameworkCore;

namespace Wetware.Samples.Outbox;

public sealed record OrderPlaced(Guid OrderId);

public static class OrderPlacedHandler
{
    /// <summary>Wolverine saves the change in the transaction that marks the message as handled in its inbox.</summary>
    public static async Task HandleAsync(OrderPlaced placed, Shop shop, CancellationToken cancellationToken)
    {
        var order = await shop.Orders.SingleAsync(order => order.Id == placed.OrderId, cancellationToken);
        order.Shipments++;
    }
}
