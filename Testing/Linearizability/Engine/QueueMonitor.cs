namespace Wetware.Linearizability.Engine;

/// <summary>
/// Decides in O(n log n) whether a history of a FIFO queue with distinct values is linearizable. For complete histories, it uses the
/// criterion of Henzinger, Sezgin and Vafeiadis (Aspect-Oriented Linearizability Proofs, CONCUR 2013): each dequeued value was enqueued, no
/// value is dequeued twice, no two values are dequeued against the certain order of their enqueues, and no dequeue returns empty while the
/// queue certainly contained a value at every moment. Open enqueues of values that were never dequeued are ignored. Open dequeues, the
/// earliest first, take the values that were never dequeued, the earliest return first. No other matching is better, because swapping two
/// pairs never helps.
/// </summary>
internal sealed class QueueMonitor<T> : IMonitor<QueueCall<T>, object?>
    where T : notnull
{
    private readonly Dictionary<object, int> _ids = new(new Structure());

    // Whole numbers have a table of their own, which boxes nothing.
    private readonly Dictionary<long, int> _numberIds = [];
    private readonly List<Span> _spans = [];
    private readonly List<(long Invoked, long Returned)> _empties = [];
    private readonly List<long> _openDequeues = [];

    /// <summary>Returns null if a value is enqueued twice.</summary>
    public Verdict? Check(ReadOnlySpan<Operation<QueueCall<T>, object?>> history)
    {
        _ids.Clear();
        _ids.TrimExcess(Math.Max(64, 2 * history.Length));
        _numberIds.Clear();
        _numberIds.TrimExcess(Math.Max(64, 2 * history.Length));
        _spans.Clear();
        _empties.Clear();
        _openDequeues.Clear();
        foreach (ref readonly var operation in history)
        {
            if (operation.Input.Verb != Verb.Dequeue)
            {
                if (operation.Input is not { Verb: Verb.Enqueue, Value: { } value } || !TryAdd(value))
                {
                    return null;
                }

                _spans.Add(new Span(operation.Invoked, operation.End, Schedule.Never, Schedule.Never));
            }
        }

        foreach (ref readonly var operation in history)
        {
            if (operation.Input.Verb == Verb.Dequeue && !Dequeue(operation))
            {
                return Verdict.NotLinearizable;
            }
        }

        var spans = Tighten();
        return InOrder(spans) && EmptiesFit(spans) ? Verdict.Linearizable : Verdict.NotLinearizable;
    }

    /// <summary>
    /// Removes whole values and empty dequeues. That never turns a linearizable history into another, so the rest proves the failure.
    /// </summary>
    public int[] Minimize(Operation<QueueCall<T>, object?>[] history, Budget budget)
    {
        var isOpen = Enumerable.Range(0, history.Length).ToLookup(at => history[at] is { IsKnown: false, Input.Verb: Verb.Dequeue });
        var open = isOpen[true].OrderBy(at => history[at].Invoked).ToArray();
        var units = isOpen[false]
            .GroupBy(
                at => history[at].Input.Verb == Verb.Enqueue ? history[at].Input.Value : history[at].Output ?? new object(),
                _ids.Comparer!
            )
            .Select(static unit => unit.ToArray())
            .ToArray();
        return All(DeltaDebugging.Minimize(units, some => Check([.. All(some).Select(at => history[at])]) != Verdict.Linearizable, budget));

        // Each value that stays in the queue can use one open dequeue, and the earliest are the best.
        int[] All(int[][] some) =>
            [
                .. some.SelectMany(static unit => unit),
                .. open.Take(some.Count(unit => unit is [var only] && history[only].Input.Verb == Verb.Enqueue)),
            ];
    }

    private bool TryAdd(T value) =>
        Structure.AsWhole(value) is { } number ? _numberIds.TryAdd(number, _spans.Count) : _ids.TryAdd(value, _spans.Count);

    private bool Dequeue(in Operation<QueueCall<T>, object?> operation)
    {
        if (!operation.IsKnown)
        {
            _openDequeues.Add(operation.Invoked);
            return true;
        }

        if (operation.Output is null)
        {
            _empties.Add((operation.Invoked, operation.End));
            return true;
        }

        var isEnqueued = Structure.AsWhole(operation.Output) is { } number
            ? _numberIds.TryGetValue(number, out var id)
            : _ids.TryGetValue(operation.Output, out id);
        if (!isEnqueued || _spans[id].Out != Schedule.Never || operation.End < _spans[id].In)
        {
            return false;
        }

        _spans[id] = _spans[id] with { Out = operation.Invoked, OutEnd = operation.End };
        return true;
    }

    // A value is enqueued before it is dequeued, whatever the returns say. Then the open dequeues take the remaining values.
    private Span[] Tighten()
    {
        var kept = new List<Span>(_spans.Count);
        var unseen = new List<Span>();
        foreach (var span in _spans)
        {
            if (span.Out != Schedule.Never)
            {
                kept.Add(span with { InEnd = Math.Min(span.InEnd, span.OutEnd), Out = Math.Max(span.Out, span.In) });
            }
            else if (span.InEnd != Schedule.Never)
            {
                unseen.Add(span);
            }
        }

        unseen.Sort((left, right) => left.InEnd.CompareTo(right.InEnd));
        _openDequeues.Sort();
        for (var i = 0; i < unseen.Count; i++)
        {
            var span = unseen[i];
            kept.Add(i < _openDequeues.Count ? span with { Out = Math.Max(span.In, _openDequeues[i]) } : span);
        }

        var spans = kept.ToArray();
        Array.Sort(Array.ConvertAll(spans, span => span.InEnd), spans);
        return spans;
    }

    // Of the values that were certainly enqueued before y, none may be dequeued certainly after y.
    private static bool InOrder(Span[] byInEnd)
    {
        var (ins, outEnds) = (Array.ConvertAll(byInEnd, static span => span.In), Array.ConvertAll(byInEnd, static span => span.OutEnd));
        Array.Sort(ins, outEnds);
        var (next, latestOut) = (0, long.MinValue);
        for (var i = 0; i < ins.Length; i++)
        {
            for (; next < byInEnd.Length && byInEnd[next].InEnd < ins[i]; next++)
            {
                latestOut = Math.Max(latestOut, byInEnd[next].Out);
            }

            if (outEnds[i] < latestOut)
            {
                return false;
            }
        }

        return true;
    }

    // The merged intervals in which the queue certainly contains a value. An empty dequeue must not lie completely in one of them.
    private bool EmptiesFit(Span[] byInEnd)
    {
        _empties.Sort();
        var (next, end) = (0, long.MinValue);
        foreach (var (invoked, returned) in _empties)
        {
            for (; next < byInEnd.Length && byInEnd[next].InEnd < Math.Max(invoked, end); next++)
            {
                end = Math.Max(end, byInEnd[next].Out);
            }

            if (end > invoked && end > returned)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The invocation and the return of a value's enqueue and dequeue.</summary>
    private readonly record struct Span(long In, long InEnd, long Out, long OutEnd);
}
