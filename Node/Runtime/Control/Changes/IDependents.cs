using Wetware.Core;
using Wetware.Protocol.Changes;

namespace Wetware.Host.Control.Changes;

/// <summary>Things that depend on a node or on an account, such as detached programs. A module can implement it. Safe for concurrent use.</summary>
internal interface IDependents
{
    /// <summary>What happens to those on a node.</summary>
    Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop);

    /// <summary>What happens to those of the accounts whose rights change.</summary>
    Task<IEnumerable<Effect>> AssessAsync(AccessChange change, CancellationToken stop);

    /// <summary>Moves those off a drained node that do not move by themselves.</summary>
    /// <exception cref="WetwareException">One has not moved, and a later call may succeed.</exception>
    Task DrainAsync(PeerId node, CancellationToken stop);
}
