namespace Wetware.Linearizability.Engine;

/// <summary>
/// Reduces a non-linearizable partition (the operations on one independent part of the object) to a small counterexample. It first finds
/// the culprit: the earliest return that no order explains. Then it removes other operations. Removing an arbitrary write could create a
/// failure that never happened, such as a read of a value that nobody wrote. So the remaining operations must fail in the same way. They
/// must pass if the culprit gets the output that it should have had. And if the culprit's output would have been right at an earlier time,
/// as that of a stale read, that must stay so. And if it is right without one concurrent call, that must stay so too: of two withdrawals
/// that overdraw a deposit, one alone also fails on an empty account, but that would be another bug.
/// </summary>
internal sealed class Minimizer<TState, TInput, TOutput>(PartitionChecker<TState, TInput, TOutput> checker, Budget budget)
{
    /// <summary>The most concurrent calls that are tried as the one with which the culprit conflicts. Each costs a check.</summary>
    private const int RivalsMax = 8;

    /// <summary>
    /// Returns the positions of a sub-history that is not linearizable, and the position of the culprit. If the budget runs out before the
    /// culprit is found, its position is -1.
    /// </summary>
    public (int[] Kept, int Culprit) Minimize(Operation<TInput, TOutput>[] all)
    {
        if (!budget.IsLate && checker.Monitor?.Minimize(all, budget) is { } part)
        {
            var first = FindCulprit([.. part.Select(at => all[at])]);
            return (part, first < 0 ? first : part[first]);
        }

        var culprit = budget.IsLate ? -1 : FindCulprit(all);
        if (culprit < 0)
        {
            return ([.. Enumerable.Range(0, all.Length)], culprit);
        }

        var (cut, wrong) = (Cut(all, culprit), all[culprit]);
        var others = Enumerable.Range(0, all.Length).Where(at => at != culprit && all[at].Invoked <= wrong.End).ToArray();
        var right = CorrectedRead(With(others, wrong)) ?? Corrected(With(others, wrong));
        var quick = budget with { StepsMax = Limits.QuickSteps(others.Length) + (10 * checker.Steps) };
        var early = wrong with { Invoked = long.MinValue };
        var isStale = checker.Check(With(others, early), quick) == Verdict.Linearizable;
        var rival = isStale ? -1 : FindRival();

        // Remove reads first: a write cannot be removed while a read of its value remains.
        var isRead = others.ToLookup(at => checker.Model.IsReadOnly?.Invoke(all[at].Input) == true);
        var reads = DeltaDebugging.Minimize<int>([.. isRead[true]], some => FailsAlike([.. isRead[false].Concat(some).Order()]), budget);
        var kept = DeltaDebugging.Minimize<int>([.. isRead[false].Concat(reads).Order()], FailsAlike, budget);

        // The corrected output may depend on an operation with an unknown outcome, which would be kept for that reason alone. Try a
        // correction that uses only known operations.
        if (
            Corrected(With(Array.FindAll(kept, at => cut[at].IsKnown), wrong)) is { IsKnown: true } plainer
            && FailsAlikeWith(kept, plainer)
        )
        {
            right = plainer;
            kept = DeltaDebugging.Minimize(kept, FailsAlike, budget);
        }

        return ([.. kept, culprit], culprit);

        bool FailsAlike(int[] some) => FailsAlikeWith(some, right);

        bool FailsAlikeWith(int[] some, Operation<TInput, TOutput> corrected) =>
            checker.Check(With(some, corrected), quick) == Verdict.Linearizable
            && (!isStale || checker.Check(With(some, early), quick) == Verdict.Linearizable)
            && (rival < 0 || PassesWithout(some, rival))
            && checker.Check(With(some, wrong), quick) == Verdict.NotLinearizable;

        int FindRival() =>
            others
                .Where(at => cut[at].IsKnown && cut[at].End >= wrong.Invoked)
                .Reverse()
                .Take(RivalsMax)
                .FirstOrDefault(at => !budget.IsLate && PassesWithout(others, at), -1);

        bool PassesWithout(int[] some, int one) =>
            checker.Check(With(Array.FindAll(some, at => at != one), wrong), quick) == Verdict.Linearizable;

        Operation<TInput, TOutput>[] With(int[] some, Operation<TInput, TOutput> last) => [.. some.Select(at => cut[at]), last];
    }

