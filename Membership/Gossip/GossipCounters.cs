namespace Wetware.Membership.Gossip;

/// <summary>
/// Counters of a node's gossip protocol since its start. A frame is one gossip packet, and a record is a member's signed description of
/// itself.
/// </summary>
internal sealed class GossipCounters
{
    /// <summary>Frames received.</summary>
    public long FramesIn { get; set; }

    /// <summary>Frames sent.</summary>
    public long FramesOut { get; set; }

    /// <summary>Frames or records dropped because they were not authentic.</summary>
    public long Forged { get; set; }

    /// <summary>Frames dropped because they were replays.</summary>
    public long Replayed { get; set; }

    /// <summary>Frames, records or pub/sub messages dropped because they were malformed.</summary>
    public long Malformed { get; set; }

    /// <summary>
    /// Frames, records or pub/sub messages dropped because their peer is unknown or not admitted to the cluster, or because too many frames
    /// came from unknown senders.
    /// </summary>
    public long Strangers { get; set; }

    /// <summary>Frames dropped because their sender exceeded the rate limit.</summary>
    public long Excess { get; set; }

    /// <summary>Frames ignored, except for their probes, because of their sender's low reputation score.</summary>
    public long Ignored { get; set; }

    /// <summary>Records that were not newer than the known ones.</summary>
    public long Stale { get; set; }

    /// <summary>Members that this node declared dead.</summary>
    public long Declared { get; set; }

    /// <summary>How many times this node was declared dead and refuted it.</summary>
    public long Refuted { get; set; }

    /// <summary>How many times this node detected that its process had been paused.</summary>
    public long Paused { get; set; }

    /// <summary>The total time in milliseconds by which this node ran late. If it grows, the host is overloaded.</summary>
    public long LateMs { get; set; }

    /// <summary>How many times another process with the same key was detected.</summary>
    public long Conflicts { get; set; }

    /// <summary>Pub/sub messages that were dropped because the application was too slow.</summary>
    public long Undelivered { get; set; }

    /// <summary>Peer exchanges that this node started. In one, two nodes swap random samples of the peers that they know.</summary>
    public long ExchangesBegun { get; set; }

    /// <summary>Exchanges that this node started and that were answered.</summary>
    public long ExchangesDone { get; set; }

    /// <summary>Exchanges that this node started and that were not answered in time.</summary>
    public long ExchangesLost { get; set; }

    /// <summary>Peer exchange requests and answers that were rejected, because they were unrequested, late or invalid.</summary>
    public long ExchangesRefused { get; set; }
}
