using System.Diagnostics.Metrics;
using Wetware.Host.Consensus.Membership;

namespace Wetware.Host.Startup.Telemetry;

/// <summary>
/// The counters that can stay at zero for long. A counter is exported only after its first use. If its series starts at 1 instead of 0,
/// monitoring sees no increase, and an alert misses the event.
/// </summary>
internal static class RareCounters
{
    private static readonly Counter<long>[] s_plain =
    [
        Consensus.Metrics.Doubles,
        Consensus.Metrics.LeaderChanges,
        Consensus.Metrics.Repairs,
        Control.Founding.Metrics.OtherClusters,
        Membership.Metrics.Twins,
        Platform.Net.Metrics.ConnectionsRefused,
        Platform.Net.Metrics.Pauses,
        Control.Repair.Metrics.Found,
        Control.Repair.Metrics.Passes,
        Control.Repair.Metrics.Repaired,
        Control.Repair.Metrics.Scrubbed,
        Health.DigestMismatches.Count,
    ];

    /// <summary>
    /// Adds zero to each counter, so that it is exported. Called at each export, because an exporter can start after the node.
    /// </summary>
    public static void Show(IEnumerable<Modules.ModuleInstance> modules)
    {
        Array.ForEach([.. s_plain, .. modules.SelectMany(static module => module.RareCounters)], static counter => counter.Add(0));
        Array.ForEach(Enum.GetValues<MemberChangeReason>(), static reason => Members.Count(reason, 0));
        Array.ForEach(Membership.MemberNews.Kinds, static kind => Membership.MemberNews.Count(kind, 0));
    }
}
