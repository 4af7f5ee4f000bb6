using System.Runtime.InteropServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Engine;

/// <summary>The operations on one independent part of an object. A history is linearizable if each of its partitions is.</summary>
/// <param name="Key">
/// <c>Object</c> is the key that a history file gives if it covers several independent objects. <c>Part</c> is the model's partition key.
/// Either may be null.
/// </param>
/// <param name="Positions">The positions in the history, without failed operations.</param>
internal sealed record Partition((object? Object, object? Part) Key, List<int> Positions)
{
    /// <summary>The positions of its failed operations, for reports.</summary>
    public List<int> Failed { get; } = [];

    /// <summary>The operations' positions in a valid linearization. Filled only if <see cref="ClientOrder"/> needs it.</summary>
    public List<int> Order { get; } = [];

    /// <summary>The partitions of a history, the smallest first.</summary>
    /// <exception cref="ArgumentException">An operation returns before it is invoked.</exception>
    public static List<Partition> Split<TInput, TOutput>(
        IReadOnlyList<Operation<TInput, TOutput>> history,
        Func<int, (object?, object?)> keyOf,
        Budget budget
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
            budget.Poll(at);
            var operation = history[at];
            var hasFailed = operation.Outcome == CallOutcome.Failed;
            if (!hasFailed && operation.End < operation.Invoked)
            {
                throw new ArgumentException($"operation {at} returns before it is invoked", nameof(history));
            }

            var key = keyOf(at);
            if (last is null || last.Key.Object != key.Item1 || last.Key.Part != key.Item2)
            {
                last = CollectionsMarshal.GetValueRefOrAddDefault(partitions, key, out _) ??= new(key, []);
            }

            (hasFailed ? last.Failed : last.Positions).Add(at);
        }

        if (values.HashedByIdentity is not null)
        {
            Lookalikes.RefuseKeys(partitions.Keys.Select(static key => key.Item2));
        }

        return
        [
            .. partitions
                .Values.Where(static partition => partition.Positions.Count > 0)
                .OrderBy(static partition => partition.Positions.Count),
        ];
    }

    public Operation<TInput, TOutput>[] Of<TInput, TOutput>(Operation<TInput, TOutput>[] history) =>
        history.Length == Positions.Count ? history : [.. Positions.Select(at => history[at])];
}
