using Wetware.Core;
using Wetware.Membership.Gossip.Broadcast;
using Wetware.Membership.Gossip.Pex;

namespace Wetware.Membership.Gossip;

/// <summary>
/// The state that the parts of one node's gossip protocol share: present and former members, broadcast links, outgoing packets, and the
/// time.
/// </summary>
internal sealed class NodeState
{
    private Prng _prng;

    internal NodeState(GossipOptions options, ulong tail, ulong seed, ulong now)
    {
        Options = options;
        Tail = tail;
        _prng = new Prng(seed);
        Now = now;
        Rings = new Rings(tail, options.Rings, View);
        Tombstones = new Tombstones(options.TombstonesMax, (ulong)options.TombstoneMs);
        SendQueue = new SendQueue(tail, options);
        PeerScores = new PeerScores(now);
        Links = new Links(PeerScores);
        Tree = new BroadcastTree(options, View, Tombstones, Rings, Links, SendQueue);
        Topics = new TopicTree(options, Rings, Links, SendQueue, Counters);
        Probes = new Probes(options, tail, View, Rings, SendQueue);
        Detector = new FailureDetector(options, tail, now, View, Rings, Contacts, SendQueue, Probes);
        Reconciler = new Reconciler(options, View, Tombstones, SendQueue);
        Joiner = new Joiner(options, View, SendQueue);
        Sampler = new PeerSampler(options.Pex, tail, Counters, now, ref _prng);
    }

    internal GossipOptions Options { get; }

    /// <summary>This node's short name: the last 64 bits of its peer id, which identify it in gossip packets.</summary>
    internal ulong Tail { get; }

    /// <summary>The current time in milliseconds, which never goes back.</summary>
    internal ulong Now { get; set; }

    internal MemberView View { get; } = new();

    internal Contacts Contacts { get; } = new();

    internal Rings Rings { get; }

    internal Tombstones Tombstones { get; }

    internal SendQueue SendQueue { get; }

    internal PeerScores PeerScores { get; }

    internal Links Links { get; }

    internal BroadcastTree Tree { get; }

    internal TopicTree Topics { get; }

    internal Probes Probes { get; }

    internal FailureDetector Detector { get; }

    internal Reconciler Reconciler { get; }

    internal Joiner Joiner { get; }

    internal PeerSampler Sampler { get; }

    internal GossipCounters Counters { get; } = new();

    /// <summary>Changes of the member list that the application has not taken yet.</summary>
    internal Queue<MemberChange> Changes { get; } = new();

    /// <summary>All randomness of the node.</summary>
    internal ref Prng Random => ref _prng;
}
