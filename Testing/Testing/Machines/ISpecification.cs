namespace Wetware.Testing.Machines;

/// <summary>
/// The expected behaviour of a state machine, given either as a linearizability model or as a MachineModel that follows the log.
/// </summary>
internal interface ISpecification<TInput, TOutput>
{
    Func<TInput, bool>? IsQuery { get; }

    /// <summary>
    /// Compares a finished run with the model. It may append ticks (entries that only advance the clock) to the run's recorded log.
    /// </summary>
    Defect? FindDefect(MachineWorkload<TInput, TOutput> workload);
}
