using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Engine;

/// <summary>
/// The transitions of one model over the calls of one partition (an independent part of the object). For a nondeterministic model, a state
/// of the search is the set of the states that the model can be in.
/// </summary>
internal sealed class ModelTransitions<TState, TInput, TOutput> : Transitions
{
    /// <summary>The estimated bytes of an entry in the tables of states, which are half empty after they have grown.</summary>
    private const int EntryBytes = 64;

    private readonly Model<TState, TInput, TOutput> _model;
    private readonly Structure _values;
    private readonly Interner<TState> _states;
    private readonly Interner<int[]> _sets = new(new ValueComparer<int[]>());
    private readonly Interner<(TInput Input, TOutput? Output, bool IsKnown)> _calls;

    /// <summary>Detects a step that changes a state in place; null if no step can do that.</summary>
    private readonly Fingerprints? _prints;
    private long _stateBytes;

    /// <summary>
    /// The bytes that this thread had allocated before the model computed its latest outcome. The increase since then is taken as the size
    /// of the new state.
    /// </summary>
    private long _allocated;

    /// <param name="model">The model.</param>
    /// <param name="isExact">
    /// Whether states and calls share an id only if they are indistinguishable, even by such details as the order in a hash table.
    /// </param>
    public ModelTransitions(Model<TState, TInput, TOutput> model, bool isExact)
    {
        _model = model;
        _values = new(isExact) { IsVerified = true };
        Comparer = isExact || model.StateComparer is ValueComparer<TState> ? new ValueComparer<TState>(_values) : model.StateComparer;
        _states = new(Comparer);
        _calls = new(isExact ? new ValueComparer<(TInput, TOutput?, bool)>(_values) : null);
        _prints = model.IsBuiltIn || Fingerprints.IsImmutable(typeof(TState)) ? null : new();
    }

    public IEqualityComparer<TState> Comparer { get; }

    public Budget Budget { get; set; }

    /// <inheritdoc cref="Structure.WasLenient"/>
    public bool WasLenient => _values.WasLenient;

    protected override long StateBytes => _stateBytes;

    /// <summary>Clears everything except the initial state, which gets the id <see cref="Transitions.InitialState"/>.</summary>
    public void Reset(Budget budget)
    {
        Budget = budget;
        _values.WasLenient = false;
        Forget();
        _states.Clear();
        _sets.Clear();
        _calls.Clear();
        _stateBytes = 0;
        var initial = _states.Id(_model.Initial);
        _ = _model.Step is null ? _sets.Id([initial]) : initial;
    }

    /// <summary>The id of a call. Equal calls with equal outputs share an id.</summary>
    public int CallId(in Operation<TInput, TOutput> operation, bool isKnown)
    {
        var call = (operation.Input, isKnown ? operation.Output : default, isKnown);
        try
        {
            return _calls.Id(call);
        }
        catch (NotSupportedException)
        {
            // The runtime cannot hash an inline array, so give the call an id of its own. Sharing ids between equal calls is only an
            // optimization.
            return _calls.AddUnshared(call);
        }
    }

    public string Describe(int state) =>
        _model.Step is null
            ? ValueText.Printable(string.Join(" or ", _sets[state].Select(one => _model.Describe(_states[one]))))
            : _model.Describe(_states[state]);

    public (TOutput Value, bool Exists) OutputOf(int state, int call) =>
        _model.Step is { } step ? (step(_states[state], _calls[call].Input).Output, true) : default;

    protected override int Compute(int state, int call) => _model.Step is null ? StepAll(state, call) : StepOne(state, call);

    protected override bool IsExcluded(int state, int call) =>
        _calls[call] is (var input, var output, true) && _model.Excludes?.Invoke(_states[state], input, output!) == true;

    private int StepOne(int state, int call)
    {
        var hash = Guard(state);
        var outcome = _model.Step!(_states[state], _calls[call].Input);
        var next = Follow(state, call, outcome);
        RequireUnchanged(state, hash, call);
        return next;
    }

    private int StepAll(int set, int call)
    {
        var next = new SortedSet<int>();
        foreach (var state in _sets[set])
        {
            var hash = Guard(state);
            next.UnionWith(_model.Outcomes!(_states[state], _calls[call].Input).Select(outcome => Follow(state, call, outcome)));
            RequireUnchanged(state, hash, call);
        }

        next.Remove(StepTable.Illegal);
        _stateBytes += EntryBytes + (sizeof(int) * next.Count);
        return next.Count == 0 ? StepTable.Illegal : _sets.Id([.. next]);
    }

    private int Follow(int state, int call, (TState State, TOutput Output) outcome)
    {
        var (input, output, isKnown) = _calls[call];
        var (bytes, known) = (GC.GetAllocatedBytesForCurrentThread() - _allocated, _states.Count);
        _allocated += bytes;
        Budget.Require(Bytes);
        if (isKnown && !_model.Matches(input, outcome.Output, output!))
        {
            return StepTable.Illegal;
        }

        var next = !typeof(TState).IsValueType && ReferenceEquals(outcome.State, _states[state]) ? state : _states.Id(outcome.State);
        _stateBytes += _states.Count > known ? EntryBytes + bytes : 0;
        _allocated = GC.GetAllocatedBytesForCurrentThread();
        return next == state || _model.IsReadOnly?.Invoke(input) != true
            ? next
            : throw new InvalidOperationException($"the model declares '{ValueText.Of(input)}' read-only, but its step changes the state");
    }

    private ulong? Guard(int state)
    {
        var hash = _prints?.Of(_states[state]).Hash;
        _allocated = GC.GetAllocatedBytesForCurrentThread();
        return hash;
    }

    private void RequireUnchanged(int state, ulong? hash, int call)
    {
        if (hash != _prints?.Of(_states[state]).Hash)
        {
            throw Fingerprints.ChangedBy(_calls[call].Input);
        }
    }
}
