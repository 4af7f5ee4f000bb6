using System.Runtime.InteropServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability;

/// <summary>
/// Checks linearizability without a search, by verifying an order that the system under test provides: the log index of each reply. A read
/// is ordered after the write that has the same index, and reads with equal indexes are ordered by invocation. The indexes need not be
/// trusted, because every order that passes is a linearization. It takes O(n log n) time.
/// </summary>
public static class Certificate
{
    /// <summary>
    /// Returns null if the order proves the history linearizable, and otherwise why not. A fault does not disprove linearizability: another
    /// order may be valid.
    /// </summary>
    /// <param name="model">A model with one outcome for each call, and with <c>IsReadOnly</c> if reads bypass the log.</param>
    /// <param name="replies">The operations, in any order.</param>
    /// <exception cref="ArgumentException">The model is nondeterministic, or its partitions share a state.</exception>
    public static string? FindFault<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        ReadOnlySpan<Certified<TInput, TOutput>> replies
    )
    {
        var step = model.Step ?? throw new ArgumentException("a certificate needs a model with one outcome for each call", nameof(model));
        var order = OrderOf(replies, model.IsReadOnly);
        var prints = new Fingerprints();
        var initial = prints.Of(model.Initial);
        var (latest, whole) = (long.MinValue, model.Initial);
        var partitions = new Dictionary<ValueTuple<object?>, TState>(new ValueComparer<ValueTuple<object?>>());
        for (var i = 0; i < order.Length; i++)
        {
            var (operation, index) = replies[order[i]];
            if (i > 0 && replies[order[i - 1]].Index == index && model.IsReadOnly?.Invoke(operation.Input) != true)
            {
                return $"two operations claim log entry {index}";
            }

            latest = Math.Max(latest, operation.Invoked);
            if (operation.End < latest)
            {
                return $"'{operation}' at index {index} returned before an operation that precedes it in the log was invoked";
            }

            ref var state = ref whole;
            if (model.PartitionKey is { } key)
            {
                state = ref CollectionsMarshal.GetValueRefOrAddDefault(partitions, new(key(operation.Input)), out var exists)!;
                state = exists ? state : model.Initial;
            }

            (state, var expected) = step(state, operation.Input);
            if (operation.IsKnown && !model.Matches(operation.Input, expected, operation.Output!))
            {
                return $"'{operation}' at index {index} should have returned {ValueText.Of(expected)}";
            }
        }

        Lookalikes.RefuseKeys(partitions.Keys.Select(static key => key.Item1));
        return partitions.Count > 1 && prints.Of(model.Initial) != initial
            ? throw new ArgumentException(
                "the model changes its initial state, which all partitions share; return a changed copy",
                nameof(model)
            )
            : null;
    }

    /// <summary>
    /// Returns the positions of the replies, sorted by log index. At one index, the write comes first, and the reads follow by invocation.
    /// </summary>
    private static int[] OrderOf<TInput, TOutput>(ReadOnlySpan<Certified<TInput, TOutput>> replies, Func<TInput, bool>? isReadOnly)
    {
        var (indexes, order) = (new ulong[replies.Length], new int[replies.Length]);
        for (var i = 0; i < replies.Length; i++)
        {
            (indexes[i], order[i]) = (replies[i].Index, i);
        }

        SortAlmostSorted(indexes, order);
        var ranks = new List<long>();
        for (int start = 0, end; start < order.Length; start = end)
        {
            ranks.Clear();
            for (end = start; end < order.Length && indexes[end] == indexes[start]; end++)
            {
                var operation = replies[order[end]].Operation;
                ranks.Add(isReadOnly?.Invoke(operation.Input) == true ? Math.Max(operation.Invoked, long.MinValue + 1) : long.MinValue);
            }

            CollectionsMarshal.AsSpan(ranks).Sort(order.AsSpan(start..end));
        }

        return order;
    }

    /// <summary>
    /// Sorts by insertion, which takes linear time because the replies are usually almost in order. If that takes too many moves, it falls
    /// back on the base library's sort.
    /// </summary>
    private static void SortAlmostSorted(ulong[] keys, int[] items)
    {
        const long MovesPerItem = 16;
        var movesLeft = MovesPerItem * keys.Length;
        for (var i = 1; i < keys.Length && movesLeft >= 0; i++)
        {
            var (key, item, at) = (keys[i], items[i], i);
            for (; at > 0 && keys[at - 1] > key; at--, movesLeft--)
            {
                (keys[at], items[at]) = (keys[at - 1], items[at - 1]);
            }

            (keys[at], items[at]) = (key, item);
        }

        if (movesLeft < 0)
        {
            Array.Sort(keys, items);
        }
    }
}
