using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Hosting;

namespace Wetware.Client;

/// <summary>Adds a node to an application.</summary>
public static class WetwareHostExtensions
{
    /// <summary>
    /// Runs a node together with the host, with the options in the section <c>Wetware</c> of its configuration. Adds the node, its session
    /// and clients, and health checks with the tags "ready", "traffic" and "live". A rollout must wait for "ready".
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="configure">Changes the options from the section.</param>
    /// <exception cref="WetwareOptionsException">An option is unknown or invalid.</exception>
    /// <exception cref="InvalidOperationException">The host already has a node or a client.</exception>
    public static WetwareBuilder AddWetware(this IHostApplicationBuilder builder, Func<WetwareOptions, WetwareOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton(new SectionCheck.OnBuilder(WetwareOptions.Default));
        return new(builder.Services.AddWetware(builder.Configuration.GetSection(WetwareBuilder.Section), configure));
    }
}
