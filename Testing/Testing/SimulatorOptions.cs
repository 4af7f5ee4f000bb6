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

    /// <summary>The most concurrent clients of a scenario. 4 by default.</summary>
    public int ClientsMax { get; init; } = 4;

    /// <summary>The most calls of each client. 10 by default.</summary>
    public int CallsMax { get; init; } = 10;

    /// <summary>The most faults and operator actions of a scenario. Messages are also lost, repeated and delayed. 10 by default.</summary>
    public int FaultsMax { get; init; } = 10;

    /// <summary>Decides everything. By default, the environment variable WW_SEED, or else a random number.</summary>
    public ulong? Seed { get; init; }

    /// <summary>The most scenarios that are tried to shrink a failure. 2,000 by default.</summary>
    public int ShrinksMax { get; init; } = 2_000;

    /// <inheritdoc cref="FuzzOptions.ReportFolder"/>
    public string? ReportFolder { get; init; } = FuzzOptions.Default.ReportFolder;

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
        Check.Validate();
    }
}
