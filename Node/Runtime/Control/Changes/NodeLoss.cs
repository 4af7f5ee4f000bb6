using Wetware.Core;

namespace Wetware.Host.Control.Changes;

/// <summary>How a node goes away.</summary>
internal enum LossKind
{
    /// <summary>It stops, and may return with its data folder.</summary>
    Stop,

    /// <summary>It keeps running, but its votes, programs and data move to other nodes as far as possible.</summary>
    Drain,

    /// <summary>It leaves for good, and the cluster loses its data folder.</summary>
    Removal,
}

/// <summary>A node that is to go away.</summary>
/// <param name="Peer">The node.</param>
/// <param name="Kind">How it goes.</param>
/// <param name="IsLinear">
/// Whether reads are linearizable. False if there is no leader, because an operator still needs an answer then.
/// </param>
internal sealed record NodeLoss(PeerId Peer, LossKind Kind, bool IsLinear)
{
    public string Name => NodeName.Of(Peer);
}
