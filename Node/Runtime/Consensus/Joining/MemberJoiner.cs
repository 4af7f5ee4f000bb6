using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Platform.Net;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Rpc;

namespace Wetware.Host.Consensus.Joining;

/// <summary>
/// Asks the cluster to make this node a member whenever it is not one, and logs why it cannot join. A member without a leader also
/// asks, because it may have been replaced while it was away.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="self">This node.</param>
/// <param name="dialer">Opens connections to other nodes.</param>
/// <param name="learn">Fetches from a member what this node must know before it joins, such as revocations and the policy.</param>
/// <param name="report">Receives why this node is not a member or has no leader; null when it is a member with a leader.</param>
/// <param name="isExplained">
/// Returns whether another health condition already explains why this node is not a member or has no leader.
/// </param>
/// <param name="logger">The log.</param>
/// <param name="time">The clock of the node.</param>
internal sealed class MemberJoiner(
    RaftGroup group,
    MemberInfo self,
    Dialer dialer,
    Func<RemoteNode, CancellationToken, Task> learn,
    Action<HealthCondition?> report,
    Func<bool> isExplained,
    ILogger logger,
    TimeProvider time
)
{
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The longest pause before this node asks again after it was refused. Asking sooner would not help, because an operator must act
    /// first.
    /// </summary>
    private static readonly TimeSpan s_refusedPauseMax = TimeSpan.FromSeconds(15);

    /// <summary>
    /// After this many rounds in a row in which no answering node knows a leader, this node logs that the cluster has none. An ordinary
    /// election ends sooner.
    /// </summary>
    private const int UnledRoundsMax = 5;

    private const string Outside = "not a member of the cluster: ";

    private const string Unfounded =
        "the nodes that answer have no leader. If there is no cluster yet, start all with --expected-nodes, or one without --join (options ExpectedNodes, Join)";

    /// <summary>
    /// How long a member must be without a leader before it asks other nodes whether it is still a member. This is longer than an election
    /// takes.
    /// </summary>
    private static readonly TimeSpan s_leaderless = TimeSpan.FromSeconds(5);

    /// <summary>The interval at which the same reason is logged again.</summary>
    private static readonly TimeSpan s_repeat = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The minimum timeout of an attempt. It applies if the pause before the attempt has overrun and used up the remaining time.
    /// </summary>
    private static readonly TimeSpan s_patienceMin = TimeSpan.FromMilliseconds(10);

    /// <summary>The peers that answered at addresses without a peer id, so that each is logged once.</summary>
    private readonly ConcurrentDictionary<Multiaddr, PeerId> _unpinned = new();

    /// <summary>
    /// Limits the log lines about failed joins. Skipping repeats is not enough, because two reasons can alternate, such as a timeout and a
    /// failed relay.
    /// </summary>
    private readonly LogThrottle _reasons = new(linesAtOnce: 5, secondsEach: 60, time);
    private bool _isVoteTold;

    /// <summary>
    /// Returns whether a voter is known not to run. Only then is the operator advised to restart voters when there is no leader.
    /// </summary>
    public Func<bool> IsVoterStopped { get; init; } = static () => true;

    /// <summary>Limits the clusters that this node asks while it is empty; null if it may ask any that it can connect to.</summary>
    public AdoptionRule? Adoption { get; init; }

    /// <summary>Why a removed node cannot join.</summary>
    public static string RemovalNote(PeerId peer) => $"an operator removed this node; 'ww member add {peer}' lets it back in";

    /// <summary>
    /// The health condition of a removed node. It advises against a recovery: the cluster still works, so a recovery would create a second
    /// cluster.
    /// </summary>
    public static HealthCondition Removal(MemberInfo member) =>
        new(ConditionKind.NotJoined, new(GroupInfo.First), Outside + RemovalNote(member.Peer))
        {
            Replica = member.Node,
            Remedy = $"stop this node for good, or run 'ww member add {member.Peer}' on a member",
        };

    /// <summary>
    /// Sends join requests until a node answers. If there is no answer, it tries again with a longer timeout. If connections are refused,
    /// it gives up.
    /// </summary>
    /// <param name="addresses">The addresses to ask.</param>
    /// <param name="find">Returns the addresses of a member.</param>
    /// <param name="isExpected">
    /// Returns whether members have found this node by themselves. Then it needs none of the addresses. The argument is true in the last
    /// round, in which a false result makes this node give up.
    /// </param>
    /// <param name="timeout">The longest time to wait.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">No node answered. The message contains the reason for the last one.</exception>
    public async Task MeetAsync(
        IReadOnlyList<Multiaddr> addresses,
        Func<NodeId, IReadOnlyList<Multiaddr>> find,
        Func<bool, Task<bool>> isExpected,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var patience = dialer.Timeout;
        var retry = new Retry(s_pauseMin, time) { DelayMax = s_pauseMax };
        for (var rounds = 1; ; rounds++)
        {
            var left = timeout - retry.Elapsed;
            left = left > s_patienceMin ? left : s_patienceMin;
            patience = patience < left ? patience : left;
            var round = await AskAsync(addresses, find, patience, cancellationToken).ConfigureAwait(false);
            if (round.IsHeard)
            {
                return;
            }

            left = timeout - retry.Elapsed;
            var wait = retry.NextDelay();
            var isLast = !round.IsWorthWaiting || left <= wait;
            // Members may have found this node by gossip, and then it needs none of the addresses. But if the wrong peer answered at an
            // address, that peer may be the one that found this node, and the node must not join through it.
            if (!round.HasMetOther && await isExpected(isLast).ConfigureAwait(false))
            {
                return;
            }

            if (isLast)
            {
                // One last attempt: a peer that refused the connection may have started while this node waited to be found.
                if (
                    round is { IsWorthWaiting: false, HasMetOther: false }
                    && (await AskAsync(addresses, find, dialer.Timeout, cancellationToken).ConfigureAwait(false)).IsHeard
                )
                {
                    return;
                }

                throw new WetwareException(
                    $"cannot join: {round.Why}{(rounds > 1 ? $" (round {rounds} of asking, {timeout.TotalSeconds:0.#} s in all)" : "")}"
                );
            }

            Log.JoinUnanswered(logger, round.Why!, (int)left.TotalSeconds);
            await Task.Delay(wait, time, cancellationToken).ConfigureAwait(false);
            // Double the timeout for the next attempt, so that a node that is merely slow is eventually heard.
            patience *= 2;
        }
    }

    /// <summary>Sends join requests whenever this node is not a member, or may no longer be one.</summary>
    /// <param name="addresses">Returns the addresses to ask.</param>
    /// <param name="find">Returns the addresses of a member.</param>
    /// <param name="ended">Completes when consensus has ended on this node. Then there is nothing to join for.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    public async Task RunAsync(
        Func<IEnumerable<Multiaddr>> addresses,
        Func<NodeId, IReadOnlyList<Multiaddr>> find,
        Task ended,
        CancellationToken cancellationToken
    )
    {
        var retry = new Retry(s_pauseMin, time);
        var said = (string?)null;
        var saidAt = 0L;
        var unled = 0;
        while (true)
        {
            if (IsMember)
            {
                retry.Reset();
                said = group.Status.Leader != NodeId.None ? null : said;
                await UntilLeaderlessAsync(cancellationToken).ConfigureAwait(false);
            }

            if (group.Departure != Departure.None)
            {
                // A node that is stopping may just have been removed at its own request, and must not ask to join again.
                return;
            }

            var round = await AskAsync(addresses(), find, dialer.Timeout, cancellationToken).ConfigureAwait(false);
            if (ended.IsCompleted)
            {
                return;
            }

            unled = round.IsUnled ? unled + 1 : 0;
            var reason =
                isExplained() ? null
                : !IsMember && unled >= UnledRoundsMax ? Unfounded
                : round.IsRefused || !IsMember ? round.Why
                : group.Status.Leader == NodeId.None && IsVoterStopped() ? QuorumAdvice.WithoutLeader(group.Status.Voters.Length)
                : null;
            report(reason is null ? null : Describe(reason, round));
            if (reason is not null && (reason != said || time.GetElapsedTime(saidAt) >= s_repeat) && _reasons.TryTake(out _))
            {
                said = reason;
                saidAt = time.GetTimestamp();
                Tell(reason, round.IsRefused);
            }

            retry.DelayMax = round.IsRefused ? s_refusedPauseMax : s_pauseMax;
            await WaitAsync(retry.DelayAsync(cancellationToken)).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private HealthCondition Describe(string reason, JoinRound round) =>
        round.IsRemoved ? Removal(self)
        : IsMember && !round.IsRefused
            ? new(ConditionKind.NotJoined, new(group.Id), reason) { Remedy = ConditionDefaults.Of(ConditionKind.MemberStopped).Remedy }
        : new(ConditionKind.NotJoined, new(group.Id), Outside + reason) { Replica = self.Node };

    private void Tell(string reason, bool isRefused)
    {
        if (isRefused)
        {
            Log.NotAdmitted(logger, reason);
        }
        else if (IsMember)
        {
            Log.Leaderless(logger, reason);
        }
        else
        {
            Log.JoinFailed(logger, reason);
        }
    }

    /// <summary>Waits until this member has been without a leader for a while, or is no longer a member.</summary>
    private async Task UntilLeaderlessAsync(CancellationToken cancellationToken)
    {
        while (IsMember)
        {
            var changed = group.MembersChanged;
            if (group.Status.Leader != NodeId.None)
            {
                report(null);
                if (
                    !self.Votes
                    && group.Status.Voters.Length > 1
                    && group.Status.Voters.Contains(self.Node)
                    && !Interlocked.Exchange(ref _isVoteTold, true)
                )
                {
                    Log.StillVotes(logger);
                }

                await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
                continue;
            }

            using var limit = cancellationToken.WithTimeout(s_leaderless, time);
            while (IsMember && group.Status.Leader == NodeId.None && !limit.IsCancellationRequested)
            {
                await changed.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                changed = group.MembersChanged;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (group.Status.Leader == NodeId.None)
            {
                return;
            }
        }
    }

    /// <summary>Runs one round of join requests. A follower answers with its leader, which is then asked too.</summary>
    private async Task<JoinRound> AskAsync(
        IEnumerable<Multiaddr> addresses,
        Func<NodeId, IReadOnlyList<Multiaddr>> find,
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        var patient = dialer with { Timeout = patience };
        var round = JoinRound.Empty;
        foreach (var address in addresses)
        {
            try
            {
                var (leader, note, isRemoved, named) = await AskAtAsync(
                        patient,
                        address,
                        group.Directory.History == 0 ? Adoption : null,
                        cancellationToken
                    )
                    .ConfigureAwait(false);
                if (leader == NodeId.None)
                {
                    // The node answered, but knows no leader. Record that it is reachable, and try the next address: another node may know
                    // why there is no leader.
                    round = (note is not null && !round.IsRemoved) || !round.IsHeard ? round.Heard(note, isRemoved) : round;
                    round = round with { IsUnled = round.Why is null };
                    continue;
                }

                round = round.Heard(note, isRemoved) with { IsUnled = false };
                foreach (var other in find(leader).Concat(named))
                {
                    (_, note, isRemoved, _) = await AskAtAsync(patient, other, rule: null, cancellationToken).ConfigureAwait(false);
                    return round.Heard(note, isRemoved);
                }

                return round;
            }
            catch (WetwareException failure)
            {
                round = round.Failed(failure);
            }
        }

        return round;
    }

    /// <summary>Waits until a pause has ended, or until this node may have become a member.</summary>
    private async Task WaitAsync(Task pause)
    {
        var changed = group.MembersChanged;
        while (!IsMember && await Task.WhenAny(changed, pause).ConfigureAwait(false) == changed && !pause.IsCompleted)
        {
            changed = group.MembersChanged;
        }
    }

    private bool IsMember => group.Status is var status && (status.Voters.Contains(self.Node) || status.Learners.Contains(self.Node));

    /// <summary>
    /// Asks one node to add this one. Also returns the addresses that the asked node gives for its leader, because gossip does not reach
    /// a node that others cannot connect to.
    /// </summary>
    private async Task<(NodeId Leader, string? Note, bool IsRemoved, Multiaddr[] Named)> AskAtAsync(
        Dialer dialer,
        Multiaddr address,
        AdoptionRule? rule,
        CancellationToken cancellationToken
    )
    {
        var remote = await dialer.DialAsync(address, PeerId.None, cancellationToken).ConfigureAwait(false);
        await using (remote.ConfigureAwait(false))
        {
            if (remote.Peer == self.Peer)
            {
                throw new WetwareException($"{address} is the address of this node itself");
            }

            var canBePinned = address.Peer.IsNone && !address.TryFind(MultiaddrProtocol.Unix, out _);
            if (canBePinned && !(_unpinned.TryGetValue(address, out var known) && known == remote.Peer))
            {
                _unpinned[address] = remote.Peer;
                Log.Unpinned(logger, address.ToString(), remote.Peer.ToString());
            }

            using var limit = cancellationToken.WithTimeout(dialer.Timeout, time);
            try
            {
                if (rule is not null)
                {
                    await rule.RequireNamedAsync(address, remote, limit.Token).ConfigureAwait(false);
                }

                await learn(remote, limit.Token).ConfigureAwait(false);
                var (leader, note, isRemoved) = await AskToJoinAsync(remote, limit.Token).ConfigureAwait(false);
                var named = remote.Directions.Nodes.Where(node => node.Peer != remote.Peer && MemberInfo.IsOf(leader, node.Peer));
                return (leader, note, isRemoved, [.. named.Select(static node => Endpoints.ToPeer(node.Address, node.Peer))]);
            }
            catch (OperationCanceledException failure) when (limit.IsCancellationRequested)
            {
                cancellationToken.ThrowIfCancellationRequested();
                throw new UnansweredException($"{address} did not answer within {dialer.Timeout.TotalSeconds:0.#} s", failure);
            }
            catch (RpcException failure)
            {
                throw new WetwareException($"{address}: {failure.Message}", failure);
            }
        }
    }

    private async Task<(NodeId Leader, string? Note, bool IsRemoved)> AskToJoinAsync(RemoteNode remote, CancellationToken limit)
    {
        var request = remote.Consensus.JoinRequest();
        request.Params.SetPeer(self.Peer.Bytes);
        request.Params.Votes = self.Votes;
        request.Params.Node = self.Node.Value;
        request.Params.History = group.Directory.History;
        var wire = request.Params.InitAddrs(self.Addresses.Length);
        for (var i = 0; i < self.Addresses.Length; i++)
        {
            wire.SetData(i, self.Addresses[i].Bytes);
        }

        using var answer = request.Send(limit);
        var results = await answer.ConfigureAwait(false);
        return (new NodeId(results.Leader), results.Note.Utf8.IsEmpty ? null : results.Note.ToString(), results.IsRemoved);
    }
}
