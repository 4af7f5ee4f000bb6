using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Admission;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Founding;
using Wetware.Protocol.Health;

namespace Wetware.Host;

/// <summary>Makes a node a member of its cluster: it joins one, founds one, or continues alone. Watches for other clusters.</summary>
internal sealed class ClusterEntry(
    NodeEnvironment env,
    AccessLayer access,
    MembershipLayer membership,
    ConsensusLayer consensus,
    AdmissionCopy copy,
    ClusterBootstrap bootstrap
)
{
    private readonly ClusterWatch _watch = new(consensus, membership.Gossip.Table, env.Folder, env.Logger)
    {
        IsToldToJoin = env.Options.Join is [_, ..],
    };

    /// <summary>Whether a first start also succeeds while no configured peer answers. The node then keeps asking them.</summary>
    public bool JoinsInBackground { get; init; }

    /// <summary>Starts all work that lasts as long as the node. A first start waits until a configured peer has answered.</summary>
    /// <exception cref="WetwareException">None of them answered.</exception>
    /// <exception cref="StorageException">The folder has lost its log, and no member has found the node.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var group = consensus.Group;
        var table = membership.Gossip.Table;
        var joiner = new MemberJoiner(
            group,
            consensus.Self,
            access.Dialer,
            LearnAsync,
            condition => consensus.Conditions.Joining = bootstrap.Condition ?? condition,
            () =>
                (consensus.Conditions.Cluster ?? bootstrap.Condition) is not null
                || group.Refusal is not null
                || consensus.Certificates.ExplainsOutage(),
            env.Logger,
            env.Time
        )
        {
            IsVoterStopped = () => consensus.LinkMonitor.Conditions.Any(static one => one.Kind == ConditionKind.MemberStopped),
        };
        // A node that has set its log aside has a cluster, and waits for it.
        var isFirstStart = consensus.IsFresh && env.Folder.DamagedLogs.Length == 0;
        var founds = isFirstStart && await membership.FoundsAsync(cancellationToken).ConfigureAwait(false);
        // Other nodes may be waiting for this one to found the cluster.
        membership.Advertise();
        if (isFirstStart && !JoinsInBackground && !bootstrap.IsNeeded && membership.Told.Any())
        {
            // At the first start, the user must learn that the address is wrong. Later, the node waits for its peers.
            await MeetAsync(joiner, cancellationToken).ConfigureAwait(false);
        }

        if (founds && access.History.HasHeldLog)
        {
            await RequireClusterAsync(cancellationToken).ConfigureAwait(false);
            founds = false;
        }

        var lone = new SingleVoterGuard(
            group,
            consensus.LastAtStart,
            access.Pool,
            () => env.Folder.LastAlone(env.Time.GetUtcNow()),
            () => env.Folder.SaveAlone(env.Time.GetUtcNow()),
            env.Logger
        )
        {
            // An election timeout gives a leader the time to call. That is needless where none can exist.
            Allowed = !consensus.IsFresh && membership.IsIsolated ? consensus.Founding.Lead : null,
            IsReachable = !membership.IsIsolated || membership.HasStableAddress,
        };
        var probe = new ReachabilityProbe(
            group,
            () => membership.Addresses,
            consensus.Locate,
            access.Pool,
            condition => consensus.Conditions.Unreachable = condition,
            env.Logger
        );
        env.Run("the lineage of the cluster", stop => _watch.RunAsync(membership.Say, stop));
        env.Run("a single voter", stop => lone.RunAsync(consensus.Loop, membership.Known, consensus.IsFresh, stop));
        env.Run("the search for the cluster", stop => bootstrap.IsNeeded ? bootstrap.RunAsync(stop) : Task.CompletedTask);
        env.Run("the membership", EnterAsync);
        env.Run("the history of the data folder", MarkMemberAsync);
        env.Run("the copy of the policy", FollowAdmissionAsync);
        env.Run("former voters", new FormerVoters(group, table, access.Pool, env.Jobs.Pulse, membership.Gossip.AddSeed).RunAsync);
        env.Run("reachability", probe.RunAsync);
        env.Run("the links to members", _ => consensus.LinkMonitor.RunAsync());

        async Task EnterAsync(CancellationToken stop)
        {
            if (founds)
            {
                await new Founder(consensus, _watch, env.Logger).RunAsync(membership.WaitBeforeFounding, stop).ConfigureAwait(false);
            }

            if (bootstrap.IsNeeded)
            {
                await bootstrap.Found.WaitAsync(stop).ConfigureAwait(false);
            }

            await joiner
                .RunAsync(() => bootstrap.Members.Concat(membership.Known), AddressesOf, consensus.Loop.Ended, stop)
                .ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A new cluster would be empty, and its clients would not notice. So the node only waits for the members of its own.
    /// </summary>
    private async Task RequireClusterAsync(CancellationToken cancellationToken)
    {
        Founding.Log.LogLost(env.Logger, membership.Listening.TotalSeconds);
        if (!await _watch.IsExpectedAsync(membership.Listening, cancellationToken).ConfigureAwait(false))
        {
            throw new StorageException(access.History.LostLogAdvice);
        }

        Founding.Log.Belongs(env.Logger);
    }

    private async Task MarkMemberAsync(CancellationToken stop)
    {
        for (var changed = consensus.Group.MembersChanged; consensus.Group.Status.Voters.IsEmpty; changed = consensus.Group.MembersChanged)
        {
            await changed.WaitAsync(stop).ConfigureAwait(false);
        }

        access.History.MarkMember();
    }

    private async Task LearnAsync(RemoteNode member, CancellationToken limit)
    {
        // Members continue while their cluster is closed node by node.
        if (consensus.Group.Status.Voters.IsEmpty)
        {
            await access.Guard.RequireJoinAsync(member, access.Policy, limit).ConfigureAwait(false);
        }

        await copy.CopyAsync(member, limit).ConfigureAwait(false);
    }

    /// <summary>A node serves clients while its replica is behind, so it asks others who is admitted.</summary>
    private async Task FollowAdmissionAsync(CancellationToken stop)
    {
        for (var round = 1; !copy.IsOpen; round++)
        {
            await env.Jobs.Pulse.NextAsync(TimeSpan.FromSeconds(1), stop).ConfigureAwait(false);
            if (consensus.Group.Status.IsReady)
            {
                copy.Withdraw();
                continue;
            }

            using var limit = stop.WithTimeout(env.Options.DialTimeout, env.Time);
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
        if (status is { IsLeader: false, Leader.Value: not 0 } && consensus.Locate(status.Leader) is { } leader)
        {
            var remote = await access.Pool.GetAsync(leader.Peer, leader.Addresses).WaitAsync(limit).ConfigureAwait(false);
            await copy.CopyAsync(remote, limit).ConfigureAwait(false);
        }
        else if (round % 2 == 0 && membership.Known.Distinct().ToArray() is [_, ..] known)
        {
            // The certificates of the others may be from a key of the authority that this node does not know yet.
            using var anyone = Dialer.NewSecurity(access.Dialer.Key, env.Options.Namespace, env.Options.Insecure);
            var asking = access.Dialer with { Security = anyone };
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
                        access.Guard.Refused.IsFaulted
                            ? Task.FromResult(true)
                            : _watch.IsExpectedAsync(isLastChance ? membership.Listening : TimeSpan.Zero, cancellationToken),
                    env.Options.JoinTimeout,
                    cancellationToken
                )
                .ConfigureAwait(false);
        }
        catch (WetwareException failure) when (access.History.HasHeldLog)
        {
            throw new WetwareException($"{failure.Message}; {access.History.LostLogAdvice}", failure);
        }

        if (access.Guard.Refused.IsFaulted)
        {
            await access.Guard.Refused.ConfigureAwait(false);
        }
    }

    private IReadOnlyList<Multiaddr> AddressesOf(NodeId node) => consensus.Locate(node)?.Addresses ?? [];
}
