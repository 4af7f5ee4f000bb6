using Wetware.Core;

namespace Wetware.Linearizability.Engine;

/// <summary>
/// Checks one partition (the operations on one independent part of the object) at a time. It uses the model's monitor, a specialized fast
/// checker, or else a search. Reusable, but not safe for concurrent use.
/// </summary>
/// <param name="model">The model.</param>
/// <param name="keepsClientOrder">
/// Whether the calls of one client must keep their order even if their times are equal; see <see cref="ClientOrder"/>.
/// </param>
internal sealed class PartitionChecker<TState, TInput, TOutput>(Model<TState, TInput, TOutput> model, bool keepsClientOrder = false)
{
    private readonly Schedule _schedule = new();
    private readonly Search _search = new();
    private readonly ModelTransitions<TState, TInput, TOutput> _lenient = new(model, isExact: false);
    private ModelTransitions<TState, TInput, TOutput>? _exact;
    private int[] _calls = [];

    public Model<TState, TInput, TOutput> Model => model;

    public bool KeepsClientOrder => keepsClientOrder;

    public IMonitor<TInput, TOutput>? Monitor { get; } = model.Monitor?.Invoke(model.Initial);

    /// <summary>
    /// The order that the last check or search found, as positions in the operations that it was given. After a failed search, it is the
    /// valid partial order that got furthest.
    /// </summary>
    public List<int> Order { get; } = [];

    /// <summary>The number of steps of the last search.</summary>
    public long Steps => _search.Nodes;

    /// <summary>
    /// Whether states are compared in every detail, such as the order in a hash table. It is set once the model has behaved differently in
    /// two states with equal content.
    /// </summary>
    public bool IsExact { get; set; }

    private ModelTransitions<TState, TInput, TOutput> Table => IsExact ? _exact ??= new(model, isExact: true) : _lenient;

    /// <summary>
    /// Decides whether a partition is linearizable. A valid order that is found is verified by replaying it on the model.
    /// </summary>
    /// <exception cref="InvalidOperationException">The model depends on more than its state and the call.</exception>
    public Verdict Check(Operation<TInput, TOutput>[] operations, Budget budget)
    {
        try
        {
            var previous = keepsClientOrder ? ClientOrder.Previous(operations, budget) : null;
            Order.Clear();
            var verdict = Monitor?.Check(operations, Order, budget);
            var isProved =
                verdict == Verdict.Linearizable
                && Witness.IsInTime(operations, Order, previous)
                && (Monitor!.Replays(operations, Order) ?? Replays(operations, budget));
            return isProved || verdict == Verdict.NotLinearizable ? verdict!.Value : SearchAndReplay(operations, previous, budget);
        }
        catch (BudgetException)
        {
            return Verdict.Undecided;
        }
    }

    /// <param name="operations">The operations of one partition, without the failed ones.</param>
    /// <param name="budget">What the search may use.</param>
    /// <param name="excused">
    /// The position of an operation that must take effect between its invocation and its return, but may have any output; -1 for none.
    /// </param>
    public Verdict Search(Operation<TInput, TOutput>[] operations, Budget budget, int excused = -1)
    {
        try
        {
            Order.Clear();
            Load(operations, budget, excused);
            var verdict = _search.Run(_schedule, Table, budget with { BytesMax = budget.BytesMax - _schedule.Bytes });
            Order.AddRange(_search.Best);
            return verdict;
        }
        catch (BudgetException)
        {
            return Verdict.Undecided;
        }
    }

    /// <summary>
    /// The state after each operation of the last search's order, and the output if the model is deterministic. The first <c>skipped</c>
    /// operations get an empty text for their state.
    /// </summary>
    public IEnumerable<(int Position, string State, (TOutput Value, bool Exists) Output)> Replay(int skipped)
    {
        var state = Transitions.InitialState;
        Table.Budget = Budget.Unlimited;
        foreach (var (i, at) in Order.ToArray().Index())
        {
            var before = state;
            state = Table.Next(state, _calls[at]);
            yield return (at, i < skipped ? "" : Table.Describe(state), Table.OutputOf(before, _calls[at]));
        }
    }

    private bool Replays(Operation<TInput, TOutput>[] operations, Budget budget) =>
        Witness.Replays(model, operations, Order, Table.Comparer, budget);

    private Verdict SearchAndReplay(Operation<TInput, TOutput>[] operations, int[]? previous, Budget budget)
    {
        var verdict = Search(operations, budget);
        Invariant.Check(
            verdict != Verdict.Linearizable || Witness.IsInTime(operations, Order, previous),
            "a search keeps the order in time"
        );
        if (verdict == Verdict.Linearizable && !Replays(operations, budget))
        {
            if (IsExact)
            {
                throw new InvalidOperationException(
                    "the model gives other outputs when the same calls are replayed; a step must depend only on its state and its call, and change nothing else"
                );
            }

            IsExact = true;
            return SearchAndReplay(operations, previous, budget);
        }

        if (verdict == Verdict.NotLinearizable && !IsExact && !model.IsBuiltIn && _lenient.WasLenient)
        {
            IsExact = PassesExactly(operations, budget);
            return IsExact ? Verdict.Linearizable : verdict;
        }

        return verdict;
    }

    /// <summary>
    /// Searches again with exact comparison of states, for a model that depends on, say, the order of a dictionary. Most models do
    /// not, so this search gets a small budget.
    /// </summary>
    private bool PassesExactly(Operation<TInput, TOutput>[] operations, Budget budget)
    {
        try
        {
            IsExact = true;
            return Search(operations, budget with { StepsMax = Limits.QuickSteps(operations.Length) }) == Verdict.Linearizable
                && Replays(operations, budget);
        }
        catch (Exception failure) when (failure is NotSupportedException or InvalidOperationException)
        {
            // Exact comparison can throw: a linked collection's fields form a cycle, or a read returns a copy that is equal only by
            // content.
            return false;
        }
    }

    private void Load(Operation<TInput, TOutput>[] operations, Budget budget, int excused)
    {
        budget.Require((long)operations.Length * Limits.OperationBytes);
        Table.Reset(budget);
        _calls = new int[operations.Length];
        var (invoked, returned) = (new long[operations.Length], new long[operations.Length]);
        var (reads, resets) = (new bool[operations.Length], new bool[operations.Length]);
        for (var i = 0; i < operations.Length; i++)
        {
            budget.Poll(i);
            ref readonly var operation = ref operations[i];
            var isKnown = operation.IsKnown && i != excused;
            (invoked[i], returned[i], _calls[i]) = (operation.Invoked, operation.End, Table.CallId(operation, isKnown));

            // Mark the calls that change nothing. In a nondeterministic model a known read does not count: it narrows the possible states.
            reads[i] =
                model.IsReadOnly?.Invoke(operation.Input) == true
                    ? model.Step is not null || !operation.IsKnown
                    : isKnown && model.HadNoEffect?.Invoke(operation.Input, operation.Output!) == true;
            resets[i] = !reads[i] && model.Resets?.Invoke(operation.Input) != false;
        }

        int[] calls = [.. _calls];
        if (returned.Contains(Schedule.Never))
        {
            Monitor?.Prune(operations, calls, budget);
        }

        _schedule.Load(invoked, returned, calls, reads, resets, keepsClientOrder ? ClientOrder.Previous(operations, budget) : null, budget);
    }
}
