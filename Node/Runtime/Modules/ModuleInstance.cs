using System.Diagnostics.Metrics;
using Wetware.Client;
using Wetware.Host.Sessions;

namespace Wetware.Host.Modules;

/// <summary>A module during one run of a node. The node disposes of it after the node's connections have closed.</summary>
public abstract class ModuleInstance : IAsyncDisposable
{
    /// <summary>Its name in logs and health conditions.</summary>
    public abstract string Name { get; }

    /// <summary>
    /// The module's counters of rare events. The node exports them as zero before their first use, so that an alert sees their first
    /// increase.
    /// </summary>
    public virtual IEnumerable<Counter<long>> RareCounters => [];

    /// <summary>Creates the services that it offers to sessions. Called once. No two services of a node can have the same name.</summary>
    public virtual IEnumerable<ISessionService> CreateServices() => [];

    /// <summary>Does its work in the background. A failure is logged and becomes a health condition, and the node continues.</summary>
    /// <param name="session">The node's own session.</param>
    /// <param name="stopping">
    /// Canceled when the node begins to stop. The session stays usable until the returned task ends, but at most for
    /// <see cref="RuntimeOptions.StopTimeout"/>.
    /// </param>
    public virtual Task RunAsync(WetwareSession session, CancellationToken stopping) => Task.CompletedTask;

    /// <inheritdoc/>
    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }
}
