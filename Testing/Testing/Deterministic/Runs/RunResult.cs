using Wetware.Testing.Deterministic.Scenarios;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>The answer of a worker.</summary>
/// <param name="Run">Its schedule and length.</param>
/// <param name="Problem">Null if it has passed.</param>
internal sealed record RunResult(ClusterRun Run, SimulationProblem? Problem)
{
    /// <summary>Marks the result on the worker's standard output, to which native code may write too.</summary>
    public const string Prefix = "wetware-result ";

    public string Text { get; init; } = "";

    /// <summary>The type of the exception. Shrinking keeps it, so that it stays with one bug.</summary>
    public string Cause { get; init; } = "";

    public string Log { get; init; } = "";

    /// <inheritdoc cref="Os.RunLog.OfApplication"/>
    public string ApplicationLog { get; init; } = "";

    /// <inheritdoc cref="Os.Refusals.Describe"/>
    public string Refusals { get; init; } = "";

    /// <summary>The checker's page.</summary>
    public string? Timeline { get; init; }

    public GeneratedItem[] Items { get; init; } = [];

    /// <inheritdoc cref="Nemesis.Exposure"/>
    public Dictionary<string, bool> Exposure { get; init; } = [];

    /// <summary>Whether the worker can take no further run.</summary>
    public bool IsLast { get; init; }

    /// <inheritdoc cref="SimulatedCluster.Output"/>
    public string Output { get; init; } = "";
}
