using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Groups;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>Opens backups of all groups and pinned blobs, from other members where necessary. Safe for concurrent use.</summary>
internal sealed class ClusterBackups(Backups backups, GroupDirectory directory, GroupPeers peers, GroupRouter queues, BlobService pinned)
    : IDisposable
{
    /// <summary>
    /// The maximum number of groups that write their snapshots at the same time, so that most disk bandwidth remains for clients.
    /// </summary>
    private const int OpeningMax = 4;

    /// <summary>
    /// The number of leading bytes that identify a group's copy. They hold its group number, index and size, and a checksum of the rest.
    /// </summary>
    private const uint HeadBytes = 4096;

    private readonly KeptBackup _kept = new(queues.First.Replica.Loop.Jobs.Guard, peers.Time);

    /// <summary>The copies of this node's replicas.</summary>
    public ReplicaCopies Own { get; } = new(backups, queues);

    /// <summary>
    /// Opens a new backup if <c>id</c> is zero, and otherwise reopens the backup with that id. Only a partial backup can lack groups or blobs,
    /// or have damaged data.
    /// </summary>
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
                // A blob that is pinned in the copied state is in one of the two lists, unless it came and went between them.
                var before = await pinned.Pins.ListAsync().ConfigureAwait(false);
                warnings.AddRange(await OpenNewAsync(opened, isPartial, stop).ConfigureAwait(false));
                warnings.AddRange(opened.OrderBy(static part => part.Key).SelectMany(static part => part.Value.Warnings));
                var after = await pinned.Pins.ListAsync().ConfigureAwait(false);
                var roots = after.Concat(before).Select(static pin => pin.Cid).Distinct().ToList();
                var blobs = await BlobArchive.OpenAsync(roots, pinned.Exchange, stop).ConfigureAwait(false);
                if (!isPartial)
                {
                    RequireWhole([.. warnings.Where(BackupDamage.IsDamage), .. blobs.Warnings]);
                }

                warnings.AddRange(blobs.Warnings);
                if (blobs.Data.Bytes > 0)
                {
                    var server = new BlobBackupServer(backups, blobs);
                    opened[BackupAttachment.Group] = new(Wire.Backup.Client.Serve(server), server.Size);
                }
            }
            else
            {
                // This node no longer has the backup open, perhaps after a restart. A backup that consists only of group 1 can still be
                // reopened, as long as it is the latest snapshot.
                opened[GroupInfo.First] = await Own.OpenLatestAsync(GroupInfo.First).ConfigureAwait(false);
            }

            // Group 1 comes last, so a file that was truncated between two groups cannot be mistaken for a complete backup.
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
            Release(opened);
            throw;
        }
    }

    public void Dispose() => _kept.Dispose();

    private static void RequireWhole(List<string> gaps)
    {
        if (gaps.Count > 0)
        {
            throw new WetwareException(
                $"no backup was made, because it would not be whole: {string.Join("; ", gaps.Take(3))}{(gaps.Count > 3 ? "; and more" : "")}. "
                    + "Repair or remove that data, or back up the rest with 'ww backup --partial' (OpenPartialBackupAsync)"
            );
        }
    }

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

    private static void Release(ConcurrentDictionary<GroupId, BackupCopy> parts)
    {
        foreach (var part in parts.Values)
        {
            part.Dispose();
        }

        parts.Clear();
    }

    private static Task OpenAllAsync(
        IEnumerable<GroupId> groups,
        ConcurrentDictionary<GroupId, BackupCopy> parts,
        Func<GroupId, CancellationToken, Task<BackupCopy>> open,
        CancellationToken stop
    ) =>
        Parallel.ForEachAsync(
            groups,
            new ParallelOptions { MaxDegreeOfParallelism = OpeningMax, CancellationToken = stop },
            async (group, limit) => parts[group] = await open(group, limit).ConfigureAwait(false)
        );

    /// <summary>The groups that can have data. A group that was never bootstrapped has none.</summary>
    private async Task<List<Replication.GroupPlace>> ListFilledAsync() =>
        (await directory.ReadAsync().ConfigureAwait(false)).FindAll(static place => place.IsFounded || place.Epoch > 0);

    /// <returns>Warnings about the backup as a whole.</returns>
    private async Task<List<string>> OpenNewAsync(ConcurrentDictionary<GroupId, BackupCopy> parts, bool isPartial, CancellationToken stop)
    {
        if ((await directory.ReadAsync().ConfigureAwait(false)).Count == 0)
        {
            parts[GroupInfo.First] = await Own.OpenAsync(GroupInfo.First).ConfigureAwait(false);
            if ((await directory.ReadAsync(isLinear: false).ConfigureAwait(false)).Count == 0)
            {
                return [];
            }

            Release(parts);
        }

        // Probe the groups before pausing the deliveries between them, so that an unavailable group does not block the others.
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

        var warnings = lacking.ConvertAll(static group =>
            $"the backup lacks group {group}, which does not answer; a restore leaves it empty"
        );
        await OpenGroupsAsync(parts, lacking, stop).ConfigureAwait(false);

        return warnings;
    }

    /// <summary>Opens a consistent cut: with each write, the copies hold all writes that were acknowledged before it began.</summary>
    private async Task OpenGroupsAsync(ConcurrentDictionary<GroupId, BackupCopy> parts, List<GroupId> lacking, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var cut = new ClusterCut(queues, Own);
            List<GroupId> groups;

            // The hold pauses the deliveries between groups. It also blocks new groups, other backups, and splits of groups: a restore
            // could not continue a split.
            var hold = new DeliveryHold(queues);
            await using (hold.ConfigureAwait(false))
            {
                await hold.AddAsync(GroupInfo.First, stop).ConfigureAwait(false);
                groups = [.. (await ListFilledAsync().ConfigureAwait(false)).Select(static place => place.Id).Except(lacking)];
                await Task.WhenAll(groups.Select(group => hold.AddAsync(group, stop))).ConfigureAwait(false);
                await cut.TakeAsync([GroupInfo.First, .. groups], stop).ConfigureAwait(false);

                await hold.RequireUnbrokenAsync(stop).ConfigureAwait(false);
            }

            try
            {
                await OpenAllAsync([GroupInfo.First, .. groups], parts, cut.OpenAsync, stop).ConfigureAwait(false);
                Invariant.Check(parts.Count == groups.Count + 1);
                return;
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable && attempt == 1)
            {
                // A leader may have been lost with its captured state. Try once more with the next leader.
                Release(parts);
            }
        }
    }
}
