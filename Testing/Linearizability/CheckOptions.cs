using System.Diagnostics.CodeAnalysis;
using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability;

/// <summary>The budgets of a check. The problem is NP-complete, so some histories exhaust any budget.</summary>
public sealed record CheckOptions
{
    /// <summary>The defaults.</summary>
    public static CheckOptions Default { get; } = new();

    /// <summary>The time limit of the search. After it, the verdict is <see cref="Verdict.Undecided"/>. One minute by default.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The maximum bytes of memory that the search may use in addition to the history, estimated from its tables and the states that the
    /// model allocates. Beyond this limit, the verdict is <see cref="Verdict.Undecided"/>. 1 GiB by default.
    /// </summary>
    public long MemoryBytesMax { get; init; } = 1L << 30;

    /// <summary>The longest time to minimize a counterexample. After it, the smallest so far is reported. 5 s by default.</summary>
    public TimeSpan MinimizeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The Stopwatch timestamp by which both the search and the computation of its reports must end.</summary>
    internal long Deadline { get; init; } = long.MaxValue;

    internal Budget Start(CancellationToken cancellationToken)
    {
        Validate();
        return Budget.Start(Timeout, MemoryBytesMax, cancellationToken).Until(Deadline);
    }

    [SuppressMessage("Usage", "MA0015", Justification = "The exception names the option.")]
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(MinimizeTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MemoryBytesMax);
    }
}
