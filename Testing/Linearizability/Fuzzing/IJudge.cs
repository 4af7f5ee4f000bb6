namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// Judges the histories of a test's runs. They are in the order of invocation, and a call that is still in progress has the return time
/// <see cref="long.MaxValue"/>.
/// </summary>
internal interface IJudge<TInput, TOutput>
{
    /// <summary>What it could not judge.</summary>
    IEnumerable<Gap> Gaps => [];

    /// <inheritdoc cref="FuzzSummary.Operations"/>
    IReadOnlyList<OperationSummary> Operations => ValueList<OperationSummary>.None;

    /// <summary>Whether the last history may have failed only because of the random numbers that it has drawn.</summary>
    bool MayBeChance => false;

    /// <summary>The operation whose result has not fitted in the last history that failed; null if the judge names none.</summary>
    string? WrongOperation => null;

    /// <summary>The type of the exception that was the result of <see cref="WrongOperation"/>; null if that returned.</summary>
    Type? WrongException => null;

    /// <summary>Returns the result of a history that fails, and null for one that passes.</summary>
    CheckResult? FindWrong(Operation<TInput, TOutput>[] history);

    /// <summary>The same for a judge that can repeat the run's waits. See <see cref="Scheduling.SkippedTime.Crossing"/>.</summary>
    CheckResult? FindWrong(Operation<TInput, TOutput>[] history, IReadOnlyList<Wait> waits, bool isCrossing) => FindWrong(history);

    /// <summary>Whether the calls in progress may wait for ever. It is asked while their run goes on.</summary>
    bool MayWait(Operation<TInput, TOutput>[] history) => false;

    /// <summary>The same question after the run, for a judge that must run the code under test to answer it.</summary>
    bool ExplainsHang(Operation<TInput, TOutput>[] history) => false;
}
