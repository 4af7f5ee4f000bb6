using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Control.Members;

/// <summary>What gossip knows about the nodes on which the members run.</summary>
internal interface IMemberHosts
{
    /// <summary>Whether gossip knows the node.</summary>
    bool IsUp(PeerId peer);

    /// <summary>Returns the node's <c>zone</c> label; empty if it has none, or gossip does not know the node.</summary>
    string ZoneOf(PeerId peer);

    /// <summary>Returns the addresses of a node; false if gossip does not know it.</summary>
    bool TryFind(PeerId peer, out IReadOnlyList<Multiaddr> addresses);
}
