using System.Collections.Immutable;
using Wetware.Linearizability.Engine;
using Wetware.Linearizability.Reports;

namespace Wetware.Linearizability;

/// <summary>Decides whether a history is linearizable (Herlihy and Wing, 1990).</summary>
public static class Checker
{
    /// <summary>Checks a history against a model, on the calling thread. The verdict is undecided if no call has a known outcome.</summary>
    /// <param name="model">What the object does when one thread uses it.</param>
    /// <param name="history">
    /// The operations, in any order. The result keeps a reference to this list, so do not change the list afterwards.
    /// </param>
    /// <param name="options">The budgets.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <exception cref="ArgumentException">An operation returns before it is invoked.</exception>
    /// <exception cref="InvalidOperationException">
    /// The model changes a state in place or in a call that it declares read-only, or depends on more than its state and the call.
    /// </exception>
    /// <exception cref="NotSupportedException">Values or keys have a type that cannot be compared.</exception>
    public static CheckResult Check<TState, TInput, TOutput>(
        this Model<TState, TInput, TOutput> model,
        IReadOnlyList<Operation<TInput, TOutput>> history,
        CheckOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(history);
        options ??= CheckOptions.Default;
        var result = Check(
            new PartitionChecker<TState, TInput, TOutput>(model),
            history as Operation<TInput, TOutput>[] ?? [.. history],
            default,
            options,
            options.Start(cancellationToken)
        );
        return history is RecordedHistory<TInput, TOutput> recorded ? result.With(recorded.Recording) : result;
    }

    /// <summary>
    /// Checks a history with a reusable checker. If the history comes from a file, <c>origins</c> has the line and key of each operation.
    /// </summary>
    internal static CheckResult Check<TState, TInput, TOutput>(
        PartitionChecker<TState, TInput, TOutput> checker,
        Operation<TInput, TOutput>[] history,
        Origins origins,
        CheckOptions options,
        Budget budget
    )
    {
        try
        {
            return SplitAndDecide(checker, history, origins, options, budget);
        }
        catch (BudgetException)
        {
            return CheckResult.OutOfTime(history, budget);
        }
    }

    private static CheckResult SplitAndDecide<TState, TInput, TOutput>(
        PartitionChecker<TState, TInput, TOutput> checker,
        Operation<TInput, TOutput>[] history,
        Origins origins,
        CheckOptions options,
        Budget budget
    )
    {
        var partitions = Partition.Split(history, at => (origins.Keys?[at], checker.Model.PartitionKey?.Invoke(history[at].Input)), budget);
        if (!Array.Exists(history, static one => one.IsKnown))
        {
            return CheckResult.Undecided(history, "no call has a known outcome, so nothing was checked");
        }

        var result = Decide(checker, history, partitions, origins, options, budget);
        if (
            result.Verdict != Verdict.Linearizable
            || partitions.Count == 1
            || !checker.KeepsClientOrder
            || ClientOrder.Previous(history, budget) is not { } previous
        )
        {
            return result;
        }

        // Each partition (independent part of the object) has passed on its own. If their linearizations cannot be merged without breaking
        // a client's call order, check those partitions jointly.
        for (var groups = partitions; ClientOrder.FindCycle(history, previous, groups, budget) is [_, ..] cycle; )
        {
            var joint = new Partition(default, [.. cycle.SelectMany(static group => group.Positions).Order()]);
            var parts = partitions.FindAll(part => joint.Positions.BinarySearch(part.Positions[0]) >= 0);
            var calls = Array.ConvertAll(history, static one => one.With(default(JointModel.Call<TInput>), one.Output));
            foreach (var (number, part) in parts.Index())
            {
                part.Positions.ForEach(at => calls[at] = calls[at] with { Input = new(number, part.Key.Object, history[at].Input) });
            }

            var together = new PartitionChecker<ImmutableArray<TState>, JointModel.Call<TInput>, TOutput>(
                JointModel.Of(checker.Model, parts.Count),
                keepsClientOrder: true
            );
            if (Decide(together, calls, [joint], origins, options, budget) is { Verdict: not Verdict.Linearizable } other)
            {
                return other;
            }

            groups = [.. groups.Except(cycle), joint];
        }

        return result;
    }

    private static CheckResult Decide<TState, TInput, TOutput>(
        PartitionChecker<TState, TInput, TOutput> checker,
        Operation<TInput, TOutput>[] history,
        List<Partition> partitions,
        Origins origins,
        CheckOptions options,
        Budget budget
    )
    {
        var diagnosis = new Diagnosis<TState, TInput, TOutput>(checker, history, origins, options, budget.Cancellation);

        // Round 0 gives each partition only a few steps, so that a slow search in one partition cannot hide a failure that is quickly found
        // in another.
        var open = partitions;
        for (var round = partitions.Count > 1 ? 0 : 1; round < 2; round++)
        {
            var undecided = new List<Partition>();
            foreach (var partition in open)
            {
                var steps = round == 0 ? Limits.QuickSteps(partition.Positions.Count) : long.MaxValue;
                var verdict = budget.IsLate ? Verdict.Undecided : checker.Check(partition.Of(history), budget with { StepsMax = steps });
                budget.Cancellation.ThrowIfCancellationRequested();
                if (verdict == Verdict.NotLinearizable)
                {
                    return CheckResult.Of(verdict, history, () => diagnosis.OfFailure(partition));
                }

                if (verdict == Verdict.Undecided)
                {
                    undecided.Add(partition);
                }
                else if (checker.KeepsClientOrder)
                {
                    partition.Order.AddRange(checker.Order.Select(at => partition.Positions[at]));
                }
            }

            open = undecided;
        }

        var exhausted = budget.Exhausted;
        return open.Count == 0
            ? CheckResult.Of(Verdict.Linearizable, history, () => diagnosis.OfSuccess(partitions))
            : CheckResult.Of(Verdict.Undecided, history, () => diagnosis.OfUndecided(open[0], exhausted));
    }
}
