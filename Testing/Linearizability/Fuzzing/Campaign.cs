using System.Diagnostics;
using Wetware.Core;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// One test: generates programs, runs each many times, and shrinks the first that fails. FsCheck generates and shrinks the calls. FsCheck's
/// own runner is not used, because it tries a simpler value only once, and a race needs many runs.
/// </summary>
internal sealed class Campaign<TInput, TOutput, TSystem>(
    IJudge<TInput, TOutput> judge,
    Func<Prng, double, ConcurrentProgram<TInput>> draw,
    Func<TInput, IEnumerable<TInput>> shrinker,
    ThreadRunner<TSystem, TInput, TOutput> runner,
    FuzzOptions options,
    CancellationToken cancellationToken
)
{
    /// <summary>
    /// How many times more runs a candidate program gets during shrinking. If its failure is missed, the report is longer than necessary.
    /// </summary>
    private const int ShrinkEffort = 5;

    /// <summary>
    /// A program with at most this many calls is small enough: a shrinking pass that found nothing simpler is not repeated for it.
    /// </summary>
    private const int FewCalls = 4;

    private const int RunsDefault = 2_000;

    /// <summary>
    /// A test aims for overlapping calls in a tenth of its runs, but in no more than this many runs per program. A test that reaches less
    /// than a tenth of that target fails, because it has checked too little.
    /// </summary>
    private const int OverlapsPerProgram = 20;

    /// <summary>
    /// How long a test continues with extra programs while it has too few runs with overlapping calls, as on a busy host.
    /// </summary>
    private static readonly TimeSpan s_extraTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_programTime = TimeSpan.FromMilliseconds(100);

    private FuzzSummary _summary = new(options.Begin(), 0, 0, default);

    /// <summary>Whether the test allows a program, which shrinking may have changed.</summary>
    public Func<ConcurrentProgram<TInput>, bool> Allows { get; init; } = static _ => true;

    public FuzzSummary Run()
    {
        var random = new Prng(_summary.Seed);
        var (extra, wanted) = (new Stopwatch(), 0L);
        for (var number = 0; number < options.Programs || WantsMore(); number++)
        {
            var program = draw(random.Fork(), (double)(number % options.Programs) / options.Programs);
            if (Try(program, effort: 1) is { } first)
            {
                var (smallest, finding) = Shrink(program, first);
                var text = $"program {number + 1}, shrunk from {program.Count} to {smallest.Count} calls:\n{smallest}";
                throw new LinearizabilityException(finding.Report(text, _summary.Seed, options.ReportFolder), finding.Exception)
                {
                    Result = finding.Result,
                    Seed = _summary.Seed,
                    Calls = smallest.Count,
                };
            }
        }

        _summary = _summary with { Unchecked = new ValueList<Gap>(judge.Gaps), Operations = judge.Operations };
        return _summary.RequireCoverage(
            (wanted + 9) / 10,
            "use Explore, which needs no second core, or set ClientsMax = 1 for a sequential test"
        );

        bool WantsMore()
        {
            if (!extra.IsRunning && options.ClientsMax > 1)
            {
                wanted = Math.Clamp(_summary.Runs / 10, 1, (long)OverlapsPerProgram * options.Programs);
                extra.Start();
            }

            return _summary.OverlappingRuns < wanted
                && _summary.Calls.Known > 0
                && Environment.ProcessorCount > 1
                && extra.Elapsed < s_extraTime;
        }
    }

    private (ConcurrentProgram<TInput>, Finding) Shrink(ConcurrentProgram<TInput> program, Finding finding)
    {
        var started = Stopwatch.GetTimestamp();

        // If a simpler program fails at all, it usually does so in its first runs. So a pass with few runs for each comes first.
        foreach (var effort in new[] { 1, ShrinkEffort })
        {
            for (var triesAgain = true; triesAgain && finding.CanShrink; )
            {
                triesAgain = false;
                foreach (
                    var simpler in program
                        .Shrink(shrinker)
                        .Where(Allows)
                        .TakeWhile(_ => Stopwatch.GetElapsedTime(started) < options.ShrinkTimeout)
                )
                {
                    if (Try(simpler, effort) is { } again && again.Exception?.GetType() == finding.Exception?.GetType() && again.CanShrink)
                    {
                        (program, finding, triesAgain) = (simpler, again, true);
                        break;
                    }
                }

                // No simpler program has failed, so rerun the one that is known to fail. If it passes too, load on the host may be keeping
                // its threads from overlapping. Then this shrinking pass has proved nothing, and is repeated.
                if (
                    !triesAgain
                    && effort == ShrinkEffort
                    && program.Count > FewCalls
                    && Stopwatch.GetElapsedTime(started) < options.ShrinkTimeout
                )
                {
                    triesAgain = Try(program, effort: 1) is null;
                }
            }
        }

        return (program, finding);
    }

    private Finding? Try(ConcurrentProgram<TInput> program, int effort)
    {
        var started = Stopwatch.GetTimestamp();
        var left = (long)(options.Runs ?? RunsDefault) * effort;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            var executions = runner.Run(program, (int)Math.Min(left, int.MaxValue), judge.MayWait);
            if (
                executions
                    .Select(one => Judge(one)?.With(program, one.History, []))
                    .FirstOrDefault(static finding => finding is not null) is
                { } finding
            )
            {
                return finding;
            }

            // Stop after a run that blocked: such a run is slow, and the program is likely to block again.
            left = executions[^1].Abandoned is null ? left - executions.Length : 0;
        } while (left > 0 && (options.Runs is not null || Stopwatch.GetElapsedTime(started) < s_programTime * effort));
        return null;
    }

    private Finding? Judge(Execution<TInput, TOutput> execution)
    {
        var history = execution.History;
        if (execution is { HasHung: true, Bug: null })
        {
            var waiting = history
                .Where(static one => one.Returned == long.MaxValue)
                .Select(static one => $"\n  client {one.Client}: {ValueText.Of(one.Input)}");
            return new($"the program did not end within {options.RunTimeout:g}; calls in progress:{string.Concat(waiting)}");
        }

        if (execution.Bug is var (input, failure))
        {
            return new($"'{ValueText.Of(input)}' threw {failure.GetType().Name}: {failure.Message}", Exception: failure);
        }

        if (execution.BrokenInvariant is { } broken)
        {
            var text =
                broken is BrokenInvariantException ? broken.Message : $"the invariant threw {broken.GetType().Name}: {broken.Message}";
            return new(text, Exception: broken);
        }

        _summary = _summary.Plus(CallCounts.Of(history));
        return judge.FindWrong(history) is { } result ? new(null, result) : null;
    }
}
