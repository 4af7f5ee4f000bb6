using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;

namespace Wetware.Samples.Web;

/// <summary>Consumes the orders. The workers of all instances share them.</summary>
internal sealed class OrderWorker(IServiceProvider services) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The host constructs its hosted services before it starts the node, so the constructor cannot take the session.
        var session = services.GetRequiredService<WetwareSession>();
        var orders = await session.Queues.OpenAsync("orders", cancellationToken: stoppingToken);
        await foreach (var lease in orders.ConsumeAsync(cancellationToken: stoppingToken))
        {
            Console.WriteLine($"shipping {Encoding.UTF8.GetString(lease.Payload.Span)}");
            await lease.AckAsync(stoppingToken);
        }
    }
}
