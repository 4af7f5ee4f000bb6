using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Members;

/// <summary>Opens backups of all groups, with copies from other members where necessary. Safe for concurrent use.</summary>
internal sealed class ClusterBackups(Backups backups, GroupDirectory directory, GroupPeers peers, IGroupQueues queues)
{
    /// <summary>Groups that store their state at the same time, so that clients keep most of the disks.</summary>
    private const int OpeningMax = 4;

    /// <summary>Opens a new backup, or with the index of one that has only the first group, that one again.</summary>
    /// <returns>The backup, which the caller must dispose, its size, and the index of the first group.</returns>
    /// <exception cref="WetwareException">A group has no leader, or cannot store its state.</exception>
    public async Task<(Wire.Backup.Client Copy, ulong Size, LogIndex Index)> OpenAsync(LogIndex index, CancellationToken stop)
    {
        if (index != LogIndex.Zero || (await directory.ReadAsync().ConfigureAwait(false)).Count == 0)
        {
            var opening = index == LogIndex.Zero ? backups.OpenAsync(GroupInfo.First) : backups.OpenAgainAsync(GroupInfo.First, index);
            var only = Serve(GroupInfo.First, await opening.ConfigureAwait(false));
            if (index != LogIndex.Zero || (await directory.ReadAsync(isLinear: false).ConfigureAwait(false)).Count == 0)
            {
                return only;
            }

            only.Copy.Dispose();
        }

        var parts = new ConcurrentDictionary<GroupId, (Wire.Backup.Client Copy, ulong Size, LogIndex Index)>();
        try
        {
            await OpenAllAsync(parts, stop).ConfigureAwait(false);
        }
        catch
        {
            parts.Values.ToList().ForEach(static part => part.Copy.Dispose());
            throw;
        }

        // The first group comes last. So a file that was cut between two groups is not taken for a backup.
        var joined = new JoinedBackup([
            .. parts.OrderByDescending(static part => part.Key).Select(static part => (part.Value.Copy, part.Value.Size)),
        ]);
        return (Wire.Backup.Client.Serve(joined), joined.Size, parts[GroupInfo.First].Index);
    }

    /// <summary>Opens a copy of this node's replica of a group.</summary>
    public async Task<(Wire.Backup.Client Copy, ulong Size, LogIndex Index)> OpenOwnAsync(GroupId group) =>
        Serve(group, await backups.OpenAsync(group).ConfigureAwait(false));

    private (Wire.Backup.Client Copy, ulong Size, LogIndex Index) Serve(GroupId group, SnapshotReader reader) =>
        (Wire.Backup.Client.Serve(new BackupServer(backups, group, reader)), (ulong)reader.FileBytes, reader.Metadata.Index);

    private async Task OpenAllAsync(
        ConcurrentDictionary<GroupId, (Wire.Backup.Client Copy, ulong Size, LogIndex Index)> parts,
        CancellationToken stop
    )
    {
        var hold = new DeliveryHold(queues);
        await using (hold.ConfigureAwait(false))
        {
            await hold.AddAsync(GroupInfo.First, stop).ConfigureAwait(false);
            // A group that is not founded has no data.
            var groups = (await directory.ReadAsync().ConfigureAwait(false))
                .FindAll(static place => place.IsFounded)
                .ConvertAll(static place => place.Id);
            await Task.WhenAll(groups.Select(group => hold.AddAsync(group, stop))).ConfigureAwait(false);
            parts[GroupInfo.First] = await OpenOwnAsync(GroupInfo.First).ConfigureAwait(false);
            var options = new ParallelOptions { MaxDegreeOfParallelism = OpeningMax, CancellationToken = stop };
            await Parallel
                .ForEachAsync(groups, options, async (group, limit) =>
                    parts[group] = await OpenAnyAsync(group, limit).ConfigureAwait(false)
                )
                .ConfigureAwait(false);
            await hold.RequireUnbrokenAsync(stop).ConfigureAwait(false);
            Invariant.Check(parts.Count == groups.Count + 1);
        }
    }

    private async Task<(Wire.Backup.Client Copy, ulong Size, LogIndex Index)> OpenAnyAsync(GroupId group, CancellationToken stop)
    {
        var (place, trouble) = (directory.Places[group], "");
        foreach (var member in place.Holders.OrderByDescending(member => member == peers.Self && !place.IsMoving))
        {
            try
            {
                return await (
                    member == peers.Self ? OpenOwnAsync(group) : peers.CallAsync(member, Consensus.Limits.BackupTakenWithin, AskAsync, stop)
                ).ConfigureAwait(false);
            }
            catch (WetwareException failure)
            {
                trouble = failure.Message;
            }
        }

        throw new WetwareException(FailureReason.Unavailable, $"no member provides a copy of group {group}: {trouble}");

        async Task<(Wire.Backup.Client Copy, ulong Size, LogIndex Index)> AskAsync(Wire.Consensus.Client remote, CancellationToken limit)
        {
            // A frozen member must not hold the deliveries for as long as a copy can take.
            await remote.Status(all: false, limit).WhenDoneAsync().WaitAsync(GroupPeers.Patience, limit).ConfigureAwait(false);
            using var answer = remote.Copy(group.Value, limit);
            var results = await answer.ConfigureAwait(false);
            return (results.Backup.AddRef(), results.Size, LogIndex.Zero);
        }
    }
}
