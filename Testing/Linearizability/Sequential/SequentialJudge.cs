using Wetware.Linearizability.Fuzzing;
using Call = Wetware.Linearizability.Operation<
    Wetware.Linearizability.Sequential.Invocation,
    Wetware.Linearizability.Sequential.CallResult
>;

namespace Wetware.Linearizability.Sequential;

/// <summary>
/// Judges histories by the class under test itself: some order of the calls must give the same results on a new instance, with one thread
/// (Burckhardt and others, Line-Up, PLDI 2010). An instance can be neither copied nor compared, so each order is run from the start. A
/// trie keeps the results, because the schedules of one program mostly need the same few orders.
/// </summary>
/// <param name="reader">Has made the results.</param>
/// <param name="runAlone">
/// Makes calls one after another on a new instance, and returns the results until one blocks. Each value of its second argument gives
/// other random numbers and times.
/// </param>
internal sealed class SequentialJudge(ResultReader reader, Func<Invocation[], int, CallResult[]> runAlone) : IJudge<Invocation, CallResult>
{
    /// <summary>The most orders that are run for one history. If that is not enough, the history is not judged.</summary>
    private const int OrdersMax = 1_000;

    /// <summary>The trie is emptied when it has more results than this.</summary>
    private const int NodesMax = 20_000;

    /// <summary>How many wrong results of each operation are checked for chance, and by how many runs each.</summary>
    private const int ChecksMax = 4;
    private const int CheckRuns = 16;

    /// <summary>The operations that return a part of the instance. Other calls can change its content before the caller has read it.</summary>
    private readonly HashSet<int> _returnLive = [];
    private readonly Dictionary<int, int> _checks = [];
    private Node _root = new(null, 0);
    private int _nodes;
    private int _undecided;

    /// <summary>
    /// Set once results after a pause have differed with one thread. For example, a cache removes expired entries in the background, so
    /// its count depends on that work only after a pause.
    /// </summary>
    private Gap? _pauseGap;

    public IEnumerable<Gap> Gaps =>
        new[] { _pauseGap, _undecided == 0 ? null : new(GapKinds.UndecidedHistory, $"{_undecided} runs") }.OfType<Gap>();

    /// <exception cref="InvalidOperationException">The class gives different results for the same calls of one thread.</exception>
    public CheckResult? FindWrong(Call[] history)
    {
        var live = _returnLive.Count;
        var search = new OrderSearch(this, history);
        if (!Array.TrueForAll(history, static one => one.IsKnown) || HasUnjudgedPause(history) || search.Run())
        {
            return null;
        }

        var operation = search.Closest[^1].Input.Operation;
        _checks[operation] = _checks.GetValueOrDefault(operation) + 1;
        if (_checks[operation] <= ChecksMax || Array.Exists(history, static one => one.Input.Pause is not null))
        {
            RequireDeterminism([.. search.Closest.Union(history).Select(static one => one.Input)], search.Closest.Length);
        }

        if (_returnLive.Count > live || HasUnjudgedPause(history))
        {
            return FindWrong(history);
        }

        const string Headline = "not linearizable: no order of these calls gives these results with one thread";
        return CheckResult.Of(Verdict.NotLinearizable, history, () =>
            new(Headline, $"{Headline}\n{search.Explain()}", [.. Enumerable.Range(0, history.Length)], [])
        );
    }

    public bool ExplainsHang(Call[] history) => Array.Exists(history, static one => !one.IsKnown) && new OrderSearch(this, history).Run();

    /// <summary>Shrinking can move a pause to a concurrent client. Time then passes within another call, which no order can repeat.</summary>
    private bool HasUnjudgedPause(Call[] history) =>
        Array.Exists(history, one =>
            one.Input.Pause is not null
            && (_pauseGap is not null || history.Any(other => other.Invoked < one.Invoked && one.Invoked < other.Returned))
        );

    /// <summary>The position of the first result that is the same object as the one at a position.</summary>
    private static int FirstSame(IEnumerable<CallResult> results, CallResult last, int position) =>
        last.HasIdentity ? results.Take(position).TakeWhile(one => !ReferenceEquals(one.Value, last.Value)).Count() : position;

    private CallResult[] Run(Invocation[] calls, int variant)
    {
        var results = runAlone(calls, variant);
        _returnLive.UnionWith(calls.Zip(results).Where(one => reader.HasChanged(one.Second)).Select(static one => one.First.Operation));
        return results;
    }

    private void Learn(Invocation[] calls)
    {
        var (results, node) = (Run(calls, variant: 0), _root);
        for (var at = 0; at < calls.Length && at <= results.Length; at++)
        {
            var next = at < results.Length ? new Node(results[at], FirstSame(results, results[at], at)) : new(null, at);
            _nodes += node.Next.TryAdd(calls[at], next) ? 1 : 0;
            node = node.Next[calls[at]];
        }
    }

    private bool AreSame(Invocation call, CallResult one, CallResult other) =>
        one.Text == other.Text
        || (_returnLive.Contains(call.Operation) && one.Value is not null && one.Value.GetType() == other.Value?.GetType());

