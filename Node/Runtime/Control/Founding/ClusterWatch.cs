using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Membership;
using Wetware.Host.Platform.Storage;
using Wetware.Membership.Routing;
using Wetware.Protocol.Health;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Announces by gossip from which cluster the data of this node comes (its lineage), and compares that with the announcements of the other
/// nodes. So nodes notice within seconds when there is a second cluster with their name. If this node's cluster has no data, the node
/// abandons it and restarts to join the other one. If both are empty, the one with the lower id continues. Otherwise, the node tells an
/// operator what to do, and stops serving if its cluster was replaced, or has lost an <see cref="AddressClaim"/>.
/// </summary>
/// <param name="consensus">The Raft layer of this node. It receives the advice as a health condition.</param>
/// <param name="table">The routing table, which has the announcements of the other nodes.</param>
/// <param name="folder">The data folder of this node.</param>
/// <param name="logger">The log.</param>
internal sealed class ClusterWatch(IFoundingMember consensus, TableView table, DataFolder folder, ILogger logger)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>The interval at which the same advice is logged again.</summary>
    private static readonly TimeSpan s_repeat = TimeSpan.FromMinutes(1);

    private readonly RaftGroup _group = consensus.Group;
    private Kinship _saidOf;
    private long? _saidAt;

    /// <summary>Whether the node was started with addresses to join.</summary>
    public bool IsToldToJoin { get; init; }

    /// <summary>The connections over which an older cluster is asked for its voters; null if this watch does not run.</summary>
    public Platform.Net.PeerPool? Pool { get; init; }

    /// <summary>Whether another node has the data of a cluster with this name. Safe for concurrent use.</summary>
    public bool KnowsCluster => !table.IsAlone && Others().Exists(static other => other.Profile.Lineage is { Id: not 0 });

    private Lineage Own
    {
        get
        {
            var histories = _group.Directory.Histories;
            return new Lineage(histories, histories.Length > 0 && !GroupFounding.IsBlank(_group.Status.Digest));
        }
    }

    /// <summary>Announces and compares until the node stops.</summary>
    /// <param name="announce">Announces the lineage of this node.</param>
    /// <param name="stop">Ends the work.</param>
    public async Task RunAsync(Action<Lineage> announce, CancellationToken stop)
    {
        var fencing = new ClusterFencing(_group, folder, logger);
        fencing.Resume();
        Lineage? announced = null;
        for (var round = 0; ; round++)
        {
            var changed = _group.Changed;
            var news = table.Changed;
            var own = Own;
            if (!own.Equals(announced))
            {
                announced = own;
                announce(own);
            }

            var evidence = table.IsAlone ? new(Kinship.Same, null) : Judge(own);
            consensus.Conditions.Cluster = evidence.Condition;
            if (evidence is { Kinship: Kinship.Predecessor, Condition: not null })
            {
                fencing.Begin(evidence.Condition.Message);
            }

            if (evidence.Kinship == Kinship.Rival && Pool is not null && !fencing.IsBegun)
            {
                MemberInfo[] ours = [consensus.Self, .. _group.Directory.Members];
                if (await AddressClaim.FindAsync(own, ours, Others(), Pool, round, stop).ConfigureAwait(false) is { } advice)
                {
                    fencing.Begin(advice);
                }
            }

            if (evidence.Kinship == Kinship.Yields && await HasGivenWayAsync().ConfigureAwait(false))
            {
                return;
            }

            Tell(evidence);
            if (evidence.Condition is null && table.IsAlone)
            {
                await Task.WhenAny(changed, news).WaitAsync(stop).ConfigureAwait(false);
                if (!table.IsAlone)
                {
                    continue;
                }
            }

            // A node without a cluster wakes at the next change, so that it announces its lineage as soon as it is a member. If it became a
            // voter and died before that announcement, the others would think that it has lost its data.
            var pulse = consensus.Loop.Jobs.Pulse.NextAsync(s_interval, stop);
            await (own.Id == 0 ? Task.WhenAny(changed, pulse).Unwrap() : pulse).ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
        }
    }

    /// <summary>
    /// Waits until a member of a cluster has found this node. Members keep dialling the addresses of their voters and former voters, in
    /// case a host there has lost its disk.
    /// </summary>
    /// <returns>False if no member has found this node within <c>listening</c>.</returns>
    public async Task<bool> IsExpectedAsync(TimeSpan listening, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(listening, consensus.Loop.Time);
        while (true)
        {
            var changed = table.Changed;
            if (KnowsCluster)
            {
                return true;
            }

            await changed.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
            if (limit.IsCancellationRequested)
            {
                return false;
            }
        }
    }

    /// <summary>
    /// Compares this node's cluster with the others. If clients have written to both (they are rivals), and this node is the only member of
    /// its cluster but was started with addresses to join, the condition is critical: writes to this node would never reach the intended
    /// cluster.
    /// </summary>
    private ClusterEvidence Judge(Lineage own)
    {
        var status = _group.Status;
        var evidence = ClusterEvidence.Judge(own, status, _group.Directory, Others(), folder.FullPath);
        return
            IsToldToJoin
            && status is { Voters.Length: 1, Learners.IsEmpty: true }
            && evidence is { Kinship: Kinship.Rival, Condition: { } rival }
            ? evidence with
            {
                Condition = rival with { Severity = ConditionSeverity.Critical },
            }
            : evidence;
    }

    private async Task<bool> HasGivenWayAsync()
    {
        try
        {
            return await consensus.Loop.CallAsync(_group.Id, consensus.Founding.GiveWay).ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            // The Raft loop has ended, so the node will restart.
            return true;
        }
    }

    /// <summary>
    /// Logs the advice once a minute, and at once if its kind changes. A follower that has a leader logs nothing, because the leader does.
    /// </summary>
    private void Tell(ClusterEvidence evidence)
    {
        if (evidence.Condition is null || (!_group.Status.IsLeader && _group.Status.Leader != NodeId.None))
        {
            return;
        }

        if (_saidAt is not { } at || _saidOf != evidence.Kinship || consensus.Loop.Time.GetElapsedTime(at) >= s_repeat)
        {
            _saidOf = evidence.Kinship;
            _saidAt = consensus.Loop.Time.GetTimestamp();
            if (evidence.Kinship != Kinship.Same)
            {
                Metrics.OtherClusters.Add(1);
            }

            Log.ClusterAdvice(logger, evidence.Condition.Message);
        }
    }

    private List<PeerRecord> Others()
    {
        var others = new List<PeerRecord>();
        foreach (ref readonly var record in table.Snapshot.Select(Query.All))
        {
            if (record.Peer != consensus.Self.Peer && record.Profile.Lineage is not null)
            {
                others.Add(record);
            }
        }

        return others;
    }
}
