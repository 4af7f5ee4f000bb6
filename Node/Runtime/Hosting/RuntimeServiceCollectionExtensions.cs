using System.ComponentModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;

namespace Wetware.Host.Hosting;

/// <summary>Embeds the runtime (a node without the optional modules) by dependency injection.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RuntimeServiceCollectionExtensions
{
    /// <summary>
    /// Runs a node together with the host. Its options are read and checked when the host starts. Its <see cref="WetwareRuntime"/> and
    /// <see cref="WetwareSession"/> can be injected anywhere, and calls wait for the start. After a transient fault the node restarts, and
    /// the injected objects stay valid. After a fatal one the host stops, and its <c>Run</c> throws. Adds the health checks "wetware",
    /// "wetware-traffic" and "wetware-live", with the tags "ready", "traffic" and "live". A rollout must wait for "ready".
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Changes the default options, with access to other services.</param>
    /// <exception cref="InvalidOperationException">The host already runs a node, or has a client, whose session would conflict.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareRuntime(
        this IServiceCollection services,
        Func<IServiceProvider, RuntimeOptions, RuntimeOptions> configure
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        return HostedNode.Add(
            services,
            static supervisor => new WetwareRuntime(supervisor),
            provider => configure(provider, RuntimeOptions.Default)
        );
    }

    /// <inheritdoc cref="AddWetwareRuntime(IServiceCollection, Func{IServiceProvider, RuntimeOptions, RuntimeOptions})" path="/summary|/exception"/>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Changes the default options.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareRuntime(this IServiceCollection services, Func<RuntimeOptions, RuntimeOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return services.AddWetwareRuntime((_, options) => configure(options));
    }

    /// <inheritdoc cref="AddWetwareRuntime(IServiceCollection, Func{IServiceProvider, RuntimeOptions, RuntimeOptions})" path="/summary|/exception"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareRuntime(this IServiceCollection services) =>
        services.AddWetwareRuntime(static options => options);

    /// <inheritdoc cref="AddWetwareRuntime(IServiceCollection, Func{IServiceProvider, RuntimeOptions, RuntimeOptions})" path="/summary|/exception"/>
    /// <param name="services">The host's services.</param>
    /// <param name="section">The section with the options, by their names. Unknown names are rejected.</param>
    /// <param name="configure">Changes the options from the section.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareRuntime(
        this IServiceCollection services,
        IConfiguration section,
        Func<RuntimeOptions, RuntimeOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(section);
        return services.AddWetwareRuntime(
            (_, _) =>
            {
                var options = OptionsBinder.Bind(section, new RuntimeOptions());
                return configure?.Invoke(options) ?? options;
            }
        );
    }
}
