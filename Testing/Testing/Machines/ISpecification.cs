namespace Wetware.Testing.Machines;

/// <summary>What a machine is to do, in either kind of model.</summary>
internal interface ISpecification<TInput, TOutput>
{
    Func<TInput, bool>? IsQuery { get; }

    /// <summary>Compares a finished run with the model. It may add ticks to the journal.</summary>
    Defect? FindDefect(MachineWorkload<TInput, TOutput> workload);
}
