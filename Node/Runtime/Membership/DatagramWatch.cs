using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Membership;

/// <summary>
/// Notices that no datagram reaches this node, for example because only its TCP port is mapped. The node then gossips over connections, and
/// asks its peers to do the same. The peers still send empty datagrams, so the node notices when datagrams arrive again. Safe for
/// concurrent use.
/// </summary>
/// <param name="logger">Gets the warning.</param>
/// <param name="advertised">The addresses of this node. If all are behind relays, it expects no datagram, and does not warn.</param>
internal sealed class DatagramWatch(ILogger logger, IEnumerable<Multiaddr> advertised)
{
    /// <summary>
    /// If no datagram arrives within this many milliseconds after one was sent, the node concludes that it receives none. Gossip records
    /// live several times as long, so they do not expire meanwhile.
    /// </summary>
    private const ulong SilenceMs = 3_000;

    /// <summary>
    /// Milliseconds for which a peer's request to gossip over a connection stays valid. The peer repeats the request with each frame.
    /// </summary>
    private const ulong RequestMs = 15_000;

    /// <summary>The maximum number of peers that get their gossip over connections on request. Further ones are sent datagrams.</summary>
    private const int PeersMax = 1_024;

    /// <summary>The number of frames that arrive over connections, with no datagram in between, after which a warning is logged.</summary>
    private const int FramesBeforeWarning = 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<PeerId, ulong> _askedAt = [];
    private readonly bool _hasOwnPort = advertised.Any(static address => !address.TrySplitCircuit(out _));
    private ulong? _waitsSince;
    private long _frames;

    /// <summary>Called for each received datagram.</summary>
    public void Hear()
    {
        lock (_gate)
        {
            _waitsSince = null;
            _frames = 0;
        }
    }

    /// <summary>Called before each gossip frame that is short enough for a datagram is sent.</summary>
    /// <returns>Whether this node receives no datagrams, and whether the peer has reported that it receives none.</returns>
    public (bool IsDeaf, bool IsPeerDeaf) Send(in PeerId peer, ulong now)
    {
        lock (_gate)
        {
            _waitsSince ??= now;
            return (now > _waitsSince + SilenceMs, _askedAt.TryGetValue(peer, out var at) && now < at + RequestMs);
        }
    }

    /// <summary>
    /// Called for each frame that arrives over a connection. An empty frame is the peer's request to get its gossip over connections too.
    /// </summary>
    public void Receive(in PeerId peer, bool isRequest, ulong now)
    {
        lock (_gate)
        {
            if (_hasOwnPort && now > _waitsSince + SilenceMs && ++_frames == FramesBeforeWarning)
            {
                Log.NoDatagrams(logger);
            }

            if (isRequest && (_askedAt.ContainsKey(peer) || HasRoom(now)))
            {
                _askedAt[peer] = now;
            }

            Invariant.Check(_askedAt.Count <= PeersMax);
        }
    }

    private bool HasRoom(ulong now)
    {
        foreach (var (peer, at) in _askedAt)
        {
            if (now >= at + RequestMs)
            {
                _askedAt.Remove(peer);
            }
        }

        return _askedAt.Count < PeersMax;
    }
}
