using System.Collections.Immutable;
using Wetware.Linearizability;

namespace Wetware.Fuzz.Programs;

/// <summary>
/// Generates all histories of a FIFO queue with a given number of operations, up to renaming of values: all possible overlaps of the
/// operations (interval orders as matrices: Dukes and Parviainen 2010), combined with all possible calls. An operation after whose end no
/// other one starts may be open: its outcome is unknown.
/// </summary>
internal sealed class QueueHistories
{
    private readonly int _count;
    private readonly bool _hasNonsense;
    private readonly Action<Operation<QueueCall<long>, object?>[]> _visit;
    private readonly (int From, int To)[] _spans;
    private readonly Operation<QueueCall<long>, object?>[] _history;
    private readonly Kind[] _kinds;
    private readonly bool[] _isTaken;

    private QueueHistories(int count, bool hasNonsense, Action<Operation<QueueCall<long>, object?>[]> visit)
    {
        (_count, _hasNonsense, _visit) = (count, hasNonsense, visit);
        (_spans, _history, _kinds, _isTaken) = (
            new (int, int)[count],
            new Operation<QueueCall<long>, object?>[count],
            new Kind[count],
            new bool[count]
        );
    }

    private enum Kind
    {
        Enqueue,
        Dequeue,
        Empty,
        OpenEnqueue,
        OpenDequeue,
    }

    /// <summary>A queue as a user would model it. Its histories are decided by search.</summary>
    public static Model<ImmutableArray<long>, QueueCall<long>, object?> Plain { get; } =
        Model.Create<ImmutableArray<long>, QueueCall<long>, object?>([], static (state, call) => call.Verb == Verb.Enqueue
                ? (state.Add(call.Value), "ok")
            : state.IsEmpty ? (state, null)
            : (state.RemoveAt(0), state[0]));

    /// <param name="count">How many operations.</param>
    /// <param name="hasNonsense">Whether values may also be dequeued twice, or without an enqueue.</param>
    /// <param name="visit">Receives each history in an array that is reused.</param>
    public static void Each(int count, bool hasNonsense, Action<Operation<QueueCall<long>, object?>[]> visit)
    {
        var histories = new QueueHistories(count, hasNonsense, visit);
        for (var points = 1; points <= count; points++)
        {
            histories.Spans(points, 0, 0, 0);
        }
    }

    // Each cell (from, to) of the upper triangle contains the number of operations that start and end there.
    private void Spans(int points, int from, int to, int placed)
    {
        if (from == points)
        {
            if (placed == _count && IsMinimal(points))
            {
                Kinds(points, 0);
            }

            return;
        }

        var (nextFrom, nextTo) = to + 1 < points ? (from, to + 1) : (from + 1, from + 1);
        Spans(points, nextFrom, nextTo, placed);
        for (var more = placed; more < _count; more++)
        {
            _spans[more] = (from, to);
            Spans(points, nextFrom, nextTo, more + 1);
        }
    }

    // An operation starts and another ends at every point. Otherwise, fewer points would be sufficient.
    private bool IsMinimal(int points)
    {
        var (begins, ends) = (0, 0);
        foreach (var (from, to) in _spans)
        {
            begins |= 1 << from;
            ends |= 1 << to;
        }

        return begins == (1 << points) - 1 && ends == begins;
    }

    private void Kinds(int points, int at)
    {
        if (at == _count)
        {
            Values(points, 0);
            return;
        }

        var last = _spans[at].To == points - 1 ? Kind.OpenDequeue : Kind.Empty;
        // Operations with the same interval are interchangeable.
        var first = at > 0 && _spans[at] == _spans[at - 1] ? _kinds[at - 1] : Kind.Enqueue;
        for (var kind = first; kind <= last; kind++)
        {
            _kinds[at] = kind;
            Kinds(points, at + 1);
        }
    }

    private void Values(int points, int at)
    {
        if (at == _count)
        {
            _visit(_history);
            return;
        }

        switch (_kinds[at])
        {
            case Kind.Enqueue or Kind.OpenEnqueue:
                Put(points, at, QueueCall<long>.Enqueue(at), "ok");
                break;
            case Kind.Empty:
                Put(points, at, QueueCall<long>.Dequeue(), null);
                break;
            case Kind.OpenDequeue:
                Put(points, at, QueueCall<long>.Dequeue(), null);
                break;
            default:
                Dequeues(points, at);
                break;
        }
    }

    private void Dequeues(int points, int at)
    {
        for (var value = 0; value < _count; value++)
        {
            if (_kinds[value] is Kind.Enqueue or Kind.OpenEnqueue && (_hasNonsense || !_isTaken[value]))
            {
                var was = _isTaken[value];
                _isTaken[value] = true;
                Put(points, at, QueueCall<long>.Dequeue(), (long)value);
                _isTaken[value] = was;
            }
        }

        if (_hasNonsense)
        {
            Put(points, at, QueueCall<long>.Dequeue(), (long)_count);
        }
    }

    private void Put(int points, int at, QueueCall<long> call, object? output)
    {
        var isOpen = _kinds[at] is Kind.OpenEnqueue or Kind.OpenDequeue;
        _history[at] = new(
            at,
            call,
            output,
            2 * _spans[at].From,
            (2 * _spans[at].To) + 1,
            isOpen ? CallOutcome.Unknown : CallOutcome.Known
        );
        Values(points, at + 1);
    }
}
