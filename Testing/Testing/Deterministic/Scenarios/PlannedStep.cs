using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>A generated fault, or a generated action of the operator, such as a rolling restart.</summary>
/// <param name="AtMilliseconds">Its start, in milliseconds since the injection of faults began.</param>
/// <param name="Name">A <see cref="SimulatedFaults"/>, or the name of a scenario's own step.</param>
/// <param name="Kind">None for a scenario's own step.</param>
/// <param name="Target">
/// Picks the host that a fault hits, modulo the number of candidates. 0 means the leader, unless <c>HitsOther</c> is set.
/// </param>
/// <param name="Milliseconds">How long the fault lasts.</param>
/// <param name="Detail">
/// From 0 to 99. It picks the variant of the step, such as the direction of a partition or the size of a delay.
/// </param>
internal sealed record PlannedStep(int AtMilliseconds, string Name, SimulatedFaults Kind, int Target, int Milliseconds, int Detail)
{
    private const int ShortMilliseconds = 600;
    private const SimulatedFaults Cuts = SimulatedFaults.Partition | SimulatedFaults.OneWayPartition;

    /// <summary>Whether it hits a host that runs no node, such as a client, if there is one.</summary>
    public bool HitsOther { get; init; }

    public bool IsFault => (Kind & SimulatedFaults.Infrastructure) != 0;

    /// <summary>
    /// Whether the fault is short or harmless enough that a stopping node can still transfer its Raft votes to other nodes during it.
    /// </summary>
    public bool IsMild =>
        Kind == SimulatedFaults.ConnectionReset
        || (Milliseconds < 2_000 && (Kind & (Cuts | SimulatedFaults.Pause | SimulatedFaults.Delay | SimulatedFaults.SlowDisk)) != 0);

    /// <summary>Whether the fault may be aimed at the holder of a lock or a lease, and stretched until that has expired.</summary>
    public bool MayOutlastLease =>
        (Kind == SimulatedFaults.Pause && Detail % 4 > 0) || (Kind == SimulatedFaults.Partition && Detail % 4 == 0);

    /// <summary>The number of nodes to which the cluster is scaled, if the step is one that scales.</summary>
    public int Nodes => 1 + (Detail % 5);

    /// <summary>
    /// Generates steps. A fault lasts less than an election timeout, or a few election timeouts, or rarely longer than all timeouts.
    /// </summary>
    public static Arbitrary<PlannedStep> Any(
        TimeSpan duration,
        IEnumerable<(string Name, SimulatedFaults Kind)> kinds,
        bool hasOtherHosts
    ) =>
        Arb.From(
            from at in Gen.Choose(0, (int)duration.TotalMilliseconds)
            from kind in Gen.Elements(kinds)
            from target in Gen.OneOf(Gen.Constant(0), Gen.Choose(1, 60))
            from length in Gen.Frequency(
                (15, Gen.Choose(0, ShortMilliseconds)),
                (30, Gen.Choose(ShortMilliseconds, 5_000)),
                (4, Gen.Choose(5_000, 20_000)),
                (Cuts.HasFlag(kind.Kind) ? 5 : 1, Gen.Choose(40_000, 80_000))
            )
            from detail in Gen.Choose(0, 99)
            select new PlannedStep(at, kind.Name, kind.Kind, target, length, detail) { HitsOther = hasOtherHosts && at % 2 == 1 },
            static step =>
                step is { IsFault: true, Milliseconds: > ShortMilliseconds } ? [step with { Milliseconds = step.Milliseconds / 4 }] : []
        );

    public override string ToString() =>
        $"{AtMilliseconds} ms after InjectFaultsAsync begins: {Name}"
        + (IsFault ? $" of {(HitsOther ? "a host" : Target == 0 ? "the leader" : "a node")} for {Milliseconds} ms" : "");
}
