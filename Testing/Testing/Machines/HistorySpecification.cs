using Wetware.Linearizability;

namespace Wetware.Testing.Machines;

/// <summary>
/// Checks a state machine against a sequential model that sees only calls and outputs: the history that its clients have seen must be
/// linearizable.
/// </summary>
internal sealed class HistorySpecification<TState, TInput, TOutput>(
    Model<TState, TInput, TOutput> model,
    CheckOptions budgets,
    CancellationToken cancellationToken
) : ISpecification<TInput, TOutput>
{
    public Func<TInput, bool>? IsQuery => model.IsReadOnly;

    public Defect? FindDefect(MachineWorkload<TInput, TOutput> workload) =>
        model.Check(workload.History, budgets, cancellationToken) is { Verdict: not Verdict.Linearizable, Counts.Known: > 0 } result
            ? new(SimulationProblem.NotLinearizable, new(null, result))
            : null;
}
