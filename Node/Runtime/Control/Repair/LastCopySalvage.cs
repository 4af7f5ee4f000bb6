using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Backup;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Queues;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Control.Repair;

/// <summary>
/// Marks the damaged data in the only replica of a group as lost, so that the rest stays available. Damaged messages and values then fail
/// when they are read, and a crawl loses its damaged URLs. It applies only to a stopped group with one member, because another replica
/// might have the data.
/// </summary>
/// <remarks>
/// Invariants:
/// 1. The new snapshot includes every stored entry. If the log ends at 30, the snapshot is at 31. If the replay stops at 24, the log stays
///    as it is, because entries 25 to 30 may have been acknowledged.
/// 2. Afterwards the log has no unreadable entry, and starts at the snapshot, which is committed. So the next start needs no repair of it.
/// 3. The term and the vote stay, so the member cannot vote twice in a term.
/// </remarks>
internal static class LastCopySalvage
{
    /// <summary>
    /// Replaces the log by a snapshot in which the damaged data is marked as lost. Returns false if that fails, or if more than the damaged
    /// messages, values and URLs would be lost: only an operator is allowed to accept that.
    /// </summary>
    public static bool TryRun(WriteAheadLog log, GroupLog stored, ILogger logger)
    {
        try
        {
            var payloads = PayloadFiles.Beside(log, RuntimeOptions.Default.PayloadCacheBytes, logger);
            using var group = OfflineGroup.Replay(log, stored, payloads, DamageTolerance.Payloads);
            if (
                !IsAlone(group.Configuration)
                || !group.DoubtedKeys.All(group.Queues.Current.Repair.TryCondemn)
                || !group.Lost.Keys.All(IsOfCrawl)
                || group.Last != stored.StoredLast
                || !TryLeaveDamagedFiles(group)
            )
            {
                return false;
            }

            // A snapshot is named by its index, and the damaged one may be at the last index. A command without effect gives the new one a
            // higher index.
            group.Execute(QueueCommand.Tick);
            Invariant.Check(group.Last == stored.StoredLast.Next);
            var promised = (stored.HardState.Term, stored.HardState.Vote);
            var metadata = new SnapshotMetadata(group.Last, group.Term, group.Configuration);

            // An interrupted attempt may have left a part of that snapshot.
            log.Snapshots.Begin(stored.Id, metadata).Discard();
            stored.Install(ConsensusStore.WriteSnapshot(log, stored.Id, metadata, group.Members, group.State));
            stored.SetHardState(stored.HardState with { Commit = group.Last });
            log.Commit();
            Invariant.Check(!stored.HasUnknown && !stored.LacksSnapshot && stored.HardState.Commit == stored.StoredLast);
            Invariant.Check(promised == (stored.HardState.Term, stored.HardState.Vote));
            Log.Salvaged(logger, stored.Id.Value);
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

    public static bool IsAlone(ConfState members) => members is { Voters.Length: 1, Learners.IsEmpty: true, VotersOutgoing.IsEmpty: true };

    private static bool IsOfCrawl(string queue) => Encoding.UTF8.GetBytes(queue).AsSpan().StartsWith(QueueLimits.ReservedNames);

    /// <summary>
    /// Marks the payloads in damaged files as lost, so that the state no longer needs those files. Their messages and keys stay, and fail
    /// when they are read.
    /// </summary>
    private static bool TryLeaveDamagedFiles(OfflineGroup group)
    {
        var repair = group.Queues.Current.Repair;
        repair.SearchAll();
        return repair.List(0, repair.Count).All(damaged => !damaged.IsInDamagedFile || repair.TryMarkLost(damaged));
    }
}
