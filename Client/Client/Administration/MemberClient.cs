using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Wire;
using MemberOrder = Wetware.Protocol.Members.MemberOrder;
using Verdict = Wetware.Protocol.Members.Verdict;

namespace Wetware.Client;

/// <summary>
/// Shows and changes the members (Raft voters and learners) of the cluster, through any node. A change with a critical <see cref="Effect"/>
/// is refused as a <see cref="FailureReason.Conflict"/>; <see cref="DryRunClient"/> shows the effects. Repeating a completed change has no
/// effect. Safe for concurrent use. Every method throws <see cref="WetwareException"/> if the node refuses the call or is lost.
/// </summary>
public sealed class MemberClient
{
    /// <summary>Group 1: the Raft group of which every member has a replica.</summary>
    private static readonly GroupId s_group = new(1);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private readonly ISessionSource _source;
    private readonly bool _isForced;

    /// <param name="source">Provides the node.</param>
    /// <param name="isForced">Whether changes are carried out despite critical effects.</param>
    internal MemberClient(ISessionSource source, bool isForced = false)
    {
        _source = source;
        _isForced = isForced;
    }

    /// <summary>
    /// Returns a client whose changes are carried out despite critical effects. Use it for a policy, a revocation or a removal that is
    /// meant to open the cluster to everyone, end a majority, or give up the last copy of some data. A removal that would leave no running
    /// majority is still refused.
    /// </summary>
    public MemberClient Forced => new(_source, isForced: true);

    /// <summary>Lists all members. If there is no leader, the list is the queried node's own view.</summary>
    public Task<IReadOnlyList<MemberStatus>> ListAsync(CancellationToken cancellationToken = default) =>
        AskAsync(
            async members =>
            {
                using var answer = members.List(s_group.Value, cancellationToken);
                return MemberCodec.Read((await answer.ConfigureAwait(false)).View);
            },
            cancellationToken
        );

    /// <summary>
    /// Asks whether a member can be stopped gracefully now: every group keeps a majority that has caught up, and every state machine a
    /// working replica. Spares (learners that would take over the member's votes) count towards the majority.
    /// </summary>
    /// <param name="member">The member.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<StopCheck> CanStopAsync(NodeId member, CancellationToken cancellationToken = default) =>
        AskAsync(
            async members =>
            {
                using var answer = members.CanStop(member.Value, cancellationToken);
                var results = await answer.ConfigureAwait(false);
                return new StopCheck(ConditionCodec.Read(results.Risks)) { Assessment = EffectCodec.Read(results.Effects) };
            },
            cancellationToken
        );

    /// <summary>
    /// Adds a node as a member, after an operator removed or drained it, or if it was started without a vote. It becomes a voter when one
    /// is needed.
    /// </summary>
    /// <param name="peer">The node, which must be running.</param>
    /// <param name="timeout">The longest time to wait.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task AddAsync(PeerId peer, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        OrderAsync(new MemberOrder(s_group, MemberOrderKind.Add, NodeId.None) { Peer = peer }, timeout, cancellationToken);

    /// <summary>Removes a member, whether it is running or not. It is not added again automatically.</summary>
    /// <param name="member">The member.</param>
    /// <param name="timeout">The longest time to wait.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task RemoveAsync(NodeId member, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        OrderAsync(new MemberOrder(s_group, MemberOrderKind.Remove, member) { IsForced = _isForced }, timeout, cancellationToken);

