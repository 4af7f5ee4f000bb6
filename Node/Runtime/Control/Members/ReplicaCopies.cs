using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Local;
using Wetware.Raft.Log;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>Opens copies of this node's replicas for backups. Safe for concurrent use.</summary>
internal sealed class ReplicaCopies(Backups backups, GroupRouter router)
{
    /// <summary>Opens a copy with everything that was committed before the call.</summary>
    public async Task<BackupCopy> OpenAsync(GroupId group)
    {
        await (router.FindLocal(group)?.CheckpointAsync(CancellationToken.None) ?? Task.CompletedTask).ConfigureAwait(false);
        using var copy = Serve(await backups.OpenAsync(group).ConfigureAwait(false));
        return await AddWarningsAsync(group, copy).ConfigureAwait(false);
    }

    /// <summary>Opens the latest snapshot, even if it does not include all committed entries.</summary>
    public async Task<BackupCopy> OpenLatestAsync(GroupId group) =>
        Serve(await backups.OpenFromAsync(group, LogIndex.Zero).ConfigureAwait(false));

    /// <summary>Opens the latest snapshot, which must have a certain index.</summary>
    /// <param name="group">The group.</param>
    /// <param name="index">The log index that the snapshot must have. Otherwise the call throws.</param>
    /// <param name="opened">Called once the snapshot is open. From then on, the group can safely take a newer one.</param>
    public async Task<BackupCopy> OpenAtAsync(GroupId group, LogIndex index, Action opened)
    {
        using var copy = await OpenLatestAsync(group).ConfigureAwait(false);
        opened();
        return copy.Index == index
            ? await AddWarningsAsync(group, copy).ConfigureAwait(false)
            : throw new WetwareException(FailureReason.Unavailable, "a leader's snapshot has replaced the copy");
    }

    /// <summary>Starts capturing a replica's state at the same moment as the other groups of a backup.</summary>
    public Wire.Consensus.Cut.Client BeginCut(GroupId group) =>
        router.FindLocal(group) is { } local
            ? Wire.Consensus.Cut.Client.Serve(new CutServer(local, this))
            : throw new WetwareException(FailureReason.Unavailable, $"this node has no replica of group {group}");

    private async Task<BackupCopy> AddWarningsAsync(GroupId group, BackupCopy copy)
    {
        var warnings = router.FindQueues(group) is { } replica ? await BackupDamage.FindAsync(replica).ConfigureAwait(false) : [];
        return copy.AddRef() with { Warnings = warnings };
    }

    private BackupCopy Serve(SnapshotReader reader) =>
        new(Wire.Backup.Client.Serve(new BackupServer(backups, reader.Group, reader)), (ulong)reader.FileBytes, reader.Metadata.Index);
}
