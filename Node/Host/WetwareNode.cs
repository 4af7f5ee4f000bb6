using Microsoft.Extensions.Logging;
using Wetware.Host.Startup;

namespace Wetware.Host;

/// <summary>
/// A peer of a Wetware cluster with all modules: programs, crawling and the in-memory services such as topics and channels. Start it, use
/// its <see cref="WetwareRuntime.Session"/>, stop it. Safe for concurrent use.
/// </summary>
public sealed class WetwareNode : WetwareRuntime
{
    internal WetwareNode(NodeSupervisor supervisor)
        : base(supervisor) { }

    /// <inheritdoc cref="WetwareRuntime.Options"/>
    internal new WetwareOptions Options => (WetwareOptions)base.Options;

    /// <inheritdoc cref="WetwareRuntime.StartAsync"/>
    public static Task<WetwareNode> StartAsync(
        WetwareOptions options,
        ILoggerFactory? logs = null,
        CancellationToken cancellationToken = default
    ) => CreateAndStartAsync(static supervisor => new WetwareNode(supervisor), options, logs, cancellationToken);
}
