using Wetware.Core;
using Wetware.Protocol;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>The settings of a run. Each run leaves out some faults, so that the others occur more often (swarm testing).</summary>
internal sealed record Setup(int Nodes, SimulatedFaults Faults, bool HasSteps)
{
    public int Level { get; init; }

    public bool LeavesOnStop { get; init; }

    public ulong SnapshotEntries { get; init; }

    /// <summary>The padding in the state machine's snapshot, which makes its transfer to another node take time.</summary>
    public int PaddingBytes { get; init; }

    public TimeSpan ReplaceDeadAfter { get; init; }

    public bool HasSecondGroup { get; init; }

    /// <summary>Handshakes double the cost of a run, so most runs have none.</summary>
    public bool HasTls { get; init; }

    /// <summary>Half of the calls are of this kind.</summary>
    public CallKind Focus { get; init; }

    public int BurstIntervalMilliseconds { get; init; }

    public bool Restores { get; init; }

    /// <summary>
    /// Whether a <see cref="BulkStream"/> runs, on nodes with tiny storage chunks, so that its small backlog takes the code paths of a
    /// large one.
    /// </summary>
    public bool HasBulk { get; init; }

    /// <param name="seed">The seed of the run.</param>
    /// <param name="faults">The names of the only faults; empty for a mix.</param>
    public static Setup Draw(ulong seed, string faults)
    {
        var random = new Prng(seed);
        var drawn = ((SimulatedFaults)random.Next() & SimulatedFaults.All) | (SimulatedFaults)(1 << random.Between(0, 4));
        var isMix = faults.Length == 0;
        return new(isMix ? Pick(1, 2, 3, 3, 3, 3, 3, 3, 4, 5) : 3, isMix ? drawn : Enum.Parse<SimulatedFaults>(faults), isMix)
        {
            Level = random.Chance(0.2) ? random.Between(ClusterLevel.Min, ClusterLevel.Max) : ClusterLevel.Max,
            LeavesOnStop = isMix && random.Chance(0.2),
            SnapshotEntries = Pick(40UL, 200UL, 100_000UL),
            PaddingBytes = Pick(0, 0, 1 << 20),
            ReplaceDeadAfter = TimeSpan.FromSeconds(Pick(4, 300, 300)),
            HasSecondGroup = random.Chance(0.3),
            Restores = isMix && random.Chance(0.1),
            HasTls = random.Chance(0.15),
            Focus = Pick(CallKind.Put, CallKind.Swap, CallKind.Publish, CallKind.Add, CallKind.Add),
            BurstIntervalMilliseconds = Pick(100, 500, 3_000),
            HasBulk = random.Chance(0.5),
        };

        T Pick<T>(params T[] choices) => choices[random.Below((ulong)choices.Length)];
    }
}
