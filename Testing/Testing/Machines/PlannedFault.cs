using FsCheck;
using FsCheck.Fluent;
using Wetware.Testing.Simulations;

namespace Wetware.Testing.Machines;

/// <summary>
/// A fault or an action of the operator. It is scheduled after a number of calls instead of at a time, so that it stays relevant while
/// shrinking removes calls.
/// </summary>
/// <param name="AfterCalls">The number of calls that have begun before it.</param>
/// <param name="Node">The index of the affected node, modulo the number of nodes.</param>
/// <param name="Name">What it does, for reports. The character # in it is replaced by the node's number.</param>
/// <param name="Kind">The fault, if it is one.</param>
/// <param name="Maintenance">The action, if it is one.</param>
internal sealed record PlannedFault(int AfterCalls, int Node, string Name, FaultKind? Kind, Maintenance Maintenance)
{
    private static readonly (int Weight, string Name, FaultKind? Kind, Maintenance Maintenance)[] s_kinds =
    [
        (4, "partition the network for a while", FaultKind.Split, default),
        (5, "crash #", FaultKind.Crash, default),
        (2, "perhaps crash all nodes", FaultKind.CrashAll, default),
        (1, "pause #", FaultKind.Pause, default),
        (2, "pause the leader", FaultKind.FreezeLeader, default),
        (1, "stall the disk of #", FaultKind.Stall, default),
        (1, "fail the syncs of #", FaultKind.FailSyncs, default),
        (1, "fail the reads of #", FaultKind.FailReads, default),
        (1, "fill the disk of #", FaultKind.FillUp, default),
        (2, "damage the disk of #", FaultKind.Damage, default),
        (2, "transfer the leadership", FaultKind.Transfer, default),
        (4, "change the members", FaultKind.Members, default),
        (3, "advance the clock to the next timer", null, Maintenance.FireTimer),
        (1, "relay the published messages", null, Maintenance.RelayMessages),
        (2, "switch to the next version", null, Maintenance.SwitchVersion),
    ];

    public static Gen<PlannedFault> Any(int calls) =>
        from kind in Gen.Elements(s_kinds.SelectMany(static kind => Enumerable.Repeat(kind, kind.Weight)))
        from after in Gen.Choose(1, calls)
        from node in Gen.Choose(0, 419)
        select new PlannedFault(after, node, kind.Name, kind.Kind, kind.Maintenance);

    public string Describe(int nodes) =>
        $"after call {AfterCalls}: {Name.Replace("#", $"node {(Node % nodes) + 1}", StringComparison.Ordinal)}";
}
