using System.Collections.Immutable;
using System.Globalization;
using Wetware.Linearizability.Monitors;

namespace Wetware.Linearizability;

/// <summary>Creates models: your own, and those of common objects.</summary>
public static class Model
{
    /// <summary>A model in which each call has one correct output.</summary>
    /// <param name="initial">The state before the first call.</param>
    /// <param name="step">Returns the next state and the output of a call. It must not change the state that it receives.</param>
    public static Model<TState, TInput, TOutput> Create<TState, TInput, TOutput>(
        TState initial,
        Func<TState, TInput, (TState State, TOutput Output)> step
    )
    {
        ArgumentNullException.ThrowIfNull(step);
        return new(initial) { Step = step };
    }

    /// <summary>A model in which a call has several possible outcomes, or none if it cannot complete in a state.</summary>
    /// <param name="initial">The state before the first call.</param>
    /// <param name="outcomes">Returns each possible next state with its output. It must not change the state that it receives.</param>
    public static Model<TState, TInput, TOutput> Nondeterministic<TState, TInput, TOutput>(
        TState initial,
        Func<TState, TInput, IEnumerable<(TState State, TOutput Output)>> outcomes
    )
    {
        ArgumentNullException.ThrowIfNull(outcomes);
        return new(initial) { Outcomes = outcomes };
    }

    /// <summary>A register with reads and writes. <see cref="RegisterCall{T}"/> documents the output of each call.</summary>
    public static Model<T?, RegisterCall<T>, object?> Register<T>(T? initial = default) => Register(initial, hasSwap: false);

    /// <summary>A register that also has compare-and-swap. <see cref="RegisterCall{T}"/> documents the output of each call.</summary>
    public static Model<T?, RegisterCall<T>, object?> CasRegister<T>(T? initial = default) => Register(initial, hasSwap: true);

    /// <summary>A map, partitioned by key. <see cref="MapCall{TKey, TValue}"/> documents the output of each call.</summary>
    /// <param name="missing">What a key without a value reads as.</param>
    public static Model<object?, MapCall<TKey, TValue>, object?> Map<TKey, TValue>(object? missing = null)
    {
        var values = new ValueComparer<object?>();
        return new(missing)
        {
            Step = (state, call) =>
                call.Verb switch
                {
                    Verb.Read => (state, state),
                    Verb.Write => (call.Value, "ok"),
                    Verb.Remove => (missing, !values.Equals(state, missing)),
                    Verb.Append => (string.Create(CultureInfo.InvariantCulture, $"{state}{call.Value}"), "ok"),
                    Verb.CompareAndSwap => values.Equals(state, call.Expected) ? (call.Value, true) : (state, false),
                    _ => throw NoSuch(call.Verb, "map"),
                },
            PartitionKey = static call => call.Key,
            IsReadOnly = static call => call.Verb == Verb.Read,
            OutputMatches = (call, expected, recorded) =>
                call.Verb is Verb.Write or Verb.Append
                || (call.Verb == Verb.Remove && recorded is null)
                || values.Equals(expected, recorded),
            HadNoEffect = static (call, output) => call.Verb == Verb.CompareAndSwap && output is false,
            Excludes = static (state, call, output) =>
                call.Verb == Verb.Read
                && state is string start
                && !(output is string all && all.StartsWith(start, StringComparison.Ordinal)),
            Resets = static call => call.Verb != Verb.Append,
            Monitor = static first => new RegisterMonitor<MapCall<TKey, TValue>>(first, static call =>
                new(call.Verb, call.Value, call.Expected)
            ),
            IsBuiltIn = true,
        };
    }

    /// <summary>A set. <see cref="SetCall{T}"/> documents the output of each call.</summary>
    /// <param name="readsAll">
    /// Whether the history may contain reads of the whole set. If false, the calls on each element are checked separately, which is faster.
    /// </param>
    public static Model<ImmutableHashSet<T>, SetCall<T>, object?> Set<T>(bool readsAll = false) =>
        new(ImmutableHashSet.Create<T>(new ValueComparer<T>()))
        {
            Step = (state, call) =>
                call.Verb switch
                {
                    Verb.Add => (state.Add(call.Value!), !state.Contains(call.Value!)),
                    Verb.Remove => (state.Remove(call.Value!), state.Contains(call.Value!)),
                    Verb.Contains => (state, state.Contains(call.Value!)),
                    Verb.Read when readsAll => (state, state),
                    _ => throw NoSuch(call.Verb, readsAll ? "set" : "set without readsAll"),
                },
            PartitionKey = readsAll ? null : static call => call.Value,
            IsReadOnly = static call => call.Verb is Verb.Contains or Verb.Read,
            OutputMatches = static (call, expected, recorded) =>
                expected is ImmutableHashSet<T> all
                    ? recorded is IEnumerable<T> read && read.Count() == all.Count && all.SetEquals(read)
                    : Equals(expected, recorded) || (recorded is null && call.Verb != Verb.Contains),
            Monitor = first => new SetMonitor<T>(first, readsAll),
            IsBuiltIn = true,
        };

    /// <summary>A counter. <see cref="CounterCall"/> documents the output of each call.</summary>
    public static Model<long, CounterCall, long?> Counter(long initial = 0) =>
        new(initial)
        {
            Step = static (state, call) => (state + call.Amount, state + call.Amount),
            IsReadOnly = static call => call.Amount == 0,
            OutputMatches = static (call, expected, recorded) => expected == recorded || (recorded is null && call.Verb == Verb.Add),
        };

