namespace Wetware.Linearizability;

/// <summary>
/// A call in a history. The times may come from any one clock, because only their order matters. An operation precedes another if it
/// returned strictly before the other was invoked: equal times count as overlap.
/// </summary>
/// <param name="Client">The caller. Only reports use it.</param>
/// <param name="Input">The call and its arguments.</param>
/// <param name="Output">What it returned. Ignored unless the outcome is known.</param>
/// <param name="Invoked">When the call began.</param>
/// <param name="Returned">When it returned, not before <paramref name="Invoked"/>. Ignored if the outcome is unknown.</param>
/// <param name="Outcome">Whether it took effect.</param>
public readonly record struct Operation<TInput, TOutput>(
    int Client,
    TInput Input,
    TOutput? Output,
    long Invoked,
    long Returned,
    CallOutcome Outcome = CallOutcome.Known
)
{
    internal bool IsKnown => Outcome == CallOutcome.Known;

    /// <summary>The time by which it has taken effect, if it ever does.</summary>
    internal long End => Outcome == CallOutcome.Unknown ? Engine.Schedule.Never : Math.Min(Returned, Engine.Schedule.Never - 1);

    internal Operation<TCall, TResult> With<TCall, TResult>(TCall input, TResult? output) =>
        new(Client, input, output, Invoked, Returned, Outcome);

    /// <summary>The input and the output, such as <c>read -> 3</c>.</summary>
    public override string ToString() =>
        Outcome switch
        {
            CallOutcome.Known => $"{ValueText.Of(Input)} -> {ValueText.Of(Output)}",
            CallOutcome.Failed => $"{ValueText.Of(Input)} (failed)",
            _ => $"{ValueText.Of(Input)} (outcome unknown)",
        };
}
