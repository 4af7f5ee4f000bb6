using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>Adds a client of a cluster to a host.</summary>
public static class ClientServiceCollectionExtensions
{
    /// <summary>
    /// Connects the host to a cluster without running a node. <see cref="WetwareClient"/> and <see cref="WetwareSession"/> can be injected
    /// anywhere. If no node answers, the host starts anyway, and calls wait for up to <see cref="WetwareClientOptions.OutageMax"/>. Adds
    /// the health checks "wetware-client", "wetware-client-traffic" and "wetware-client-live", with the tags "ready", "traffic" and "live".
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="addresses">The multiaddrs of at least one node. The first one that answers is used.</param>
    /// <param name="configure">Changes the default options.</param>
    /// <exception cref="WetwareOptionsException">No address is given.</exception>
    /// <exception cref="InvalidOperationException">The host already has a client, or runs a node, whose session would conflict.</exception>
    public static IServiceCollection AddWetwareClient(
        this IServiceCollection services,
        // Wetware.Host has a method of this name for a list. With another type here, a file can import both namespaces.
        IEnumerable<string> addresses,
        Func<WetwareClientOptions, WetwareClientOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(addresses);
        string[] nodes = [.. addresses];
        if (nodes.Length == 0)
        {
            throw new WetwareOptionsException("AddWetwareClient requires the address of a node, such as /ip4/10.0.0.1/tcp/9000");
        }

        var options = configure?.Invoke(WetwareClientOptions.Default) ?? WetwareClientOptions.Default;
        HostedConnection.Register(services, isNode: false, "wetware-client", provider => new HostedClient(
            WetwareClient.Create(nodes, options),
            provider.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware"),
            provider.GetRequiredService<IHostApplicationLifetime>()
        ));
        services.TryAddSingleton(static provider => provider.GetRequiredService<HostedClient>().Client);
        services.TryAddSingleton(static provider => provider.GetRequiredService<WetwareClient>().Session);
        return services;
    }
}
