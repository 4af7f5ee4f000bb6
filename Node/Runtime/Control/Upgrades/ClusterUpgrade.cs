using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Control.Upgrades;

/// <summary>
/// Reports and raises the cluster level: the version of the replicated behaviour and data format. Raising has two phases. First every
/// member marks its data folder, so that no older release can start on it. Only then is the command that raises the level proposed to each
/// Raft group. So no older release ever applies that command. Safe for concurrent use.
/// </summary>
/// <param name="first">The first group, which has all members.</param>
/// <param name="folder">The level of this node's data folder.</param>
/// <param name="peers">Calls the other members.</param>
/// <param name="router">Reaches all groups.</param>
/// <param name="directory">Lists the placement groups.</param>
/// <param name="logger">The log.</param>
internal sealed class ClusterUpgrade(
    RaftGroup first,
    FolderLevel folder,
    GroupPeers peers,
    GroupRouter router,
    GroupDirectory directory,
    ILogger logger
)
{
    /// <summary>How long a member has to mark its folder, which takes two syncs.</summary>
    private static readonly TimeSpan s_markTimeout = TimeSpan.FromSeconds(10);

    public Release Release => folder.Release;

    private NodeId[] Members => [.. first.Status.Voters.Concat(first.Status.Learners).Order()];

    /// <summary>Asks every member for its release and the levels that it supports. It needs no quorum.</summary>
    public async Task<UpgradeStatus> StatusAsync(CancellationToken stop)
    {
        var replicas = await peers.SurveyAsync([], stop).ConfigureAwait(false);
        var level = replicas.GroupBy(static one => one.Group).Min(static group => group.Max(static one => one.Level));
        return new(level, Array.ConvertAll(Members, member => new MemberRelease(member, ReleaseOf(member))));

        Release? ReleaseOf(NodeId member) => member == peers.Self ? Release : replicas.Find(one => one.Node == member)?.Release;
    }

    /// <summary>
    /// Raises every group to the highest level that any member supports. All members must support that level. If it is interrupted, it can
    /// be repeated.
    /// </summary>
    /// <exception cref="WetwareException">A member does not support that level or does not answer, or a group has no leader.</exception>
    public async Task<UpgradeStatus> FinalizeAsync(CancellationToken stop)
    {
        var status = await ReadyStatusAsync(stop).ConfigureAwait(false);
        var marked = new HashSet<NodeId>();
        if (status.Target == status.Level)
        {
            return status;
        }

        // Loop, because a new member can join while the existing ones are being marked.
        while (status.Members.Select(static member => member.Node).Except(marked).ToArray() is [_, ..] unmarked)
        {
            await Task.WhenAll(unmarked.Select(member => MarkAsync(member, status.Target, stop))).ConfigureAwait(false);
            marked.UnionWith(unmarked);
            status = await ReadyStatusAsync(stop).ConfigureAwait(false);
        }

        var places = await directory.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        foreach (var group in places.Where(static place => place.IsFounded).Select(static place => place.Id).Prepend(first.Id))
        {
            await RaiseAsync(group, status.Target, stop).ConfigureAwait(false);
        }

        Log.Finalized(logger, status.Target);
        return status with { Level = status.Target };
    }

    /// <summary>
    /// Raises one group to a level. The caller must make sure that every member has marked its data folder with that level.
    /// </summary>
    public async Task RaiseAsync(GroupId group, int level, CancellationToken stop)
    {
        var reply = await router.ExecuteAsync(QueueCommand.RaiseLevel(level).In(group), stop).ConfigureAwait(false);
        Invariant.Check(reply.Status == QueueStatus.Ok);
    }

    /// <summary>Marks this node's data folder with a level, at the request of the member that finalizes an upgrade.</summary>
    /// <exception cref="WetwareException">The caller is not a member, the level is not supported, or the disk has failed.</exception>
    public void Mark(PeerId caller, int level)
    {
        if (!Array.Exists(Members, member => MemberInfo.IsOf(member, caller)))
        {
            throw new WetwareException(FailureReason.Denied, $"peer {caller} is not a member of the cluster");
        }

        Mark(level);
    }

    private static string Describe(MemberRelease member) =>
        member.Release is { } release
            ? $"member {member.Node} runs Wetware {release}, which supports levels up to {release.LevelMax}"
            : $"member {member.Node} does not answer";

    /// <summary>
    /// The status with the current members. Throws if something prevents finalizing, such as an old release or a split in progress.
    /// </summary>
    private async Task<UpgradeStatus> ReadyStatusAsync(CancellationToken stop)
    {
        // The read is linearizable, so this node knows all members afterwards.
        var split = await router.AskAsync(QueueQuery.Get(SplitPlan.Key), stop).ConfigureAwait(false);
        var status = await StatusAsync(stop).ConfigureAwait(false);
        var why =
            status.Blocking is [_, ..] blocking
                ? $"{string.Join("; ", blocking.Select(Describe))}. Every member must run a release that supports it, or be removed"
            : status.Target > status.Level && split.Keys.Count > 0 ? "a group is being split. Wait until 'ww group ls' shows no split"
            : null;
        return why is null ? status : throw new WetwareException(FailureReason.Conflict, $"cannot finalize level {status.Target}: {why}");
    }

    private async Task MarkAsync(NodeId member, int level, CancellationToken stop)
    {
        if (member == peers.Self)
        {
            Mark(level);
            return;
        }

        await peers
            .CallAsync(
                member,
                s_markTimeout,
                async (remote, limit) =>
                {
                    using var answer = remote.MarkLevel((ushort)level, limit);
                    await answer.ConfigureAwait(false);
                    return true;
                },
                stop
            )
            .ConfigureAwait(false);
    }

    private void Mark(int level)
    {
        try
        {
            folder.Raise(level);
        }
        catch (Exception failure) when (failure is IOException or Raft.Log.LogException)
        {
            throw new WetwareException(FailureReason.Storage, $"cannot mark the data folder for level {level}: {failure.Message}", failure);
        }
    }
}
