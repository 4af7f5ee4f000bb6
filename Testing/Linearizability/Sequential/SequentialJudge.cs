using Wetware.Linearizability.Fuzzing;
using Call = Wetware.Linearizability.Operation<
    Wetware.Linearizability.Sequential.Invocation,
    Wetware.Linearizability.Sequential.CallResult
>;

namespace Wetware.Linearizability.Sequential;

/// <summary>
/// Judges histories by the class under test itself: some order of the calls must give the same results on a new instance, with one thread
/// (Burckhardt and others, Line-Up, PLDI 2010). An instance can be neither copied nor compared, so each order is run from the start. A
/// trie keeps the results, because the schedules of one program mostly need the same few orders. Invariant: a history passes with a
/// result that differs from that of one thread only if <see cref="Gaps"/> says so.
/// </summary>
internal sealed class SequentialJudge : IJudge<Invocation, CallResult>
{
    /// <summary>The most orders that are run for one history. If that is not enough, the history is not judged.</summary>
    private const int OrdersMax = 1_000;

    /// <summary>The trie is emptied when it has more results than this.</summary>
    private const int NodesMax = 20_000;

    /// <summary>How many wrong results of each operation are investigated in vain. Shrinking gives thousands more of the same.</summary>
    private const int InvestigationsMax = 4;

    private readonly SequentialRuns _runs;
    private readonly UnstableParts[] _unstable;
    private readonly OperationTally[] _tallies;
    private readonly Dictionary<int, int> _investigations = [];
    private readonly bool _hasInvariant;
    private Node _root = new(null, []);
    private bool _rootSettles;
    private int _rootKnowledge;
    private int _nodes;
    private int _undecided;

    /// <summary>Whether a call has rightly waited for ever. For a signal or an event, whether a call returns is its result.</summary>
    private bool _hasWaited;

    /// <param name="test">The operations.</param>
    /// <param name="reader">Has made the results.</param>
    /// <param name="runAlone">Runs the class with one thread.</param>
    /// <param name="accepted">The gaps that the test accepts.</param>
    public SequentialJudge(ClassSpec test, ResultReader reader, RunAlone<Invocation, CallResult> runAlone, AcceptedGaps accepted)
    {
        _unstable = Array.ConvertAll(test.Operations, one => new UnstableParts(
            accepted.Covers(new(GapKinds.UncomparedResult, one.Name.ToString()))
        ));
        _tallies = Array.ConvertAll(test.Operations, static one => new OperationTally(one.Name.ToString()));
        _runs = new(reader, runAlone, _unstable, Array.ConvertAll(_tallies, static one => one.Name));
        _hasInvariant = test.Invariants.Length > 0;
    }

    public IEnumerable<Gap> Gaps => new[]
        {
            _runs.PauseGap,
            _undecided == 0 ? null : new(GapKinds.UndecidedHistory, $"{_undecided} runs"),
            _hasInvariant || _hasWaited || Array.Exists(_tallies, static one => one.HasResult)
                ? null
                : new(GapKinds.UncomparedResult, "no operation returns a value, so only an assertion can show a lost update")
                {
                    Subject = "void",
                    Mend = "add an operation that reads the state, or an Invariant",
                },
        }.OfType<Gap>().Concat(_tallies.SelectMany(static one => one.Gaps));

    public IReadOnlyList<OperationSummary> Operations => new ValueList<OperationSummary>(_tallies.Select(static one => one.Summary));

    public bool MayBeChance { get; private set; }

    public string? WrongOperation { get; private set; }

    public Type? WrongException { get; private set; }

    /// <summary>Whether each operation has ended without an exception at least once.</summary>
    public bool HasEachReturned => Array.TrueForAll(_tallies, static one => one.HasReturned);

    /// <summary>Whether some result can be judged only after background work has ended.</summary>
    public bool ShowsProgress => Array.Exists(_unstable, static one => one.ShowsProgress);

    /// <exception cref="InvalidOperationException">The class gives different results for the same calls of one thread.</exception>
    public CheckResult? FindWrong(Call[] history) => FindWrong(history, [], isCrossing: false);

    /// <summary>Each wait is one more call. So a call that was in progress during a wait may take effect before or after it.</summary>
    public CheckResult? FindWrong(Call[] history, IReadOnlyList<Wait> waits, bool isCrossing)
    {
        if (!Array.TrueForAll(history, static one => one.IsKnown))
        {
            return null;
        }

        var search = isCrossing ? RefuteCrossing(history, waits) : Refute(history, waits);
        if (search is null)
        {
            return null;
        }

        MayBeChance = search.MayBeChance;
        WrongOperation = search.Closest is [.., { Input: { IsOperation: true } last }] ? _tallies[last.Operation].Name : null;
        WrongException = search.Closest is [.., var closest] ? closest.Output?.Thrown : null;
        const string Headline = "not linearizable: no order of these calls gives these results with one thread";
        return CheckResult.Of(Verdict.NotLinearizable, history, () =>
            new(Headline, $"{Headline}\n{search.Explain()}", [.. Enumerable.Range(0, history.Length)], [])
        );
    }

