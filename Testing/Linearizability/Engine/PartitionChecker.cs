namespace Wetware.Linearizability.Engine;

/// <summary>Checks one partition at a time, with the model's monitor or by search. Reusable, but not safe for concurrent use.</summary>
internal sealed class PartitionChecker<TState, TInput, TOutput>(Model<TState, TInput, TOutput> model)
{
    private readonly ModelTransitions<TState, TInput, TOutput> _transitions = new(model);
    private readonly Schedule _schedule = new();
    private readonly Search _search = new();
    private long[] _invoked = [];
    private long[] _returned = [];
    private int[] _calls = [];
    private bool[] _reads = [];
    private bool[] _resets = [];

    public Model<TState, TInput, TOutput> Model => model;

    public IMonitor<TInput, TOutput>? Monitor { get; } = model.Monitor?.Invoke(model.Initial);

    /// <summary>The valid order that got furthest in the last search, as positions in its operations.</summary>
    public ReadOnlySpan<int> Order => _search.Best;

    /// <summary>The number of steps of the last search.</summary>
    public long Steps => _search.Nodes;

    public Verdict Check(ReadOnlySpan<Operation<TInput, TOutput>> operations, Budget budget) =>
        Monitor?.Check(operations) ?? Search(operations, budget);

    /// <param name="operations">Those of one partition, none of them failed.</param>
    /// <param name="budget">What the search may use.</param>
    /// <param name="excused">The position of an operation that must take effect in time, but may have any output.</param>
    public Verdict Search(ReadOnlySpan<Operation<TInput, TOutput>> operations, Budget budget, int excused = -1)
    {
        if (_calls.Length < operations.Length)
        {
            (_invoked, _returned) = (new long[operations.Length], new long[operations.Length]);
            (_calls, _reads, _resets) = (new int[operations.Length], new bool[operations.Length], new bool[operations.Length]);
        }

        _transitions.Reset();
        for (var i = 0; i < operations.Length; i++)
        {
            ref readonly var operation = ref operations[i];
            var isKnown = operation.IsKnown && i != excused;
            (_invoked[i], _returned[i], _calls[i]) = (operation.Invoked, operation.End, _transitions.CallId(operation, isKnown));

            // A read narrows the possible states of a nondeterministic model, so its place matters.
            _reads[i] =
                model.IsReadOnly?.Invoke(operation.Input) == true
                    ? model.Step is not null || !operation.IsKnown
                    : isKnown && model.HadNoEffect?.Invoke(operation.Input, operation.Output!) == true;
            _resets[i] = !_reads[i] && model.Resets?.Invoke(operation.Input) != false;
        }

        _schedule.Load(_invoked, _returned, _calls, _reads, _resets, operations.Length);
        return _search.Run(_schedule, _transitions, budget);
    }

    /// <summary>The state after each operation of the last search's order, and the model's output if there is only one.</summary>
    public IEnumerable<(int Position, string State, (TOutput Value, bool Exists) Output)> Replay(int skipped)
    {
        var (state, order) = (Transitions.InitialState, Order.ToArray());
        for (var i = 0; i < order.Length; i++)
        {
            var (before, call) = (state, _calls[order[i]]);
            state = _transitions.Next(state, call);
            yield return (order[i], i < skipped ? "" : _transitions.Describe(state), _transitions.OutputOf(before, call));
        }
    }
}
