using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Exploring;

/// <summary>A run that went wrong, and all that is needed to repeat it.</summary>
/// <param name="Program">Its calls.</param>
/// <param name="Switches">Its schedule, as a list of thread switches.</param>
/// <param name="Seed">The seed of its random numbers.</param>
/// <param name="Kind">What has gone wrong.</param>
/// <param name="Describe">Writes the report, which only the smallest failure needs.</param>
internal sealed record Failure<TInput>(
    ConcurrentProgram<PlannedCall<TInput>> Program,
    Switch[] Switches,
    ulong Seed,
    FailureKind Kind,
    Func<Finding> Describe
)
{
    /// <inheritdoc cref="IJudge{TInput, TOutput}.MayBeChance"/>
    public bool MayBeChance { get; init; }

    /// <inheritdoc cref="IJudge{TInput, TOutput}.WrongOperation"/>
    public string? WrongOperation { get; init; }
}
