using Wetware.Client.Net;
using Wetware.Core;

namespace Wetware.Host.Membership;

/// <summary>The nodes of the cluster, as this node knows them. Safe for concurrent use.</summary>
internal interface IHosts
{
    /// <summary>This node.</summary>
    PeerId Self { get; }

    /// <summary>The nodes that are believed to be running, including this one, sorted by the text of their peer ids.</summary>
    IReadOnlyList<PeerId> List();

    /// <summary>
    /// The short names of the nodes that an operator has drained or removed. Programs and blobs are placed on them only as a last resort.
    /// </summary>
    IReadOnlySet<string> ListLeaving();

    /// <summary>
    /// Finds a node by its name, peer id or server id (the id of its current run). Returns <see cref="PeerId.None"/> unless exactly one
    /// matches.
    /// </summary>
    PeerId Resolve(string name);

    /// <summary>Returns a connection to another node. Borrowed: the caller must not dispose it.</summary>
    /// <exception cref="WetwareException">The node cannot be reached.</exception>
    Task<RemoteNode> ConnectAsync(PeerId peer);
}
