using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>Provides the node for the calls of a session. Safe for concurrent use.</summary>
internal interface ISessionSource
{
    /// <summary>
    /// The capabilities of the node to which the session is connected at this moment. If that node is lost, calls fail as disconnected.
    /// </summary>
    GrantedServices Current { get; }

    /// <summary>How long a call is repeated while no node or no leader answers.</summary>
    TimeSpan OutageMax => WetwareClientOptions.Default.OutageMax;

    /// <summary>The node or client that owns the session; null for a session that was obtained through another session.</summary>
    SessionOwner? Owner => null;

    /// <summary>Returns a service of the application that embeds the node. It is borrowed.</summary>
    /// <exception cref="WetwareException">The node has no such service, or does not grant it.</exception>
    Capability FindExtra(string name) => Current.FindExtra(name);

    /// <summary>The id of the node's cluster, followed by the ids of the clusters from which it was recovered; empty if unknown.</summary>
    Task<IReadOnlyList<ulong>> GetLineageAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<ulong>>([]);

    /// <summary>Waits until another node has replaced a lost one.</summary>
    /// <param name="lost">The capabilities of the lost node.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False if there will be no other node.</returns>
    /// <exception cref="WetwareException">No node answered in time.</exception>
    ValueTask<bool> RenewAsync(GrantedServices lost, CancellationToken cancellationToken);

    /// <summary>Waits briefly to see whether the session switches from an unavailable node to another one.</summary>
    /// <returns>False if the session stays with the unavailable node.</returns>
    Task<bool> LeavesAsync(GrantedServices unavailable, CancellationToken cancellationToken) => Task.FromResult(false);
}
