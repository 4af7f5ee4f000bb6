using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Net;
using Wetware.Protocol;

namespace Wetware.Host.Consensus.Joining;

/// <summary>Asks another node for the status and the health conditions of its replicas.</summary>
internal static class PeerStatus
{
    /// <summary>Asks the node at an address for the status of group 1.</summary>
    /// <returns>Empty if it does not answer in time.</returns>
    public static async Task<List<GroupStatus>> AskAsync(PeerPool pool, Multiaddr address, CancellationToken limit)
    {
        try
        {
            return await pool.AskAsync(address, remote => AskAsync(remote.Consensus, all: false, limit), limit).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return [];
        }
    }

    /// <summary>Asks a connected node about all its groups, or only about group 1.</summary>
    public static async Task<List<GroupStatus>> AskAsync(Protocol.Wire.Consensus.Client node, bool all, CancellationToken limit)
    {
        using var answer = node.Status(all, limit);
        return GroupStatus.ReadAll((await answer.ConfigureAwait(false)).Groups);
    }
}
