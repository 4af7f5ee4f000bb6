using System.Runtime.InteropServices;

namespace Wetware.Linearizability;

/// <summary>
/// Verifies an order that the system provides, without a search: the log index of each reply. A read follows the write at its index, and
/// reads at one index are ordered by invocation. The origin of the indexes does not matter, because every order that passes is a
/// linearization. It takes O(n log n) time.
/// </summary>
public static class Certificate
{
    /// <summary>Returns null if the order proves the history linearizable, and otherwise why not. Another order may still do so.</summary>
    /// <param name="model">A model with one outcome for each call, and with <c>IsReadOnly</c> if reads bypass the log.</param>
    /// <param name="replies">The operations, in any order.</param>
    /// <exception cref="ArgumentException">The model is nondeterministic.</exception>
    public static string? FindFault<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        ReadOnlySpan<Certified<TInput, TOutput>> replies
    )
    {
        var step = model.Step ?? throw new ArgumentException("a certificate needs a model with one outcome for each call", nameof(model));
        var places = new Place[replies.Length];
        for (var i = 0; i < replies.Length; i++)
        {
            ref readonly var reply = ref replies[i];
            places[i] = new(reply.Index, model.IsReadOnly?.Invoke(reply.Operation.Input) == true, reply.Operation.Invoked, i);
        }

        Array.Sort(places);
        var (latest, whole) = (long.MinValue, model.Initial);
        var partitions = new Dictionary<ValueTuple<object?>, TState>(new ValueComparer<ValueTuple<object?>>());
        for (var i = 0; i < places.Length; i++)
        {
            var (operation, index) = replies[places[i].Position];
            if (i > 0 && !places[i].IsRead && places[i - 1].Index == index)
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

        return null;
    }

    private readonly record struct Place(ulong Index, bool IsRead, long Invoked, int Position) : IComparable<Place>
    {
        public int CompareTo(Place other) =>
            Index != other.Index ? Index.CompareTo(other.Index)
            : IsRead != other.IsRead ? IsRead.CompareTo(other.IsRead)
            : Invoked.CompareTo(other.Invoked);
    }
}
