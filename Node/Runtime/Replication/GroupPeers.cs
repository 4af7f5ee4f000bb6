using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Health;
using Wetware.Host.Platform.Net;
using Wetware.Protocol;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Replication;

/// <summary>Calls other members about their replicas. Safe for concurrent use.</summary>
/// <param name="health">Provides the status of this node's own replicas.</param>
/// <param name="first">Raft group 1, which contains all members.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="find">Returns the peer id and the addresses of a member; null if it is unknown.</param>
internal sealed class GroupPeers(
    NodeHealth health,
    RaftGroup first,
    PeerPool pool,
    Func<NodeId, (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)?> find
)
{
    /// <summary>The timeout of a small call to a member. After it, the member counts as silent, and another member is asked.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long a status survey of all members waits for a member that did not answer the last time. It is short, so that a lost member
    /// does not slow down every survey.
    /// </summary>
    private static readonly TimeSpan s_glance = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<NodeId, bool> _silent = new();
    private readonly ConcurrentDictionary<NodeId, MemberPulse> _pulses = new();

    public TimeProvider Time => pool.Time;

    public NodeId Self => first.Topology.Node;

    /// <summary>Returns the monitor that checks whether a member still answers while requests wait there.</summary>
    public MemberPulse PulseOf(NodeId member) => _pulses.TryGetValue(member, out var pulse) ? pulse : AddPulse(member);

    /// <summary>
    /// Returns a copy that also asks <paramref name="findOther"/> for members that neither the applied state nor gossip knows.
    /// </summary>
    public GroupPeers Including(Func<NodeId, MemberInfo?> findOther) =>
        new(health, first, pool, member => find(member) ?? (findOther(member) is { } other ? (other.Peer, other.Addresses) : null));

    /// <summary>Calls another member.</summary>
    /// <exception cref="WetwareException">The call has failed or taken too long.</exception>
    public async Task<T> CallAsync<T>(
        NodeId member,
        TimeSpan timeout,
        Func<Wire.Consensus.Client, CancellationToken, Task<T>> call,
        CancellationToken stop
    )
    {
        Invariant.Check(member != Self);
        using var limit = stop.WithTimeout(timeout, pool.Time);
        try
        {
            var (peer, addresses) = find(member) ?? throw new WetwareException("its address is unknown");
            var remote = await pool.GetAsync(peer, addresses).WaitAsync(limit.Token).ConfigureAwait(false);
            return await call(remote.Consensus, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or TimeoutException)
        {
            stop.ThrowIfCancellationRequested();
            // The failure is wrapped, so that a client does not mistake the loss of this connection for the loss of its own.
            throw new WetwareException(
                FailureReason.Unavailable,
                $"member {member}: {(limit.IsCancellationRequested ? "it does not answer" : failure.Message)}"
            );
        }
    }

    /// <summary>
    /// The status of the replicas on all members and on the nodes in <c>others</c>. Nodes that do not answer are omitted. Idle groups stay
    /// idle.
    /// </summary>
    public async Task<List<GroupStatus>> SurveyAsync(IEnumerable<NodeId> others, CancellationToken stop)
    {
        var members = first.Status.Voters.Concat(first.Status.Learners).Concat(others).Except([Self]).ToArray();
        foreach (var gone in _silent.Keys.Except(members))
        {
            _silent.TryRemove(gone, out _);
        }

        var asked = Array.ConvertAll(members, member => AskAsync(member, stop));
        var awaited = asked.Select(
            (answer, i) => _silent.ContainsKey(members[i]) ? answer.WaitAsync(s_glance, pool.Time, stop) : (Task)answer
        );
        await Task.WhenAll(awaited).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        var answers = await Task.WhenAll(asked.Where(static answer => answer.IsCompleted)).ConfigureAwait(false);
        return [.. answers.SelectMany(static answer => answer), .. health.Survey(all: true)];
    }

    /// <summary>The state of the leader with the latest term; null if no replica leads.</summary>
    public static GroupStatus? LeaderAmong(IEnumerable<GroupStatus> replicas) =>
        replicas.Where(static replica => replica.IsLeader).MaxBy(static replica => replica.Term);

    private MemberPulse AddPulse(NodeId member)
    {
        foreach (var gone in _pulses.Keys.Where(other => first.Directory.Find(other) is null))
        {
            _pulses.TryRemove(gone, out _);
        }

        return _pulses.GetOrAdd(
            member,
            new MemberPulse(
                time => CallAsync(member, time, static (remote, limit) => PeerStatus.AskAsync(remote, all: false, limit), default),
                pool.Time
            )
        );
    }

    private async Task<List<GroupStatus>> AskAsync(NodeId member, CancellationToken stop)
    {
        try
        {
            var replicas = await CallAsync(member, Patience, static (remote, limit) => PeerStatus.AskAsync(remote, all: true, limit), stop)
                .ConfigureAwait(false);
            _silent.TryRemove(member, out _);
            // A host that has lost its disk answers with a new member number. Its replicas must not count for the old member.
            return replicas.FindAll(status => status.Node == member);
        }
        catch (WetwareException)
        {
            _silent[member] = true;
            return [];
        }
    }
}
