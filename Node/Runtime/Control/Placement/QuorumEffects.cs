using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Placement;

/// <summary>
/// Predicts what the removal, replacement, drain or revocation of members does to the Raft groups, from one survey of their replicas. It
/// has no clock and does no I/O.
/// </summary>
internal sealed class QuorumEffects(ClusterSurvey survey)
{
    private const string AddNode = "start another node with --join and an empty data folder";

    private ImmutableArray<NodeId> FirstVoters => survey.LatestOf(GroupInfo.First)?.Voters ?? [];

    public IEnumerable<Effect> OfRemoval(NodeId member) =>
        FirstVoters.Contains(member) ? OfLostReplicas(member).Prepend(OfLostVote(member)) : OfLostReplicas(member);

    /// <param name="voter">The member that gives up its vote.</param>
    /// <param name="with">The learner that gets it; <see cref="NodeId.None"/> for any running learner that is eligible.</param>
    public IEnumerable<Effect> OfReplacement(NodeId voter, NodeId with)
    {
        if (!FirstVoters.Contains(voter))
        {
            return [];
        }

        var learners = survey.Sites.FindAll(site =>
            !FirstVoters.Contains(site.Node) && (with == NodeId.None ? site.IsOpen : site.Node == with && site.IsUp)
        );
        if (learners.Count == 0)
        {
            var why = with == NodeId.None ? "no running learner can take it" : $"member {with} is not a running learner";
            return [Stay(GroupInfo.First, "vote", voter, why, AddNode)];
        }

        var names = string.Join(" or ", learners.Select(static site => site.Node));
        var running = FirstVoters.Remove(voter).Count(survey.IsUp) + 1;
        var fate = survey.IsUp(voter) ? "continues as a learner" : "is no longer a member";
        var message =
            $"member {names} takes the vote of member {voter}, which {fate}; {running} of {FirstVoters.Length} voters would be running";
        return
        [
            new(EffectKind.Moved, ConditionSeverity.Info, $"group {GroupInfo.First}", message),
            .. survey.IsUp(voter) ? [] : OfLostReplicas(voter),
        ];
    }

    /// <summary>
    /// The votes and replicas that a drain still has to move off a member, and those that it cannot move. Empty once the member has none
    /// left.
    /// </summary>
    public IEnumerable<Effect> OfDrain(NodeId member)
    {
        if (FirstVoters.Contains(member))
        {
            var others = FirstVoters.Remove(member);
            var shrinks = others.Length % 2 == 1 && others.All(IsOpen);
            yield return HasSpare(member) ? Move(GroupInfo.First, "vote", member)
            : shrinks ? Shrink(GroupInfo.First, others.Length, member)
            : Stay(GroupInfo.First, "vote", member, "no spare can take it", AddNode);
        }

        var planner = PlanWithout(member);
        foreach (var place in survey.Places.Where(place => place.IsAt(member)))
        {
            var remedy = place.Hosts is null ? AddNode : "start another node that registers its machine";
            var wanted = place.Wanted.Contains(member) ? planner.Drain(place, member) : place.Wanted;
            yield return survey.FindLost(place) is not null
                ? Stay(place.Id, "replica", member, "the group has no majority", "see 'ww group ls'")
            : wanted is not { Length: var count } ? Stay(place.Id, "replica", member, "no other member can take it", remedy)
            : count < place.Wanted.Length ? Shrink(place.Id, count, member)
            : Move(place.Id, "replica", member);
        }
    }

    /// <summary>
    /// Predicts the effects of excluding voters by a revocation. Excluded voters still count towards the size of the quorum, but cannot
    /// vote, even on their own removal. Of the voters a, b and c, let c be down: once b is excluded, a is alone, and nothing can be
    /// committed. If c is excluded instead, a and b continue.
    /// </summary>
    public IEnumerable<Effect> OfExclusion(Func<NodeId, bool> isExcluded, string remedy)
    {
        var groups = survey
            .Places.Select(place => (place.Id, Voters: survey.LatestOf(place.Id)?.Voters ?? place.Wanted))
            .Prepend((Id: GroupInfo.First, Voters: FirstVoters));
        foreach (var (id, voters) in groups.Where(group => group.Voters.Any(isExcluded)))
        {
            var excluded = voters.Where(isExcluded).ToList();
            var needed = (voters.Length / 2) + 1;
            var running = voters.Except(excluded).Count(survey.CanStore);
            var ends = voters.Length - excluded.Count < needed || (running < needed && excluded.Exists(survey.IsUp));
            var count =
                $"it needs {needed} of its {voters.Length} voters, and has {running} running without {string.Join(" and ", excluded)}";
            yield return ends
                ? Risk(id, ConditionSeverity.Critical, $"would lose its majority: {count}", remedy)
                : Risk(id, ConditionSeverity.Warning, $"loses a voter: {count}", remedy);
        }
    }

