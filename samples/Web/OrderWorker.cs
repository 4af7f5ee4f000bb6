using Wetware.Client;

namespace Wetware.Samples.Web;

internal sealed record Order(string Item);

internal sealed class OrderWorker : IMessageHandler<Order>
{
    public ValueTask HandleAsync(QueueMessage<Order> message, CancellationToken cancellationToken)
    {
        Console.WriteLine($"shipping {message.Value.Item}");
        return ValueTask.CompletedTask;
    }
}
