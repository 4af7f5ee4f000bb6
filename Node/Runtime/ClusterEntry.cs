using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Admission;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Founding;
using Wetware.Host.Loops;
using Wetware.Host.Net;
using Wetware.Host.Storage;

namespace Wetware.Host;

/// <summary>Makes a node a member of its cluster: it joins one, founds one, or continues alone. Watches for other clusters.</summary>
/// <param name="options">The options of the node.</param>
/// <param name="consensus">The consensus.</param>
/// <param name="membership">The known nodes.</param>
/// <param name="folder">The data folder.</param>
/// <param name="history">Whether the folder has held a log.</param>
/// <param name="guard">Keeps an open node out of a closed cluster.</param>
/// <param name="dialer">Opens connections to other nodes.</param>
/// <param name="pool">The open connections.</param>
/// <param name="copy">Copies the revocations and the policy from other nodes.</param>
/// <param name="logger">The log.</param>
internal sealed class ClusterEntry(
    RuntimeOptions options,
    ConsensusStack consensus,
    MembershipStack membership,
    DataFolder folder,
    FolderHistory history,
    SecurityGuard guard,
    Dialer dialer,
    PeerPool pool,
    AdmissionCopy copy,
    ILogger logger
)
{
    private readonly ClusterWatch _watch = new(consensus, membership.Gossip.Table, folder.FullPath, logger);

    /// <summary>Whether a first start also succeeds while no configured peer answers. The node then keeps asking them.</summary>
    public bool JoinsInBackground { get; init; }

    /// <summary>Starts all work that lasts as long as the node. A first start waits until a configured peer has answered.</summary>
    /// <exception cref="WetwareException">None of them answered.</exception>
    /// <exception cref="StorageException">The folder has lost its log, and no member has found the node.</exception>
    public async Task<IReadOnlyList<Task>> StartAsync(CancellationToken stop, CancellationToken cancellationToken)
    {
        var (group, table) = (consensus.Group, membership.Gossip.Table);
        var joiner = new MemberJoiner(
            group,
            consensus.Self,
            dialer,
            LearnAsync,
            condition => consensus.Conditions.Joining = condition,
            () => consensus.Conditions.Cluster is not null || group.Refusal is not null,
            logger
        );
        // A node that has set its log aside has a cluster, and waits for it.
        var isFirstStart = consensus.IsFresh && folder.DamagedLogs.Length == 0;
        var founds = isFirstStart && await membership.FoundsAsync(cancellationToken).ConfigureAwait(false);
        // Other nodes may be waiting for this one to found the cluster.
        membership.Advertise();
        if (isFirstStart && !JoinsInBackground && membership.Told.Any())
        {
            // At the first start, the user must learn that the address is wrong. Later, the node waits for its peers.
            await MeetAsync(joiner, cancellationToken).ConfigureAwait(false);
        }

        if (founds && history.HasHeldLog)
        {
            await RequireClusterAsync(cancellationToken).ConfigureAwait(false);
            founds = false;
        }

        var lone = new SingleVoterGuard(
            group,
            consensus.LastAtStart,
            pool,
            () => folder.LastAlone(TimeProvider.System.GetUtcNow()),
            () => folder.SaveAlone(TimeProvider.System.GetUtcNow()),
            logger
        )
        {
            // An election timeout gives a leader the time to call. That is needless where none can exist.
            Allowed = !consensus.IsFresh && membership.IsIsolated ? consensus.Founding.Lead : null,
            IsReachable = !membership.IsIsolated || membership.HasStableAddress,
        };
        List<(string Name, Task Job)> work =
        [
            ("the lineage of the cluster", _watch.RunAsync(membership.Say, stop)),
            ("a single voter", lone.RunAsync(consensus.Loop, membership.Known, consensus.IsFresh, stop)),
            ("the membership", EnterAsync()),
            ("the history of the data folder", MarkMemberAsync(stop)),
            ("the copy of the policy", FollowAdmissionAsync(stop)),
            ("former voters", new FormerVoters(group, table, pool, membership.Gossip.AddSeed).RunAsync(stop)),
            (
                "reachability",
                new ReachabilityProbe(
                    group,
                    () => membership.Addresses,
                    node => membership.Find(node, group.Directory),
                    pool,
                    condition => consensus.Conditions.Unreachable = condition,
                    logger
                ).RunAsync(stop)
            ),
        ];
        return [.. work.Select(one => consensus.Loop.Jobs.WatchAsync(one.Name, one.Job, stop))];

        async Task EnterAsync()
        {
            if (founds)
            {
                await new Founder(consensus, _watch, logger).RunAsync(membership.WaitBeforeFounding, stop).ConfigureAwait(false);
            }

            await joiner.RunAsync(() => membership.Known, AddressesOf, consensus.Loop.Ended, stop).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A new cluster would be empty, and its clients would not notice. So the node only waits for the members of its own.
    /// </summary>
    private async Task RequireClusterAsync(CancellationToken cancellationToken)
    {
        Founding.Log.LogLost(logger, membership.Listening.TotalSeconds);
        if (!await _watch.IsExpectedAsync(membership.Listening, cancellationToken).ConfigureAwait(false))
        {
            throw new StorageException(history.LostLogAdvice);
        }

        Founding.Log.Belongs(logger);
    }

    private async Task MarkMemberAsync(CancellationToken stop)
    {
        for (var changed = consensus.Group.MembersChanged; consensus.Group.Status.Voters.IsEmpty; changed = consensus.Group.MembersChanged)
        {
            await changed.WaitAsync(stop).ConfigureAwait(false);
        }

        history.MarkMember();
    }

    private async Task LearnAsync(RemoteNode member, CancellationToken limit)
    {
        // Members continue while their cluster is closed node by node.
        if (consensus.Group.Status.Voters.IsEmpty)
        {
            await guard.RequireOpenAsync(member, limit).ConfigureAwait(false);
        }

        await copy.CopyAsync(member, limit).ConfigureAwait(false);
    }

    /// <summary>A node serves clients while its replica is behind, so it asks others who is admitted.</summary>
    private async Task FollowAdmissionAsync(CancellationToken stop)
    {
        using var timer = Pulse.Every(TimeSpan.FromSeconds(1));
        for (var round = 1; !copy.IsOpen && await timer.WaitForNextTickAsync(stop).ConfigureAwait(false); round++)
        {
            if (consensus.Group.Status.IsReady)
            {
                copy.Withdraw();
                continue;
            }

            using var limit = stop.WithTimeout(options.DialTimeout);
            try
            {
                await CopyAdmissionAsync(round, limit.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is WetwareException or Capnp.DecodeException or OperationCanceledException)
            {
                // The joiner and the links of the consensus report nodes that cannot be reached.
            }
        }
    }

    /// <summary>Asks the leader. Without one, asks the known nodes in turn, in every second round.</summary>
    private async Task CopyAdmissionAsync(int round, CancellationToken limit)
    {
        var status = consensus.Group.Status;
        if (status is { IsLeader: false, Leader.Value: not 0 } && membership.Find(status.Leader, consensus.Group.Directory) is { } leader)
        {
            var remote = await pool.GetAsync(leader.Peer, leader.Addresses).WaitAsync(limit).ConfigureAwait(false);
            await copy.CopyAsync(remote, limit).ConfigureAwait(false);
        }
        else if (round % 2 == 0 && membership.Known.Distinct().ToArray() is [_, ..] known)
        {
            // The certificates of the others may be from a key of the authority that this node does not know yet.
            using var anyone = Dialer.NewSecurity(dialer.Key, options.Namespace, options.Insecure);
            var asking = dialer with { Security = anyone };
            var remote = await asking.DialAsync(known[round / 2 % known.Length], PeerId.None, limit).ConfigureAwait(false);
            await using (remote.ConfigureAwait(false))
            {
                await copy.CopyAsync(remote, limit).ConfigureAwait(false);
            }
        }
    }

    private async Task MeetAsync(MemberJoiner joiner, CancellationToken cancellationToken)
    {
        try
        {
            await joiner
                .MeetAsync(
                    [.. membership.Told],
                    AddressesOf,
                    isLastChance =>
                        guard.Refused.IsFaulted
                            ? Task.FromResult(true)
                            : _watch.IsExpectedAsync(isLastChance ? membership.Listening : TimeSpan.Zero, cancellationToken),
                    options.JoinTimeout,
                    cancellationToken
                )
                .ConfigureAwait(false);
        }
        catch (WetwareException failure) when (history.HasHeldLog)
        {
            throw new WetwareException($"{failure.Message}; {history.LostLogAdvice}", failure);
        }

        if (guard.Refused.IsFaulted)
        {
            await guard.Refused.ConfigureAwait(false);
        }
    }

    private IReadOnlyList<Multiaddr> AddressesOf(NodeId node) => membership.Find(node, consensus.Group.Directory)?.Addresses ?? [];
}
