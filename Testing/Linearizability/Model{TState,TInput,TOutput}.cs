using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability;

/// <summary>
/// What an object does when one thread uses it. Create it with <see cref="Model"/>, and set its options in a <c>with</c> expression.
/// States must be immutable. States and outputs are compared by value, which includes the content of collections, tuples and records.
/// </summary>
public sealed record Model<TState, TInput, TOutput>
{
    internal Model(TState initial) => Initial = initial;

    /// <summary>The state before the first call. With a <see cref="PartitionKey"/>, each partition starts in this state.</summary>
    public TState Initial { get; init; }

    /// <summary>
    /// The independent part of the object that a call uses, such as the key of a map. Each partition has a state of its own, and is checked
    /// alone, which is much faster.
    /// </summary>
    public Func<TInput, object?>? PartitionKey { get; init; }

    /// <summary>Whether a call never changes the state. Optional; it makes the search much faster.</summary>
    public Func<TInput, bool>? IsReadOnly { get; init; }

    /// <summary>
    /// Whether a recorded output is acceptable. The arguments are the call, the model's output and the recorded output. By default, the two
    /// outputs must be equal.
    /// </summary>
    public Func<TInput, TOutput, TOutput, bool>? OutputMatches
    {
        get;
        init
        {
            // A custom comparison invalidates the shortcuts of a built-in model, so clear them. A built-in model's initializer therefore
            // sets them after this property.
field =
                value;
            Monitor = null;
            HadNoEffect = null;
            Excludes = null;
        }
    }

    /// <summary>
    /// Whether a call is allowed to block in a state, like a take from an empty queue. A test reports no deadlock for such a call. A call
    /// for which a nondeterministic model has no outcome may always wait.
    /// </summary>
    public Func<TState, TInput, bool>? MayBlock { get; init; }

    /// <summary>Compares states. States that are equal must behave equally.</summary>
    public IEqualityComparer<TState> StateComparer { get; init; } = new ValueComparer<TState>();

    /// <summary>Shows a state in reports.</summary>
    public Func<TState, string>? DescribeState { get; init; }

    /// <summary>
    /// The transition function of a deterministic model. Invariant: exactly one of this and <see cref="Outcomes"/> is set.
    /// </summary>
    internal Func<TState, TInput, (TState State, TOutput Output)>? Step { get; init; }

    internal Func<TState, TInput, IEnumerable<(TState State, TOutput Output)>>? Outcomes { get; init; }

    /// <summary>Whether this output shows that the call changed nothing, like that of a failed swap.</summary>
    internal Func<TInput, TOutput, bool>? HadNoEffect { get; init; }

    /// <summary>
    /// Whether the output is wrong in the state, and in all states that follow without a call for which <see cref="Resets"/> is true, such
    /// as an overwrite. Then the search backtracks early. For example, appending never changes the start of a text.
    /// </summary>
    internal Func<TState, TInput, TOutput, bool>? Excludes { get; init; }

    internal Func<TInput, bool>? Resets { get; init; }

    /// <summary>Creates, for an initial state, a specialized checker that decides some histories without a search.</summary>
    internal Func<TState, IMonitor<TInput, TOutput>?>? Monitor { get; init; }

    /// <summary>Whether this is a built-in model, whose steps are known never to mutate a state.</summary>
    internal bool IsBuiltIn { get; init; }

    private ValueComparer<TOutput> OutputComparer { get; } = new();

    internal IEnumerable<(TState State, TOutput Output)> OutcomesOf(TState state, TInput input) =>
        Outcomes?.Invoke(state, input) ?? [Step!(state, input)];

    internal bool Blocks(TState state, TInput input) =>
        MayBlock?.Invoke(state, input) == true || Outcomes?.Invoke(state, input).Any() == false;

    internal bool Matches(TInput input, TOutput expected, TOutput recorded) =>
        OutputMatches?.Invoke(input, expected, recorded) ?? OutputComparer.Equals(expected, recorded);

    internal string Describe(TState state) => DescribeState is null ? ValueText.Of(state) : ValueText.Printable(DescribeState(state));
}
