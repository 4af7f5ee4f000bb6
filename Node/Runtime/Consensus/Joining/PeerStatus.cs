using System.Collections.Immutable;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Net;
using Wetware.Protocol;

namespace Wetware.Host.Consensus.Joining;

/// <summary>What another node says about one of its groups.</summary>
internal sealed record PeerStatus(ulong History, NodeId Leader, Term Term, LogIndex Commit, ImmutableArray<NodeId> Voters, bool IsReady)
{
    /// <summary>Asks the node at an address for the status of its groups.</summary>
    /// <returns>Empty if it does not answer in time.</returns>
    public static async Task<List<PeerStatus>> AskAsync(PeerPool pool, Multiaddr address, CancellationToken limit)
    {
        try
        {
            return await pool.AskAsync(address, remote => AskAsync(remote, limit), limit).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return [];
        }
    }

    /// <summary>Asks a connected node.</summary>
    public static async Task<List<PeerStatus>> AskAsync(RemoteNode remote, CancellationToken limit)
    {
        using var answer = remote.Consensus.Status(all: false, limit);
        var groups = new List<PeerStatus>();
        foreach (var wire in (await answer.ConfigureAwait(false)).Groups)
        {
            groups.Add(new(wire.History, new(wire.Leader), new(wire.Term), new(wire.Commit), NodeList.Read(wire.Voters), wire.Ready));
        }

        return groups;
    }
}
