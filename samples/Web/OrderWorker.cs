using System.Text;
using Wetware.Client;
using Wetware.Client.Hosting;

namespace Wetware.Samples.Web;

/// <summary>Handles the orders. The workers of all instances share them.</summary>
internal sealed class OrderWorker : IQueueHandler
{
    public ValueTask HandleAsync(QueueMessage message, CancellationToken cancellationToken)
    {
        Console.WriteLine($"shipping {Encoding.UTF8.GetString(message.Payload.Span)}");
        return ValueTask.CompletedTask;
    }
}