    /// <summary>
    /// Moves the votes, replicas, detached programs and blobs of a member to others, and gives it no new ones until <see cref="AddAsync"/>.
    /// It keeps serving clients.
    /// </summary>
    /// <param name="member">The member.</param>
    /// <param name="timeout">The longest time to wait. After it, repeat the call.</param>
    /// <param name="cancellationToken">Stops waiting. The member may stay drained.</param>
    /// <returns>What cannot move; no effects if the member has nothing left.</returns>
    public async Task<Assessment> DrainAsync(NodeId member, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        await OrderAsync(new MemberOrder(s_group, MemberOrderKind.Drain, member), timeout, cancellationToken).ConfigureAwait(false);
        return await new DryRunClient(_source).DrainMemberAsync(member, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Keeps a peer out of the cluster from now on; returns when that is replicated. Its connections end within seconds.
    /// </summary>
    /// <param name="revocation">
    /// A statement that names the peer, signed by the cluster's certificate authority. <c>MembershipCertificate.Revoke</c> creates it.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task RevokeAsync(ReadOnlyMemory<byte> revocation, CancellationToken cancellationToken = default) =>
        AskAsync(
            async members =>
            {
                if (!await TryForceAsync(members, change => change.SetStatement(revocation.Span), cancellationToken).ConfigureAwait(false))
                {
                    using var answer = members.Revoke(revocation.Span, cancellationToken);
                    await answer.ConfigureAwait(false);
                }

                return true;
            },
            cancellationToken
        );

    /// <summary>
    /// Returns the access policy that the node applies to clients, in TOML, and where this policy comes from. Both are empty if there is no
    /// policy.
    /// </summary>
    public Task<(string Text, string Source)> GetPolicyAsync(CancellationToken cancellationToken = default) =>
        AskAsync(
            async members =>
            {
                using var answer = members.Policy(cancellationToken);
                var results = await answer.ConfigureAwait(false);
                return (results.Text.ToString(), results.Source.ToString());
            },
            cancellationToken
        );

    /// <summary>Replaces the policy of the cluster. Returns when that is replicated. Nodes apply it within seconds.</summary>
    /// <param name="text">The policy in TOML; empty for none, which needs <see cref="Forced"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">
    /// The policy is invalid. Or it lacks the section of a listed peer, or would open the cluster: then the reason is
    /// <see cref="FailureReason.Conflict"/>, and the message says who would gain which rights.
    /// </exception>
    public Task SetPolicyAsync(string text, CancellationToken cancellationToken = default) =>
        AskAsync(
            async members =>
            {
                if (!await TryForceAsync(members, change => change.SetPolicy(text), cancellationToken).ConfigureAwait(false))
                {
                    using var answer = members.SetPolicy(text, cancellationToken);
                    await answer.ConfigureAwait(false);
                }

                return true;
            },
            cancellationToken
        );

    /// <summary>Replaces a voter by a learner in one step.</summary>
    /// <param name="member">The voter.</param>
    /// <param name="with">The learner. If it is <see cref="NodeId.None"/>, the leader chooses one.</param>
    /// <param name="timeout">The longest time to wait.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task ReplaceAsync(NodeId member, NodeId with, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        OrderAsync(new MemberOrder(s_group, MemberOrderKind.Replace, member, with), timeout, cancellationToken);

    /// <summary>Makes a learner a voter once it has caught up.</summary>
    /// <param name="member">The learner.</param>
    /// <param name="timeout">The longest time to wait.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task PromoteAsync(NodeId member, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        OrderAsync(new MemberOrder(s_group, MemberOrderKind.Promote, member), timeout, cancellationToken);

    /// <summary>Makes a voter the leader.</summary>
    /// <param name="member">The member.</param>
    /// <param name="timeout">The longest time to wait.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task TransferAsync(NodeId member, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        OrderAsync(new MemberOrder(s_group, MemberOrderKind.Transfer, member), timeout, cancellationToken);

    /// <summary>
    /// The health of the queried node and of all members, with the queried node first. It needs no leader, and takes up to five seconds.
    /// </summary>
    internal Task<List<MemberHealth>> HealthAsync(CancellationToken cancellationToken) =>
        AskAsync(
            async members =>
            {
                using var answer = members.Health(cancellationToken);
                List<MemberHealth> reports = [];
                foreach (var wire in (await answer.ConfigureAwait(false)).Members)
                {
                    reports.Add(MemberHealth.Read(wire));
                }

                return reports;
            },
            cancellationToken
        );

    /// <returns>False if nothing was changed, because this client is not forced. The caller then makes the ordinary call.</returns>
    private async Task<bool> TryForceAsync(MemberAdmin.Client members, Action<AdminChange.Builder> write, CancellationToken stop)
    {
        if (!_isForced)
        {
            return false;
        }

        var request = members.ForceRequest();
        write(request.Params.InitChange());
        using var answer = request.Send(stop);
        await answer.ConfigureAwait(false);
        return true;
    }

    private async Task OrderAsync(MemberOrder order, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var retry = new Retry(s_pause) { Timeout = timeout };
        while (true)
        {
            var verdict = await OrderOnceAsync(order, cancellationToken).ConfigureAwait(false);
            if (verdict.Kind == VerdictKind.Done)
            {
                return;
            }

            if (verdict.Kind == VerdictKind.Refused)
            {
                throw new WetwareException(FailureReason.Conflict, verdict.Reason);
            }

            if (!await retry.TryAgainAsync(cancellationToken).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.TimedOut, $"not done within {timeout.TotalSeconds:0.#} s: {verdict.Reason}");
            }
        }
    }

    private Task<Verdict> OrderOnceAsync(MemberOrder order, CancellationToken cancellationToken) =>
        AskAsync(
            async members =>
            {
                var request = members.OrderRequest();
                MemberCodec.Write(request.Params.InitOrder(), order);
                using var answer = request.Send(cancellationToken);
                return MemberCodec.Read((await answer.ConfigureAwait(false)).Verdict);
            },
            cancellationToken
        );

    /// <summary>Makes a call that has the same effect when it is repeated on another node.</summary>
    private Task<T> AskAsync<T>(Func<MemberAdmin.Client, Task<T>> ask, CancellationToken cancellationToken) =>
        _source.CallAsync(services => ask(services.Members), cancellationToken);
}
