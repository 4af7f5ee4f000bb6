namespace Wetware.Linearizability.Engine;

/// <summary>
/// Verifies the order that proves a history linearizable. It is an independent check: it shares no table and no shortcut with the code that
/// has found the order.
/// </summary>
internal static class Witness
{
    /// <summary>
    /// Whether the order contains each operation with a known outcome exactly once, and respects their order in real time.
    /// </summary>
    /// <param name="history">The operations.</param>
    /// <param name="order">The order to verify, as positions in the history.</param>
    /// <param name="previous">
    /// For each position, the same client's call that must precede it although their times touch, or -1. Null if no call has one. See
    /// <see cref="ClientOrder.Previous"/>.
    /// </param>
    public static bool IsInTime<TInput, TOutput>(Operation<TInput, TOutput>[] history, List<int> order, int[]? previous = null)
    {
        var (isPlaced, latest, known) = (new bool[history.Length], long.MinValue, 0);
        foreach (var at in order)
        {
            latest = Math.Max(latest, history[at].Invoked);
            if (isPlaced[at] || history[at].End < latest || (previous?[at] is >= 0 and var before && !isPlaced[before]))
            {
                return false;
            }

            isPlaced[at] = true;
            known += history[at].IsKnown ? 1 : 0;
        }

        return known == history.Count(static one => one.IsKnown);
    }

    /// <summary>Whether the model, from its initial state, gives the recorded outputs in this order.</summary>
    public static bool Replays<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        Operation<TInput, TOutput>[] history,
        List<int> order,
        IEqualityComparer<TState> comparer,
        Budget budget
    )
    {
        TState[] states = [model.Initial];
        foreach (var at in order)
        {
            // A user's step may be slow, so check the deadline each time. A built-in step costs less than reading the clock, so only poll.
            if (model.IsBuiltIn)
            {
                budget.Poll(at);
            }
            else
            {
                budget.Require();
            }

            var operation = history[at];
            if (model.Step is { } step)
            {
                (states[0], var output) = step(states[0], operation.Input);
                states = Fits(operation, output) ? states : [];
            }
            else
            {
                states = After(operation);
            }

            if (states.Length == 0)
            {
                return false;
            }
        }

        return true;

        bool Fits(Operation<TInput, TOutput> operation, TOutput output) =>
            !operation.IsKnown || model.Matches(operation.Input, output, operation.Output!);

        TState[] After(Operation<TInput, TOutput> operation) =>
            [
                .. states
                    .SelectMany(state => model.Outcomes!(state, operation.Input))
                    .Where(next => Fits(operation, next.Output))
                    .Select(static next => next.State)
                    .Distinct(comparer),
            ];
    }
}
