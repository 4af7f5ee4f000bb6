using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Health;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Net;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Rpc;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Answers questions about the members, and handles orders (requests to change the members): on this node if it leads, otherwise through
/// the leader. Waits only a few seconds for the leader, so that the caller can try again. Safe for concurrent use.
/// </summary>
/// <param name="env">The environment of the node.</param>
/// <param name="consensus">Its groups.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="hosts">The nodes that gossip knows.</param>
/// <param name="places">Knows which other groups still need a node.</param>
internal sealed class MemberHandler(NodeEnvironment env, ILocalMember consensus, PeerPool pool, IMemberHosts hosts, GroupDirectory places)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    /// <summary>Checks whether nodes that want to be members can be reached.</summary>
    public DialBackCheck DialBackCheck { get; } = new(pool, env.Time, env.Logger);

    /// <summary>Detects two processes that run as the same member.</summary>
    public DuplicateMemberDetector Runs { get; } = new(env.Time, env.Logger);

    public NodeHealth Health => consensus.Health;

    /// <summary>The health conditions about other nodes, such as duplicate members and voters that are down.</summary>
    public IEnumerable<HealthCondition> ReadConditions()
    {
        if (Runs.HasRefusedTwin)
        {
            yield return new(
                ConditionKind.DuplicateMember,
                default,
                "another process with the identity of this node tried to start; it was told to stop"
            );
        }

        foreach (var member in Runs.Doubles)
        {
            yield return new(
                ConditionKind.DuplicateMember,
                default,
                $"two processes run as member {member}, from copies of one data folder"
            )
            {
                Replica = member,
            };
        }

        foreach (var unreached in DialBackCheck.Conditions)
        {
            yield return unreached;
        }

        var first = Find(GroupInfo.First);
        var down = first
            .Directory.Members.Where(member => member.Node != first.Topology.Node && !IsRunning(member.Node, member.Peer))
            .Select(static member => member.Node)
            .ToArray();
        foreach (var member in down)
        {
            var groups = consensus
                .Loop.Groups.All.Select(static group => group.Topology.Voters)
                .Where(voters => voters.Contains(member))
                .ToList();
            // Skip a revoked voter, because the check of the certificates already reports it.
            if (groups.Count > 0 && !(first.Directory.Find(member) is { } known && consensus.Census.IsRevoked(known.Peer)))
            {
                // Find the groups with a bare majority. Three running voters seem to tolerate a failure, but not if the group has five
                // voters.
                var bare = groups.FindAll(voters => voters.Except(down).Count() == (voters.Length / 2) + 1);
                var isFragile = bare.Exists(static voters => voters.Length > 3);
                var risk = bare.Count > 0 ? ", and the next stop loses the majority" : "";
                yield return new(ConditionKind.VoterDown, default, $"voter {member} is not among the running nodes{risk}")
                {
                    Replica = member,
                    Severity = isFragile ? ConditionSeverity.Warning : ConditionSeverity.Info,
                    Remedy = consensus.Certificates.ExplainsOutage()
                        ? "start it if it has stopped; after the renewal of expired certificates, members need a moment to reconnect"
                        : ConditionDefaults.Of(ConditionKind.VoterDown).Remedy,
                };
            }
        }
    }

    /// <summary>Returns the status of the members, as this node sees it.</summary>
    /// <exception cref="RpcException">The node has no such group.</exception>
    public async Task<IReadOnlyList<MemberStatus>> DescribeAsync(GroupId id)
    {
        var group = Find(id);
        var members = await consensus.Loop.CallAsync(id, () => group.DescribeMembers(env.Options.RaftTick)).ConfigureAwait(false);
        // Without a leader, gossip knows best which members are running.
        var isLed = group.Status.Leader != NodeId.None;
        var doubles = Runs.Doubles;
        return
        [
            .. members.Select(member =>
                member with
                {
                    Zone = hosts.ZoneOf(member.Peer),
                    IsLive = group.Status.IsLeader ? member.IsLive : IsRunning(member.Node, member.Peer),
                    IsLeader = isLed && member.IsLeader,
                    RunsTwice = doubles.Contains(member.Node),
                }
            ),
        ];
    }

    /// <summary>Returns the status of the members, as the leader sees it. If no leader answers, as this node sees it.</summary>
    /// <exception cref="RpcException">The node has no such group.</exception>
    public async Task<IReadOnlyList<MemberStatus>> ListAsync(GroupId id, CancellationToken cancellationToken)
    {
        if (Find(id).Status is { IsLeader: false } status && status.Leader != NodeId.None)
        {
            using var limit = Limited(cancellationToken);
            try
            {
                var leader = await ReachAsync(status.Leader, limit.Token).ConfigureAwait(false);
                using var answer = leader.Consensus.Members(id.Value, limit.Token);
                return MemberCodec.Read((await answer.ConfigureAwait(false)).View);
            }
            catch (Exception failure) when (failure is RpcException or WetwareException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        return await DescribeAsync(id).ConfigureAwait(false);
    }

    /// <summary>Handles an order on this node, which should be the leader.</summary>
    /// <exception cref="RpcException">The node has no such group.</exception>
    public Task<Verdict> CarryOutAsync(MemberOrder order)
    {
        var group = Find(order.Group);
        return order.Kind == MemberOrderKind.Add && !MemberInfo.IsOf(order.Node, order.Peer)
            ? Task.FromResult(Verdict.Refused($"{order.Node} is not a member number of peer {order.Peer}"))
            : consensus.Loop.CallAsync(order.Group, Judge);

        Verdict Judge() =>
            group.Order(order) is var verdict
            && verdict.Kind == VerdictKind.Done
            && group.Directory.Find(order.Node) is null
            && places.WhyNeeded(order.Node) is { } why
                ? Verdict.Waits(why)
                : verdict;
    }

    /// <summary>Handles an order on this node if it leads, and otherwise forwards it to the leader.</summary>
    /// <exception cref="RpcException">The node has no such group.</exception>
    public async Task<Verdict> OrderAsync(MemberOrder order, CancellationToken cancellationToken)
    {
        var status = Find(order.Group).Status;
        if (status.Leader == NodeId.None)
        {
            return Verdict.Waits(consensus.Health.WhyNoLeader ?? QuorumAdvice.NoLeader(status.Voters.Length));
        }

        using var limit = Limited(cancellationToken);
        try
        {
            if (order is { Kind: MemberOrderKind.Add, Node.Value: 0 })
            {
                if (await FindRunningAsync(order.Peer, limit.Token).ConfigureAwait(false) is not { } addresses)
                {
                    return Verdict.Refused($"node {order.Peer} is not running; 'ww ls' lists the running nodes");
                }

                order = order with
                {
                    Node = await AskNumberAsync(order, addresses, limit.Token).ConfigureAwait(false),
                    Addresses = [.. addresses],
                };
            }

            if (status.IsLeader)
            {
                return await CarryOutAsync(order).ConfigureAwait(false);
            }

            var leader = await ReachAsync(status.Leader, limit.Token).ConfigureAwait(false);
            var request = leader.Consensus.OrderRequest();
            MemberCodec.Write(request.Params.InitOrder(), order);
            using var answer = request.Send(limit.Token);
            return MemberCodec.Read((await answer.ConfigureAwait(false)).Verdict);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
        {
            return Verdict.Refused(failure.Message);
        }
        catch (Exception failure) when (failure is RpcException or WetwareException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return Verdict.Waits(
                failure is OperationCanceledException ? $"member {status.Leader}, the leader, does not answer" : failure.Message
            );
        }
    }

    /// <summary>Whether gossip, a new connection or Raft messages show that a member runs.</summary>
    /// <remarks>
    /// Gossip alone is not enough: when a partition ends, the members can elect a leader before gossip announces it. An old connection is
    /// no evidence, because a frozen process keeps its connections.
    /// </remarks>
    private bool IsRunning(NodeId member, PeerId peer) =>
        hosts.IsUp(peer) || (pool.ConnectedFor(peer) is { } age && (age < s_patience || Runs.IsHeard(member)));

    /// <summary>The addresses of a peer; null if it does not run. Gossip needs a moment to announce a peer that has just started.</summary>
    private async Task<IReadOnlyList<Multiaddr>?> FindRunningAsync(PeerId peer, CancellationToken stop)
    {
        var retry = new Retry(TimeSpan.FromMilliseconds(50), env.Time) { Timeout = s_patience / 2, HasJitter = false };
        IReadOnlyList<Multiaddr> addresses;
        while (!hosts.TryFind(peer, out addresses))
        {
            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                return null;
            }
        }

        return addresses;
    }

    private CancellationTokenSource Limited(CancellationToken cancellationToken)
    {
        var limit = cancellationToken.WithTimeout(s_patience, env.Time);
        return limit;
    }

    private RaftGroup Find(GroupId id) =>
        id == GroupInfo.First
            ? consensus.Loop.Find(id)!
            : throw new RpcException($"the members of the cluster are those of group 1, not {id}; see 'ww group'");

    /// <summary>Asks a node for its member number. Only the node itself knows it, because it depends on the data folder.</summary>
    private async Task<NodeId> AskNumberAsync(MemberOrder order, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellationToken)
    {
        var own = Find(order.Group).Status.Node;
        var history = Find(order.Group).Directory.History;
        if (MemberInfo.IsOf(own, order.Peer))
        {
            return own;
        }

        var remote = await pool.GetAsync(order.Peer, addresses).WaitAsync(cancellationToken).ConfigureAwait(false);
        foreach (var status in await PeerStatus.AskAsync(remote.Consensus, all: false, cancellationToken).ConfigureAwait(false))
        {
            if (status.Group == order.Group)
            {
                if (status.History != 0 && status.History != history)
                {
                    throw new WetwareException(
                        FailureReason.Conflict,
                        $"node {order.Peer} cannot be a member: {QuorumAdvice.OtherHistory} (option Join)"
                    );
                }

                return status.Node;
            }
        }

        throw new WetwareException($"node {order.Peer} has no group {order.Group}");
    }

    private async Task<RemoteNode> ReachAsync(NodeId member, CancellationToken cancellationToken) =>
        consensus.Locate(member) is { } target
            ? await pool.GetAsync(target.Peer, target.Addresses).WaitAsync(cancellationToken).ConfigureAwait(false)
            : throw new WetwareException($"the address of member {member}, the leader, is unknown");
}
