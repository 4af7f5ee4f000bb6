using Wetware.Client;

namespace Wetware.Cli.Tests.Packages;

/// <summary>The code in <c>docs/guides/consumers.md</c>. It is compiled, and not run.</summary>
internal static class ConsumerSnippets
{
    public static async Task ProcessAsync(MessageQueue orders, CancellationToken stopping)
    {
        var options = new HandlerOptions { Concurrency = 16 };
        await orders.ProcessAsync(async (message, token) => await ShipAsync(message.Payload, token), options, stopping);
    }

    public static async Task LoopAsync(MessageQueue orders, CancellationToken stopping)
    {
        await foreach (var next in orders.ConsumeAsync(cancellationToken: stopping))
        {
            await using var lease = next;
            await ShipAsync(lease.Payload, stopping);
            lease.Complete();
        }
    }

    private static ValueTask ShipAsync(ReadOnlyMemory<byte> order, CancellationToken cancellationToken) =>
        Stream.Null.WriteAsync(order, cancellationToken);
}
