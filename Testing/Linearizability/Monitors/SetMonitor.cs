using System.Collections.Immutable;
using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Monitors;

/// <summary>
/// Decides linearizability in O(n log n) for two kinds of histories: the calls on one element of a set, and a set that only grows and is
/// read as a whole.
/// </summary>
internal sealed class SetMonitor<T>(ImmutableHashSet<T> initial, bool readsAll) : IMonitor<SetCall<T>, object?>
{
    private readonly Interner<T> _elements = new(initial.KeyComparer);

    public Verdict? Check(Operation<SetCall<T>, object?>[] history, List<int> order, Budget budget)
    {
        budget.Require((long)history.Length * Limits.OperationBytes);
        var hasOneElement =
            history.Length > 0
            && Array.TrueForAll(history, one =>
                one is { Input.Verb: Verb.Add or Verb.Remove or Verb.Contains } and ({ IsKnown: false } or { Output: bool })
                && initial.KeyComparer.Equals(one.Input.Value, history[0].Input.Value)
            );
        if (hasOneElement)
        {
            return OrderElement(history, order) ? Verdict.Linearizable : Verdict.NotLinearizable;
        }

        return readsAll && initial.IsEmpty ? CheckGrowth(history, order, budget) : null;
    }

    /// <summary>
    /// Excludes from the search each add with an unknown outcome whose element appears in no call with a known outcome, because no order
    /// needs it.
    /// </summary>
    public void Prune(Operation<SetCall<T>, object?>[] history, int[] calls, Budget budget)
    {
        var found = new HashSet<T>(initial.KeyComparer);
        foreach (var one in history.Where(static one => one.IsKnown))
        {
            budget.Require();
            found.UnionWith(one.Input.Verb == Verb.Read ? one.Output as IEnumerable<T> ?? [] : [one.Input.Value!]);
        }

        for (var at = 0; at < history.Length; at++)
        {
            if (history[at] is { IsKnown: false, Input: { Verb: Verb.Add } add } && !found.Contains(add.Value!))
            {
                calls[at] = Schedule.Pruned;
            }
        }
    }

    /// <summary>
    /// Orders the calls on one element greedily. The element is added or removed only when a returning call requires that, and then
    /// by the pending add or remove that returns first.
    /// </summary>
    private bool OrderElement(Operation<SetCall<T>, object?>[] history, List<int> order)
    {
        var all = Enumerable.Range(0, history.Length);
        var arrivals = new Queue<int>(all.OrderBy(at => history[at].Invoked));
        var (adds, removes) = (new PriorityQueue<int, (long, int)>(), new PriorityQueue<int, (long, int)>());
        var (isPresent, isPlaced, waiting) = (initial.Contains(history[0].Input.Value!), new bool[history.Length], new List<int>());
        foreach (var due in all.Where(at => history[at].IsKnown).OrderBy(at => history[at].End))
        {
            while (arrivals.TryPeek(out var at) && history[at].Invoked <= history[due].End)
            {
                Arrive(arrivals.Dequeue());
            }

            while (!isPlaced[due])
            {
                if (!(isPresent ? removes : adds).TryDequeue(out var change, out _))
                {
                    return false;
                }

                isPresent = !isPresent;
                Place(change);
                waiting.ForEach(Place);
                waiting.Clear();
            }
        }

        return true;

        void Arrive(int at)
        {
            var call = history[at];
            if (call.Input.Verb != Verb.Contains && (!call.IsKnown || call.Output is true))
            {
                (call.Input.Verb == Verb.Add ? adds : removes).Enqueue(at, (call.End, at));
            }
            else if (call.IsKnown && isPresent == (call.Input.Verb == Verb.Add || call.Output is true))
            {
                Place(at);
            }
            else if (call.IsKnown)
            {
                waiting.Add(at);
            }
        }

        void Place(int at)
        {
            isPlaced[at] = true;
            order.Add(at);
        }
    }

    /// <summary>
    /// Checks a set that only grows. The reads are ordered by the size of their outputs, and each add is placed just before the first read
    /// that contains its element.
    /// </summary>
    private Verdict? CheckGrowth(Operation<SetCall<T>, object?>[] history, List<int> order, Budget budget)
    {
        _elements.Clear();
        var (adds, reads) = (new List<int>(), new List<int>());
        foreach (var (at, one) in history.Index())
        {
            budget.Poll(at);
            if (one is { Input.Verb: Verb.Add, Output: null or true } && _elements.Id(one.Input.Value!) == adds.Count)
            {
                adds.Add(at);
            }
            else if (one is { Input.Verb: Verb.Read, IsKnown: true, Output: IEnumerable<T> })
            {
                reads.Add(at);
            }
            else if (one is not { Input.Verb: Verb.Read, IsKnown: false })
            {
                return null;
            }
        }

        var present = new HashSet<int>();
        foreach (var read in reads.OrderBy(at => Items(at).Count()).ThenBy(at => history[at].Invoked))
        {
            budget.Require();
            var ids = Items(read).Select(_elements.Id).ToHashSet();
            if (_elements.Count > adds.Count || ids.Count != Items(read).Count() || !ids.IsSupersetOf(present))
            {
                return Verdict.NotLinearizable;
            }

            order.AddRange(ids.Where(present.Add).Select(id => adds[id]).OrderBy(at => history[at].Invoked));
            order.Add(read);
        }

        order.AddRange(adds.Where((at, id) => history[at].IsKnown && !present.Contains(id)).OrderBy(at => history[at].Invoked));
        return Witness.IsInTime(history, order) ? Verdict.Linearizable : Verdict.NotLinearizable;

        IEnumerable<T> Items(int at) => (IEnumerable<T>)history[at].Output!;
    }
}
