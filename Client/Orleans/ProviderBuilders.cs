using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Orleans;

[assembly: RegisterProvider("Wetware", "Clustering", "Silo", typeof(ProviderBuilders.Clustering))]
[assembly: RegisterProvider("Wetware", "Clustering", "Client", typeof(ProviderBuilders.Clustering))]
[assembly: RegisterProvider("Wetware", "GrainStorage", "Silo", typeof(ProviderBuilders.Storage))]
[assembly: RegisterProvider("Wetware", "Reminders", "Silo", typeof(ProviderBuilders.Reminders))]

namespace Wetware.Orleans;

/// <summary>Adds a Wetware provider for each section of the Orleans configuration whose ProviderType is "Wetware".</summary>
internal static class ProviderBuilders
{
    /// <summary>
    /// Settings in a provider's section that are not Wetware's: Orleans reads the first, and .NET Aspire adds the second.
    /// </summary>
    private static readonly string[] s_foreignKeys = ["ProviderType", "ServiceKey"];

    private static readonly string[] s_keys =
    [
        nameof(WetwareOrleansOptions.Prefix),
        nameof(WetwareOrleansOptions.Group),
        nameof(WetwareOrleansOptions.Timeout),
    ];

    /// <summary>
    /// Binds a provider's section to the options. All providers share one options object, so two sections must not disagree.
    /// </summary>
    private static void Bind(IServiceCollection services, IConfigurationSection section)
    {
        if (
            section
                .GetChildren()
                .ExceptBy([.. s_foreignKeys, .. s_keys], static one => one.Key, StringComparer.OrdinalIgnoreCase)
                .FirstOrDefault() is
            { } unknown
        )
        {
            throw new WetwareOptionsException($"{unknown.Path} is no setting of a Wetware provider; there are {string.Join(", ", s_keys)}");
        }

        Set(nameof(WetwareOrleansOptions.Prefix), static text => text, static (options, prefix) => options.Prefix = prefix);
        Set(
            nameof(WetwareOrleansOptions.Group),
            static text => ulong.Parse(text, CultureInfo.InvariantCulture),
            static (options, group) => options.Group = new(group)
        );
        Set(
            nameof(WetwareOrleansOptions.Timeout),
            static text => DurationText.Parse(text),
            static (options, timeout) => options.Timeout = timeout
        );

        void Set<T>(string name, Func<string, T> parse, Action<WetwareOrleansOptions, T> set)
            where T : notnull
        {
            if (section.GetSection(name) is not { Value: { } text, Path: var path })
            {
                return;
            }

            T value;
            try
            {
                value = parse(text);
            }
            catch (Exception failure) when (failure is FormatException or OverflowException)
            {
                throw new WetwareOptionsException($"{path} cannot be '{text}': {failure.Message}");
            }

            var earlier = services
                .Where(static one => one.ServiceType == typeof(Setting))
                .Select(static one => (Setting)one.ImplementationInstance!);
            if (earlier.FirstOrDefault(one => one.Name == name && !one.Value.Equals(value)) is { } other)
            {
                throw new WetwareOptionsException(
                    $"{path} differs from {other.Path}, but all Wetware providers of a host share their options"
                );
            }

            services.AddSingleton(new Setting(name, path, value)).Configure<WetwareOrleansOptions>(options => set(options, value));
        }
    }

    internal sealed class Clustering : IProviderBuilder<ISiloBuilder>, IProviderBuilder<IClientBuilder>
    {
        public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
            Bind(builder.UseWetwareClustering().Services, configurationSection);

        public void Configure(IClientBuilder builder, string? name, IConfigurationSection configurationSection) =>
            Bind(builder.UseWetwareClustering().Services, configurationSection);
    }

    internal sealed class Storage : IProviderBuilder<ISiloBuilder>
    {
        public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
            Bind(builder.AddWetwareGrainStorage(name ?? ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME).Services, configurationSection);
    }

    internal sealed class Reminders : IProviderBuilder<ISiloBuilder>
    {
        public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
            Bind(builder.UseWetwareReminderService().Services, configurationSection);
    }

    private sealed record Setting(string Name, string Path, object Value);
}
