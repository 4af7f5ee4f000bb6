using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Orleans;

/// <summary>
/// Configures Orleans to use the host's <see cref="WetwareSession"/>, which comes from an embedded node or from a client.
/// </summary>
public static class WetwareOrleansExtensions
{
    /// <summary>Uses Wetware for clustering, the default grain storage and reminders.</summary>
    public static ISiloBuilder UseWetware(this ISiloBuilder silo, Action<WetwareOrleansOptions>? configure = null) =>
        silo.UseWetwareClustering(configure).UseWetwareReminderService().AddWetwareGrainStorageAsDefault();

    /// <summary>Uses Wetware for clustering only. All providers of a silo share the same options.</summary>
    public static ISiloBuilder UseWetwareClustering(this ISiloBuilder silo, Action<WetwareOrleansOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        AddStore(silo.Services, configure);
        silo.Services.AddSingleton<IMembershipTable, MembershipTable>();
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, ShutdownBarrier>());
        return silo;
    }

    /// <summary>Uses Wetware for reminders only. All providers of a silo share the same options.</summary>
    public static ISiloBuilder UseWetwareReminderService(this ISiloBuilder silo, Action<WetwareOrleansOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        AddStore(silo.Services, configure);
        silo.Services.AddSingleton<IReminderTable, ReminderTable>();
        return silo.AddReminders();
    }

    /// <summary>Uses Wetware for the default grain storage only. All providers of a silo share the same options.</summary>
    public static ISiloBuilder AddWetwareGrainStorageAsDefault(this ISiloBuilder silo, Action<WetwareOrleansOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        AddStore(silo.Services, configure);
        return silo.AddWetwareGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);
    }

    /// <summary>
    /// Adds the grain storage under a provider name, such as "PubSubStore". All provider names share the same options and the same stored
    /// data: the name is not part of a state's key.
    /// </summary>
    public static ISiloBuilder AddWetwareGrainStorage(this ISiloBuilder silo, string name)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentException.ThrowIfNullOrEmpty(name);
        AddStore(silo.Services, configure: null);
        silo.Services.AddGrainStorage(name, static (provider, _) => ActivatorUtilities.CreateInstance<GrainStorage>(provider));
        return silo;
    }

    /// <summary>Lets an Orleans client find the gateways of silos that use Wetware. It only reads keys.</summary>
    public static IClientBuilder UseWetwareClustering(this IClientBuilder client, Action<WetwareOrleansOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        AddStore(client.Services, configure);
        client.Services.TryAddSingleton<MembershipTable>();
        client.Services.AddSingleton<IGatewayListProvider, GatewayList>();
        return client;
    }

    private static void AddStore(IServiceCollection services, Action<WetwareOrleansOptions>? configure)
    {
        services.Configure<WetwareOrleansOptions>(options => configure?.Invoke(options));
        services.TryAddSingleton(static provider => new KeyStore(
            provider.GetService<WetwareSession>()
                ?? throw new WetwareOptionsException(
                    "Orleans needs a Wetware node or client in its host: call AddWetware, AddWetwareRuntime or AddWetwareClient"
                ),
            provider.GetRequiredService<IOptions<WetwareOrleansOptions>>().Value,
            provider.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId
        ));
    }
}
