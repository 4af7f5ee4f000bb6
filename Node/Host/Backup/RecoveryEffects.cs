using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Control.Backup;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using static Wetware.Host.Backup.OfflineEffects;

namespace Wetware.Host.Backup;

/// <summary>
/// Describes what a recovery from some data folders loses. No folder records what other nodes received after its own last entry.
/// </summary>
internal static class RecoveryEffects
{
    /// <summary>The warning that access rights may come back, because a lost log entry can be one that took rights away.</summary>
    public static Effect OfAccess { get; } =
        new(
            EffectKind.RightGained,
            ConditionSeverity.Warning,
            "cluster",
            "later revocations, rotations and changes of the policy are undone"
        )
        {
            Remedy = "repeat them before clients connect; 'ww auth list' shows the revoked peers",
        };

    /// <summary>Reports where each folder's log ends, and from which folder each Raft group continues.</summary>
    public static IEnumerable<Effect> OfFolders(IReadOnlyList<SurvivingFolder> folders)
    {
        var best = SourceOf(GroupInfo.First, folders);
        foreach (var folder in folders)
        {
            var subject = $"folder {folder.Path}";
            var end = folder.Ends[GroupInfo.First];
            var last = best.Ends[GroupInfo.First].Index;
            var lag = end.Index < last ? $", {last - end.Index} entries behind {best.Path}" : "";
            var message = $"{subject} of node {NodeName.Of(folder.Peer)} ends with entry {end.Index} ({Describe(end.Date)}){lag}";
            yield return new(EffectKind.DataLost, ConditionSeverity.Info, subject, message);
            if (!folder.IsMember)
            {
                message =
                    $"{subject} is of a member that was removed or replaced, and lacks all that the cluster has stored since "
                    + Describe(end.Date);
                yield return new(
                    EffectKind.DataLost,
                    ReferenceEquals(folder, best) ? ConditionSeverity.Critical : ConditionSeverity.Warning,
                    subject,
                    message
                )
                {
                    Remedy = "use the folder of a member, or compare this date with that of 'ww restore --dry-run'",
                };
            }
        }

        foreach (var group in folders.SelectMany(static folder => folder.Ends.Keys).Distinct().Order())
        {
            var source = SourceOf(group, folders);
            var end = source.Ends[group];
            yield return Loss(
                $"group {group}",
                $"group {group} continues from {source.Path}, and loses what was written after entry {end.Index} ({Describe(end.Date)})"
            );
        }
    }

    /// <summary>
    /// The recovered node keeps only the first folder. This reports how many pinned blobs (files that the cluster must keep) are missing
    /// from that folder, and how many of them each other folder has.
    /// </summary>
    public static IEnumerable<Effect> OfBlobs(OfflineGroup first, IReadOnlyList<SurvivingFolder> folders)
    {
        var kept = folders[0].Path;
        List<RestoredBlobs> searched = [new(kept, long.MaxValue)];
        var missing = CountMissing();
        foreach (var other in folders.Skip(1).TakeWhile(_ => missing > 0))
        {
            searched.Add(new(other.Path, long.MaxValue));
            var found = missing - CountMissing();
            missing -= found;
            if (found > 0)
            {
                yield return Loss(
                    "blobs",
                    $"{kept} lacks the content of {found} pinned blobs that {other.Path} has",
                    $"copy the files of {Path.Combine(other.Path, ServiceNames.Blobs)} into {Path.Combine(kept, ServiceNames.Blobs)} before you start the node"
                );
            }
        }

        if (missing > 0)
        {
            yield return Loss("blobs", $"{kept} lacks the content of {missing} pinned blobs", "add them again afterwards");
        }

        int CountMissing() => RestoredBlobs.CountMissing(first, root => searched.Exists(blobs => blobs.Holds(root)));
    }

    /// <summary>What is damaged or missing in the chosen replicas.</summary>
    public static IEnumerable<Effect> OfDamage(ClusterRecovery recovery)
    {
        foreach (var group in recovery.Missing)
        {
            yield return Loss(
                $"group {group}",
                $"there is no sound replica of group {group}, so ALL ITS QUEUES AND KEYS WILL BE LOST",
                "name the folder of a node that has it with --with"
            );
        }

        if (recovery.Damaged > 0)
        {
            yield return Loss("group 1", $"{recovery.Damaged} entries behind entry {recovery.Last} are damaged, and will be lost");
        }

        foreach (var (queue, count) in recovery.LostMessages)
        {
            yield return Loss($"queue {queue}", $"{count} messages of queue '{queue}' are damaged, and will be lost");
        }

        foreach (var (group, key) in recovery.LostKeys)
        {
            yield return Loss($"key {key}", $"the value of key '{key}' in group {group} is damaged, and the key will be lost");
        }

        foreach (var (group, index) in recovery.DoubtfulEntries)
        {
            yield return Loss(
                $"group {group}",
                $"entry {index} of group {group} is damaged; its messages and values will be lost, and the rest is applied as it reads"
            );
        }
    }

    /// <summary>
    /// The folder from which a group continues: the one with the latest log, as <see cref="OfflineCluster.Add"/> chooses it.
    /// </summary>
    private static SurvivingFolder SourceOf(GroupId group, IEnumerable<SurvivingFolder> folders) =>
        folders.Where(folder => folder.Ends.ContainsKey(group)).MaxBy(folder => (folder.Ends[group].Term, folder.Ends[group].Index))!;
}