    public bool ExplainsHang(Call[] history)
    {
        var explains = Array.Exists(history, static one => !one.IsKnown) && Refute(history) is null;
        _hasWaited |= explains;
        return explains;
    }

    /// <summary>
    /// For each instance in a result, the position of the first call that has given it at the same path. For a member, that must be a call of
    /// the same operation, because the same path may be unstable in another.
    /// </summary>
    private static (string Path, int First)[] FirstSame(
        IEnumerable<(Invocation Call, CallResult Result)> earlier,
        Invocation call,
        CallResult last
    ) =>
        last.Instances.Count == 0
            ? []
            :
            [
                .. from instance in last.Instances
                select (
                    instance.Key,
                    earlier
                        .TakeWhile(one =>
                            (instance.Key.Length > 0 && one.Call.Operation != call.Operation)
                            || one.Result.Instances.GetValueOrDefault(instance.Key) != instance.Value
                        )
                        .Count()
                ),
            ];

    private static Call[] WithWaits(Call[] history, IReadOnlyList<Wait> waits) =>
        [
            .. waits
                .Select(static wait => new Call(0, Invocation.PauseOf(wait.Time), CallResult.Done, wait.At, wait.At, CallOutcome.Known))
                .Concat(history)
                .OrderBy(static one => one.Invoked),
        ];

    private OrderSearch? Refute(Call[] history, IReadOnlyList<Wait> waits)
    {
        var timeless = Refute(history);
        if (timeless is null || waits.Count == 0)
        {
            return timeless;
        }

        // If one thread cannot repeat its own results after a pause, only other schedules can tell whether time explains these.
        var timed = Refute(WithWaits(history, waits));
        return _runs.PauseGap is null ? timed : timeless;
    }

    /// <summary>
    /// No other run starts at the same distance from the new second, so nothing is investigated. Results that show the clock are not judged:
    /// a class may draw an invoice's number before midnight, and add the date after it.
    /// </summary>
    private OrderSearch? RefuteCrossing(Call[] history, IReadOnlyList<Wait> waits)
    {
        var search = new OrderSearch(this, WithWaits(history, waits));
        return _runs.PauseGap is not null || search.Run() || _runs.ShowClock([.. history.Select(static one => one.Input)]) ? null : search;
    }

    /// <summary>Returns the search that has found no order; null if the history passes.</summary>
    private OrderSearch? Refute(Call[] history)
    {
        var hasPause = Array.Exists(history, static one => one.Input.Pause is not null);
        while (!hasPause || _runs.PauseGap is null || !Array.TrueForAll(history, static one => one.IsKnown))
        {
            var (search, known) = (new OrderSearch(this, history), _runs.Knowledge);
            if (search.Run())
            {
                return null;
            }

            Array.ForEach(Array.FindAll(history, static one => one.IsKnown), one => _runs.Reread(one.Input, one.Output!));
            if (
                search.Closest is [.., { Input.Operation: var operation }]
                && (hasPause || _investigations.GetValueOrDefault(operation) < InvestigationsMax)
            )
            {
                _runs.Investigate([.. search.Closest.Union(history).Select(static one => one.Input)], search.Closest.Length);
                _investigations[operation] = _investigations.GetValueOrDefault(operation) + (_runs.Knowledge == known ? 1 : 0);
            }

            if (_runs.Knowledge == known)
            {
                return search;
            }
        }

        return null;
    }

    private void Learn(Invocation[] calls)
    {
        var (results, node, ids) = (_runs.Run(calls), _root, new SharedIds());
        for (var at = 0; at < calls.Length && at <= results.Length; at++)
        {
            var next =
                at < results.Length
                    ? new Node(results[at], FirstSame(calls.Zip(results).Take(at), calls[at], results[at]))
                    {
                        Ids = ids.Push(_runs.IdsOf(calls[at], results[at])),
                    }
                    : new(null, []);
            _nodes += node.Next.TryAdd(calls[at], next) ? 1 : 0;
            node = node.Next[calls[at]];
        }
    }

    /// <summary>What a call gives after the calls that lead to it in the trie.</summary>
    /// <param name="Result">Null if it blocks.</param>
    /// <param name="Instances">See <see cref="FirstSame"/>.</param>
    private sealed record Node(CallResult? Result, (string Path, int First)[] Instances)
    {
        public SharedIds.Origin[] Ids { get; init; } = [];

        public Dictionary<Invocation, Node> Next { get; } = [with(ReferenceEqualityComparer.Instance)];
    }

    /// <summary>A depth-first search of the orders that keep each call after those that had returned before it began (Wing and Gong, 1993).</summary>
    private sealed class OrderSearch(SequentialJudge judge, Call[] history)
    {
        private readonly List<Call> _order = [];
        private readonly List<Call> _left = [.. history.Where(static one => one.IsKnown)];
        private readonly SharedIds _ids = new();
        private Node? _expected;
        private SharedIds.Origin[] _expectedIds = [];
        private int _runs;

