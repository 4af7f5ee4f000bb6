using Wetware.Linearizability.Fuzzing;

namespace Wetware.Testing.Machines;

/// <summary>What went wrong in a scenario.</summary>
internal sealed record Defect(SimulationProblem Problem, Finding Finding)
{
    public static Defect Of(SimulationProblem problem, string text, Exception? cause = null) => new(problem, new(text, Exception: cause));
}
