using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Placement;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Changes;

/// <summary>Assesses the stop, drain, replacement and removal of a member. It also answers without a leader. Safe for concurrent use.</summary>
internal sealed class MemberAssessor(RaftGroup first, GroupSurveyor surveyor, IReadOnlyList<IDependents> dependents)
{
    /// <param name="member">The member.</param>
    /// <param name="namesDependents">Whether the caller may learn the names of the programs and blobs of all accounts.</param>
    /// <param name="stop">Cancels the call.</param>
    /// <exception cref="WetwareException">There is no such member.</exception>
    public async Task<StopCheck> CheckStopAsync(NodeId member, bool namesDependents, CancellationToken stop)
    {
        var survey = await SurveyAsync(member, stop).ConfigureAwait(false);
        // Assess the stop as a removal only if the node leaves for good. A restarting node keeps its data, and refusing its stop would
        // block every rollout.
        var leaves = survey.Find(member) is { LeavesOnStop: true } || first.Directory.Find(member) is { IsDrained: true };
        var effects = await AskDependentsAsync(member, leaves ? LossKind.Removal : LossKind.Stop, isLinear: false, stop)
            .ConfigureAwait(false);
        effects = namesDependents ? effects : [.. effects.CountBy(static one => (one.Kind, one.Severity)).Select(WithoutNames)];
        var losses =
            from effect in effects
            where effect.Severity == ConditionSeverity.Critical
            select new HealthCondition(ConditionKind.StopUnsafe, new(default, effect.Subject), effect.Message)
            {
                Replica = member,
                Remedy = effect.Remedy,
            };
        return new([.. new StopAssessment(survey, member).FindRisks(countsHandover: true), .. losses]) { Assessment = new(effects) };
    }

    /// <exception cref="WetwareException">There is no such member.</exception>
    public async Task<Assessment> AssessAsync(NodeId member, LossKind kind, CancellationToken stop)
    {
        var groups = new QuorumEffects(await SurveyAsync(member, stop).ConfigureAwait(false));
        var others = await AskDependentsAsync(member, kind, stop).ConfigureAwait(false);
        return new([.. kind == LossKind.Drain ? groups.OfDrain(member) : groups.OfRemoval(member), .. others]);
    }

    /// <summary>
    /// Assesses the transfer of a voter's vote to another member. This destroys nothing, so it needs no confirmation: a running voter
    /// becomes a learner and keeps its data, and one that is down can return later. Until it returns, data that is only on that node is
    /// unavailable.
    /// </summary>
    /// <exception cref="WetwareException">There is no such member.</exception>
    public async Task<Assessment> AssessReplacementAsync(NodeId voter, NodeId with, CancellationToken stop)
    {
        var survey = await SurveyAsync(voter, stop).ConfigureAwait(false);
        var others = survey.IsUp(voter) ? [] : await AskDependentsAsync(voter, LossKind.Removal, stop).ConfigureAwait(false);
        return new([
            .. new QuorumEffects(survey).OfReplacement(voter, with),
            .. others.Select(static one =>
                one.Severity == ConditionSeverity.Critical ? one with { Severity = ConditionSeverity.Warning } : one
            ),
        ]);
    }

    /// <summary>Returns the effects of a member's loss on programs, blobs and everything else that is not a Raft group.</summary>
    public Task<List<Effect>> AskDependentsAsync(NodeId member, LossKind kind, CancellationToken stop) =>
        AskDependentsAsync(member, kind, isLinear: first.Status.Leader != NodeId.None, stop);

    private static Effect WithoutNames(KeyValuePair<(EffectKind Kind, ConditionSeverity Severity), int> same) =>
        new(same.Key.Kind, same.Key.Severity, "cluster", $"{same.Value} programs, private folders or blobs depend on this member")
        {
            Remedy = "an operator sees their names",
        };

    private async Task<List<Effect>> AskDependentsAsync(NodeId member, LossKind kind, bool isLinear, CancellationToken stop)
    {
        // A node that has returned with an empty disk has the same peer id, but a new member id. Programs and blobs belong to the peer id,
        // so losing one of its two member ids does not affect them.
        var peer = first.Directory.Find(member)?.Peer ?? PeerId.None;
        if (peer.IsNone || first.Directory.Members.Any(other => other.Peer == peer && other.Node != member))
        {
            return [];
        }

        var found = await Task.WhenAll(dependents.Select(some => some.AssessAsync(new NodeLoss(peer, kind, isLinear), stop)))
            .ConfigureAwait(false);
        return [.. found.SelectMany(static effects => effects)];
    }

    private async Task<ClusterSurvey> SurveyAsync(NodeId member, CancellationToken stop)
    {
        var survey = await surveyor.TakeAsync(isLinear: false, stop).ConfigureAwait(false);
        return survey.Knows(member)
            ? survey
            : throw new WetwareException(FailureReason.NotFound, $"there is no member {member}; 'ww member ls' lists them");
    }
}
