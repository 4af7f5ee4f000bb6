namespace Wetware.Linearizability.Engine;

/// <summary>
/// The transitions of one model over the calls of one partition. For a nondeterministic model, a state of the search is the set of the
/// states that the model can be in.
/// </summary>
internal sealed class ModelTransitions<TState, TInput, TOutput>(Model<TState, TInput, TOutput> model) : Transitions
{
    /// <summary>The size of an entry in the tables of states, which are half empty after they have grown.</summary>
    private const int EntryBytes = 64;

    private readonly Interner<TState> _states = new(model.StateComparer);
    private readonly Interner<int[]> _sets = new(new ValueComparer<int[]>());
    private readonly Interner<(TInput Input, TOutput? Output, bool IsKnown)> _calls = new(null);
    private long _stateBytes;
    private int _guarded;

    protected override long StateBytes => _stateBytes;

    /// <summary>Clears everything except the initial state, which gets the id <see cref="Transitions.InitialState"/>.</summary>
    public void Reset()
    {
        Forget();
        _states.Clear();
        _sets.Clear();
        _calls.Clear();
        _stateBytes = 0;
        var initial = _states.Id(model.Initial);
        _ = model.Step is null ? _sets.Id([initial]) : initial;
    }

    /// <summary>The id of a call. Equal calls with equal outputs share an id.</summary>
    public int CallId(in Operation<TInput, TOutput> operation, bool isKnown) =>
        _calls.Id((operation.Input, isKnown ? operation.Output : default, isKnown));

    public string Describe(int state) =>
        model.Step is null
            ? ValueText.Printable(string.Join(" or ", _sets[state].Select(one => model.Describe(_states[one]))))
            : model.Describe(_states[state]);

    public (TOutput Value, bool Exists) OutputOf(int state, int call) =>
        model.Step is { } step ? (step(_states[state], _calls[call].Input).Output, true) : default;

    protected override int Compute(int state, int call)
    {
        var (allocated, known) = (GC.GetAllocatedBytesForCurrentThread(), _states.Count + _sets.Count);
        var next = model.Step is null ? StepAll(state, call) : StepOne(state, call);
        if (_states.Count + _sets.Count > known)
        {
            _stateBytes += EntryBytes + GC.GetAllocatedBytesForCurrentThread() - allocated;
        }

        return next;
    }

    protected override bool IsExcluded(int state, int call) =>
        _calls[call] is (var input, var output, true) && model.Excludes?.Invoke(_states[state], input, output!) == true;

    private int StepOne(int state, int call)
    {
        var hash = Guard(state);
        var outcome = model.Step!(_states[state], _calls[call].Input);
        RequireUnchanged(state, hash, call);
        return Follow(state, call, outcome);
    }

    private int StepAll(int set, int call)
    {
        var next = new SortedSet<int>();
        foreach (var state in _sets[set])
        {
            var hash = Guard(state);
            next.UnionWith(model.Outcomes!(_states[state], _calls[call].Input).Select(outcome => Follow(state, call, outcome)));
            RequireUnchanged(state, hash, call);
        }

        next.Remove(StepTable.Illegal);
        return next.Count == 0 ? StepTable.Illegal : _sets.Id([.. next]);
    }

    private int Follow(int state, int call, (TState State, TOutput Output) outcome)
    {
        var (input, output, isKnown) = _calls[call];
        if (isKnown && !model.Matches(input, outcome.Output, output!))
        {
            return StepTable.Illegal;
        }

        var next = !typeof(TState).IsValueType && ReferenceEquals(outcome.State, _states[state]) ? state : _states.Id(outcome.State);
        return next == state || model.IsReadOnly?.Invoke(input) != true
            ? next
            : throw new InvalidOperationException($"the model declares '{ValueText.Of(input)}' read-only, but its step changes the state");
    }

    private int? Guard(int state)
    {
        if (_guarded >= Limits.GuardedSteps || _states[state] is not { } value)
        {
            return null;
        }

        _guarded++;
        return model.StateComparer.GetHashCode(value);
    }

    private void RequireUnchanged(int state, int? hash, int call)
    {
        if (hash is not null && hash != model.StateComparer.GetHashCode(_states[state]!))
        {
            throw new InvalidOperationException(
                $"the model's step for '{ValueText.Of(_calls[call].Input)}' changes the state that it receives; return a changed copy"
            );
        }
    }
}
