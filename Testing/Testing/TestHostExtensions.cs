using Microsoft.Extensions.DependencyInjection;
using Wetware.Client.Hosting;
using Wetware.Host.Hosting;
using Wetware.Testing.Hosts;

namespace Wetware.Testing;

/// <summary>For tests that run one host of an application in real time, as <c>WebApplicationFactory</c> does.</summary>
public static class TestHostExtensions
{
    /// <summary>
    /// Gives the host a new, open cluster of one node on a free loopback port. Its temporary folder is deleted with the host. This replaces
    /// the application's addresses, peers, data folder, key and access rules. A host with a client gets such a node beside it.
    /// </summary>
    /// <example><c>factory.WithWebHostBuilder(web => web.ConfigureServices(services => services.UseTemporaryNode()))</c></example>
    public static IServiceCollection UseTemporaryNode(this IServiceCollection services) =>
        services
            .AddSingleton(static _ => new TemporaryNode())
            .AddSingleton<OptionsOverride>(static provider => provider.GetRequiredService<TemporaryNode>().Isolate)
            .AddSingleton<AddressOverride>(static provider => provider.GetRequiredService<TemporaryNode>().StartFor);

    /// <summary>
    /// Waits until the host's handlers have finished all messages, also those that they and the host's state machines publish meanwhile.
    /// It waits for pending retries, but not for paused queues or for messages that were published with a delay.
    /// </summary>
    /// <param name="services">The services of a host that has started.</param>
    /// <param name="timeout">The longest wait; a minute if null.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="Exception">The first exception that a handler has thrown since the last call.</exception>
    /// <exception cref="TimeoutException">The handlers are still busy. The message says with what.</exception>
    /// <exception cref="InvalidOperationException">The host has no handler.</exception>
    public static Task WaitForIdleHandlersAsync(
        this IServiceProvider services,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        return new IdleWait(services).RunAsync(timeout ?? TimeSpan.FromMinutes(1), cancellationToken);
    }
}
