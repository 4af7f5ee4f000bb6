namespace Wetware.Linearizability.Engine;

/// <summary>
/// Keeps the calls of one client in their order, even if a coarse clock gives the end of one call and the start of the next the same time.
/// </summary>
internal static class ClientOrder
{
    /// <summary>
    /// For each operation, the position of the same client's previous operation if that returned at exactly this one's invocation
    /// time, or else -1. Times alone would treat such a pair as concurrent. Null if the history has no such pair.
    /// </summary>
    public static int[]? Previous<TInput, TOutput>(Operation<TInput, TOutput>[] history, Budget budget)
    {
        int[]? previous = null;
        foreach (var (before, at) in Pairs(history, budget).Where(pair => history[pair.Before].End == history[pair.At].Invoked))
        {
            previous ??= [.. Enumerable.Repeat(-1, history.Length)];
            previous[at] = before;
        }

        return previous;
    }

    /// <summary>
    /// Pairs each operation with the same client's latest earlier operation that has a known outcome. Operations with equal times
    /// keep their order in the history.
    /// </summary>
    public static IEnumerable<(int Before, int At)> Pairs<TInput, TOutput>(IReadOnlyList<Operation<TInput, TOutput>> history, Budget budget)
    {
        var last = new Dictionary<int, int>();
        var byReturn = StableSort.Positions([.. history.Select(static one => one.Returned)]);
        foreach (var rank in StableSort.Positions(Array.ConvertAll(byReturn, at => history[at].Invoked)))
        {
            budget.Poll(rank);
            var at = byReturn[rank];
            if (last.TryGetValue(history[at].Client, out var before))
            {
                yield return (before, at);
            }

            if (history[at].IsKnown)
            {
                last[history[at].Client] = at;
            }
        }
    }

    /// <summary>
    /// Tries to merge the valid orders of the partitions (the independent parts of the object) into one. The times alone always allow that,
    /// but each client's own order of calls may not. Example: within one tick, A writes x and then reads the old y, while B writes y and
    /// then reads the old x.
    /// </summary>
    /// <returns>The partitions whose orders form a cycle; none if they can be merged.</returns>
    public static List<Partition> FindCycle<TInput, TOutput>(
        Operation<TInput, TOutput>[] history,
        int[] previous,
        List<Partition> partitions,
        Budget budget
    )
    {
        var (owners, isPlaced) = (new int[history.Length], new bool[history.Length]);
        var rests = partitions.ConvertAll(static partition => new Queue<int>(partition.Order));
        foreach (var (number, partition) in partitions.Index())
        {
            partition.Positions.ForEach(at => owners[at] = number);
        }

        // Place operations in the order of their returns. Every operation that must precede the unplaced operation with the earliest return
        // was invoked before that return. So the times never form a cycle; only the order of a client's calls can.
        var (wanted, isWanted) = (new Stack<int>(), new bool[partitions.Count]);
        foreach (var earliest in Enumerable.Range(0, history.Length).Where(at => history[at].IsKnown).OrderBy(at => history[at].End))
        {
            budget.Poll(earliest);
            for (wanted.Push(earliest); wanted.TryPeek(out var at); )
            {
                isWanted[owners[at]] = !isPlaced[at];
                if (isPlaced[at])
                {
                    wanted.Pop();
                }
                else if (previous[rests[owners[at]].Peek()] is not (>= 0 and var before) || isPlaced[before])
                {
                    isPlaced[rests[owners[at]].Dequeue()] = true;
                }
                else if (isWanted[owners[before]])
                {
                    return
                    [
                        .. wanted.TakeWhile(one => owners[one] != owners[before]).Append(before).Select(one => partitions[owners[one]]),
                    ];
                }
                else
                {
                    wanted.Push(before);
                }
            }
        }

        return [];
    }
}
