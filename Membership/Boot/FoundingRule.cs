using Wetware.Core;

namespace Wetware.Membership.Boot;

/// <summary>
/// Decides whether a node that found no cluster founds one, when several nodes may start at the same time. The node sends discovery
/// requests and listens for a while. A node answers only once it has a cluster, or has decided to found or join one. So an answer means
/// that there is a cluster to join. Otherwise, the asking node with the lowest peer id founds a cluster, and the others keep asking until
/// it answers. Each node must ask several times within that listening window. Without I/O.
/// </summary>
internal sealed class FoundingRule
{
    /// <summary>
    /// The limit, in listening windows, for how long peers with lower ids can postpone this node's decision. If such a peer has not founded
    /// a cluster by then, this node stops waiting for it.
    /// </summary>
    private const ulong WindowsMax = 4;

    private readonly ulong _decideAtMax;
    private readonly PeerId _self;
    private readonly string _ns;
    private readonly ulong _windowMs;
    private ulong _decideAt;

    /// <summary>Starts the listening window of a node that has sent its first discovery request.</summary>
    /// <param name="self">The node's peer id.</param>
    /// <param name="ns">The name of the node's cluster.</param>
    /// <param name="windowMs">How long to listen in milliseconds. Every node must ask more than once in this time.</param>
    /// <param name="now">The present, in milliseconds.</param>
    public FoundingRule(in PeerId self, string ns, ulong windowMs, ulong now)
    {
        _self = self;
        _ns = ns;
        _windowMs = windowMs;
        _decideAt = now + windowMs;
        _decideAtMax = now + (WindowsMax * windowMs);
    }

    /// <summary>Whether there is a cluster to join.</summary>
    public bool Joins { get; private set; }

    /// <summary>Handles a packet that another peer signed.</summary>
    public void Hear(BootPacket packet, ulong now)
    {
        ArgumentNullException.ThrowIfNull(packet);
        if (packet.Namespace != _ns)
        {
            return;
        }

        if (packet.Kind == BootPacketKind.Response)
        {
            Joins = true;
        }
        else if (packet.Peer < _self && packet.Distance < SurveyRule.OtherClusters)
        {
            // The sender has a lower id, so it should found the cluster and then answer. Wait for it; if it goes silent for a whole window,
            // this node founds the cluster itself.
            _decideAt = Math.Clamp(now + _windowMs, _decideAt, _decideAtMax);
        }
    }

    /// <summary>Whether this node must found the cluster now.</summary>
    public bool Founds(ulong now) => !Joins && now >= _decideAt;
}
