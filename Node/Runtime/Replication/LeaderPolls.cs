using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Replication;

/// <summary>Lets the long polls of consumers wait at the leader of their group. Safe for concurrent use.</summary>
/// <remarks>
/// Consumers on nodes 1, 2 and 3 wait for one queue. If each waited at its own replica, one message would wake all three, and two would
/// commit an empty lease. The leader sees all three polls, and wakes one.
/// </remarks>
internal sealed class LeaderPolls(GroupPeers peers)
{
    /// <summary>The most polls of this node at leaders, where they share connections with Raft. Further ones wait at the local replica.</summary>
    private const int WaitingMax = 2_048;

    private int _waiting;

    /// <summary>Waits at the leader. If that fails or is replaced, it waits at the local replica for the rest of the time.</summary>
    public async Task<Outcome> WaitAsync(LocalGroup local, GroupRequest request, CancellationToken stop)
    {
        var started = peers.Time.GetTimestamp();
        if (await TryWaitAsync(local, request, stop).ConfigureAwait(false) is { Kind: OutcomeKind.Committed } answered)
        {
            return answered;
        }

        var left = (request.Wait - peers.Time.GetElapsedTime(started)).TotalMilliseconds;
        var rest = request with { WaitMilliseconds = (uint)Math.Ceiling(Math.Max(0, left)) };
        return await local.ServiceFor(rest).ServeAsync(rest, default, stop).ConfigureAwait(false);
    }

    private async Task<Outcome?> TryWaitAsync(LocalGroup local, GroupRequest request, CancellationToken stop)
    {
        var leadership = local.Group.Leadership;
        var status = local.Group.Topology;
        if (status.Leader == NodeId.None || status.Leader == peers.Self || local.Group.Refusal is not null)
        {
            return null;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, leadership, local.Replica.Ended);
        try
        {
            return Interlocked.Increment(ref _waiting) > WaitingMax
                ? null
                : await peers.CallAsync(status.Leader, request.Wait + GroupPeers.Patience, RelayAsync, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }

        Task<Outcome> RelayAsync(Protocol.Wire.Consensus.Client remote, CancellationToken late) =>
            GroupRelay.RelayAsync(remote, request, late);
    }
}
