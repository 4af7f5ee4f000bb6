using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Net;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Consensus.Joining;

/// <summary>
/// Asks other members whether they can connect to this one. If none can, the node works only over connections that it opens, which an
/// operator must know: the leader cannot send it a snapshot, and clients cannot use it.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="addresses">Returns the addresses that this node announces.</param>
/// <param name="find">Returns the peer id and the addresses of a member; null if it is unknown.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="report">Receives the health condition that says that this node is unreachable; null to clear it.</param>
/// <param name="logger">The log.</param>
internal sealed class ReachabilityProbe(
    RaftGroup group,
    Func<IReadOnlyList<Multiaddr>> addresses,
    Func<NodeId, (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)?> find,
    PeerPool pool,
    Action<HealthCondition?> report,
    ILogger logger
)
{
    /// <summary>After this many members have failed to connect, no more are asked.</summary>
    private const int FailuresMax = 3;

    /// <summary>How long a member may take to answer. It first tries for two seconds to connect to this node.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    /// <summary>The pause before the next probe, after a member could connect to this node.</summary>
    private static readonly TimeSpan s_calm = TimeSpan.FromMinutes(1);

    /// <summary>The pause between probes while no member could connect to this node.</summary>
    private static readonly TimeSpan s_alert = TimeSpan.FromSeconds(10);

    private bool _isTold;

    /// <summary>Probes this node's reachability periodically, until the node stops.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            // A node that is not a member yet needs no probe: the leader checks its addresses when it asks to join.
            var isMember = group.Status is var status && (status.Voters.Contains(status.Node) || status.Learners.Contains(status.Node));
            var result = isMember ? await AskAsync(status, stop).ConfigureAwait(false) : new Reachability.Reached();
            if (result is not Reachability.Uncertain)
            {
                Tell(result as Reachability.Failed, isMember);
            }

            await Task.Delay(isMember && result is Reachability.Reached ? s_calm : s_alert, pool.Time, stop).ConfigureAwait(false);
        }
    }

    private void Tell(Reachability.Failed? failed, bool isMember)
    {
        var own = string.Join(" or ", addresses());
        var message = $"no other member can connect to this node at {own}; restart it with another '--advertise' (option Advertise)";
        report(failed is null ? null : new(ConditionKind.Unreachable, default, message) { Replica = group.Topology.Node });
        if (failed is not null && !_isTold)
        {
            Log.Unreached(logger, own, failed.Reason);
        }
        else if (failed is null && _isTold && isMember)
        {
            Log.ReachedAgain(logger);
        }

        _isTold = failed is not null;
    }

    /// <summary>Asks the leader first, and then other members until one can connect.</summary>
    private async Task<Reachability> AskAsync(GroupStatus status, CancellationToken stop)
    {
        Reachability result = new Reachability.Uncertain();
        var failures = 0;
        foreach (var member in status.Voters.Concat(status.Learners).OrderByDescending(member => member == status.Leader))
        {
            if (member == status.Node || find(member) is not { } target)
            {
                continue;
            }

            var answer = await AskAsync(target.Peer, target.Addresses, stop).ConfigureAwait(false);
            if (answer is Reachability.Reached)
            {
                return answer;
            }

            result = answer as Reachability.Failed ?? result;
            failures += answer is Reachability.Failed ? 1 : 0;
            if (failures == FailuresMax)
            {
                break;
            }
        }

        Invariant.Check(failures <= FailuresMax && (failures > 0) == (result is Reachability.Failed));
        return result;
    }

    private async Task<Reachability> AskAsync(PeerId peer, IReadOnlyList<Multiaddr> at, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(s_patience, pool.Time);
        try
        {
            var remote = await pool.GetAsync(peer, at).WaitAsync(limit.Token).ConfigureAwait(false);
            var request = remote.Consensus.ReachRequest();
            var own = addresses();
            var wire = request.Params.InitAddrs(own.Count);
            for (var i = 0; i < own.Count; i++)
            {
                wire.SetData(i, own[i].Bytes);
            }

            using var answer = request.Send(limit.Token);
            var results = await answer.ConfigureAwait(false);
            return results.Reached ? new Reachability.Reached()
                : results.Note.Utf8.IsEmpty ? new Reachability.Uncertain()
                : new Reachability.Failed(results.Note.ToString());
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            // The member cannot be reached.
            stop.ThrowIfCancellationRequested();
            return new Reachability.Uncertain();
        }
    }
}
