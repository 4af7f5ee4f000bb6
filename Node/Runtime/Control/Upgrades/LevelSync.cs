using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Replication;
using Wetware.Protocol;

namespace Wetware.Host.Control.Upgrades;

/// <summary>
/// Raises this node's data folder, and the Raft groups that it leads, to the highest cluster level (format version) among its replicas.
/// The folder or a group can be behind, because a new group starts at level 1, a new member learns the level from its first snapshot, and
/// finalizing can be interrupted. Safe for concurrent use.
/// </summary>
/// <remarks>
/// It also raises the data of releases before 0.9.0, to <see cref="ClusterLevel.Min"/> and no further. The log is the migration: nodes 1, 2
/// and 3 open with the entries up to 20, 22 and 23 of level 8. Raft elects node 2 or 3, and settles whether entry 23 counts. Then the leader
/// appends the raise, so all replicas change their rules at one index. Had each changed them at its own last entry, entry 21 would have had
/// two results.
/// </remarks>
internal sealed class LevelSync : IAsyncDisposable
{
    private readonly RaftGroups _groups;
    private readonly IGroupRouter _router;
    private readonly FolderLevel _folder;
    private readonly ClusterUpgrade _upgrade;
    private readonly BackgroundJob _job;

    /// <summary>The level of group 1's state. The group's status shows it only after the current iteration of the Raft loop.</summary>
    private volatile int _observed;

    public LevelSync(RaftGroups groups, IGroupRouter router, FolderLevel folder, ClusterUpgrade upgrade, JobSupervisor jobs)
    {
        _groups = groups;
        _router = router;
        _folder = folder;
        _upgrade = upgrade;
        _job = new BackgroundJob("the cluster level", TimeSpan.FromMilliseconds(250), SyncAsync, jobs);
    }

    /// <summary>Called when a replica has started.</summary>
    public void Wake() => _job.Wake();

    /// <summary>Called when the level of group 1's state has changed.</summary>
    public void Observe(int level)
    {
        _observed = level;
        Wake();
    }

    /// <summary>
    /// Brings groups to this node's level at once. A split needs that, because it copies state from one group to another.
    /// </summary>
    public async Task AlignAsync(IEnumerable<GroupId> groups, CancellationToken stop)
    {
        // No group serves below the lowest level, so at that level there is nothing to do.
        var level = _groups.All[0].Status.Level;
        foreach (
            var group in groups.Where(group =>
                level > ClusterLevel.Min && (_groups.Find(group)?.Status.Level ?? ClusterLevel.First) < level
            )
        )
        {
            await _upgrade.RaiseAsync(group, level, stop).ConfigureAwait(false);
        }
    }

    public ValueTask DisposeAsync() => _job.DisposeAsync();

    private async Task<bool> SyncAsync(CancellationToken stop)
    {
        var replicas = _groups.All.Select(static group => group.Status).ToArray();
        var level = Math.Max(_observed, replicas.Max(static replica => replica.Level));
        if (level < ClusterLevel.Min)
        {
            // Until this node leads, its folder keeps the old format. So a node that was upgraded alone by mistake can go back.
            if (replicas[0] is not { IsLeader: true, IsReady: true })
            {
                return true;
            }

            level = ClusterLevel.Min;
        }

        if (level > _folder.Level)
        {
            _folder.Raise(level);
        }

        // A new leader takes no command until it has committed an entry of its term.
        var behind = Array.FindAll(replicas, replica => replica.Level < level);
        await Task.WhenAll(behind.Where(static one => one.IsReady).Select(one => RaiseAsync(one, level, stop))).ConfigureAwait(false);
        return behind.Length > 0;
    }

    /// <summary>
    /// A machine that fails to replay an old log keeps its group at the old level, so that no new entry builds on a wrong state. Any replica
    /// whose machine has passed raises the group, because the leader's may be the one that has failed.
    /// </summary>
    private async Task RaiseAsync(GroupStatus replica, int level, CancellationToken stop)
    {
        var machine = replica.Level < ClusterLevel.Min ? _router.FindLocal(replica.Group)?.Application : null;
        if (machine is null ? replica.IsLeader : await machine.MayRaiseAsync(replica.IsLeader, stop).ConfigureAwait(false))
        {
            await _upgrade.RaiseAsync(replica.Group, level, stop).ConfigureAwait(false);
        }
    }
}
