using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Cli.Connections;

/// <summary>The running nodes. Translates between their names, which people use, and the ids that calls need.</summary>
internal sealed class NodeNames(ClusterRecord[] records)
{
    /// <summary>
    /// Reads the running nodes from the connected node. If the client may not list them, the result is empty, and commands use ids in place
    /// of names.
    /// </summary>
    public static async Task<NodeNames> ReadAsync(WetwareSession session, TimeSpan timeout, CancellationToken stop)
    {
        try
        {
            return new(await RequestTimeout.WithinAsync(timeout, limit => session.QueryAsync(Query.All, limit), stop).ToArrayAsync(stop));
        }
        catch (WetwareException denial) when (denial.Reason == FailureReason.Denied)
        {
            return new([]);
        }
    }

    /// <summary>The only node with this name, start of a name, or peer id; null if there is none.</summary>
    public ClusterRecord? Find(string text) =>
        Array.FindAll(records, one => NodeName.Matches(one.Peer, text.TrimStart('/')) || one.Peer.ToString() == text) is [var found]
            ? found
            : null;

    /// <summary>The server id of a peer, which identifies one run of that node; null if the peer is not among the running nodes.</summary>
    public string? ServerOf(PeerId peer) => Array.Find(records, one => one.Peer == peer)?.Server.ToString();

    /// <summary>The name of a node; its server id if it is not known.</summary>
    public string NameOf(ServerId server) =>
        Array.Find(records, one => one.Server == server) is { } found ? NodeName.Of(found.Peer) : server.ToString();
}
