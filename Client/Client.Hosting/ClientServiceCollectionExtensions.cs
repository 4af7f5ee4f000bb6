using System.ComponentModel;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>Adds a client of a cluster to a host.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class ClientServiceCollectionExtensions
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
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareClient(
        this IServiceCollection services,
        // Wetware.Host has a method of the same name that takes a list. This parameter has another type, so calls are not ambiguous in a
        // file that imports both namespaces.
        IEnumerable<string> addresses,
        Func<WetwareClientOptions, WetwareClientOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(addresses);
        var nodes = RequireSome(addresses);
        var options = LateOptions.Bind(services, () => configure?.Invoke(WetwareClientOptions.Default) ?? WetwareClientOptions.Default);
        return services.AddWetwareClient(_ => nodes, (_, _) => options());
    }

    /// <summary>Connects the host to a cluster, whose addresses are read from the configuration when the host starts.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="addresses">A section with an array of multiaddrs, or with one text in which commas separate them.</param>
    /// <param name="configure">Changes the default options. It is also called when the host starts.</param>
    /// <exception cref="InvalidOperationException">The host already has a client, or runs a node, whose session would conflict.</exception>
    [OverloadResolutionPriority(-1)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareClient(
        this IServiceCollection services,
        IConfigurationSection addresses,
        Func<WetwareClientOptions, WetwareClientOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(addresses);
        return services.AddWetwareClient(
            _ => RequireSome(Read(addresses), $" in '{addresses.Path}'"),
            (_, options) => configure?.Invoke(options) ?? options
        );
    }

    /// <summary>Connects the host to a cluster, with addresses and options that come from other services when the host starts.</summary>
    /// <exception cref="InvalidOperationException">The host already has a client, or runs a node, whose session would conflict.</exception>
    [OverloadResolutionPriority(-2)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareClient(
        this IServiceCollection services,
        Func<IServiceProvider, IEnumerable<string>> addresses,
        Func<IServiceProvider, WetwareClientOptions, WetwareClientOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(addresses);
        HostedConnection.Register(services, isNode: false, "wetware-client", provider =>
        {
            var options = configure?.Invoke(provider, WetwareClientOptions.Default) ?? WetwareClientOptions.Default;
            (var nodes, options) = provider.GetService<AddressOverride>() is { } test
                ? test(options)
                : (WarnOfUnread(RequireSome(addresses(provider)), provider), WithConfiguredSecret(options, provider));
            var isStrict = options.Strict || HostedConnection.IsConfiguredStrict(provider);
            return new HostedClient(
                WetwareClient.Create(nodes, options),
                provider.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware"),
                provider.GetRequiredService<IHostApplicationLifetime>(),
                provider.GetRequiredService<ApplicationConditions>(),
                isStrict
            ).ConnectOnDemand();
        });
        services.TryAddSingleton(static provider => provider.GetRequiredService<HostedClient>().Client);
        services.TryAddSingleton(static provider => provider.GetRequiredService<WetwareClient>().Session);
        return services;
    }

    /// <summary>Takes <c>Wetware:Secret</c> or <c>Wetware:SecretFile</c> of the host's configuration, unless the options have a secret.</summary>
    private static WetwareClientOptions WithConfiguredSecret(WetwareClientOptions options, IServiceProvider provider)
    {
        if (options is not { Secret: null, SecretFile: null, IsIsolated: false } || provider.GetService<IConfiguration>() is not { } host)
        {
            return options;
        }

        var section = host.GetSection(WetwareBuilder.Section);
        var secret = section.GetSection(nameof(options.Secret));
        return options with
        {
            Secret = secret.Exists() ? string.Join(',', Read(secret)) : null,
            SecretFile = section[nameof(options.SecretFile)],
        };
    }

    private static string[] WarnOfUnread(string[] nodes, IServiceProvider provider)
    {
        var join = provider.GetService<IConfiguration>()?.GetSection($"{WetwareBuilder.Section}:Join").AsEnumerable() ?? [];
        var configured = string.Join(',', join.Select(static pair => pair.Value).Where(static text => !string.IsNullOrEmpty(text)));
        if (configured.Length > 0 && !Array.Exists(nodes, node => configured.Contains(node, StringComparison.Ordinal)))
        {
            UnreadJoin(provider.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware"));
        }

        return nodes;
    }

    [LoggerMessage(
        3104,
        LogLevel.Warning,
        "this call of AddWetwareClient does not read the section 'Wetware', so 'Wetware:Join' has no effect; call builder.AddWetwareClient()"
    )]
    private static partial void UnreadJoin(ILogger logger);

    private static IEnumerable<string> Read(IConfigurationSection section) =>
        section.Value is { Length: > 0 } text
            ? text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : section
                .GetChildren()
                .Select(static child => child.Value ?? throw new WetwareOptionsException($"{child.Path} is not an address"));

    private static string[] RequireSome(IEnumerable<string> addresses, string place = "") =>
        addresses.ToArray() is [_, ..] nodes
            ? nodes
            : throw new WetwareOptionsException($"AddWetwareClient requires the address of a node{place}, such as /ip4/10.0.0.1/tcp/9000");
}
