namespace Wetware.Linearizability;

/// <summary>The number of calls in a checked history, by outcome.</summary>
/// <param name="Known">The calls whose output is known.</param>
/// <param name="Failed">The calls that certainly took no effect.</param>
/// <param name="Unknown">The calls that may have taken effect.</param>
/// <param name="Overlapping">The calls that were in progress together with another. Failed calls do not count.</param>
public readonly record struct CallCounts(long Known, long Failed, long Unknown, long Overlapping)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Known} known, {Failed} failed, {Unknown} unknown, {Overlapping} overlapping";

    internal static CallCounts Of<TInput, TOutput>(IReadOnlyList<Operation<TInput, TOutput>> history)
    {
        var (starts, ends) = (new long[history.Count], new long[history.Count]);
        var (count, known) = (0, 0);
        foreach (var call in history.Where(static call => call.Outcome != CallOutcome.Failed))
        {
            starts[count] = call.Invoked;
            ends[count++] = Math.Max(call.Invoked, call.Returned);
            known += call.IsKnown ? 1 : 0;
        }

        Array.Sort(starts, ends, 0, count);
        var (overlapping, latest) = (0, long.MinValue);
        for (var i = 0; i < count; i++)
        {
            overlapping += (i > 0 && starts[i] <= latest) || (i + 1 < count && starts[i + 1] <= ends[i]) ? 1 : 0;
            latest = Math.Max(latest, ends[i]);
        }

        return new(known, history.Count - count, count - known, overlapping);
    }

    internal CallCounts Plus(CallCounts other) =>
        new(Known + other.Known, Failed + other.Failed, Unknown + other.Unknown, Overlapping + other.Overlapping);
}
