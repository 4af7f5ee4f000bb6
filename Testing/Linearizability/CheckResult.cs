using Wetware.Linearizability.Engine;
using Wetware.Linearizability.Reports;

namespace Wetware.Linearizability;

/// <summary>The verdict on a history. The counterexample and the reports are computed when one of them is first used.</summary>
public sealed class CheckResult
{
    private readonly Lazy<Report> _report;
    private readonly Lazy<CallCounts> _counts;

    private CheckResult(Verdict verdict, int operations, Lazy<CallCounts> counts, Func<Report> report) =>
        (Verdict, Operations, _counts, _report) = (verdict, operations, counts, new(report));

    /// <summary>Whether the history is linearizable.</summary>
    public Verdict Verdict { get; }

    /// <summary>The number of operations in the history.</summary>
    public int Operations { get; }

    /// <summary>The number of operations with each outcome, and the number that overlap another.</summary>
    public CallCounts Counts => _counts.Value;

    /// <summary>
    /// The positions in the history of a minimal sub-history that is not linearizable; empty for other verdicts. It keeps the operations
    /// that explain both the wrong output and the right one: for a stale read, the old write, the new write and the read.
    /// </summary>
    public IReadOnlyList<int> Counterexample => Verdict == Verdict.NotLinearizable ? _report.Value.Counterexample : [];

    /// <summary>The verdict in words. For a failure, it lists the counterexample and the closest valid order, with the states.</summary>
    public string Explanation => _report.Value.Text;

    /// <summary>Writes a timeline with the model's states, as one HTML page without scripts or other files.</summary>
    public void WriteHtml(TextWriter page)
    {
        ArgumentNullException.ThrowIfNull(page);
        Timeline.Write(page, _report.Value);
    }

    /// <summary>An assertion for any test framework.</summary>
    /// <exception cref="LinearizabilityException">The history is not linearizable, or is undecided.</exception>
    public void EnsureLinearizable()
    {
        if (Verdict != Verdict.Linearizable)
        {
            throw new LinearizabilityException(Explanation) { Result = this };
        }
    }

    /// <inheritdoc cref="Explanation"/>
    public override string ToString() => Explanation;

    internal static CheckResult Of<TInput, TOutput>(
        Verdict verdict,
        IReadOnlyList<Operation<TInput, TOutput>> history,
        Func<Report> explain
    )
    {
        var counts = new Lazy<CallCounts>(() => CallCounts.Of(history));
        return new(verdict, history.Count, counts, () =>
        {
            var report = explain();
            return report with { Text = report.Text.Insert(report.Headline.Length, $"\ncalls: {counts.Value}") };
        });
    }

    internal static CheckResult Undecided<TInput, TOutput>(IReadOnlyList<Operation<TInput, TOutput>> history, string reason) =>
        Of(Verdict.Undecided, history, () => new($"undecided: {reason}", $"undecided: {reason}", [], []));

    /// <summary>The result with the verdict Undecided, for a check that runs out of its budget before the search begins.</summary>
    internal static CheckResult OutOfTime<TInput, TOutput>(IReadOnlyList<Operation<TInput, TOutput>> history, Budget budget)
    {
        budget.Cancellation.ThrowIfCancellationRequested();
        return Undecided(history, "the check reached its time budget while it prepared the calls");
    }

    internal CheckResult With(Interleaving steps) => new(Verdict, Operations, _counts, () => _report.Value with { Interleaving = steps });

    internal CheckResult With(Recording recording) => new(Verdict, Operations, _counts, () => _report.Value with { Recording = recording });

    internal CheckResult WithNote(string note) =>
        new(Verdict, Operations, _counts, () => _report.Value with { Text = $"{Explanation}\n{note}" });
}