    /// <summary>The runs end after different calls, so that a returned part also shows a change that a later call undoes.</summary>
    private void RequireDeterminism(Invocation[] calls, int lengthMin)
    {
        var usual = Run(calls, variant: 0);
        for (var variant = 1; variant <= CheckRuns; variant++)
        {
            var other = Run(calls[..Math.Min(calls.Length, lengthMin + variant)], variant);
            var at = calls.Zip(usual, other).TakeWhile(one => AreSame(one.First, one.Second, one.Third)).Count();
            if (at < Math.Min(usual.Length, other.Length))
            {
                if (calls.Take(at).Any(static call => call.Pause is not null))
                {
                    _pauseGap = new(GapKinds.TimeAssumption, "a wrong result");
                    return;
                }

                throw new InvalidOperationException(
                    $"the class is not deterministic even with one thread, so it cannot be its own model: after [{string.Join("; ", calls.Take(at).TakeLast(Limits.ExplainedOperationsMax))}], "
                        + $"{calls[at]} gave {ValueText.Of(usual[at])} on one instance, and {ValueText.Of(other[at])} on another. "
                        + "Leave times, random values and the progress of background work out of the results, share no state between instances, or write a Model"
                );
            }
        }
    }

    /// <summary>What a call gives after the calls that lead to it in the trie.</summary>
    /// <param name="Result">Null if it blocks.</param>
    /// <param name="First">See <see cref="FirstSame"/>.</param>
    private sealed record Node(CallResult? Result, int First)
    {
        public Dictionary<Invocation, Node> Next { get; } = new(ReferenceEqualityComparer.Instance);
    }

    /// <summary>A depth-first search of the orders that keep each call after those that had returned before it began (Wing and Gong, 1993).</summary>
    private sealed class OrderSearch(SequentialJudge judge, Call[] history)
    {
        private readonly List<Call> _order = [];
        private readonly List<Call> _left = [.. history.Where(static one => one.IsKnown)];
        private Node? _expected;
        private int _runs;

        /// <summary>The longest order that fits, and then the call that does not.</summary>
        public Call[] Closest { get; private set; } = [];

        /// <summary>Returns false only if no order fits.</summary>
        public bool Run()
        {
            if (judge._nodes > NodesMax)
            {
                judge._root = new(null, 0);
                judge._nodes = 0;
            }

            var fits = Extend(judge._root);
            judge._undecided += _runs > OrdersMax ? 1 : 0;
            return fits;
        }

        public string Explain()
        {
            var (last, at) = (Closest[^1], Closest.Length - 1);
            var alone = _expected switch
            {
                { Result: { } result } when !judge.AreSame(last.Input, result, last.Output!) => ValueText.Of(result),
                { Result: not null, First: var first } when first < at => $"the same object as call {first + 1}",
                { Result: not null } => "an object that no earlier call has given",
                _ => "none, because it blocks",
            };
            var lines = Closest.Select(static (call, place) => $"\n  {place + 1}. {call}").TakeLast(Limits.ExplainedOperationsMax);
            return $"the closest order:{string.Concat(lines)}, but with one thread the result is: {alone}";
        }

        private bool Extend(Node node)
        {
            if (_left.Count == 0 || _runs > OrdersMax)
            {
                return _runs > OrdersMax || Array.TrueForAll(history, one => one.IsKnown || Step(node, one).Result is null);
            }

            foreach (var at in Enumerable.Range(0, CountCandidates()).OrderBy(at => _left[at].Returned))
            {
                var call = _left[at];
                _left.RemoveAt(at);
                var next = Step(node, call);
                var fits =
                    next.Result is { } result
                    && judge.AreSame(call.Input, result, call.Output!)
                    && next.First == FirstSame(_order.Select(static one => one.Output!), call.Output!, _order.Count);
                _order.Add(call);
                if (fits && Extend(next))
                {
                    return true;
                }

                if (!fits && _order.Count > Closest.Length)
                {
                    Closest = [.. _order];
                    _expected = next;
                }

                _order.RemoveAt(_order.Count - 1);
                _left.Insert(at, call);
            }

            return false;
        }

        /// <summary>The number of remaining calls that began before any of them returned.</summary>
        private int CountCandidates()
        {
            var count = 0;
            for (var end = long.MaxValue; count < _left.Count && _left[count].Invoked < end; count++)
            {
                end = Math.Min(end, _left[count].Returned);
            }

            return count;
        }

        /// <summary>An unknown step is run together with the order that the search will try first after it.</summary>
        private Node Step(Node node, Call call)
        {
            if (!node.Next.ContainsKey(call.Input))
            {
                _runs++;
                judge.Learn([.. _order.Append(call).Concat(_left.OrderBy(static one => one.Returned)).Select(static one => one.Input)]);
            }

            return node.Next.GetValueOrDefault(call.Input) ?? new(null, 0);
        }
    }
}
