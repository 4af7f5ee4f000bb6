using Wetware.Core.Multiformats;
using Wetware.Membership.Routing;

namespace Wetware.Host.Membership;

/// <summary>An event for the gossip loop. Invariant: exactly one of the fields is set.</summary>
internal readonly record struct GossipEvent
{
    private GossipEvent(byte[]? frame, Multiaddr? seed, Profile? profile, Publication? publication)
    {
        Frame = frame;
        Seed = seed;
        Profile = profile;
        Publication = publication;
    }

    /// <summary>A frame from another node.</summary>
    public byte[]? Frame { get; }

    /// <summary>An address where another member may listen.</summary>
    public Multiaddr? Seed { get; }

    /// <summary>The new profile of this node: what it announces about itself, such as its addresses and labels.</summary>
    public Profile? Profile { get; }

    /// <summary>A message to publish.</summary>
    public Publication? Publication { get; }

    /// <summary>Reports a gossip frame that has arrived from another node.</summary>
    public static GossipEvent Came(byte[] frame) => new(frame, null, null, null);

    /// <summary>Reports an address where another member may listen.</summary>
    public static GossipEvent Met(Multiaddr seed) => new(null, seed, null, null);

    /// <summary>Changes the node's profile.</summary>
    public static GossipEvent Said(Profile profile) => new(null, null, profile, null);

    /// <summary>Publishes a message.</summary>
    public static GossipEvent Published(Publication publication) => new(null, null, null, publication);
}
