using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Placement;

/// <summary>
/// Works out what the stop of one member means for the Raft groups, from one survey of their replicas. The first group is group 1, which
/// every member replicates. This class has no clock and does no I/O.
/// </summary>
internal sealed class StopAssessment(ClusterSurvey survey, NodeId member)
{
    /// <summary>Whether a majority of the voters of the first group have answered.</summary>
    public bool HasHeardMajority =>
        survey.LatestOf(GroupInfo.First) is { Voters: var voters } && voters.Count(survey.IsUp) > voters.Length / 2;

    private bool Leaves => survey.Find(member) is { LeavesOnStop: true };

    /// <summary>Whether votes can be handed over. The leader of the first group plans handovers, so that group needs a majority.</summary>
    private bool CanHandOver => HasMajority(GroupInfo.First);

    private IEnumerable<GroupId> Groups => survey.Places.Select(static place => place.Id).Prepend(GroupInfo.First);

    /// <summary>The groups in which the member votes.</summary>
    public List<GroupId> FindVotes() => [.. Groups.Where(group => survey.LatestOf(group)?.Voters.Contains(member) == true)];

    /// <summary>The next step of the member, which has announced its stop.</summary>
    public StopStep NextStep()
    {
        if (!CanHandOver)
        {
            return StopStep.Stop;
        }

        var first = survey.LatestOf(GroupInfo.First)!;
        var planner = new Planner(survey.Sites, survey.Places);
        if (AwaitsFirst(first) || survey.Places.Exists(place => Awaits(place, planner)))
        {
            return StopStep.Wait;
        }

        return Leaves && first.HasMember(member) && FindVotes().Count == 0 ? StopStep.AwaitRemoval : StopStep.Stop;
    }

    /// <summary>One condition for each group that cannot continue without the member.</summary>
    /// <param name="countsHandover">Whether to assume that the member still hands its votes over to other members before it stops.</param>
    public List<HealthCondition> FindRisks(bool countsHandover) =>
        [
            .. from id in Groups
            let risk = FindRisk(id, countsHandover && CanHandOver && HasMajority(id) && survey.IsUp(member))
            where risk is not null
            select new HealthCondition(ConditionKind.StopUnsafe, new(id), $"group {id} {risk}") { Replica = member },
        ];

    private string? FindRisk(GroupId group, bool handsOver)
    {
        if (survey.LatestOf(group) is not { } latest || !survey.Replicas[group].Any(replica => replica.HasMember(member)))
        {
            return null;
        }

        if (latest.IsJoint)
        {
            return "is changing its voters";
        }

        if (!latest.Voters.Contains(member))
        {
            return null;
        }

        var others = survey.Replicas[group].Where(one => one.IsReady && Stays(one.Node) && survey.CanStore(one.Node)).ToList();
        var voters = others.FindAll(one => latest.Voters.Contains(one.Node));
        var spares = others.Where(one => handsOver && latest.Learners.Contains(one.Node) && IsOpen(one.Node) && ClusterSurvey.IsSound(one));
        voters.AddRange(spares.Take(latest.Voters.Count(voter => survey.IsUp(voter) && !Stays(voter))));
        var needed = handsOver && Leaves ? 1 : (latest.Voters.Length / 2) + 1;
        if (voters.Count < needed)
        {
            return $"needs {needed} of its {latest.Voters.Length} voters, and has {voters.Count} ready without member {member}";
        }

        var works = survey.Replicas[group].Any(one => one.Node == member && ClusterSurvey.Works(one));
        return works && !voters.Exists(ClusterSurvey.Works) ? $"has its only working replica on member {member}" : null;
    }

    private bool AwaitsFirst(GroupStatus first)
    {
        if (IsChanging(first))
        {
            return true;
        }

        var hasSpare = survey
            .Replicas[first.Group]
            .Any(one => first.Learners.Contains(one.Node) && IsOpen(one.Node) && (one.IsReady || Leaves));
        return first.Voters.Contains(member) && (hasSpare || (Leaves && first.Voters.Any(Stays)));
    }

    private bool Awaits(GroupPlace place, Planner planner)
    {
        if (!place.IsFounded)
        {
            return Leaves && place.IsAt(member) && place.Wanted.All(survey.IsUp);
        }

        if (!place.IsAt(member) || !HasMajority(place.Id))
        {
            return false;
        }

        // The group has a majority, so it will elect a leader. The plan is therefore computed as if it had one.
        return IsChanging(survey.LatestOf(place.Id)!)
            || (place.Holders.Contains(member) && planner.Relieve(place with { IsStuck = false }) is not null)
            || ((place.Leaving.Contains(member) || (place.IsMoving && IsNeeded(place.Id))) && place.Coming.All(survey.IsUp));
    }

    /// <summary>
    /// Whether the current voters have no working majority without the member. The new members of a move do not help, because they have no
    /// vote yet.
    /// </summary>
    private bool IsNeeded(GroupId group) =>
        survey.LatestOf(group)!.Voters is var voters && voters.Remove(member).Count(survey.CanStore) <= voters.Length / 2;

    /// <summary>
    /// Whether a change of voters has not reached all running voters yet. A voter that has not applied the change would still need the
    /// stopping member's vote.
    /// </summary>
    private bool IsChanging(GroupStatus latest) =>
        latest.IsJoint
        || survey
            .Replicas[latest.Group]
            .Any(one =>
                one.IsReady
                && latest.Voters.Contains(one.Node)
                && survey.CanStore(one.Node)
                && (one.IsJoint || one.Voters.Contains(member) != latest.Voters.Contains(member))
            );

    private bool HasMajority(GroupId group) =>
        survey.LatestOf(group) is { Voters: var voters } && voters.Count(survey.CanStore) > voters.Length / 2;

    private bool Stays(NodeId node) => node != member && survey.Find(node) is { Departure: Departure.None };

    private bool IsOpen(NodeId node) => survey.Sites.Exists(site => site.Node == node && site.IsOpen);
}
