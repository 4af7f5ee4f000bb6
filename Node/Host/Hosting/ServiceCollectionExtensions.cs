using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Wetware.Host.Hosting;

/// <summary>Embeds a node in an application through dependency injection.</summary>
internal static class ServiceCollectionExtensions
{
    /// <summary>Adds the node, its session and its health checks.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Makes the options from the default ones, when the host starts.</param>
    /// <exception cref="InvalidOperationException">The host already runs a node, or has a client, whose session would conflict.</exception>
    public static IServiceCollection AddWetware(this IServiceCollection services, Func<WetwareOptions, WetwareOptions> configure)
    {
        HostedNode.Add(services, static supervisor => new WetwareNode(supervisor), _ => configure(WetwareOptions.Changeable()));
        services.TryAddSingleton(static provider => (WetwareNode)provider.GetRequiredService<HostedNode>().Node);
        return services;
    }
}
