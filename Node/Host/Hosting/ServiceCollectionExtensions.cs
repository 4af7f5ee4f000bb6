using System.ComponentModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Core;

namespace Wetware.Host.Hosting;

/// <summary>Embeds a node in an application through dependency injection.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ServiceCollectionExtensions
{
    /// <summary>
    /// Runs a node together with the host. Its <see cref="WetwareNode"/> and <see cref="WetwareSession"/> can be injected anywhere, and
    /// calls wait for the start. After a transient fault the node restarts, and the injected objects stay valid. After a fatal fault the
    /// host stops, and its <c>Run</c> throws. Adds the health checks "wetware", "wetware-traffic" and "wetware-live", with the tags
    /// "ready", "traffic" and "live". A rollout must wait for "ready".
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">
    /// Changes the default options. The result is checked at once. The function is called again when the host starts, if configuration that
    /// it has read has changed.
    /// </param>
    /// <exception cref="WetwareOptionsException">An option cannot work.</exception>
    /// <exception cref="InvalidOperationException">The host already runs a node, or has a client, whose session would conflict.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetware(this IServiceCollection services, Func<WetwareOptions, WetwareOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        var options = LateOptions.Bind(services, () => configure?.Invoke(WetwareOptions.Default) ?? WetwareOptions.Default);
        options().Validate();
        return services.AddWetware((_, _) => options());
    }

    /// <inheritdoc cref="AddWetware(IServiceCollection, Func{WetwareOptions, WetwareOptions})" path="/summary|/exception"/>
    /// <param name="services">The host's services.</param>
    /// <param name="section">
    /// The section with the options, by their names: <c>{ "Listen": ["/ip4/0.0.0.0/tcp/9000"], "DataFolder": "data" }</c>. Unknown names
    /// are rejected. The section is checked at once, but the node gets the values that the section has when the host starts.
    /// </param>
    /// <param name="configure">
    /// Changes the options from the section. It is called again when the host starts, if the section, or other configuration that the
    /// function has read, has changed.
    /// </param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetware(
        this IServiceCollection services,
        IConfiguration section,
        Func<WetwareOptions, WetwareOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(section);
        var values = section.AsEnumerable().ToHashSet();
        var bound = LateOptions.Bind(services, Bind);

        // Validate at once, because existing programs catch the errors here. Watch the section itself for changes, because it need
        // not be part of the host's configuration.
        bound().Validate();
        return services.AddWetware((_, _) => values.SetEquals(section.AsEnumerable()) ? bound() : Bind());

        WetwareOptions Bind()
        {
            var options = OptionsBinder.Bind(section, WetwareOptions.Changeable());
            return configure?.Invoke(options) ?? options;
        }
    }

    /// <inheritdoc cref="AddWetware(IServiceCollection, Func{WetwareOptions, WetwareOptions})" path="/summary|/exception"/>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">
    /// Changes the default options, with access to other services. It is called, and its result is checked, when the host starts.
    /// </param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetware(
        this IServiceCollection services,
        Func<IServiceProvider, WetwareOptions, WetwareOptions> configure
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        HostedNode.Add(services, static supervisor => new WetwareNode(supervisor), provider => configure(provider, WetwareOptions.Default));
        services.TryAddSingleton(static provider => (WetwareNode)provider.GetRequiredService<HostedNode>().Node);
        return services;
    }

    /// <inheritdoc cref="ClientServiceCollectionExtensions.AddWetwareClient(IServiceCollection, IEnumerable{string}, Func{WetwareClientOptions, WetwareClientOptions})"/>
    /// <remarks>The package <c>Wetware.Client.Hosting</c> has the same method, and does not need the packages of a node.</remarks>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareClient(
        this IServiceCollection services,
        IReadOnlyList<string> addresses,
        Func<WetwareClientOptions, WetwareClientOptions>? configure = null
    ) => ClientServiceCollectionExtensions.AddWetwareClient(services, addresses, configure);
}
