using System.Runtime.CompilerServices;
using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Monitors;

/// <summary>
/// Decides in O(n log n) whether a register's history is linearizable, if no value is written twice. A write and the reads that return its
/// value are adjacent in each valid order. They cover at least the zone from their first return to their last invocation, so sorting the
/// zones gives a valid order if there is one (Gibbons and Korach, Testing Shared Memories, 1997).
/// </summary>
/// <param name="initial">The first value.</param>
/// <param name="view">Converts the model's call to a call of a register.</param>
internal sealed class RegisterMonitor<TInput>(object? initial, Func<TInput, RegisterCall<object>> view) : IMonitor<TInput, object?>
{
    private readonly Interner<object?> _values = new(new Structure());

    public Verdict? Check(Operation<TInput, object?>[] history, List<int> order, Budget budget)
    {
        budget.Require((long)history.Length * Limits.OperationBytes);
        _values.Clear();
        _values.Id(initial);
        List<Zone> zones = [new(0, long.MinValue, long.MinValue)];
        var (places, reads) = (new List<Place>(history.Length), new List<int>());
        for (var at = 0; at < history.Length; at++)
        {
            budget.Poll(at);
            var call = view(history[at].Input);
            if (call.Verb == Verb.Read)
            {
                reads.Add(at);
                continue;
            }

            if (call.Verb != Verb.Write || !IsHashable(call.Value) || _values.Id(call.Value) != zones.Count)
            {
                return null;
            }

            zones.Add(new(zones.Count, history[at].End, history[at].Invoked));
            places.Add(new(zones[^1], long.MinValue, at));
        }

        foreach (var at in reads.Where(at => history[at].IsKnown))
        {
            budget.Poll(places.Count);
            var id = _values.Id(history[at].Output);
            if (id >= zones.Count)
            {
                order.Add(at);
                return IsHashable(history[at].Output) && IsHashable(initial) ? Verdict.NotLinearizable : null;
            }

            places.Add(new(zones[id], Math.Max(history[at].Invoked, long.MinValue + 1), at));
            zones[id].Cover(history[at].End, history[at].Invoked);
        }

        places.RemoveAll(static place => place.Zone.IsUnobserved);
        places.Sort(Place.Compare);
        order.AddRange(places.Select(static place => place.At));
        return Witness.IsInTime(history, order) ? Verdict.Linearizable : Verdict.NotLinearizable;
    }

    public void Prune(Operation<TInput, object?>[] history, int[] calls, Budget budget)
    {
        var views = Array.ConvertAll(history, one => view(one.Input));
        var all = Enumerable.Range(0, history.Length);
        object?[] seen =
        [
            .. all.Where(at => views[at].Verb == Verb.Read && history[at].IsKnown).Select(at => history[at].Output),
            .. views.Where(static call => call.Verb == Verb.CompareAndSwap).Select(static call => call.Expected),
        ];
        var hasAppends = Array.Exists(views, static call => call.Verb == Verb.Append);
        var hasRemoves = all.Any(at => views[at].Verb == Verb.Remove && history[at] is { IsKnown: true, Output: not null });
        if (hasRemoves || !Array.TrueForAll(seen, IsHashable))
        {
            return;
        }

        // A failed compare-and-swap shows that the value differs from the expected one, but not what it is.
        var hasRefusals = all.Any(at => views[at].Verb == Verb.CompareAndSwap && history[at] is { IsKnown: true, Output: not true });
        var observed = new HashSet<object?>(new Structure());
        foreach (var (number, value) in seen.Index())
        {
            budget.Poll(number);
            observed.Add(value);
        }

        int? anyWrite = null;
        foreach (
            var at in all.Where(at =>
                !history[at].IsKnown
                && views[at].Verb is Verb.Write or Verb.Append or Verb.CompareAndSwap
                && !MayBeObserved(views[at].Value)
            )
        )
        {
            if (!hasRefusals)
            {
                calls[at] = Schedule.Pruned;
            }
            else if (views[at].Verb == Verb.Write)
            {
                calls[at] = anyWrite ??= calls[at];
            }
        }

        bool MayBeObserved(object? value)
        {
            budget.Require();
            return hasAppends
                ? value is not string part || observed.Any(whole => whole is string text && text.Contains(part, StringComparison.Ordinal))
                : !IsHashable(value) || observed.Contains(value);
        }
    }

    /// <summary>Whether a value can be looked up by its hash. A set cannot: it equals a list of its items, but has another hash.</summary>
    private static bool IsHashable(object? value) =>
        value is (not System.Collections.IEnumerable) or string or Array or System.Collections.IList or System.Collections.IDictionary;

    /// <summary>The time that the calls of one value cover. Zone 0 has the initial value.</summary>
    private sealed class Zone(int id, long firstReturn, long lastInvocation)
    {
        private readonly int _id = id;
        private long _firstReturn = firstReturn;
        private long _lastInvocation = lastInvocation;

        public bool IsUnobserved => _firstReturn == Schedule.Never;

        public void Cover(long returned, long invoked)
        {
            _firstReturn = Math.Min(_firstReturn, returned);
            _lastInvocation = _id == 0 ? long.MinValue : Math.Max(_lastInvocation, invoked);
        }

        public int Compare(Zone other)
        {
            var order = Math.Min(_firstReturn, _lastInvocation).CompareTo(Math.Min(other._firstReturn, other._lastInvocation));
            return order != 0 ? order
                : _lastInvocation != other._lastInvocation ? _lastInvocation.CompareTo(other._lastInvocation)
                : _id - other._id;
        }
    }

    /// <summary>
    /// The sort key of an operation. It is a class because the runtime ships a precompiled sort for references, whereas a short-lived
    /// process would sort structs with unoptimized JIT code.
    /// </summary>
    private sealed record Place(Zone Zone, long Rank, int At)
    {
        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public static int Compare(Place left, Place right) =>
            left.Zone != right.Zone ? left.Zone.Compare(right.Zone)
            : left.Rank != right.Rank ? left.Rank.CompareTo(right.Rank)
            : left.At - right.At;
    }
}
