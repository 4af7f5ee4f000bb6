using Microsoft.Extensions.Logging;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Protocol;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Moves Raft groups to their planned members. Runs on the leader of the first group (group 1), which stores the directory: the placement
/// of all other groups. It plans moves, asks each group's leader for the next membership change, and records completed moves. All its state
/// is in the directory, so the next leader can continue. Calls of <c>RunRoundAsync</c> must not overlap.
/// </summary>
/// <param name="loop">The groups of this node.</param>
/// <param name="first">The first group.</param>
/// <param name="directory">The planned members of the other groups.</param>
/// <param name="peers">The other members.</param>
/// <param name="groups">Carries out commands in any group.</param>
/// <param name="surveyor">Finds out where the groups are.</param>
/// <param name="logger">Logs the moves.</param>
internal sealed class GroupController(
    RaftLoop loop,
    RaftGroup first,
    GroupDirectory directory,
    GroupPeers peers,
    GroupRouter groups,
    GroupSurveyor surveyor,
    ILogger logger
)
{
    private static readonly TimeSpan s_late = TimeSpan.FromMinutes(1);

    private bool _hasWaited;
    private long _progressAt = loop.Time.GetTimestamp();

    /// <summary>
    /// Makes the next membership change through this node's replica. A linearizable read comes first: it confirms a leader, and wakes an
    /// idle follower.
    /// </summary>
    /// <returns>
    /// A log index once the wanted voters and the spares (standby learners) are the group's only members. Until then, zero and a note that
    /// says what the group waits for.
    /// </returns>
    /// <exception cref="WetwareException">The node has no replica, or the group no leader.</exception>
    public static async Task<(LogIndex Index, string Note)> SteerAsync(
        RaftLoop loop,
        GroupId id,
        IReadOnlyList<MemberInfo> wanted,
        IReadOnlyList<MemberInfo> spares
    )
    {
        Invariant.Check(id != GroupInfo.First);
        await loop.ReadAsync(id, GroupPeers.Patience / 3, onLoop: null).ConfigureAwait(false);
        return await loop.CallAsync(id, () => loop.Find(id)?.Steer(wanted, spares) ?? (LogIndex.Zero, "its replica has moved"))
            .ConfigureAwait(false);
    }

    /// <returns>Whether some group has not reached its planned members or leader, so that the next round should follow soon.</returns>
    public async Task<bool> RunRoundAsync(CancellationToken stop)
    {
        var survey = await surveyor.TakeAsync(isLinear: true, stop).ConfigureAwait(false);
        first.Alert.IsFound = survey.FindTroubles().Any();
        var changes = new Planner(survey.Sites, survey.Places).Plan();
        var planned = changes.Select(static place => place.Id).ToHashSet();
        var astray = survey.Places.FindAll(place => !planned.Contains(place.Id) && survey.IsAstray(place));
        var steps = await Task.WhenAll(astray.Select(place => StepAsync(place, survey.CurrentReplicas(place), stop))).ConfigureAwait(false);
        var settled = astray
            .Zip(steps)
            .Where(step => survey.IsUnsettled(step.First) && step.Second.Index > LogIndex.Zero)
            .Select(static step => step.First.SettleAt(step.Second.Index))
            .ToList();
        if (await directory.WriteAsync(changes.Concat(settled), [], stop).ConfigureAwait(false))
        {
            changes
                .FindAll(static place => place.IsMoving)
                .ForEach(place => Log.GroupMoves(logger, place.Id.Value, string.Join(' ', place.Wanted)));
        }

        var waiting = astray.Zip(steps).Where(static step => step.Second.Index == LogIndex.Zero).ToArray();
        var isLate = loop.Time.GetElapsedTime(_progressAt) > s_late;
        if (isLate && waiting.Length > 0 && _hasWaited)
        {
            Log.GroupsWait(logger, waiting.Length, waiting[0].First.Id.Value, waiting[0].Second.Note);
        }

        _progressAt = isLate || !_hasWaited || waiting.Length == 0 || settled.Count > 0 ? loop.Time.GetTimestamp() : _progressAt;
        _hasWaited = waiting.Length > 0;
        return changes.Count + settled.Count + waiting.Length > 0;
    }

    private static void Write(PointerListBuilder<DataBuilder> wire, MemberInfo[] members)
    {
        for (var i = 0; i < members.Length; i++)
        {
            wire.SetData(i, members[i].Encode());
        }
    }

    private async Task<(LogIndex Index, string Note)> StepAsync(GroupPlace place, IEnumerable<GroupStatus> replicas, CancellationToken stop)
    {
        var leader = GroupPeers.LeaderAmong(replicas);
        // If no leader answers, use a follower that still names one, as the follower of an idle group does. The request wakes that
        // follower.
        if ((leader ?? replicas.FirstOrDefault(static replica => replica.Leader != NodeId.None)) is not { Node: var node })
        {
            return (LogIndex.Zero, "it has no leader; see 'ww group ls'");
        }

        // A wanted member, such as the group's founder, might have left the cluster, so that its addresses are unknown. It is a voter of
        // the group already, so its id is enough.
        MemberInfo[] wanted =
        [
            .. place.Wanted.Select(id => first.Directory.Find(id) ?? first.Directory.Members.First() with { Node = id, Addresses = [] }),
        ];
        MemberInfo[] spares = [.. place.Spares.Select(first.Directory.Find).OfType<MemberInfo>()];
        try
        {
            var step = await (
                node == peers.Self ? SteerAsync(loop, place.Id, wanted, spares) : peers.CallAsync(node, GroupPeers.Patience, AskAsync, stop)
            ).ConfigureAwait(false);
            if (step.Index > LogIndex.Zero && GroupEpoch.Of(step.Index) != place.Epoch)
            {
                return (LogIndex.Zero, "it is being recovered");
            }

            if (!place.IsFounded && step.Index > LogIndex.Zero)
            {
                await new GroupOpening(groups, place, node).RunAsync(first.Status.Level, stop).ConfigureAwait(false);
            }

            return step;
        }
        catch (WetwareException failure)
        {
            return (LogIndex.Zero, failure.Message);
        }

        async Task<(LogIndex Index, string Note)> AskAsync(Protocol.Wire.Consensus.Client remote, CancellationToken limit)
        {
            var request = remote.SteerRequest();
            request.Params.Group = place.Id.Value;
            Write(request.Params.InitMembers(wanted.Length), wanted);
            Write(request.Params.InitSpares(spares.Length), spares);
            using var answer = request.Send(limit);
            var results = await answer.ConfigureAwait(false);
            return (new LogIndex(results.Index), results.Note.ToString());
        }
    }
}
