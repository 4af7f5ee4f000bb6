using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Control.Upgrades;

/// <summary>
/// Raises this node's data folder, and the Raft groups that it leads, to the highest cluster level (format version) among its replicas.
/// The folder or a group can be behind, because a new group starts at level 1, a new member learns the level from its first snapshot, and
/// finalizing can be interrupted. Safe for concurrent use.
/// </summary>
internal sealed class LevelSync : IAsyncDisposable
{
    private readonly RaftGroups _groups;
    private readonly FolderLevel _folder;
    private readonly ClusterUpgrade _upgrade;
    private readonly BackgroundJob _job;

    /// <summary>The level of group 1's state. The group's status shows it only after the current iteration of the Raft loop.</summary>
    private volatile int _observed;

    public LevelSync(RaftGroups groups, FolderLevel folder, ClusterUpgrade upgrade, JobSupervisor jobs)
    {
        _groups = groups;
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
        var level = _groups.All[0].Status.Level;
        foreach (var group in groups.Where(group => (_groups.Find(group)?.Status.Level ?? Protocol.ClusterLevel.First) < level))
        {
            await _upgrade.RaiseAsync(group, level, stop).ConfigureAwait(false);
        }
    }

    public ValueTask DisposeAsync() => _job.DisposeAsync();

    private async Task<bool> SyncAsync(CancellationToken stop)
    {
        var replicas = _groups.All.Select(static group => group.Status).ToArray();
        var level = Math.Max(_observed, replicas.Max(static replica => replica.Level));
        if (level > _folder.Level)
        {
            _folder.Raise(level);
        }

        var behind = Array.FindAll(replicas, replica => replica.Level < level);

        // A new leader takes no command until it has committed an entry of its term.
        await Task.WhenAll(
                behind
                    .Where(static one => one is { IsLeader: true, IsReady: true })
                    .Select(one => _upgrade.RaiseAsync(one.Group, level, stop))
            )
            .ConfigureAwait(false);
        return behind.Length > 0;
    }
}
