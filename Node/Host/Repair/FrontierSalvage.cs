using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Host.Backup;
using Wetware.Host.Consensus;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Protocol.Queues;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Repair;

/// <summary>
/// Gives up the frontier of a crawl if an entry of the log needs one of its damaged blocks, so that all other queues and keys go on. Only
/// for the sole member of a group that does not run: another replica may have applied that entry.
/// </summary>
internal static class FrontierSalvage
{
    /// <summary>Replaces the log by a snapshot without those frontiers. Returns false if that is not needed, or would not help.</summary>
    public static bool TryRun(WriteAheadLog log, GroupLog stored, ILogger logger)
    {
        try
        {
            var payloads = PayloadFiles.Beside(log, WetwareOptions.Default.PayloadCacheBytes, logger);
            using var group = OfflineGroup.Replay(log, stored, payloads, keepsMissing: true);
            if (group.Lost.Count == 0 || !group.Lost.Keys.All(IsOfCrawl) || group.Last != stored.StoredLast || !TryLeaveDamagedFiles(group))
            {
                return false;
            }

            var metadata = new SnapshotMetadata(group.Last, group.Term, group.Configuration);
            // An interrupted attempt may have left a part of that snapshot.
            log.Snapshots.Begin(stored.Id, metadata).Discard();
            stored.Install(ConsensusStore.WriteSnapshot(log, stored.Id, metadata, group.Members, group.Machine));
            stored.SetHardState(stored.HardState with { Commit = group.Last });
            log.Commit();
            foreach (var (queue, urls) in group.Lost)
            {
                Log.FrontierDropped(logger, queue, urls);
            }
        }
        catch (Exception failure) when (failure is IOException or LogException or InvalidDataException)
        {
            Log.Damaged(logger, failure.Message);
            return false;
        }

        log.Snapshots.Prune(stored);
        return true;
    }

    private static bool IsOfCrawl(string queue) => Encoding.UTF8.GetBytes(queue).AsSpan().StartsWith(QueueLimits.ReservedNames);

    /// <summary>Damaged messages and values stay, and fail one by one.</summary>
    private static bool TryLeaveDamagedFiles(OfflineGroup group)
    {
        var repair = group.Machine.Current.Repair;
        repair.SearchAll();
        return repair.List(0, repair.Count).All(damaged => !damaged.IsInDamagedFile || repair.TryMarkLost(damaged));
    }
}
