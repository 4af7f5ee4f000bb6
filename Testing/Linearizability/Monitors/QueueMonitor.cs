using System.Runtime.InteropServices;
using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Monitors;

/// <summary>
/// Decides in O(n log n) whether a history of a FIFO queue with distinct values is linearizable. For histories in which every outcome is
/// known, it uses the criterion of Henzinger, Sezgin and Vafeiadis (Aspect-Oriented Linearizability Proofs, CONCUR 2013): each dequeued
/// value was enqueued, no value is dequeued twice, no two values are dequeued against the certain order of their enqueues, and no dequeue
/// returns empty while the queue certainly contained a value at every moment. An open call is one whose outcome is unknown. Open enqueues
/// of values that were never dequeued are ignored. The values that no known dequeue has returned are matched with the open dequeues: the
/// value whose enqueue returned first goes to the earliest dequeue. No other matching is better, because swapping two pairs never helps.
/// </summary>
/// <param name="isOrdered">False for a queue that delivers in any order. All conditions except the one on order still apply to it.</param>
internal sealed class QueueMonitor<T>(bool isOrdered) : IMonitor<QueueCall<T>, object?>
    where T : notnull
{
    private readonly Dictionary<object, int> _ids = [with(new Structure())];

    // Values that are an int or a long have a table of their own, so that they are not boxed.
    private readonly Dictionary<long, int> _numberIds = [];
    private readonly List<Span> _spans = [];
    private readonly List<(long Invoked, long Returned, int At)> _empties = [];
    private readonly List<(long Invoked, int At)> _openDequeues = [];

    /// <summary>Returns null if a value is enqueued twice.</summary>
    public Verdict? Check(Operation<QueueCall<T>, object?>[] history, List<int> order, Budget budget)
    {
        budget.Require((long)history.Length * Limits.OperationBytes);
        _ids.Clear();
        _ids.TrimExcess(Math.Max(64, 2 * history.Length));
        _numberIds.Clear();
        _numberIds.TrimExcess(Math.Max(64, 2 * history.Length));
        _spans.Clear();
        var enqueues = history.Count(static one => one.Input.Verb != Verb.Dequeue);
        _spans.EnsureCapacity(enqueues);
        _numberIds.EnsureCapacity(Structure.AsWhole(default(T)) is null ? 0 : enqueues);
        _empties.Clear();
        _openDequeues.Clear();
        for (var at = 0; at < history.Length; at++)
        {
            budget.Poll(at);
            ref readonly var operation = ref history[at];
            if (operation.Input.Verb != Verb.Dequeue)
            {
                if (operation.Input is not { Verb: Verb.Enqueue, Value: { } value } || !TryAdd(value))
                {
                    return null;
                }

                _spans.Add(new Span(operation.Invoked, operation.End, Schedule.Never, Schedule.Never, at, -1));
            }
        }

        for (var at = 0; at < history.Length; at++)
        {
            budget.Poll(at);
            ref readonly var operation = ref history[at];
            if (operation.Input.Verb == Verb.Dequeue && !Dequeue(operation, at))
            {
                return Verdict.NotLinearizable;
            }
        }

        var spans = Tighten();
        budget.Require();
        var byIn = StableSort.Positions(Array.ConvertAll(spans, static span => span.In));
        if ((isOrdered && !InOrder(spans, byIn)) || !EmptiesFit(spans))
        {
            return Verdict.NotLinearizable;
        }

        budget.Require();
        Arrange(spans, byIn, order);
        return Verdict.Linearizable;
    }

    public bool? Replays(Operation<QueueCall<T>, object?>[] history, List<int> order)
    {
        // For an unordered queue, keep the values that known dequeues return apart from the rest, which are left for unknown dequeues.
        var (values, queue) = (new Structure(), new Queue<T?>());
        var named = isOrdered
            ? []
            : history
                .Where(static one => one is { IsKnown: true, Input.Verb: Verb.Dequeue })
                .Select(static one => one.Output)
                .ToHashSet(values);
        var apart = new HashSet<object?>(values);
        return order.TrueForAll(at =>
            history[at] switch
            {
                { Input.Verb: Verb.Enqueue } one => Put(one.Input.Value),
                { IsKnown: false } => queue.TryDequeue(out _),
                { Output: null } => queue.Count + apart.Count == 0,
                var one => apart.Remove(one.Output) || (queue.TryDequeue(out var first) && AreEqual(first, one.Output)),
            }
        );

        bool AreEqual(T? value, object? output) =>
            Structure.AsWhole(value) is { } number ? number == Structure.AsWhole(output) : values.AreEqual(value, output);

        bool Put(T? value)
        {
            if (!isOrdered && named.Contains(value))
            {
                return apart.Add(value);
            }

            queue.Enqueue(value);
            return true;
        }
    }

    /// <summary>
    /// Minimizes a failing history by removing all calls of a value together, and dequeues that found the queue empty. Such removals keep a
    /// linearizable history linearizable, so the rest still proves the failure.
    /// </summary>
    public int[]? Minimize(Operation<QueueCall<T>, object?>[] history, Budget budget)
    {
        if (!Fails(history))
        {
            return null;
        }

        var isOpen = Enumerable.Range(0, history.Length).ToLookup(at => history[at] is { IsKnown: false, Input.Verb: Verb.Dequeue });
        var open = isOpen[true].OrderBy(at => history[at].Invoked).ToArray();
        var units = isOpen[false]
            .GroupBy(
                at => history[at].Input.Verb == Verb.Enqueue ? history[at].Input.Value : history[at].Output ?? new object(),
                _ids.Comparer!
            )
            .Select(static unit => unit.ToArray())
            .ToArray();
        return All(DeltaDebugging.Minimize(units, some => Fails([.. All(some).Select(at => history[at])]), budget));

        bool Fails(Operation<QueueCall<T>, object?>[] part) => Check(part, [], Budget.Unlimited) == Verdict.NotLinearizable;

        // Keep one open dequeue for each value that no known dequeue takes. The earliest ones are the best choice.
        int[] All(int[][] some) =>
            [
                .. some.SelectMany(static unit => unit),
                .. open.Take(some.Count(unit => unit is [var only] && history[only].Input.Verb == Verb.Enqueue)),
            ];
    }

    private bool TryAdd(T value) =>
        Structure.AsWhole(value) is { } number ? _numberIds.TryAdd(number, _spans.Count) : _ids.TryAdd(value, _spans.Count);

    private bool Dequeue(in Operation<QueueCall<T>, object?> operation, int at)
    {
        if (!operation.IsKnown)
        {
            _openDequeues.Add((operation.Invoked, at));
            return true;
        }

        if (operation.Output is null)
        {
            _empties.Add((operation.Invoked, operation.End, at));
            return true;
        }

        var isEnqueued = Structure.AsWhole(operation.Output) is { } number
            ? _numberIds.TryGetValue(number, out var id)
            : _ids.TryGetValue(operation.Output, out id);
        if (!isEnqueued || _spans[id].Out != Schedule.Never || operation.End < _spans[id].In)
        {
            return false;
        }

        _spans[id] = _spans[id] with { Out = operation.Invoked, OutEnd = operation.End, Dequeue = at };
        return true;
    }

    // Narrows the intervals of each value's enqueue and dequeue, because the enqueue must come first. Then matches the remaining values
    // with the open dequeues.
    private Span[] Tighten()
    {
        var kept = 0;
        var unseen = new List<Span>();
        foreach (var span in CollectionsMarshal.AsSpan(_spans))
        {
            if (span.Out != Schedule.Never)
            {
                _spans[kept++] = span with { InEnd = Math.Min(span.InEnd, span.OutEnd), Out = Math.Max(span.Out, span.In) };
            }
            else if (span.InEnd != Schedule.Never)
            {
                unseen.Add(span);
            }
        }

        _spans.RemoveRange(kept, _spans.Count - kept);
        unseen.Sort((left, right) => left.InEnd.CompareTo(right.InEnd));
        _openDequeues.Sort();
        for (var i = 0; i < unseen.Count; i++)
        {
            var span = unseen[i];
            _spans.Add(
                i < _openDequeues.Count
                    ? span with
                    {
                        Out = Math.Max(span.In, _openDequeues[i].Invoked),
                        Dequeue = _openDequeues[i].At,
                    }
                    : span
            );
        }

        return Array.ConvertAll(StableSort.Positions([.. _spans.Select(static span => span.InEnd)]), at => _spans[at]);
    }

    // Checks the FIFO order: if the enqueue of x returned before that of y began, the dequeue of y must not return before that of x begins.
    private static bool InOrder(Span[] byInEnd, int[] byIn)
    {
        var (next, latestOut) = (0, long.MinValue);
        foreach (var i in byIn)
        {
            for (; next < byInEnd.Length && byInEnd[next].InEnd < byInEnd[i].In; next++)
            {
                latestOut = Math.Max(latestOut, byInEnd[next].Out);
            }

            if (byInEnd[i].OutEnd < latestOut)
            {
                return false;
            }
        }

        return true;
    }

    // Checks that no dequeue that returned empty lies completely within a period in which the queue certainly contained a value.
    private bool EmptiesFit(Span[] byInEnd)
    {
        _empties.Sort();
        var (next, end) = (0, long.MinValue);
        for (var i = 0; i < _empties.Count; i++)
        {
            var (invoked, returned, at) = _empties[i];
            for (; next < byInEnd.Length && byInEnd[next].InEnd < Math.Max(invoked, end); next++)
            {
                end = Math.Max(end, byInEnd[next].Out);
            }

            if (end > invoked && end > returned)
            {
                return false;
            }

            // Move the start of the empty dequeue to the first moment at which the queue can be empty.
            _empties[i] = (Math.Max(invoked, end), returned, at);
        }

        return true;
    }

    /// <summary>
    /// Builds a valid order by giving each call its earliest possible moment. Among the values that may be enqueued next, the one that can
    /// be dequeued first goes first. A value that cannot be dequeued before a dequeue that found the queue empty is enqueued after that
    /// dequeue.
    /// </summary>
    private void Arrange(Span[] byInEnd, int[] byIn, List<int> order)
    {
        var size = (2 * byInEnd.Length) + _empties.Count;
        var (times, calls, count) = (new long[size], new int[size], 0);
        var (ready, isPlaced) = (new PriorityQueue<int, long>(), new bool[byInEnd.Length]);
        var (arrived, empties, entered, left) = (0, 0, long.MinValue, long.MinValue);
        for (var due = 0; due < byInEnd.Length; due++)
        {
            for (; arrived < byIn.Length && (!isOrdered || byInEnd[byIn[arrived]].In <= byInEnd[due].InEnd); arrived++)
            {
                ready.Enqueue(byIn[arrived], byInEnd[byIn[arrived]].Out);
            }

            while (!isPlaced[due])
            {
                var next = ready.Dequeue();
                var span = byInEnd[next];
                isPlaced[next] = true;
                PlaceEmptiesBefore(span.Out);
                Place(Math.Max(entered, span.In), span.Enqueue);
                entered = isOrdered ? times[count - 1] : entered;
                left = Math.Max(left, Math.Max(entered, span.Out));
                Place(left, span.Dequeue);
            }
        }

        PlaceEmptiesBefore(Schedule.Never);
        order.EnsureCapacity(count);
        foreach (var moment in StableSort.Positions(times))
        {
            if (moment < count && calls[moment] >= 0)
            {
                order.Add(calls[moment]);
            }
        }

        void Place(long time, int at)
        {
            times[count] = time;
            calls[count++] = at;
        }

        void PlaceEmptiesBefore(long time)
        {
            for (; empties < _empties.Count && _empties[empties].Invoked < time; empties++)
            {
                Place(_empties[empties].Invoked, _empties[empties].At);
                entered = Math.Max(entered, _empties[empties].Invoked);
            }
        }
    }

    /// <summary>The invocation, the return and the position of a value's enqueue and dequeue.</summary>
    private readonly record struct Span(long In, long InEnd, long Out, long OutEnd, int Enqueue, int Dequeue);
}
