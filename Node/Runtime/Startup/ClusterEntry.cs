using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Access;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Control.Founding;
using Wetware.Host.Platform;
using Wetware.Host.Startup.Layers;
using Wetware.Protocol.Health;

namespace Wetware.Host.Startup;

/// <summary>
/// Makes a node a member of its cluster: it joins one, founds (bootstraps) one, or continues alone. Also watches for other clusters with
/// the same namespace.
/// </summary>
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
        Pool = access.Pool,
    };

    /// <summary>How a starting node gets into its cluster.</summary>
    private enum Arrival
    {
        /// <summary>The node has a log, or has set a damaged one aside. So it has a cluster, and waits for it as long as necessary.</summary>
        Returning,

        /// <summary>The node has no log, and asks an existing cluster to admit it.</summary>
        Joining,

        /// <summary>The node has no log, and founds a cluster unless it finds one first.</summary>
        Founding,
    }

    /// <summary>Whether a first start also succeeds while no configured peer answers. The node then keeps asking them.</summary>
    public bool JoinsInBackground { get; init; }

    /// <summary>
    /// Whether more than an address ties this node to a cluster that finds it: it admits only peers with the secret or authority that it
    /// was given, it was told to search for a cluster, its folder has been that of a member, or it is in a test cluster, which owns all its
    /// addresses. The automatic secret is no tie, because all clusters of a user share it.
    /// </summary>
    private bool IsBound =>
        access.Mode.IsClosedByOption
        || env.Options.IsIsolated
        || env.Options.Discover.Count > 0
        || access.History.HasHeldLog
        || env.Folder.DamagedLogs.Length > 0;

    /// <summary>Starts all work that lasts as long as the node. A first start waits until a configured peer has answered.</summary>
    /// <exception cref="WetwareException">No configured peer answered.</exception>
    /// <exception cref="StorageException">The folder has lost its log, and no member has found the node.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var group = consensus.Group;
        var table = membership.Gossip.Table;
        var joiner = NewJoiner();
        var arrival = await ArriveAsync(joiner, cancellationToken).ConfigureAwait(false);
        var lone = NewSingleVoterGuard();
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
            if (arrival == Arrival.Founding)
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

    /// <summary>Decides how the node gets into its cluster. At a first start, it also waits for a configured peer to answer.</summary>
    private async Task<Arrival> ArriveAsync(MemberJoiner joiner, CancellationToken cancellationToken)
    {
        var arrival = Arrival.Returning;
        if (consensus.IsFresh && env.Folder.DamagedLogs.Length == 0)
        {
            arrival = await membership.FoundsAsync(cancellationToken).ConfigureAwait(false) ? Arrival.Founding : Arrival.Joining;
        }

        // The node announces itself before it waits, because other nodes may be waiting for it to found the cluster.
        membership.Advertise();
        if (arrival != Arrival.Returning && !JoinsInBackground && !bootstrap.IsNeeded && membership.Told.Any())
        {
            // An address that does not answer at the first start is probably wrong, so the start fails and tells the user.
            await MeetAsync(joiner, cancellationToken).ConfigureAwait(false);
        }

        if (arrival == Arrival.Founding && access.History.HasHeldLog)
        {
            await RequireClusterAsync(cancellationToken).ConfigureAwait(false);
            return Arrival.Joining;
        }

        return arrival;
    }

    private MemberJoiner NewJoiner() =>
        new(
            consensus.Group,
            consensus.Self,
            access.Dialer,
            LearnAsync,
            condition => consensus.Conditions.Joining = bootstrap.Condition ?? condition,
            () =>
                (consensus.Conditions.Cluster ?? bootstrap.Condition) is not null
                || consensus.Group.Refusal is not null
                || consensus.Certificates.ExplainsOutage(),
            env.Logger,
            env.Time
        )
        {
            IsVoterStopped = () => consensus.LinkMonitor.Conditions.Any(static one => one.Kind == ConditionKind.MemberStopped),
            Adoption = IsBound
                ? null
                : new(() => membership.Told.Concat(bootstrap.Members).Where(address => !IsOwn(address)), SharesSecret),
        };

    private bool SharesSecret(PeerId peer) => access.Mode.GivenSecret is not null && !access.Admission.LacksSecret(peer);

    private bool IsOwn(Multiaddr address) => membership.Addresses.Any(own => Endpoints.AreSame([own], [address]));

    private SingleVoterGuard NewSingleVoterGuard() =>
        new(
            consensus.Group,
            consensus.LastAtStart,
            access.Pool,
            () => consensus.IsCopy ? TimeSpan.MaxValue : env.Folder.LastAlone(env.Time.GetUtcNow()),
            () => env.Folder.SaveAlone(env.Time.GetUtcNow()),
            env.Logger
        )
        {
            // A node normally waits for an election timeout, so that a leader can reach it. No peer can reach an isolated node, so it leads
            // at once.
            Allowed = !consensus.IsFresh && membership.IsIsolated ? consensus.Founding.Lead : null,
            IsReachable = !membership.IsIsolated || membership.HasStableAddress,
        };

    /// <summary>Waits until a member of its former cluster finds a node that has lost its log. Fails if none does.</summary>
    /// <remarks>
    /// Node 1 founded the cluster, so it has no address to join, and nodes 2 and 3 joined it. Then the log of node 1 is deleted. If node 1
    /// founded a cluster again, its clients would see empty queues without any error, while nodes 2 and 3 continued with the real ones.
    /// </remarks>
    private async Task RequireClusterAsync(CancellationToken cancellationToken)
    {
        Control.Founding.Log.LogLost(env.Logger, membership.Listening.TotalSeconds);
        if (!await _watch.IsExpectedAsync(membership.Listening, cancellationToken).ConfigureAwait(false))
        {
            throw new StorageException(access.History.LostLogAdvice);
        }

        Control.Founding.Log.Belongs(env.Logger);
    }

    /// <summary>
    /// Records in the data folder that the node has become a member, so that a later start notices if the log is missing.
    /// </summary>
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
        // Compare the security options only if this node is not a member yet. Existing members must keep working while access control is
        // turned on node by node.
        if (consensus.Group.Status.Voters.IsEmpty)
        {
            await access.Guard.RequireJoinAsync(member, limit).ConfigureAwait(false);
        }

        await copy.CopyAsync(member, limit).ConfigureAwait(false);
    }

    /// <summary>
    /// Keeps copying the revocations and the policy from other nodes while this node's replica is behind. The node already serves clients
    /// then, and its replica might not know yet that a client was revoked.
    /// </summary>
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
                // Ignore the failure: the code that joins the cluster and Raft's connections already report unreachable nodes.
            }
        }
    }

    /// <summary>
    /// Copies the revocations and the policy from the leader. Without a leader, asks the known nodes in turn, in every second round.
    /// </summary>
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
            // This connection does not check certificates. The other nodes may have theirs from a new key of the authority, which this node
            // does not know yet.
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
