using System.Collections;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Wetware.Linearizability.Engine;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Reports;

/// <summary>
/// Explains a verdict. It repeats the search, so that the original check need not keep orders and states for a report that nobody may read.
/// </summary>
internal sealed class Diagnosis<TState, TInput, TOutput>(
    PartitionChecker<TState, TInput, TOutput> original,
    Operation<TInput, TOutput>[] history,
    Origins origins,
    CheckOptions options,
    CancellationToken cancellationToken
)
{
    public Report OfSuccess(List<Partition> partitions)
    {
        var headline = $"linearizable: {Count(history.Length)}";
        return new(headline, headline, [], Sections());

        IEnumerable<Section> Sections()
        {
            var (room, budget) = (Limits.TimelineOperationsMax, Start());
            foreach (var partition in partitions.OrderBy(static partition => partition.Positions[0]).TakeWhile(_ => room > 0))
            {
                var section = Draw($"History{Of(partition)}", partition.Positions, partition.Failed, -1, room, budget);
                room -= section.Bars.Length;
                yield return section;
            }
        }
    }

    public Report OfUndecided(Partition partition, string exhausted)
    {
        var headline = $"undecided: the search of {Count(partition.Positions.Count)}{Of(partition)} reached its {exhausted} budget";
        var advice = "Raise the budget, or use fewer concurrent clients, fewer unknown outcomes, distinct values or more partitions.";
        return new(headline, $"{headline}\n{advice}", [], Context(partition, -1));
    }

    public Report OfFailure(Partition partition)
    {
        var budget = Start();
        var (kept, at) = new Minimizer<TState, TInput, TOutput>(NewChecker(), budget).Minimize(partition.Of(history));
        var (positions, culprit) = (kept.Select(one => partition.Positions[one]).Order().ToArray(), at < 0 ? at : partition.Positions[at]);
        var headline = $"not linearizable: no valid order exists for {positions.Length} of {Count(history.Length)}{Of(partition)}";
        var text = new StringBuilder(headline).Append(budget.IsLate ? "\nthe time to minimize them ran out\n" : "\n");
        var suspects = culprit < 0 || partition.Failed.Count == 0 ? [] : Explaining(partition, positions, culprit).Take(1).ToList();
        var section = Draw("Counterexample", positions, suspects, culprit, Limits.TimelineOperationsMax, Start());
        List(text, [.. section.Bars], positions.Length + suspects.Count, static bar =>
            string.Create(CultureInfo.InvariantCulture, $"{bar.Name}, client {bar.Client}, time {bar.Invoked}..{bar.Returned}: {bar.Text}")
        );
        if (section.Order.ToArray() is [.., var last] order)
        {
            text.Append(CultureInfo.InvariantCulture, $"the closest order, from state {section.Initial}:\n");
            List(text, order, last.Place, static bar => $"{bar.Place}. {bar.Text}: {bar.Fault ?? $"state {bar.State}"}");
        }

        foreach (var bar in suspects.Select(BarOf))
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"{bar.Name}, {bar.Text}, would explain the output: if it may have taken effect, record its outcome as unknown\n"
            );
        }

        return new(headline, text.ToString().TrimEnd(), positions, Context(partition, culprit).Prepend(section));
    }

    private static string Count(int operations) => operations == 1 ? "1 operation" : $"{operations} operations";

    private static string Of(Partition partition) =>
        (partition.Key.Object is null ? "" : $" on {ValueText.Of(partition.Key.Object)}")
        + (partition.Key.Part is null ? "" : $" with key {ValueText.Of(partition.Key.Part)}");

    private static void List(StringBuilder text, Bar[] bars, int count, Func<Bar, string> line)
    {
        var shown = bars.TakeLast(Limits.ExplainedOperationsMax).ToArray();
        text.Append(count > shown.Length ? $"  ({count - shown.Length} more)\n" : "");
        Array.ForEach(shown, bar => text.Append("  ").Append(line(bar)).Append('\n'));
    }

    /// <summary>
    /// Describes a difference that the printed outputs would not show: objects that differ only in identity, or the differing items of long
    /// collections. Empty otherwise.
    /// </summary>
    private static string Difference(object? expected, object? recorded)
    {
        if (!ReferenceEquals(expected, recorded) && Lookalikes.Among([expected, recorded]) is { } problem)
        {
            return $" ({problem})";
        }

        if (expected is not ICollection { Count: > Limits.ExplainedOperationsMax } some || recorded is not IEnumerable others)
        {
            return "";
        }

        var (right, wrong, values) = (some.Cast<object?>(), others.Cast<object?>(), new Structure());
        return $" (missing: {ValueText.Of(right.Except(wrong, values))}, unexpected: {ValueText.Of(wrong.Except(right, values))})";
    }

    private PartitionChecker<TState, TInput, TOutput> NewChecker() =>
        new(original.Model, original.KeepsClientOrder) { IsExact = original.IsExact };

    /// <summary>
    /// The calls that were reported as failed, but would make the history linearizable up to the culprit (the first wrong operation) if
    /// they had taken effect. The latest comes first.
    /// </summary>
    private IEnumerable<int> Explaining(Partition partition, int[] counterexample, int culprit)
    {
        var (checker, budget, end) = (NewChecker(), Start(), history[culprit].End);
        var cut = Minimizer<TState, TInput, TOutput>.Cut(history, culprit);
        return partition
            .Failed.Where(at => history[at].Invoked <= end)
            .OrderByDescending(at => history[at].Invoked)
            .TakeWhile(_ => !budget.IsLate)
            .OrderByDescending(at => !budget.IsLate && PassesWith(counterexample, at))
            .TakeWhile(_ => !budget.IsLate)
            .Where(at => PassesWith(partition.Positions, at));

        bool PassesWith(IEnumerable<int> some, int failed)
        {
            try
            {
                Operation<TInput, TOutput>[] calls =
                [
                    .. some.Select(at => cut[at]).Where(one => one.Invoked <= end),
                    history[failed] with
                    {
                        Outcome = CallOutcome.Unknown,
                    },
                ];
                return checker.Check(calls, budget with { StepsMax = Limits.QuickSteps(calls.Length) }) == Verdict.Linearizable;
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                // The model might throw for a call that the system under test refused. Then that call explains nothing.
                return false;
            }
        }
    }

    /// <summary>
    /// The budget for one stage of a report. It ends after <c>MinimizeTimeout</c>, or earlier, so that a quarter of the time until the
    /// overall deadline is left for later stages.
    /// </summary>
    private Budget Start() =>
        Budget
            .Start(options.MinimizeTimeout, options.MemoryBytesMax, cancellationToken)
            .Until(options.Deadline - ((options.Deadline - Stopwatch.GetTimestamp()) / 4));

    private IEnumerable<Section> Context(Partition partition, int culprit)
    {
        yield return Draw($"History{Of(partition)}", partition.Positions, partition.Failed, culprit, Limits.TimelineOperationsMax, Start());
    }

    /// <summary>
    /// Builds a report section with the operations around the culprit (the first wrong operation), or with the first operations if there is
    /// no culprit. The order shown is valid up to the culprit's return, except for the culprit's output.
    /// </summary>
    private Section Draw(string title, IEnumerable<int> some, List<int> failed, int culprit, int room, Budget budget)
    {
        var positions = some.OrderBy(at => history[at].Invoked).ToArray();
        var (all, excused) = (Array.ConvertAll(positions, at => history[at]), Array.IndexOf(positions, culprit));
        var end = Math.Min(all.Length, Math.Max(room, excused + (room / 20)));
        var first = Math.Max(0, end - room);
        var bars = Array.ConvertAll(positions[first..end], BarOf);
        if (excused >= 0)
        {
            bars[excused - first] = bars[excused - first] with { Fault = "no order allows this" };
        }

        // Search only up to the culprit or the last operation shown. Later operations are not needed to order the earlier ones.
        var last = excused >= 0 || end == all.Length ? excused : Array.FindLastIndex(all, end - 1, static one => one.IsKnown);
        var checker = NewChecker();
        var known = last < 0 ? all : Minimizer<TState, TInput, TOutput>.Cut(all, last);
        _ = checker.Search([.. known.TakeWhile(one => last < 0 || one.Invoked <= all[last].End)], budget, excused);
        var place = 0;
        var steps = checker.Replay(skipped: checker.Order.Count - (2 * room)).TakeWhile(_ => Stopwatch.GetTimestamp() <= options.Deadline);
        foreach (var (at, state, output) in steps)
        {
            place++;
            if (at >= first && at < end)
            {
                bars[at - first] = bars[at - first] with { Place = place, State = state, Fault = at == excused ? Fault(output) : null };
            }
        }

        var shown = bars.Length < all.Length ? $" ({bars.Length} of {Count(all.Length)})" : "";
        var beside = failed
            .Where(at =>
                (first == 0 || history[at].Returned >= all[first].Invoked) && (end == all.Length || history[at].Invoked <= all[end].Invoked)
            )
            .TakeLast(room)
            .Select(BarOf);
        return new(
            title + shown,
            original.Model.Describe(original.Model.Initial),
            [.. bars.Concat(beside).OrderBy(static bar => bar.Invoked)]
        );

        string Fault((TOutput Value, bool Exists) output) =>
            output.Exists
                ? $"the model returns {ValueText.Of(output.Value)} here{Difference(output.Value, all[excused].Output)}"
                : "the model has no such output here";
    }

    private Bar BarOf(int at)
    {
        var (operation, name) = (history[at], origins.Lines is { } lines ? $"line {lines[at]}" : $"#{at}");
        return new(
            name,
            operation.Client,
            operation.ToString(),
            operation.Invoked,
            operation.Outcome == CallOutcome.Unknown ? null : Math.Max(operation.Invoked, operation.Returned)
        )
        {
            HasFailed = operation.Outcome == CallOutcome.Failed,
        };
    }
}