    /// <summary>
    /// A FIFO queue. <see cref="QueueCall{T}"/> documents the output of each call. If no value is enqueued twice, a check takes O(n log n)
    /// time.
    /// </summary>
    public static Model<ImmutableArray<T>, QueueCall<T>, object?> Queue<T>()
        where T : notnull
    {
        var values = new ValueComparer<object?>();
        return new([])
        {
            Step = static (state, call) =>
                call.Verb == Verb.Enqueue ? (state.Add(call.Value!), "ok")
                : call.Verb != Verb.Dequeue ? throw NoSuch(call.Verb, "queue")
                : state.IsEmpty ? (state, null)
                : (state.RemoveAt(0), state[0]),
            OutputMatches = (call, expected, recorded) => call.Verb == Verb.Enqueue || values.Equals(expected, recorded),
            HadNoEffect = static (call, output) => call.Verb == Verb.Dequeue && output is null,
            Monitor = static initial => initial.IsEmpty ? new QueueMonitor<T>(isOrdered: true) : null,
            IsBuiltIn = true,
        };
    }

    /// <summary>
    /// A queue that delivers its values in any order. It has the same calls as <see cref="Queue{T}"/>, and is checked as fast.
    /// </summary>
    public static Model<ImmutableArray<T>, QueueCall<T>, object?> UnorderedQueue<T>()
        where T : notnull
    {
        var (queue, values) = (Queue<T>(), new ValueComparer<T>());
        return queue with
        {
            Step = null,
            Outcomes = (state, call) =>
                call.Verb == Verb.Dequeue && !state.IsEmpty
                    ? state.Distinct(values).Select(value => (state.Remove(value, values), (object?)value))
                    : [queue.Step!(state, call)],
            StateComparer = EqualityComparer<ImmutableArray<T>>.Create(
                (left, right) => left.Length == right.Length && right.Aggregate(left, (rest, value) => rest.Remove(value, values)).IsEmpty,
                state => state.Aggregate(0, (hash, value) => hash + HashCode.Combine(values.GetHashCode(value)))
            ),
            HadNoEffect = null,
            Monitor = static initial => initial.IsEmpty ? new QueueMonitor<T>(isOrdered: false) : null,
        };
    }

    /// <summary>Registers with transactions. A call is a list of gets and puts, and its output lists what the gets have read.</summary>
    /// <param name="initial">The first value of each register.</param>
    public static Model<ImmutableDictionary<TKey, TValue?>, ImmutableArray<MapCall<TKey, TValue>>, ImmutableArray<TValue?>> MultiRegister<
        TKey,
        TValue
    >(TValue? initial = default)
        where TKey : notnull =>
        new(ImmutableDictionary.Create(new ValueComparer<TKey>(), new ValueComparer<TValue?>()))
        {
            Step = (state, accesses) =>
            {
                var read = ImmutableArray.CreateBuilder<TValue?>();
                foreach (var access in accesses)
                {
                    if (access.Verb == Verb.Read)
                    {
                        read.Add(state.TryGetValue(access.Key, out var value) ? value : initial);
                    }
                    else
                    {
                        state =
                            access.Verb == Verb.Write
                                ? state.SetItem(access.Key, access.Value)
                                : throw NoSuch(access.Verb, "multi-register");
                    }
                }

                return (state, read.ToImmutable());
            },
            IsReadOnly = static accesses => accesses.All(static access => access.Verb == Verb.Read),
            IsBuiltIn = true,
        };

    /// <summary>A lock that is not reentrant. <see cref="LockCall"/> documents the output of each call.</summary>
    public static Model<(bool IsHeld, object? Owner), LockCall, bool> Lock()
    {
        var owners = new ValueComparer<object?>();
        return new(default)
        {
            Step = (state, call) =>
                call.Verb switch
                {
                    Verb.Acquire => state.IsHeld ? (state, false) : ((true, call.Owner), true),
                    Verb.Release => state.IsHeld && owners.Equals(state.Owner, call.Owner) ? (default, true) : (state, false),
                    _ => throw NoSuch(call.Verb, "lock"),
                },
            HadNoEffect = static (_, succeeded) => !succeeded,
            IsBuiltIn = true,
            DescribeState = static state =>
                !state.IsHeld ? "free"
                : state.Owner is null ? "held"
                : $"held by {ValueText.Of(state.Owner)}",
        };
    }

    private static Model<T?, RegisterCall<T>, object?> Register<T>(T? initial, bool hasSwap)
    {
        var (values, outputs) = (new ValueComparer<T?>(), new ValueComparer<object?>());
        return new(initial)
        {
            Step = (state, call) =>
                call.Verb switch
                {
                    Verb.Read => (state, state),
                    Verb.Write => (call.Value, "ok"),
                    Verb.CompareAndSwap when hasSwap => values.Equals(state, call.Expected) ? (call.Value, true) : (state, false),
                    _ => throw NoSuch(call.Verb, "register; use CasRegister"),
                },
            IsReadOnly = static call => call.Verb == Verb.Read,
            OutputMatches = (call, expected, recorded) => call.Verb == Verb.Write || outputs.Equals(expected, recorded),
            HadNoEffect = static (call, output) => call.Verb == Verb.CompareAndSwap && output is false,
            Monitor = static first => new RegisterMonitor<RegisterCall<T>>(first, static call => new(call.Verb, call.Value, call.Expected)),
            IsBuiltIn = true,
        };
    }

    private static ArgumentException NoSuch(Verb verb, string model) => new($"{verb} is not a call of a {model}", nameof(verb));
}
