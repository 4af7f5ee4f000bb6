using Wetware.Linearizability.Engine;
using Wetware.Linearizability.Reports;

namespace Wetware.Linearizability;

/// <summary>Decides whether a history is linearizable (Herlihy and Wing, 1990).</summary>
public static class Checker
{
    /// <summary>Checks a history against a model, on the calling thread.</summary>
    /// <param name="model">What the object does when one thread uses it.</param>
    /// <param name="history">The operations, in any order. The result refers to it, so do not change it afterwards.</param>
    /// <param name="options">The budgets.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <exception cref="ArgumentException">An operation returns before it is invoked.</exception>
    /// <exception cref="InvalidOperationException">The model changes a state in place, or in a call that it declares read-only.</exception>
    public static CheckResult Check<TState, TInput, TOutput>(
        this Model<TState, TInput, TOutput> model,
        IReadOnlyList<Operation<TInput, TOutput>> history,
        CheckOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(history);
        return Check(new PartitionChecker<TState, TInput, TOutput>(model), history, default, options, cancellationToken);
    }

    /// <summary>The same with a checker that is used again, and with what a file knows about its operations.</summary>
    internal static CheckResult Check<TState, TInput, TOutput>(
        PartitionChecker<TState, TInput, TOutput> checker,
        IReadOnlyList<Operation<TInput, TOutput>> history,
        Origins origins,
        CheckOptions? options,
        CancellationToken cancellationToken
    )
    {
        options ??= CheckOptions.Default;
        options.Validate();
        var budget = Budget.Start(options.Timeout, options.MemoryBytesMax, cancellationToken);
        var model = checker.Model;
        var partitions = Partition.Split(history, at => (origins.Keys?[at], model.PartitionKey?.Invoke(history[at].Input)));

        // A partition that exhausts the budget must not hide a quick failure in another one.
        var (verdict, open, decisive) = (Verdict.Linearizable, partitions, default(Partition));
        for (var round = partitions.Count > 1 ? 0 : 1; round < 2 && verdict != Verdict.NotLinearizable; round++)
        {
            var undecided = new List<Partition>();
            foreach (var partition in open)
            {
                var steps = round == 0 ? Limits.QuickSteps(partition.Positions.Count) : long.MaxValue;
                verdict = checker.Check(partition.View(history), budget with { StepsMax = steps });
                cancellationToken.ThrowIfCancellationRequested();
                if (verdict == Verdict.NotLinearizable)
                {
                    decisive = partition;
                    break;
                }

                undecided.AddRange(verdict == Verdict.Undecided ? [partition] : []);
            }

            open = undecided;
        }

        if (decisive is null && open.Count > 0)
        {
            (verdict, decisive) = (Verdict.Undecided, open[0]);
        }

        var exhausted = budget.IsLate ? "time" : "memory";
        var diagnosis = new Diagnosis<TState, TInput, TOutput>(model, history, origins, options, cancellationToken);
        return new CheckResult(verdict, history.Count, () => verdict switch
            {
                Verdict.Linearizable => diagnosis.OfSuccess(partitions),
                Verdict.NotLinearizable => diagnosis.OfFailure(decisive!),
                _ => diagnosis.OfUndecided(decisive!, exhausted),
            });
    }
}
