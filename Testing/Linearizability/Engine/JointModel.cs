using System.Collections.Immutable;

namespace Wetware.Linearizability.Engine;

/// <summary>
/// Combines several partitions (independent parts of an object) into one model. They must be checked together if their separate valid
/// orders cannot be merged without reordering a client's calls; see <see cref="ClientOrder"/>.
/// </summary>
internal static class JointModel
{
    public static Model<ImmutableArray<TState>, Call<TInput>, TOutput> Of<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        int parts
    )
    {
        return new([.. Enumerable.Repeat(model.Initial, parts)])
        {
            Step = model.Step is null ? null : (states, call) => Outcomes(states, call).First(),
            Outcomes = model.Step is null ? Outcomes : null,
            IsReadOnly = call => model.IsReadOnly?.Invoke(call.Input) == true,
            OutputMatches = (call, expected, recorded) => model.Matches(call.Input, expected, recorded),
            IsBuiltIn = model.IsBuiltIn,
        };

        IEnumerable<(ImmutableArray<TState>, TOutput)> Outcomes(ImmutableArray<TState> states, Call<TInput> call) =>
            model.OutcomesOf(states[call.Part], call.Input).Select(next => (states.SetItem(call.Part, next.State), next.Output));
    }

    /// <summary>A call of one of the partitions.</summary>
    public readonly record struct Call<TInput>(int Part, object? Object, TInput Input)
    {
        public override string ToString() => ValueText.Of(Input) + (Object is null ? "" : $" on {ValueText.Of(Object)}");
    }
}
