using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Membership;

namespace Wetware.Host.Control.Members;

/// <summary>The nodes in the routing table.</summary>
internal sealed class GossipedHosts(TableView table) : IMemberHosts
{
    /// <summary>The label for the zone of a node. Nodes of one zone can fail together: a room, a building, a provider's zone.</summary>
    private const string ZoneKey = "zone";

    public bool IsUp(PeerId peer) => table.TryFind(peer, out _);

    public string ZoneOf(PeerId peer) => table.TryFind(peer, out var record) ? record.Profile.MetaValue(ZoneKey) : "";

    public bool TryFind(PeerId peer, out IReadOnlyList<Multiaddr> addresses)
    {
        var isKnown = table.TryFind(peer, out var record);
        addresses = isKnown ? [.. record.Profile.Addresses] : [];
        return isKnown;
    }
}
