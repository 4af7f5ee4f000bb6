using Consensus = Wetware.Host.Consensus.Log;
using Repair = Wetware.Host.Control.Repair.Log;
using Startup = Wetware.Host.Startup.Log;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The <see cref="Marks"/> of the rare branches for which drills were written.</summary>
internal static class MarkTable
{
    /// <summary>What each run of a drill must reach. A drill requires a mark itself if only some of its seeds lead there.</summary>
    public static Dictionary<string, string[]> ByDrill { get; } =
        new(StringComparer.Ordinal) { [nameof(RecurringDrills.RecurringRestoreAsync)] = ["Skipped"] };

    /// <summary>The branches that only a damaged disk may reach.</summary>
    public static string[] OfDamage { get; } =
    [
        nameof(Repair.Damaged),
        nameof(Repair.Repaired),
        nameof(Repair.Salvaged),
        nameof(Repair.EntryRepaired),
        nameof(Repair.PayloadsRepaired),
        nameof(Repair.PayloadLost),
        nameof(Repair.BlockDamaged),
        nameof(Startup.LogDamaged),
        nameof(Startup.EntriesDamaged),
        nameof(Consensus.FolderIsOld),
        nameof(Consensus.MemberIsOld),
    ];
}
