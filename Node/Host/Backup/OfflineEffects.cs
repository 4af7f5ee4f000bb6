using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Control.Backup;
using Wetware.Host.Services.Detached;
using Wetware.Host.Sessions;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Backup;

/// <summary>
/// Describes, for the operator, the effects that a restore and a recovery share. In both, the cluster continues from an older state, on one
/// node, without the other nodes' folders.
/// </summary>
internal static class OfflineEffects
{
    private const string ProgramKeys = $"{GrantText.Reserved}{ProgramStore.Service}/{ProgramStore.Specs}";

    /// <summary>When the leader accepted the last command of a state; null if it has had none.</summary>
    public static DateTimeOffset? DateOf(OfflineGroup group) =>
        group.State.Dates.DateOf(group.State.Clock) is > 0 and var date
            ? DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(date, (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()))
            : null;

    /// <summary>A date with its age, which shows a forgotten folder or an old backup at a glance.</summary>
    public static string Describe(DateTimeOffset? date)
    {
        if (date is not { } known)
        {
            return "no date";
        }

        var age = DateTimeOffset.UtcNow - known;
        var ago =
            age.TotalDays >= 2 ? $"{(int)age.TotalDays} days"
            : age.TotalHours >= 2 ? $"{(int)age.TotalHours} hours"
            : $"{Math.Max(0, (int)age.TotalMinutes)} min";
        return FormattableString.Invariant($"{known.UtcDateTime:s}Z, {ago} ago");
    }

    public static Effect Loss(string subject, string message, string remedy = "") =>
        new(EffectKind.DataLost, ConditionSeverity.Warning, subject, message) { Remedy = remedy };

    /// <param name="first">The state of group 1, which stores the detached programs (those that the cluster keeps running).</param>
    /// <param name="folders">The data folders of a recovery, starting with the one that is kept; none for a restore.</param>
    public static IEnumerable<Effect> OfPrograms(OfflineGroup first, IReadOnlyList<SurvivingFolder> folders)
    {
        var kept = folders.Count > 0 ? folders[0].Peer : PeerId.None;
        var programs = first
            .List(Encoding.UTF8.GetBytes(ProgramKeys))
            .Select(static key => StoredProgram.Read(new KeyEntry("", key.Value, 0, null)));
        foreach (var program in programs)
        {
            foreach (var effect in folders.Skip(1).SelectMany(other => OfPrivateFolders(program, other, folders[0])))
            {
                yield return effect;
            }

            if (!kept.IsNone && program.Node == kept)
            {
                continue;
            }

            // Give the general warning about lost private folders only if the program's node is not among the data folders that were read.
            // If it is among them, the private folders that really exist were reported above.
            var subject = $"program {program.Name}";
            if (program.Spec.FolderBytes > 0 && !folders.Any(folder => folder.Peer == program.Node))
            {
                var where = kept.IsNone ? "are not in a backup" : "on other nodes are not recovered";
                yield return Loss(
                    subject,
                    $"the private folders of program '{program.Name}' {where}",
                    "copy them from programs/ of the old data folders"
                );
            }

            if (!program.Node.IsNone)
            {
                var message = $"program '{program.Name}' waits for its node {NodeName.Of(program.Node)}";
                yield return new(EffectKind.ProgramStopped, ConditionSeverity.Info, subject, message)
                {
                    Remedy = $"if that does not return, run 'ww program update {program.Name} --at NODE'",
                };
            }
        }
    }

    /// <summary>
    /// Reports a program's non-empty private folders (the directories for its own files) in another node's data folder. The recovery only
    /// reads that data folder, and does not copy the private folders.
    /// </summary>
    private static IEnumerable<Effect> OfPrivateFolders(StoredProgram program, SurvivingFolder other, SurvivingFolder kept)
    {
        var target = Path.Combine(kept.Path, ProgramStore.Service);
        var own = new PrivateFolders(target, long.MaxValue);
        var theirs = new PrivateFolders(Path.Combine(other.Path, ProgramStore.Service), long.MaxValue);
        return from folder in theirs.List()
            where folder.Program == program.Id && theirs.HasFiles(folder)
            let twin = own.List().Find(one => one.Program == folder.Program && one.Index == folder.Index)
            select Loss(
                $"program {program.Name}",
                $"the private folder {theirs.PathOf(folder)} of program '{program.Name}' is not recovered",
                twin is null ? $"copy it into {target} before you start the node" : $"copy the files that you need into {own.PathOf(twin)}"
            );
    }
}
