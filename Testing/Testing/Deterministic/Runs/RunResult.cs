using Wetware.Testing.Deterministic.Scenarios;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>The result of one run, which a worker (the child process that runs simulations) sends to the test's process.</summary>
/// <param name="Run">The run's schedule hash and length.</param>
/// <param name="Problem">The kind of failure; null if the run has passed.</param>
internal sealed record RunResult(ClusterRun Run, SimulationProblem? Problem)
{
    /// <summary>Marks the result on the worker's standard output, to which native code may write too.</summary>
    public const string Prefix = "wetware-result ";

    public string Text { get; init; } = "";

    /// <summary>
    /// The type of the exception. Shrinking accepts only failures of the same type, so that it does not drift to another bug.
    /// </summary>
    public string Cause { get; init; } = "";

    public string Log { get; init; } = "";

    /// <inheritdoc cref="Os.RunLog.OfApplication"/>
    public string ApplicationLog { get; init; } = "";

    /// <inheritdoc cref="Os.Refusals.Describe"/>
    public string Refusals { get; init; } = "";

    /// <summary>The linearizability checker's HTML timeline of the failure; null if there is none.</summary>
    public string? Timeline { get; init; }

    public GeneratedItem[] Items { get; init; } = [];

    /// <inheritdoc cref="Nemesis.Exposure"/>
    public Dictionary<string, bool> Exposure { get; init; } = [];

    /// <summary>Whether the worker can take no further run.</summary>
    public bool IsLast { get; init; }

    /// <inheritdoc cref="SimulatedCluster.Output"/>
    public string Output { get; init; } = "";
}