    private static Effect Risk(GroupId group, ConditionSeverity severity, string what, string remedy) =>
        new(EffectKind.QuorumAtRisk, severity, $"group {group}", $"group {group} {what}") { Remedy = remedy };

    private static Effect Move(GroupId group, string what, NodeId member) =>
        new(EffectKind.Moved, ConditionSeverity.Info, $"group {group}", $"the {what} of member {member} in group {group} moves to another");

    private static Effect Shrink(GroupId group, int voters, NodeId member) =>
        new(
            EffectKind.Moved,
            ConditionSeverity.Warning,
            $"group {group}",
            $"member {member} gives up its vote in group {group}, which continues with {voters} of {voters + 1} voters"
        );

    private static Effect Stay(GroupId group, string what, NodeId member, string why, string remedy) =>
        new(EffectKind.NotMoved, ConditionSeverity.Warning, $"group {group}", $"member {member} keeps its {what} in group {group}: {why}")
        {
            Remedy = remedy,
        };

    private Effect OfLostVote(NodeId member)
    {
        var others = FirstVoters.Remove(member);
        var running = others.Count(survey.IsUp);
        var needed = (others.Length / 2) + 1;
        var count = $"{running} of {others.Length} voters would be running without member {member}";
        if (running < needed)
        {
            var remedy = $"{(others.IsEmpty ? AddNode : "bring the others back or replace them first")}; no flag overrides this";
            return Risk(GroupInfo.First, ConditionSeverity.Critical, $"would have no majority: {count}", remedy);
        }

        return running == needed && survey.IsUp(member) && !HasSpare(member)
            ? Risk(GroupInfo.First, ConditionSeverity.Warning, $"would tolerate no failure: {count}", AddNode)
            : Risk(GroupInfo.First, ConditionSeverity.Info, $"keeps its majority: {count}", "");
    }

    private IEnumerable<Effect> OfLostReplicas(NodeId member)
    {
        var planner = PlanWithout(member);
        foreach (var place in survey.Places.Where(place => place.Wanted.Contains(member)))
        {
            var others = place.Wanted.Remove(member);
            if (others.Count(survey.IsUp) <= place.Wanted.Length / 2)
            {
                yield return survey.IsUp(member)
                    ? Risk(
                        place.Id,
                        ConditionSeverity.Warning,
                        $"needs member {member} until its replica has moved",
                        "keep the node running"
                    )
                    : Risk(
                        place.Id,
                        ConditionSeverity.Warning,
                        $"has no majority without member {member}",
                        "start it, or see 'ww group recover'"
                    );
            }

            if (
                place.Hosts?.Contains(member) == true
                && !survey.Sites.Exists(site => site.Node != member && place.Hosts.Contains(site.Node))
            )
            {
                var remedy = "start another node that registers the machine";
                yield return Risk(place.Id, ConditionSeverity.Warning, $"has the code of its machine only on member {member}", remedy);
            }
            else
            {
                yield return planner.Drain(place, member) is null
                    ? Risk(place.Id, ConditionSeverity.Info, $"keeps {others.Length} of its {place.Replicas} replicas", AddNode)
                    : Move(place.Id, "replica", member);
            }
        }
    }

    private bool HasSpare(NodeId member) =>
        survey.Sites.Exists(site => site.IsOpen && site.Node != member && !FirstVoters.Contains(site.Node));

    private bool IsOpen(NodeId node) => survey.Sites.Exists(site => site.Node == node && site.IsOpen);

    private Planner PlanWithout(NodeId member) =>
        new(survey.Sites.Select(site => site.Node == member ? site with { IsOpen = false, IsDrained = true } : site), survey.Places);
}
