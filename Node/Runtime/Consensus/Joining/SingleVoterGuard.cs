using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Consensus.Joining;

/// <summary>
/// Delays the election of a node whose data folder says that it is the only voter, because the folder may be a copy from before others
/// joined. The node first asks its known peers whether they run the same group with other voters. If the folder has not been in use
/// recently, it also gives the leader of such a group time to reach it.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="last">The last entry in the folder when the node started.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="lastAlone">How long ago a process last recorded in the folder that it was the only voter.</param>
/// <param name="recordAlone">Records in the folder that this node is the only voter at this moment.</param>
/// <param name="logger">The log.</param>
internal sealed class SingleVoterGuard(
    RaftGroup group,
    LogIndex last,
    PeerPool pool,
    Func<TimeSpan> lastAlone,
    Action recordAlone,
    ILogger logger
)
{
    private const int AskedMax = 16;

    /// <summary>How long the peers have time to answer. A node whose peers are gone must still start.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    /// <summary>How long a leader has time to reach this node. A leader dials a silent member every three seconds.</summary>
    private static readonly TimeSpan s_listening = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// If the folder records that this node was the only voter this recently, the node does not wait for a leader to contact it, because
    /// other nodes can hardly have joined since.
    /// </summary>
    private static readonly TimeSpan s_recent = s_interval * 3;

    /// <summary>Called on the Raft loop once this node is allowed to lead as the only voter.</summary>
    public Action? Allowed { get; init; }

    /// <summary>
    /// Whether a leader could know an address of this node. If false, the node does not wait to be contacted by a leader.
    /// </summary>
    public bool IsReachable { get; init; } = true;

    private bool IsAlone => group.Status.Voters is [var only] && only == group.Status.Node;

    /// <summary>
    /// Decides whether this node may lead the group as its only voter. Afterwards, periodically records in the folder that it is the only
    /// voter.
    /// </summary>
    /// <param name="loop">The Raft loop of the group.</param>
    /// <param name="known">The addresses of other nodes.</param>
    /// <param name="isFresh">Whether this node has just founded the group or joined it. Then its folder cannot be a copy.</param>
    /// <param name="stop">Ends the work.</param>
    public async Task RunAsync(RaftLoop loop, IEnumerable<Multiaddr> known, bool isFresh, CancellationToken stop)
    {
        if (!isFresh && !await MayLeadAsync(known, stop).ConfigureAwait(false))
        {
            return;
        }

        _ = loop.Post(new RaftEvent(RaftEventKind.Call, group.Id) { Subject = group.LeadAlone + Allowed });
        for (var changed = group.Changed; group.Status.Voters.IsEmpty; changed = group.Changed)
        {
            await changed.WaitAsync(stop).ConfigureAwait(false);
        }

        while (true)
        {
            if (IsAlone)
            {
                recordAlone();
            }

            await loop.Jobs.Pulse.NextAsync(s_interval, stop).ConfigureAwait(false);
        }
    }

    private async Task<bool> MayLeadAsync(IEnumerable<Multiaddr> known, CancellationToken stop)
    {
        // Read before the wait, because a leader that reaches this node can change its voters at any moment.
        var wasAlone = IsAlone;
        var isOld = await IsContinuedAsync(known, stop).ConfigureAwait(false);
        if (!isOld && IsReachable && IsAlone && lastAlone() > s_recent)
        {
            Log.ListensForLeader(logger, s_listening.TotalSeconds);
            using var limit = stop.WithTimeout(s_listening, pool.Time);
            while (IsAlone && group.Status.Leader == NodeId.None && !limit.IsCancellationRequested)
            {
                await group.Changed.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            stop.ThrowIfCancellationRequested();
            isOld = group.Status.Leader != NodeId.None;
        }

        if (isOld && wasAlone)
        {
            Log.FolderIsFromAlone(logger);
        }

        return !isOld;
    }

    private async Task<bool> IsContinuedAsync(IEnumerable<Multiaddr> known, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(s_patience, pool.Time);
        var asked = known.Distinct().Take(AskedMax).Select(address => ContinuesAsync(address, limit.Token)).ToArray();
        await foreach (var answer in Task.WhenEach(asked).ConfigureAwait(false))
        {
            if (await answer.ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether the node at an address continues the same group with other voters, and has committed entries beyond this node's log. The
    /// second condition excludes a removed member, which still knows other voters but has nothing newer.
    /// </summary>
    private async Task<bool> ContinuesAsync(Multiaddr address, CancellationToken limit) =>
        (await PeerStatus.AskAsync(pool, address, limit).ConfigureAwait(false)).Exists(status =>
            status.History == group.Directory.History && status.Commit > last && status.Voters.Any(voter => voter != group.Status.Node)
        );
}
