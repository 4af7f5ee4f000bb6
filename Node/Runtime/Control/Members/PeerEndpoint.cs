using Wetware.Core;
using Wetware.Host.Membership;
using Wetware.Host.Platform.Net;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Control.Members;

/// <summary>The services for other nodes of the cluster: Raft messages and gossip. They are not part of a session.</summary>
/// <param name="consensus">Creates the Raft service for a peer, which speaks only for itself.</param>
/// <param name="gossip">Receives membership frames.</param>
/// <param name="pool">The connections that this node opens.</param>
internal sealed class PeerEndpoint(Func<PeerId, ConsensusServer> consensus, GossipLoop gossip, PeerPool pool)
{
    /// <summary>Grants the Raft and gossip services to a node that has logged in, for as long as its rights are valid.</summary>
    public void Write(SessionRights rights, Peering.Builder wire)
    {
        Invariant.Check(!rights.IsNone && !rights.Account.IsNone);
        pool.EndPause(rights.Account);
        using var forConsensus = rights.Serve<Protocol.Wire.Consensus.Client>(consensus(rights.Account));
        using var forGossip = rights.Serve<Gossip.Client>(new GossipServer(gossip, rights.Account));
        wire.SetConsensus(forConsensus);
        wire.SetGossip(forGossip);
    }

    /// <summary>Grants only the question about the election of a founder, to a peer that may turn out to be a client.</summary>
    public void WriteForElection(SessionRights rights, Peering.Builder wire)
    {
        using var election = rights.Serve<Protocol.Wire.Consensus.Client>(new ElectionServer(consensus(rights.Account)));
        wire.SetConsensus(election);
    }

    private sealed class ElectionServer(ConsensusServer whole) : Protocol.Wire.Consensus.IServer
    {
        public ValueTask FoundingAsync(
            CallContext<Protocol.Wire.Consensus.FoundingParams.Reader, Protocol.Wire.Consensus.FoundingResults.Builder> call
        ) => whole.FoundingAsync(call);
    }
}
