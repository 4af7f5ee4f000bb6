using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Host;
using Wetware.Host.Hosting;

namespace Wetware.Client;

/// <summary>Adds a node to an application.</summary>
public static class WetwareHostExtensions
{
    /// <summary>
    /// Runs a node together with the host, with the options in the section <c>Wetware</c> of its configuration. Adds the node, its session
    /// and clients, and health checks with the tags "ready", "traffic" and "live". A rollout must wait for "ready". The options are read and
    /// checked when the host starts. After a transient fault the node restarts, and the injected objects stay valid. After a fatal one the
    /// host stops, and its <c>Run</c> throws.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="configure">Changes the options from the section.</param>
    /// <exception cref="InvalidOperationException">The host already has a node or a client.</exception>
    public static WetwareBuilder AddWetware(this IHostApplicationBuilder builder, Func<WetwareOptions, WetwareOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton(new SectionCheck.OnBuilder(WetwareOptions.Default));
        var section = builder.Configuration.GetSection(WetwareBuilder.Section);
        return new(builder.Services.AddWetware(Bind));

        WetwareOptions Bind(WetwareOptions defaults)
        {
            var options = OptionsBinder.Bind(section, defaults);
            return configure?.Invoke(options) ?? options;
        }
    }
}
