using System.Text;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Wetware.Client;

namespace Wetware.Extensions;

/// <summary>
/// Implements standard .NET services on replicated keys. The services for dependency injection use the registered <see cref="KeyClient"/>
/// if there is one, and otherwise the keys of the <see cref="WetwareSession"/>.
/// </summary>
public static class WetwareExtensions
{
    /// <summary>The maximum length of a prefix, in bytes of UTF-8. It leaves room for a hash in the rest of a key.</summary>
    private const int PrefixBytesMax = 512;

    /// <summary>
    /// Adds an <see cref="IDistributedCache"/>, which HybridCache and ASP.NET Core sessions use. Entries are durable, and are never
    /// evicted: they stay until they expire or are removed. An entry has at most 262,128 bytes. An unused entry with a sliding
    /// expiration can outlast its window by a twentieth, and by at most a minute, so that most reads need no write.
    /// </summary>
    /// <param name="services">The host's services, with a node or a client.</param>
    /// <param name="prefix">The prefix of the replicated keys, which nothing else may use: 1 to 512 bytes.</param>
    public static IServiceCollection AddWetwareCache(this IServiceCollection services, string prefix = "cache/")
    {
        ArgumentNullException.ThrowIfNull(services);
        RequirePrefix(prefix);
        return services.AddSingleton<IDistributedCache>(provider => new WetwareCache(
            KeysOf(provider),
            prefix,
            provider.GetService<TimeProvider>() ?? TimeProvider.System,
            new(KeysOf(provider), OptionsOf(provider).CacheTimeout, nameof(WetwareAdapterOptions.CacheTimeout))
        ));
    }

    /// <summary>
    /// Stores the key ring in the cluster, so that all instances can read each other's cookies. The Data Protection keys are stored
    /// unencrypted unless you also call a method such as <c>ProtectKeysWithCertificate</c>.
    /// </summary>
    /// <param name="builder">Data Protection, in a host with a node or a client.</param>
    /// <param name="prefix">The prefix of the replicated keys, which nothing else may use: 1 to 512 bytes.</param>
    public static IDataProtectionBuilder PersistKeysToWetware(this IDataProtectionBuilder builder, string prefix = "data-protection/")
    {
        ArgumentNullException.ThrowIfNull(builder);
        RequirePrefix(prefix);
        builder
            .Services.AddOptions<KeyManagementOptions>()
            .Configure<IServiceProvider>(
                (options, provider) =>
                    options.XmlRepository = new WetwareXmlRepository(
                        KeysOf(provider),
                        prefix,
                        new(KeysOf(provider), OptionsOf(provider).KeyRingTimeout, nameof(WetwareAdapterOptions.KeyRingTimeout))
                    )
            );
        return builder;
    }

    /// <summary>Adds the keys under "config/" as configuration, and reloads it when they change.</summary>
    /// <param name="builder">The configuration.</param>
    /// <param name="keys">The keys of a connected client or a running node.</param>
    /// <param name="configure">Changes the prefix, and the handling of failures.</param>
    public static IConfigurationBuilder AddWetwareKeys(
        this IConfigurationBuilder builder,
        KeyClient keys,
        Action<WetwareConfigurationSource>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var source = new WetwareConfigurationSource(keys);
        configure?.Invoke(source);
        return builder.Add(source);
    }

    private static WetwareAdapterOptions OptionsOf(IServiceProvider provider) =>
        provider.GetService<IOptions<WetwareAdapterOptions>>()?.Value ?? new();

    private static KeyClient KeysOf(IServiceProvider provider) =>
        provider.GetService<KeyClient>() ?? provider.GetRequiredService<WetwareSession>().Keys;

    private static void RequirePrefix(string prefix)
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Encoding.UTF8.GetByteCount(prefix), PrefixBytesMax, nameof(prefix));
    }
}
