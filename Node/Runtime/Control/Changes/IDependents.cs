using Wetware.Core;
using Wetware.Protocol.Changes;

namespace Wetware.Host.Control.Changes;

/// <summary>
/// Assesses how a change affects one kind of resource that depends on a node or an account, such as detached programs. These resources are
/// the dependents. A module can implement this interface. Safe for concurrent use.
/// </summary>
internal interface IDependents
{
    /// <summary>The effects of a node's stop, drain or removal on the dependents on that node.</summary>
    Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop);

    /// <summary>The effects of a change of rights on the dependents that the affected accounts own.</summary>
    Task<IEnumerable<Effect>> AssessAsync(AccessChange change, CancellationToken stop);

    /// <summary>Moves dependents off a drained node, if they do not move by themselves.</summary>
    /// <exception cref="WetwareException">A dependent has not moved, and a later call may succeed.</exception>
    Task DrainAsync(PeerId node, CancellationToken stop);
}
