using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Membership;

/// <summary>
/// Searches for another running process with the identity of this node, which is caused by a copy of the data folder. Both processes would
/// be the same member and could vote twice, so this one must not start. The search must run before this process listens, so that any
/// process that answers at an address of this node is another one.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="pool">The connections to other nodes.</param>
internal sealed class DuplicateIdentityProbe(PeerId self, PeerPool pool)
{
    /// <summary>The number of members that are asked for the addresses of this node. The first answer counts.</summary>
    private const int AskedMax = 8;

    /// <summary>
    /// How long each of the two steps can delay a start: asking members for this node's addresses, and dialling those addresses. Nodes that
    /// do not answer in this time are ignored.
    /// </summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    /// <summary>Searches for another process with this node's identity, and throws if it finds one.</summary>
    /// <param name="known">The addresses of nodes of the cluster.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    /// <exception cref="WetwareException">There is such a process.</exception>
    public async Task RequireNoneAsync(IEnumerable<Multiaddr> known, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(s_patience, pool.Time);
        var members = known.ToLookup(static address => address.Peer);
        var places = new HashSet<Multiaddr>(members[self]);
        var asked = members
            .Where(member => member.Key != self && !member.Key.IsNone)
            .Select(member => AskAsync(pool.GetAsync(member.Key, [.. member]), isOwned: false, limit.Token))
            .Concat(members[PeerId.None].Select(address => AskAsync(pool.MeetAsync(address), isOwned: true, limit.Token)))
            .Take(AskedMax);
        await foreach (var answer in Task.WhenEach(asked.ToArray()).ConfigureAwait(false))
        {
            if (await answer.ConfigureAwait(false) is { } addresses)
            {
                places.UnionWith(addresses);
                break;
            }
        }

        // The second step gets its own timeout: on a busy host, a process's first handshakes can use up the whole timeout of the first.
        using var second = cancellationToken.WithTimeout(s_patience, pool.Time);
        foreach (var address in places)
        {
            await RequireNobodyAsync(address, second.Token).ConfigureAwait(false);
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Asks a member for the addresses of this node.</summary>
    /// <returns>Empty if the member does not know the node; null if it does not answer.</returns>
    private async Task<IReadOnlyList<Multiaddr>?> AskAsync(Task<RemoteNode> dialing, bool isOwned, CancellationToken limit)
    {
        try
        {
            var remote = await dialing.WaitAsync(limit).ConfigureAwait(false);
            try
            {
                var query = Query.Match(IndexKey.Create(IndexKind.Peer, self.ToString()));
                var record = await new WetwareSession(remote.Session).FirstAsync(query, limit).ConfigureAwait(false);
                return record?.Addresses ?? [];
            }
            finally
            {
                if (isOwned)
                {
                    await remote.DisposeAsync().ConfigureAwait(false);
                }
            }
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task RequireNobodyAsync(Multiaddr address, CancellationToken limit)
    {
        RemoteNode twin;
        try
        {
            twin = await pool.GetAsync(self, [address]).WaitAsync(limit).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return;
        }

        await TellAsync(twin, limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new WetwareException(
            FailureReason.Conflict,
            $"another process runs with the identity of this node, at {address}, with a copy of its data folder or key; stop it first. "
                + "With an empty data folder and a new key, this one becomes a separate node"
        );
    }

    /// <summary>Makes the other process log that a process with the same identity tried to join.</summary>
    private async Task TellAsync(RemoteNode twin, CancellationToken limit)
    {
        var request = twin.Consensus.JoinRequest();
        request.Params.SetPeer(self.Bytes);
        request.Params.Node = MemberInfo.NodeOf(self, 0).Value;
        using var answer = request.Send(limit);
        _ = await answer.ConfigureAwait(false);
    }
}
