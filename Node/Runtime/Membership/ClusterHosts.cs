using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Membership;

/// <summary>The nodes of the cluster at the last tick of the gossip loop, and the connections to them.</summary>
internal sealed class ClusterHosts(PeerId self, TableView table, PeerPool pool, Func<IReadOnlySet<string>> listLeaving) : IHosts
{
    private const int ServerIdChars = 16;

    public PeerId Self => self;

    public IReadOnlyList<PeerId> List()
    {
        var peers = new SortedDictionary<string, PeerId>(StringComparer.Ordinal) { [self.ToString()] = self };
        foreach (ref readonly var record in table.Snapshot.Select(Query.All))
        {
            peers[record.Peer.ToString()] = record.Peer;
        }

        return [.. peers.Values];
    }

    public IReadOnlySet<string> ListLeaving() => listLeaving();

    public PeerId Resolve(string name)
    {
        if (PeerId.TryParse(name, out var peer))
        {
            return peer == self || table.TryFind(peer, out _) ? peer : PeerId.None;
        }

        if (name.Length != ServerIdChars)
        {
            // If two nodes share the name, it resolves to neither.
            return List().Where(one => NodeName.Matches(one, name)).ToArray() is [var named] ? named : PeerId.None;
        }

        return
            name.All(char.IsAsciiHexDigitLower)
            && table.Snapshot.TryFirst(Query.Match(IndexKey.Create(IndexKind.Server, name)), out var record)
            ? record.Peer
            : PeerId.None;
    }

    public Task<RemoteNode> ConnectAsync(PeerId peer) =>
        table.TryFind(peer, out var record)
            ? pool.GetAsync(peer, [.. record.Profile.Addresses])
            : Task.FromException<RemoteNode>(new WetwareException($"there is no node {peer} in the cluster"));
}