    /// <summary>
    /// The history as it was known when the operation at <c>last</c> returned. Operations that end later get an unknown outcome, so they
    /// may take effect or not, and their outputs are ignored.
    /// </summary>
    public static Operation<TInput, TOutput>[] Cut(Operation<TInput, TOutput>[] all, int last)
    {
        var cut = (Operation<TInput, TOutput>[])all.Clone();
        var time = all[last].End;
        for (var at = 0; at < cut.Length; at++)
        {
            if (at > last ? cut[at].End >= time : cut[at].End > time)
            {
                cut[at] = cut[at] with { Outcome = CallOutcome.Unknown };
            }
        }

        return cut;
    }

    // Every prefix of a linearizable history is linearizable, so a binary search finds the first one that is not.
    private int FindCulprit(Operation<TInput, TOutput>[] all)
    {
        var returns = Enumerable.Range(0, all.Length).Where(at => all[at].IsKnown).OrderBy(at => all[at].End).ToArray();
        var (low, high) = (0, returns.Length - 1);
        var suspect = Array.IndexOf(returns, Suspect(all));
        while (low < high)
        {
            // Probe the suspected operation first: if it is the culprit, two checks end the binary search.
            var middle = low <= suspect && suspect <= high ? Math.Min(suspect, high - 1) : (low + high) / 2;
            var time = all[returns[middle]].End;
            var verdict = checker.Check(Array.FindAll(Cut(all, returns[middle]), one => one.Invoked <= time), budget);
            if (verdict == Verdict.Undecided)
            {
                return -1;
            }

            (low, high) = verdict == Verdict.Linearizable ? (middle + 1, high) : (low, middle);
        }

        return returns[high];
    }

    /// <summary>
    /// Guesses the culprit from the order that the model's specialized checker (its monitor) has produced. Returns the last-invoked
    /// operation before that order ends or goes back in time, such as a stale read; -1 if there is none.
    /// </summary>
    private int Suspect(Operation<TInput, TOutput>[] all)
    {
        var latest = -1;
        if (checker.Monitor is null || checker.Check(all, budget with { StepsMax = 0 }) != Verdict.NotLinearizable)
        {
            return latest;
        }

        foreach (var at in checker.Order)
        {
            if (latest < 0 || all[at].Invoked > all[latest].Invoked)
            {
                latest = at;
            }
            else if (all[at].End < all[latest].Invoked)
            {
                break;
            }
        }

        return latest;
    }

    /// <summary>
    /// A shortcut for <see cref="Corrected"/> without a search. Returns null unless the last operation is a read and the model's
    /// specialized checker finds a valid order of all other operations.
    /// </summary>
    private Operation<TInput, TOutput>? CorrectedRead(Operation<TInput, TOutput>[] history)
    {
        var (read, others, direct) = (history[^1], history[..^1], budget with { StepsMax = 0 });
        if (
            checker.Monitor is null
            || checker.Model.Step is not { } step
            || checker.Model.IsReadOnly?.Invoke(read.Input) != true
            || checker.Check(others, direct) != Verdict.Linearizable
        )
        {
            return null;
        }

        var state = checker.Model.Initial;
        var before = checker.Order.FindLastIndex(at => others[at].End < read.Invoked);
        for (var place = 0; place <= before && !budget.IsLate; place++)
        {
            state = step(state, others[checker.Order[place]].Input).State;
        }

        var corrected = read with { Output = step(state, read.Input).Output };
        return checker.Check([.. others, corrected], direct) == Verdict.Linearizable ? corrected : null;
    }

    /// <summary>
    /// Returns the last operation with its output replaced by one that makes the history linearizable. If none is found, the
    /// operation gets an unknown outcome.
    /// </summary>
    private Operation<TInput, TOutput> Corrected(Operation<TInput, TOutput>[] history)
    {
        var last = history.Length - 1;
        return
            checker.Search(history, budget, excused: last) == Verdict.Linearizable
            && checker.Replay(skipped: int.MaxValue).First(step => step.Position == last).Output is (var output, true)
            ? history[last] with
            {
                Output = output,
            }
            : history[last] with
            {
                Outcome = CallOutcome.Unknown,
            };
    }
}
