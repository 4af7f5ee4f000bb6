using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Changes;

/// <summary>
/// Makes an operator's changes, unless their assessment (a prediction of their effects) has a critical effect and the operator has not
/// forced them. The assessment and the change are two steps, so two changes at the same moment can have an effect that neither has alone.
/// Safe for concurrent use.
/// </summary>
internal sealed class ChangeGuard(
    RaftGroup first,
    MemberAssessor members,
    AccessAssessor access,
    PolicyHandler policies,
    RevocationBook revocations,
    BlobDependents blobs,
    IReadOnlyList<IDependents> dependents,
    TimeProvider time
)
{
    private const string InCode = "or with Members.Forced in C#";

    public MemberAssessor Members => members;

    public AccessAssessor Access => access;

    public PolicyHandler Policies => policies;

    /// <exception cref="WetwareException">The policy is invalid, or would give clients unrestricted access and is not forced.</exception>
    public async Task SetPolicyAsync(string text, bool isForced, CancellationToken stop)
    {
        if (!isForced)
        {
            var change = await policies.CompareAsync(text, stop).ConfigureAwait(false);
            RequireHarmless(new(change.Effects), "--open");
            if (change.After is null)
            {
                // Removing an existing policy was refused above, so there is none to remove. Storing the removal could remove one that
                // another operator sets at this moment.
                return;
            }
        }

        await policies.SetAsync(text, stop).ConfigureAwait(false);
    }

    /// <exception cref="WetwareException">
    /// The statement is invalid, or it is not forced and would cost a group its majority or lose the last copy of some data.
    /// </exception>
    public async Task RevokeAsync(ReadOnlyMemory<byte> statement, bool isForced, CancellationToken stop)
    {
        if (!isForced)
        {
            RequireHarmless(await access.AssessAsync(statement, stop).ConfigureAwait(false), "--force");
        }

        await revocations.AddAsync(statement, stop).ConfigureAwait(false);
    }

    /// <summary>Runs the next step of an operator's request to change the members, such as a removal or a drain.</summary>
    /// <param name="order">The operator's request.</param>
    /// <param name="askLeader">Asks the leader to take the next step of the request.</param>
    /// <param name="stop">Cancels the call.</param>
    public async Task<Verdict> OrderAsync(MemberOrder order, Func<Task<Verdict>> askLeader, CancellationToken stop)
    {
        try
        {
            return order switch
            {
                { Kind: MemberOrderKind.Remove, IsForced: false } => await RefuseRemovalAsync(order.Node, stop).ConfigureAwait(false)
                    ?? await askLeader().ConfigureAwait(false),
                { Kind: MemberOrderKind.Drain } => await DrainAsync(order.Node, askLeader, stop).ConfigureAwait(false),
                _ => await askLeader().ConfigureAwait(false),
            };
        }
        catch (WetwareException failure) when (failure.IsTransient || failure.Reason == FailureReason.OutcomeUnknown)
        {
            return Verdict.Waits(failure.Message);
        }
    }

    private static void RequireHarmless(Assessment assessment, string flag)
    {
        if (assessment.IsDangerous)
        {
            throw new WetwareException(FailureReason.Conflict, Refusal.Of(assessment, $"{flag}, {InCode}"));
        }
    }

    /// <summary>
    /// Refuses a removal that would lose something, such as the last copy of a blob; otherwise returns null. Raft groups need no check
    /// here: the leader protects the majority, and a removal completes only after the replicas have moved.
    /// </summary>
    private async Task<Verdict?> RefuseRemovalAsync(NodeId member, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(2 * GroupPeers.Patience, time);
        try
        {
            var assessment = new Assessment(await members.AskDependentsAsync(member, LossKind.Removal, limit.Token).ConfigureAwait(false));
            if (assessment.IsDangerous && first.Directory.Find(member) is { } known)
            {
                // Copy the blobs now and assess again: a node that has just joined may not have received its copies yet.
                await blobs.DrainAsync(known.Peer, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                assessment = new(await members.AskDependentsAsync(member, LossKind.Removal, stop).ConfigureAwait(false));
            }

            return assessment.IsDangerous
                ? Verdict.Refused(Refusal.Of(assessment, $"--force, with ?force=true over HTTP, {InCode}"))
                : null;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return Verdict.Waits($"no majority has answered what depends on member {member}");
        }
    }

    private async Task<Verdict> DrainAsync(NodeId member, Func<Task<Verdict>> askLeader, CancellationToken stop)
    {
        if (await askLeader().ConfigureAwait(false) is { Kind: not VerdictKind.Done } unfinished)
        {
            return unfinished;
        }

        if (first.Directory.Find(member) is not { IsDrained: true } drained)
        {
            return Verdict.Waits("the change is being replicated");
        }

        await Task.WhenAll(dependents.Select(some => some.DrainAsync(drained.Peer, stop))).ConfigureAwait(false);
        var left = await members.AssessAsync(member, LossKind.Drain, stop).ConfigureAwait(false);
        return left.Effects.FirstOrDefault(static effect => effect.Kind == EffectKind.Moved) is { } moving
            ? Verdict.Waits($"{moving.Message}; the member stays drained, so repeat the command")
            : Verdict.Done;
    }
}
