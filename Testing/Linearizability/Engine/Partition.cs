using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Engine;

/// <summary>The operations on one independent part of an object. A history is linearizable if each of its partitions is.</summary>
/// <param name="Key">The object in a file, and the model's partition key. Either may be null.</param>
/// <param name="Positions">The positions in the history, without failed operations.</param>
internal sealed record Partition((object? Object, object? Part) Key, List<int> Positions)
{
    /// <summary>The partitions of a history, the smallest first.</summary>
    /// <exception cref="ArgumentException">An operation returns before it is invoked.</exception>
    public static List<Partition> Split<TInput, TOutput>(
        IReadOnlyList<Operation<TInput, TOutput>> history,
        Func<int, (object?, object?)> keyOf
    )
    {
        var values = new Structure();
        var partitions = new Dictionary<(object?, object?), Partition>(
            EqualityComparer<(object?, object?)>.Create(
                (left, right) => values.AreEqual(left.Item1, right.Item1) && values.AreEqual(left.Item2, right.Item2),
                key => HashCode.Combine(values.Hash(key.Item1), values.Hash(key.Item2))
            )
        );
        var last = default(Partition);
        for (var at = 0; at < history.Count; at++)
        {
            var operation = history[at];
            if (operation.Outcome != CallOutcome.Failed)
            {
                if (operation.End < operation.Invoked)
                {
                    throw new ArgumentException($"operation {at} returns before it is invoked", nameof(history));
                }

                var key = keyOf(at);
                if (last is null || last.Key.Object != key.Item1 || last.Key.Part != key.Item2)
                {
                    last = CollectionsMarshal.GetValueRefOrAddDefault(partitions, key, out _) ??= new(key, []);
                }

                last.Positions.Add(at);
            }
        }

        return [.. partitions.Values.OrderBy(static partition => partition.Positions.Count)];
    }

    public Operation<TInput, TOutput>[] Of<TInput, TOutput>(IReadOnlyList<Operation<TInput, TOutput>> history) =>
        [.. Positions.Select(at => history[at])];

    /// <summary>The same without a copy, if it has all operations of an array.</summary>
    public ReadOnlySpan<Operation<TInput, TOutput>> View<TInput, TOutput>(IReadOnlyList<Operation<TInput, TOutput>> history) =>
        history is Operation<TInput, TOutput>[] all && all.Length == Positions.Count ? all : Of(history);
}
