using Wetware.Core;
using Wetware.Host.Platform.Budget;
using Wetware.Rpc;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// Limits the memory that peers can make a node hold. Above the limit, the largest connection of the peer that uses the most memory is
/// closed.
/// </summary>
internal sealed class PeerMemory(MemoryBudget budget)
{
    /// <summary>The quota that all connections share.</summary>
    public SharedMemoryQuota All { get; } = new(budget.Connections);

    /// <summary>The quota of a connection without a login.</summary>
    public MemoryQuota NewStranger(PeerId peer, Func<bool> isMember) =>
        new(Limits.StrangerBytesMax, All) { IsPreferred = isMember, Owner = OwnerOf(peer) };

    /// <summary>The quota of a connection that this node opens to another one.</summary>
    public MemoryQuota NewLink() => new(Limits.PeerBytesMax, All) { IsPreferred = static () => true };

    /// <summary>The quota of a connection to a known peer, or to one of its programs.</summary>
    public MemoryQuota NewPeer(PeerId peer = default) => new(Limits.PeerBytesMax, All) { Owner = OwnerOf(peer) };

    private static PeerId? OwnerOf(PeerId peer) => peer.IsNone ? null : peer;
}
