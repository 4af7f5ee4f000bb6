using Microsoft.Extensions.Hosting;
using Wetware.Client.Hosting;

namespace Wetware.Client;

/// <summary>Adds a client of a cluster to an application.</summary>
public static class WetwareClientExtensions
{
    /// <summary>
    /// Connects the host to the nodes in <c>Wetware:Join</c> of its configuration, without running one. Adds the session, its clients, and
    /// health checks with the tags "ready", "traffic" and "live". If no node answers, the host starts anyway, and calls wait for up to
    /// <see cref="WetwareClientOptions.OutageMax"/>.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="configure">Changes the default options, when the host starts.</param>
    /// <exception cref="InvalidOperationException">The host already has a node or a client.</exception>
    public static WetwareBuilder AddWetwareClient(
        this IHostApplicationBuilder builder,
        Func<WetwareClientOptions, WetwareClientOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var addresses = ClientServiceCollectionExtensions.Read(builder.Configuration.GetSection($"{WetwareBuilder.Section}:Join"));
        return new(builder.Services.AddWetwareClient(addresses, configure));
    }
}
