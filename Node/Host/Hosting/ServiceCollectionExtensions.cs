using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Hosting;

/// <summary>Embedding by dependency injection.</summary>
public static class ServiceCollectionExtensions
{
    /// <summary>
    /// Runs a node together with the host. If the node fails, the host stops. After the start, the node's <see cref="WetwareNode"/> and
    /// <see cref="WetwareSession"/> can be injected. Adds a health check named "wetware".
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Changes the default options. The result is checked at once.</param>
    /// <exception cref="WetwareOptionsException">An option cannot work.</exception>
    /// <exception cref="InvalidOperationException">The host already runs a node, or has a client, whose session would conflict.</exception>
    public static IServiceCollection AddWetware(this IServiceCollection services, Func<WetwareOptions, WetwareOptions>? configure = null)
    {
        var options = configure?.Invoke(WetwareOptions.Default) ?? WetwareOptions.Default;
        options.Validate();
        return services.AddWetware((_, _) => options);
    }

    /// <inheritdoc cref="AddWetware(IServiceCollection, Func{WetwareOptions, WetwareOptions})" path="/summary|/exception"/>
    /// <param name="services">The host's services.</param>
    /// <param name="section">
    /// The section with the options, by their names: <c>{ "Listen": ["/ip4/0.0.0.0/tcp/9000"], "DataFolder": "data" }</c>. Unknown names
    /// are rejected. The result is checked at once.
    /// </param>
    /// <param name="configure">Changes the options from the section.</param>
    public static IServiceCollection AddWetware(
        this IServiceCollection services,
        IConfiguration section,
        Func<WetwareOptions, WetwareOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(section);
        var options = OptionsBinder.Bind(section);
        options = configure?.Invoke(options) ?? options;
        options.Validate();
        return services.AddWetware((_, _) => options);
    }

    /// <inheritdoc cref="AddWetware(IServiceCollection, Func{WetwareOptions, WetwareOptions})" path="/summary|/exception"/>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">
    /// Changes the default options, with access to other services. It is called, and its result is checked, when the host starts.
    /// </param>
    public static IServiceCollection AddWetware(
        this IServiceCollection services,
        Func<IServiceProvider, WetwareOptions, WetwareOptions> configure
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        Refuse<WetwareHostedService>(
            services,
            "AddWetware was already called: a host runs one node. Start further nodes with WetwareNode.StartAsync"
        );
        Refuse<WetwareClientHostedService>(
            services,
            "AddWetwareClient was already called: its session would conflict with the node's. Use WetwareClient.ConnectAsync instead"
        );
        services.AddSingleton(provider => new WetwareHostedService(
            () => configure(provider, WetwareOptions.Default),
            provider.GetRequiredService<ILoggerFactory>(),
            provider.GetRequiredService<IHostApplicationLifetime>()
        ));
        services.AddHostedService(static provider => provider.GetRequiredService<WetwareHostedService>());
        services.TryAddSingleton(static provider => provider.GetRequiredService<WetwareHostedService>().Node);
        services.TryAddSingleton(static provider => provider.GetRequiredService<WetwareNode>().Session);
        services
            .AddHealthChecks()
            .Add(
                new HealthCheckRegistration(
                    "wetware",
                    static provider => new WetwareHealthCheck(provider.GetRequiredService<WetwareHostedService>()),
                    failureStatus: null,
                    tags: null
                )
            );
        return services;
    }

    /// <summary>
    /// Connects the host to a cluster without running a node. The connection starts and stops with the host. After the start, its <see
    /// cref="WetwareClient"/> and <see cref="WetwareSession"/> can be injected. Adds a health check named "wetware-client".
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="addresses">The multiaddrs of at least one node. The first one that answers is used.</param>
    /// <param name="configure">Changes the default options.</param>
    /// <exception cref="WetwareOptionsException">No address is given.</exception>
    /// <exception cref="InvalidOperationException">The host already has a client, or runs a node, whose session would conflict.</exception>
    public static IServiceCollection AddWetwareClient(
        this IServiceCollection services,
        IReadOnlyList<string> addresses,
        Func<WetwareClientOptions, WetwareClientOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(addresses);
        if (addresses.Count == 0)
        {
            throw new WetwareOptionsException("AddWetwareClient requires the address of a node, such as /ip4/10.0.0.1/tcp/9000");
        }

        Refuse<WetwareClientHostedService>(
            services,
            "AddWetwareClient was already called. Connect to further clusters with WetwareClient.ConnectAsync"
        );
        Refuse<WetwareHostedService>(services, "AddWetware was already called: use the node's own session instead of a client");
        var options = configure?.Invoke(WetwareClientOptions.Default) ?? WetwareClientOptions.Default;
        services.AddSingleton(new WetwareClientHostedService(addresses, options));
        services.AddHostedService(static provider => provider.GetRequiredService<WetwareClientHostedService>());
        services.TryAddSingleton(static provider => provider.GetRequiredService<WetwareClientHostedService>().Client);
        services.TryAddSingleton(static provider => provider.GetRequiredService<WetwareClient>().Session);
        services
            .AddHealthChecks()
            .Add(
                new HealthCheckRegistration(
                    "wetware-client",
                    static provider => provider.GetRequiredService<WetwareClientHostedService>(),
                    failureStatus: null,
                    tags: null
                )
            );
        return services;
    }

    private static void Refuse<T>(IServiceCollection services, string why)
    {
        if (services.Any(static service => service.ServiceType == typeof(T)))
        {
            throw new InvalidOperationException(why);
        }
    }
}
