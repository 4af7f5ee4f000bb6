using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Host;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>
/// The programs that a simulated host with a node runs as its <c>Main</c>: a plain node, or an application that embeds one.
/// </summary>
internal static class NodePrograms
{
    public static async Task RunNodeAsync(
        SimulatedHost host,
        WetwareOptions options,
        Func<WetwareNode, CancellationToken, Task>? application,
        CancellationToken stop
    )
    {
        var node = await WetwareNode.StartAsync(options, (ILoggerFactory)host.Logs, stop).ConfigureAwait(false);
        host.Node = node;
        await using (node.ConfigureAwait(false))
        {
            await Task.WhenAny(application?.Invoke(node, stop) ?? Task.CompletedTask, node.Completion).Unwrap().ConfigureAwait(false);
            await node.Completion.WaitAsync(stop).ConfigureAwait(false);
        }
    }

    public static async Task RunHostAsync(SimulatedHost host, IHost application, CancellationToken stop)
    {
        var node = application.Services.GetService<WetwareNode>()
            ?? throw new InvalidOperationException("the application has no node; call AddWetware(cluster.Configure)");
        application.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() => host.Node = node);
        var services = application.Services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();
        await application.RunAsync(stop).ConfigureAwait(false);
        await ThrowIfFailedAsync(services).ConfigureAwait(false);
    }

    /// <summary>Rethrows the failure of a background service. The generic host would only log it and stop.</summary>
    public static Task ThrowIfFailedAsync(List<BackgroundService> services) =>
        Task.WhenAll(services.Select(static service => service.ExecuteTask!).Where(static task => task is { IsFaulted: true }));
}
