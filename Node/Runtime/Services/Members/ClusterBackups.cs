using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Host.Consensus.Snapshots;
using Wetware.Host.Replication;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Members;

/// <summary>Opens backups of all groups and pinned blobs, from other members where necessary. Safe for concurrent use.</summary>
internal sealed class ClusterBackups(Backups backups, GroupDirectory directory, GroupPeers peers, GroupRouter queues, BlobService pinned)
    : IDisposable
{
    /// <summary>Groups that store their state at the same time, so that clients keep most of the disks.</summary>
    private const int OpeningMax = 4;

    /// <summary>The first bytes of the copy of a group. They have its number, index and size, and the checksum of all others.</summary>
    private const uint HeadBytes = 4096;

    private readonly KeptBackup _kept = new(peers.Time);

    /// <summary>Opens a new backup, or with an id, that one again. A partial one leaves out the groups that do not answer.</summary>
    /// <exception cref="WetwareException">A group has no leader or cannot store its state, or the backup is gone.</exception>
    public async Task<BackupCopy> OpenAsync(ulong id, bool isPartial, CancellationToken stop)
    {
        if (id != 0 && _kept.Find(id) is { } kept)
        {
            return kept;
        }

        var opened = new ConcurrentDictionary<GroupId, BackupCopy>();
        List<string> warnings = [];
        try
        {
            if (id == 0)
            {
                var lacking = await OpenNewAsync(opened, isPartial, stop).ConfigureAwait(false);
                warnings.AddRange(
                    lacking.Select(static group => $"the backup lacks group {group}, which does not answer; a restore leaves it empty")
                );
                warnings.AddRange(opened.OrderBy(static part => part.Key).SelectMany(static part => part.Value.Warnings));
                var blobs = await BlobArchive
                    .OpenAsync(pinned.Pins, pinned.Exchange, queues.First.Group.Status.Level, stop)
                    .ConfigureAwait(false);
                warnings.AddRange(blobs.Warnings);
                if (blobs.Data.Bytes > 0)
                {
                    var server = new BlobBackupServer(backups, blobs);
                    opened[BackupAttachment.Group] = new(Wire.Backup.Client.Serve(server), server.Size);
                }
            }
            else
            {
                // A backup of one group outlives a restart, as long as it is the latest snapshot.
                opened[GroupInfo.First] = Serve(await backups.OpenFromAsync(GroupInfo.First, LogIndex.Zero).ConfigureAwait(false));
            }

            // The first group comes last. So a file that was cut between two groups is not taken for a backup.
            BackupCopy[] parts = [.. opened.OrderByDescending(static part => part.Key).Select(static part => part.Value)];
            var hash = await HashAsync(parts, stop).ConfigureAwait(false);
            if (id != 0 && hash != id)
            {
                throw new WetwareException(FailureReason.NotFound, $"this node does not have the backup {id:x16}");
            }

            var joined = new JoinedBackup(parts, hash, _kept);
            var backup = new BackupCopy(Wire.Backup.Client.Serve(joined), joined.Size, parts[^1].Index, hash) { Warnings = warnings };
            _kept.Keep(backup);
            return backup;
        }
        catch
        {
            opened.Values.ToList().ForEach(static part => part.Dispose());
            throw;
        }
    }

    /// <summary>Opens a copy of this node's replica of a group.</summary>
    public async Task<BackupCopy> OpenOwnAsync(GroupId group)
    {
        await (queues.FindLocal(group)?.CheckpointAsync(CancellationToken.None) ?? Task.CompletedTask).ConfigureAwait(false);
        using var copy = Serve(await backups.OpenAsync(group).ConfigureAwait(false));
        var warnings = queues.FindQueues(group) is { } replica ? await BackupDamage.FindAsync(replica).ConfigureAwait(false) : [];
        return copy.AddRef() with { Warnings = warnings };
    }

    public void Dispose() => _kept.Dispose();

    private static async Task<ulong> HashAsync(BackupCopy[] parts, CancellationToken stop)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var part in parts)
        {
            using var head = part.Client.Read(0, HeadBytes, stop);
            hash.AppendData((await head.ConfigureAwait(false)).Bytes.Span);
        }

        return BinaryPrimitives.ReadUInt64BigEndian(hash.GetHashAndReset()) | 1;
    }

    private BackupCopy Serve(SnapshotReader reader) =>
        new(Wire.Backup.Client.Serve(new BackupServer(backups, reader.Group, reader)), (ulong)reader.FileBytes, reader.Metadata.Index);

    /// <summary>A group that was never founded has no data.</summary>
    private async Task<List<Placement.GroupPlace>> ListFilledAsync() =>
        (await directory.ReadAsync().ConfigureAwait(false)).FindAll(static place => place.IsFounded || place.Epoch > 0);

    /// <returns>The groups that are left out.</returns>
    private async Task<List<GroupId>> OpenNewAsync(ConcurrentDictionary<GroupId, BackupCopy> parts, bool isPartial, CancellationToken stop)
    {
        if ((await directory.ReadAsync().ConfigureAwait(false)).Count == 0)
        {
            parts[GroupInfo.First] = await OpenOwnAsync(GroupInfo.First).ConfigureAwait(false);
            if ((await directory.ReadAsync(isLinear: false).ConfigureAwait(false)).Count == 0)
            {
                return [];
            }

            parts[GroupInfo.First].Dispose();
            parts.Clear();
        }

        // Asked before the hold, so that a lost group does not stop the deliveries between the others.
        var places = await ListFilledAsync().ConfigureAwait(false);
        var answers = await Task.WhenAll(places.Select(place => queues.AnswersAsync(place.Id, Timeout.InfiniteTimeSpan, stop)))
            .ConfigureAwait(false);
        List<GroupId> lacking = [.. places.Where((_, i) => !answers[i]).Select(static place => place.Id)];
        if (lacking.Count > 0 && !isPartial)
        {
            throw new WetwareException(
                FailureReason.Unavailable,
                $"no answer from group {string.Join(", ", lacking)}; see 'ww group ls', or back up the others with 'ww backup --partial'"
            );
        }

        var hold = new DeliveryHold(queues);
        await using (hold.ConfigureAwait(false))
        {
            await hold.AddAsync(GroupInfo.First, stop).ConfigureAwait(false);
            List<GroupId> groups = [.. (await ListFilledAsync().ConfigureAwait(false)).Select(static place => place.Id).Except(lacking)];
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
            return lacking;
        }
    }

    private async Task<BackupCopy> OpenAnyAsync(GroupId group, CancellationToken stop)
    {
        var place = directory.Places[group];
        var trouble = "";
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

        async Task<BackupCopy> AskAsync(Wire.Consensus.Client remote, CancellationToken limit)
        {
            // A frozen member must not hold the deliveries for as long as a copy can take.
            await remote.Status(all: false, limit).WhenDoneAsync().WaitAsync(GroupPeers.Patience, peers.Time, limit).ConfigureAwait(false);
            using var answer = remote.Copy(group.Value, limit);
            var results = await answer.ConfigureAwait(false);
            return new(results.Backup.AddRef(), results.Size) { Warnings = Protocol.TextList.Read(results.Warnings) };
        }
    }
}
