using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Control.Members;

/// <summary>The data from gossip about the nodes of members.</summary>
internal interface IMemberHosts
{
    /// <summary>Whether gossip knows the node.</summary>
    bool IsUp(PeerId peer);

    /// <summary>Its label <c>zone</c>; empty if it has none or is unknown.</summary>
    string ZoneOf(PeerId peer);

    /// <summary>Returns the addresses of a node; false if gossip does not know it.</summary>
    bool TryFind(PeerId peer, out IReadOnlyList<Multiaddr> addresses);
}
