using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>Adds a client of a cluster to a host.</summary>
internal static class ClientServiceCollectionExtensions
{
    /// <summary>Adds the client, its session and its health checks. The addresses and options are read when the host starts.</summary>
    /// <exception cref="InvalidOperationException">The host already has a client, or runs a node, whose session would conflict.</exception>
    public static IServiceCollection AddWetwareClient(
        this IServiceCollection services,
        IEnumerable<string> addresses,
        Func<WetwareClientOptions, WetwareClientOptions>? configure = null
    )
    {
        HostedConnection.Register(services, isNode: false, "wetware-client", provider =>
        {
            var options = configure?.Invoke(WetwareClientOptions.Default) ?? WetwareClientOptions.Default;
            (var nodes, options) = provider.GetService<AddressOverride>() is { } test
                ? test(options)
                : (RequireSome(addresses), WithConfiguredSecret(options, provider));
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

    /// <summary>The values of a section with an array, or with one text in which commas separate them. Each enumeration reads it anew.</summary>
    public static IEnumerable<string> Read(IConfigurationSection section)
    {
        var values = section.Value is { Length: > 0 } text
            ? text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : section
                .GetChildren()
                .Select(static child => child.Value ?? throw new WetwareOptionsException($"{child.Path} is not an address"));
        foreach (var value in values)
        {
            yield return value;
        }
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

    private static string[] RequireSome(IEnumerable<string> addresses) =>
        addresses.ToArray() is [_, ..] nodes
            ? nodes
            : throw new WetwareOptionsException(
                $"AddWetwareClient requires the address of a node in '{WetwareBuilder.Section}:Join', such as /ip4/10.0.0.1/tcp/9000"
            );
}
