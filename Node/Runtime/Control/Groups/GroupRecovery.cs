using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Orders the recovery of a placement group (a Raft group other than group 1) that has lost its majority. The group restarts from one
/// member, in a new <see cref="GroupEpoch"/>. This class only writes the group's entry in the placement directory; that member and the
/// <see cref="GroupController"/> do the rest. Safe for concurrent use.
/// </summary>
/// <param name="directory">The planned members of each group.</param>
/// <param name="surveyor">Finds the remaining replicas.</param>
/// <param name="groups">Reaches the groups.</param>
/// <param name="restartMachine">Returns the operations that restart the application's state machine in a group, if it has one.</param>
internal sealed class GroupRecovery(
    GroupDirectory directory,
    GroupSurveyor surveyor,
    GroupRouter groups,
    Func<GroupId, Task<QueueOperation[]>> restartMachine
)
{
    /// <returns>The member from which the group restarts.</returns>
    /// <exception cref="WetwareException">The group does not need a recovery, or cannot be recovered in this way.</exception>
    public async Task<NodeId> OrderAsync(GroupId id, bool drops, bool isDry, CancellationToken stop)
    {
        Require(id != GroupInfo.First, FailureReason.Invalid, "group 1 has the state of the cluster itself; see 'ww recover --help'");
        var survey = await SurveyAsync(id, drops, stop).ConfigureAwait(false);
        var place = survey.Places.Find(one => one.Id == id)
            ?? throw new WetwareException(FailureReason.NotFound, $"there is no group {id}; 'ww group ls' lists them");
        if (place is { IsFounded: false, Epoch: > 0 } && place.IsEmptied == drops && survey.IsUp(place.Wanted[0]))
        {
            // This recovery was already ordered.
            return place.Wanted[0];
        }

        // Also allow a recovery if a majority is up but elects no leader, as can happen in the middle of a change of voters.
        Require(
            survey.FindLost(place) is not null || !await groups.AnswersAsync(id, 2 * GroupPeers.Patience, stop).ConfigureAwait(false),
            FailureReason.Conflict,
            $"group {id} has a majority, and needs no recovery; see 'ww group ls'"
        );
        Require(
            place.Epoch < GroupEpoch.Max,
            FailureReason.Exhausted,
            $"group {id} was recovered {GroupEpoch.Max} times; see 'ww recover --help'"
        );
        var isEmptied = drops || place is { IsFounded: false, Epoch: 0 };
        var founder = isEmptied ? ChooseSite(survey, place) : ChooseSurvivor(survey, place);
        var split = await SplitPlan.ReadAsync(groups, stop).ConfigureAwait(false);
        var next = place.RecoverAt(founder, isEmptied) with { AwaitsSplit = split?.Target == id && split.IsAt(SplitPlan.Closed) };
        QueueOperation[] more =
        [
            .. split is null ? [] : await SplitRecovery.DecideAsync(split, id, groups, 2 * GroupPeers.Patience, stop).ConfigureAwait(false),
            .. isEmptied ? await restartMachine(id).ConfigureAwait(false) : [],
        ];
        Require(
            isDry || await directory.WriteAsync([next], more, stop).ConfigureAwait(false),
            FailureReason.Unavailable,
            "the groups have changed meanwhile; try again"
        );
        return founder;
    }

    /// <summary>
    /// Surveys the replicas, and retries briefly if no replica of the group answers. An operator often starts the surviving node just
    /// before the recovery, and that node takes a moment to answer.
    /// </summary>
    private async Task<ClusterSurvey> SurveyAsync(GroupId id, bool drops, CancellationToken stop)
    {
        var retry = new Retry(GroupPeers.Patience / 10, groups.Time) { Timeout = 2 * GroupPeers.Patience };
        while (true)
        {
            var survey = await surveyor.TakeAsync(isLinear: true, stop).ConfigureAwait(false);
            var lacksSurvivor = !drops && !survey.Replicas.Contains(id) && survey.Places.Exists(one => one.Id == id && one.IsFounded);
            if (!lacksSurvivor || !await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                return survey;
            }
        }
    }

    private static void Require(bool holds, FailureReason reason, string otherwise)
    {
        if (!holds)
        {
            throw new WetwareException(reason, otherwise);
        }
    }

    private static NodeId ChooseSite(ClusterSurvey survey, GroupPlace place) =>
        new Planner(survey.Sites, survey.Places).Add(place.Id, replicas: 1)?.Wanted[0]
        ?? throw new WetwareException(FailureReason.Unavailable, "no running member has room for a replica");

    private static NodeId ChooseSurvivor(ClusterSurvey survey, GroupPlace place) =>
        survey
            .Replicas[place.Id]
            .Where(one => one.DigestState != DigestState.Diverged && survey.Sites.Exists(site => site.Node == one.Node))
            .Where(one => !place.IsFounded || GroupEpoch.Of(one.Applied) == place.Epoch)
            .MaxBy(static one => (one.Commit, one.IsLeader, one.Term))
            ?.Node
        ?? throw new WetwareException(
            FailureReason.NotFound,
            $"no running member has a replica of group {place.Id}; start one, or give its data up with 'ww group drop {place.Id}'"
        );
}
