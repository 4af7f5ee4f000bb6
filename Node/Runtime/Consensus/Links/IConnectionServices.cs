using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Host.Consensus.Links;

/// <summary>
/// The services that a node offers over its connections once it has started. Components that run earlier receive them as a task.
/// </summary>
internal interface IConnectionServices
{
    /// <summary>Creates the bootstrap capability for an accepted connection.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="loggedIn">Called at each login, with whether the peer is a node of the cluster.</param>
    Capability NewTerminal(PeerConnection connection, Action<bool> loggedIn);

    /// <summary>Creates the service for the Raft messages of a peer, over a connection that this node has opened.</summary>
    Capability NewReverseLink(PeerId peer, Route route);

    bool IsMember(PeerId peer);
}
