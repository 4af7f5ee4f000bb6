using Wetware.Linearizability;

namespace Wetware.Testing;

/// <summary>The simulator has found a bug. The message names it, with the shrunk scenario and the seed.</summary>
/// <param name="problem">The kind of bug.</param>
/// <param name="message">The report.</param>
/// <param name="innerException">What the machine threw.</param>
public sealed class SimulationException(SimulationProblem problem, string message, Exception? innerException = null)
    : LinearizabilityException(message, innerException)
{
    /// <summary>The kind of bug.</summary>
    public SimulationProblem Problem { get; } = problem;

    /// <summary>The number of faults and operator actions in the shrunk scenario.</summary>
    public int Faults { get; init; }

    /// <summary>
    /// The value of <see cref="ClusterSimulatorOptions.Replay"/> that repeats the shrunk run. Null if the failure comes from the simulator
    /// for a single state machine, not from the cluster simulator.
    /// </summary>
    public string? Replay { get; init; }

    /// <summary>
    /// The log lines of all hosts in that run, with their virtual times. Null unless the failure comes from the cluster simulator.
    /// </summary>
    public string? Log { get; init; }
}