        /// <summary>The longest order that fits, and then the call that does not.</summary>
        public Call[] Closest { get; private set; } = [];

        /// <summary>Whether some order has failed in which calls share an id, or in a part that is partly random.</summary>
        public bool MayBeChance { get; private set; }

        /// <summary>Returns false only if no order fits.</summary>
        public bool Run()
        {
            if (judge._nodes > NodesMax || judge._rootKnowledge != judge._runs.Knowledge)
            {
                judge._root = new(null, []);
                judge._rootSettles = judge._runs.SettlesEachCall;
                judge._rootKnowledge = judge._runs.Knowledge;
                judge._nodes = 0;
            }

            var fits = Extend(judge._root);
            judge._undecided += _runs > OrdersMax ? 1 : 0;
            if (fits && _runs <= OrdersMax)
            {
                foreach (var call in _order.Where(static one => one.Input.IsOperation))
                {
                    judge._tallies[call.Input.Operation].Add(call.Output!);
                }
            }

            return fits;
        }

        public string Explain()
        {
            var (last, at) = (Closest[^1], Closest.Length - 1);
            var alone = _expected switch
            {
                { Result: { } result } when Compare(last, result, []) == UnstableParts.Match.Different => Describe(result, last),
                not null when OtherInstance(Closest[..^1], last, _expected) is var (path, first) => (
                    first < at ? $"the same object as call {first + 1}" : "an object that no earlier call has given"
                ) + (path.Length > 0 ? $" in {path[1..]}" : ""),
                _ when _expectedIds is [var (path, first), ..] => (
                    first < at ? $"the same random value as call {first + 1}" : "a random value that no earlier call has given"
                ) + (path.Length > 0 ? $" in {path[1..]}" : ""),
                _ => "none, because it blocks",
            };
            var lines = Closest.Select(static (call, place) => $"\n  {place + 1}. {call}").TakeLast(Limits.ExplainedOperationsMax);
            var background = judge._rootSettles
                ? "\nthe class has background work, which is one more thread; with one thread, that work ends after each call"
                : "";
            return $"the closest order:{string.Concat(lines)}, but with one thread the result is: {alone}{background}";
        }

        private string Describe(CallResult expected, Call call) =>
            judge._unstable[call.Input.Operation].Unexplained(expected, call.Output!) is [{ Path.Length: > 0 } part, ..]
                ? $"{ValueText.Of(expected)}, which differs in {part}"
                : ValueText.Of(expected);

        /// <summary>An instance of the result with one thread that the call does not share with the same earlier call; null for none.</summary>
        private (string Path, int First)? OtherInstance(IReadOnlyList<Call> earlier, Call call, Node expected)
        {
            if (expected.Instances is [])
            {
                return null;
            }

            var actual = FirstSame(earlier.Select(static one => (one.Input, one.Output!)), call.Input, call.Output!);
            var other = Array.FindIndex(expected.Instances, one =>
                !actual.Contains(one) && judge._unstable[call.Input.Operation].HasStableIdentity(one.Path)
            );
            return other < 0 ? null : expected.Instances[other];
        }

        private UnstableParts.Match Compare(Call call, CallResult expected, List<string> leftOut)
        {
            if (expected.Text == call.Output!.Text)
            {
                return UnstableParts.Match.Same;
            }

            var isAlone = history.Count(other => other.Invoked <= call.Returned && call.Invoked <= other.Returned) == 1;

            // If the call leaves work behind with one thread, that work may have run within it here.
            var actual = judge._rootSettles && expected.IsSettled == false ? call.Output with { IsSettled = false } : call.Output;
            var parts = judge._unstable[call.Input.Operation];
            var match = parts.Compare(expected, actual, isAlone, leftOut);
            MayBeChance |= match == UnstableParts.Match.Different && parts.MayDifferByChance(expected, actual);
            return match;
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
                var (next, leftOut) = (Step(node, call), new List<string>());
                var match = next.Result is { } result ? Compare(call, result, leftOut) : UnstableParts.Match.Different;
                var fits = match == UnstableParts.Match.Same && OtherInstance(_order, call, next) is null;
                var otherIds = SharedIds.Disagreements(next.Ids, _ids.Push(judge._runs.IdsOf(call.Input, call.Output!)));
                if (fits && otherIds.Length > 0)
                {
                    fits = false;
                    MayBeChance = true;
                }

                _order.Add(call);
                if (match == UnstableParts.Match.Diverged || (fits && Extend(next)))
                {
                    leftOut.ForEach(part => judge._tallies[call.Input.Operation].LeaveOut(part));
                    return true;
                }

                if (!fits && _order.Count > Closest.Length)
                {
                    Closest = [.. _order];
                    _expected = next;
                    _expectedIds = otherIds;
                }

                _ids.Pop();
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

            return node.Next.GetValueOrDefault(call.Input) ?? new(null, []);
        }
    }
}
