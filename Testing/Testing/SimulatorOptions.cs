using System.Diagnostics.CodeAnalysis;
using Wetware.Linearizability;

namespace Wetware.Testing;

/// <summary>How many scenarios are simulated, and how large they are.</summary>
public sealed record SimulatorOptions
{
    /// <summary>The defaults.</summary>
    public static SimulatorOptions Default { get; } = new();

    /// <summary>The number of scenarios. Each has its own cluster, calls and faults. 100 by default.</summary>
    public int Scenarios { get; init; } = 100;

    /// <summary>The maximum number of concurrent clients of a scenario. 4 by default.</summary>
    public int ClientsMax { get; init; } = 4;

    /// <summary>The maximum number of calls of each client. 10 by default.</summary>
    public int CallsMax { get; init; } = 10;

    /// <summary>
    /// The maximum number of faults and operator actions of a scenario. Messages are also lost, repeated and delayed. 10 by default.
    /// </summary>
    public int FaultsMax { get; init; } = 10;

    /// <summary>
    /// The random seed, which determines all scenarios and their timing. By default, the environment variable WW_SEED, or else a random
    /// number.
    /// </summary>
    public ulong? Seed { get; init; }

    /// <summary>The maximum number of scenarios that are tried to shrink a failure. 2,000 by default.</summary>
    public int ShrinksMax { get; init; } = 2_000;

    /// <inheritdoc cref="FuzzOptions.ReportFolder"/>
    public string? ReportFolder { get; init; } = FuzzOptions.Default.ReportFolder;

    /// <summary>
    /// A file that receives the logs, replies and snapshots of a passing run. Keep it with a release. If it exists, it is not written again,
    /// but checked like one of the <see cref="EarlierBuilds"/>.
    /// </summary>
    public string? RecordTo { get; init; }

    /// <summary>Recordings that this build must reproduce, as it must in a rolling upgrade and when it replays an old log.</summary>
    public IReadOnlyList<string> EarlierBuilds { get; init; } = [];

    /// <summary>
    /// Whether this build's snapshots may differ in their bytes from those of an earlier build at the same version. It must still be able
    /// to load the earlier build's snapshots.
    /// </summary>
    public bool AllowsOtherSnapshotBytes { get; init; }

    /// <summary>The budgets for the check of each history.</summary>
    public CheckOptions Check { get; init; } = CheckOptions.Default;

    [SuppressMessage("Usage", "MA0015", Justification = "The exception names the option.")]
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Scenarios);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(ClientsMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(CallsMax);
        ArgumentOutOfRangeException.ThrowIfNegative(FaultsMax);
        ArgumentOutOfRangeException.ThrowIfNegative(ShrinksMax);
        ArgumentNullException.ThrowIfNull(EarlierBuilds);
        Check.Validate();
    }
}
