using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>Judges histories by a model.</summary>
internal sealed class Judge<TState, TInput, TOutput>(
    Model<TState, TInput, TOutput> model,
    CheckOptions options,
    CancellationToken cancellationToken
) : IJudge<TInput, TOutput>
{
    private readonly PartitionChecker<TState, TInput, TOutput> _checker = new(model);

    /// <summary>
    /// Checks whether calls may block. It uses a variant of the test's model, in which a call that is still waiting is valid exactly in the
    /// states in which it may block, and has no effect.
    /// </summary>
    private readonly PartitionChecker<TState, (TInput Input, bool IsWaiting), TOutput> _waits = new(
        new(model.Initial)
        {
            Outcomes = (state, call) =>
                !call.IsWaiting ? model.OutcomesOf(state, call.Input)
                : model.Blocks(state, call.Input) ? [(state, default!)]
                : [],
            OutputMatches = (call, expected, recorded) => call.IsWaiting || model.Matches(call.Input, expected, recorded),
            PartitionKey = call => model.PartitionKey?.Invoke(call.Input),
            StateComparer = model.StateComparer,
            IsBuiltIn = model.IsBuiltIn,
        }
    );

    /// <summary>
    /// Returns the check's result if the history fails or is undecided, and null if it passes. A history in which no call has a known
    /// outcome passes here; a test fails only if that is so in all its runs.
    /// </summary>
    public CheckResult? FindWrong(Operation<TInput, TOutput>[] history) =>
        Array.Exists(history, static one => one.IsKnown)
        && Checker.Check(_checker, history, default, options, options.Start(cancellationToken))
            is { Verdict: not Verdict.Linearizable } result
            ? result
            : null;

    /// <summary>
    /// Whether calls are in progress, and some valid order of the completed calls ends in a state in which all calls in progress may block.
    /// </summary>
    public bool MayWait(Operation<TInput, TOutput>[] history)
    {
        const long Last = long.MaxValue / 2;
        var calls = Array.ConvertAll(history, static one =>
            one.Returned == long.MaxValue
                ? new(one.Client, (one.Input, true), default, Last, Last)
                : one.With((one.Input, false), one.Output)
        );
        return model is not { MayBlock: null, Outcomes: null }
            && Array.Exists(calls, static one => one.Invoked == Last)
            && Checker.Check(_waits, calls, default, options, options.Start(cancellationToken)).Verdict == Verdict.Linearizable;
    }
}
