using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Net;
using Wetware.Protocol;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// Asks other members whether they can connect to this one. If none can, the node works only over connections that it opens, which an
/// operator must know: the leader cannot send it a snapshot, and clients cannot use it.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="addresses">Returns the addresses that this node announces.</param>
/// <param name="find">Returns the peer id and the addresses of a member; null if it is unknown.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="note">Receives what an operator should know; empty if there is nothing.</param>
/// <param name="logger">The log.</param>
internal sealed class ReachabilityProbe(
    RaftGroup group,
    Func<IReadOnlyList<Multiaddr>> addresses,
    Func<NodeId, (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)?> find,
    PeerPool pool,
    Action<string> note,
    ILogger logger
)
{
    /// <summary>After this many members have failed to connect, no more are asked.</summary>
    private const int FailuresMax = 3;

    /// <summary>How long a member may take to answer. It tries for two seconds.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    /// <summary>The pause after a successful connection.</summary>
    private static readonly TimeSpan s_calm = TimeSpan.FromMinutes(1);

    /// <summary>The pause while no member has connected.</summary>
    private static readonly TimeSpan s_alert = TimeSpan.FromSeconds(10);

    private bool _isTold;

    /// <summary>Asks until the node stops.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            // The leader checks a new node itself, and refuses it.
            var isMember = group.Status is var status && (status.Voters.Contains(status.Node) || status.Learners.Contains(status.Node));
            var why = isMember ? await AskAsync(status, stop).ConfigureAwait(false) : "";
            if (why is not null)
            {
                Tell(why, isMember);
            }

            await Task.Delay(isMember && why is { Length: 0 } ? s_calm : s_alert, stop).ConfigureAwait(false);
        }
    }

    private void Tell(string why, bool isMember)
    {
        var (own, isUnreached) = (string.Join(" or ", addresses()), why.Length > 0);
        note(isUnreached ? $"no other member can connect to this node at {own}; restart it with another '--advertise'" : "");
        if (isUnreached && !_isTold)
        {
            Log.Unreached(logger, own, why);
        }
        else if (!isUnreached && _isTold && isMember)
        {
            Log.ReachedAgain(logger);
        }

        _isTold = isUnreached;
    }

    /// <summary>Asks the leader first, and then other members until one can connect.</summary>
    /// <returns>Why none can; empty if one can; null if none has tried.</returns>
    private async Task<string?> AskAsync(GroupStatus status, CancellationToken stop)
    {
        var (why, failures) = ((string?)null, 0);
        foreach (var member in status.Voters.Concat(status.Learners).OrderByDescending(member => member == status.Leader))
        {
            if (member == status.Node || find(member) is not { } target)
            {
                continue;
            }

            var answer = await AskAsync(target.Peer, target.Addresses, stop).ConfigureAwait(false);
            if (answer is { Length: 0 })
            {
                return "";
            }

            why = answer ?? why;
            failures += answer is null ? 0 : 1;
            if (failures == FailuresMax)
            {
                break;
            }
        }

        Invariant.Check(failures <= FailuresMax && (failures > 0) == (why is not null));
        return why;
    }

    private async Task<string?> AskAsync(PeerId peer, IReadOnlyList<Multiaddr> at, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(s_patience);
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
            return results.Reached ? ""
                : results.Note.ToString() is { Length: > 0 } why ? why
                : null;
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            // The member is away, or of an earlier version.
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }
}
