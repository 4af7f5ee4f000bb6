using System.Diagnostics;
using FsCheck;
using Wetware.Core;
using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// One test: generates programs, runs each many times, and shrinks the first that fails. FsCheck generates and shrinks the calls. Its
/// runner is not used, because it tries a simpler value only once, and a race needs many runs.
/// </summary>
internal sealed class Campaign<TState, TInput, TOutput>(
    Model<TState, TInput, TOutput> model,
    Arbitrary<TInput> calls,
    FuzzOptions options,
    CancellationToken cancellationToken
)
{
    /// <summary>How many times more runs a simpler program gets. Missing its failure leaves the report longer than necessary.</summary>
    private const int ShrinkEffort = 5;

    /// <summary>A program of this size is not worth repeating a pass for.</summary>
    private const int FewCalls = 4;

    private static readonly TimeSpan s_programTime = TimeSpan.FromMilliseconds(100);

    private readonly PartitionChecker<TState, TInput, TOutput> _checker = new(model ?? throw new ArgumentNullException(nameof(model)));
    private readonly Arbitrary<TInput> _calls = calls ?? throw new ArgumentNullException(nameof(calls));
    private readonly ulong _seed = options.Begin();
    private bool _hasOutcome;

    public FuzzOptions Options => options;

    public async Task RunAsync(IProgramRunner<TInput, TOutput> runner)
    {
        var random = new Prng(_seed);
        for (var number = 0; number < options.Programs; number++)
        {
            var progress = (double)number / options.Programs;
            var program = ConcurrentProgram<TInput>.Draw(_calls.Generator, random.Fork(), options.ClientsMax, options.CallsMax, progress);
            if (await TryAsync(runner, program, effort: 1).ConfigureAwait(false) is { } first)
            {
                var (smallest, finding) = await ShrinkAsync(runner, program, first).ConfigureAwait(false);
                var text = $"program {number + 1}, shrunk from {program.Count} to {smallest.Count} calls:\n{smallest}";
                throw new LinearizabilityException(finding.Report(text, _seed, options.ReportFolder), finding.Exception)
                {
                    Result = finding.Result,
                    Seed = _seed,
                    Calls = smallest.Count,
                };
            }
        }

        if (!_hasOutcome)
        {
            throw new LinearizabilityException("no call had a known outcome, so nothing was checked") { Seed = _seed };
        }
    }

    private async Task<(ConcurrentProgram<TInput>, Finding)> ShrinkAsync(
        IProgramRunner<TInput, TOutput> runner,
        ConcurrentProgram<TInput> program,
        Finding finding
    )
    {
        var started = Stopwatch.GetTimestamp();

        // Most simpler programs fail at once, so a cheap pass comes first.
        foreach (var effort in new[] { 1, ShrinkEffort })
        {
            for (var triesAgain = true; triesAgain && finding.CanShrink; )
            {
                triesAgain = false;
                foreach (
                    var simpler in program.Shrink(_calls.Shrinker).TakeWhile(_ => Stopwatch.GetElapsedTime(started) < options.ShrinkTimeout)
                )
                {
                    if (await TryAsync(runner, simpler, effort).ConfigureAwait(false) is { } again)
                    {
                        (program, finding, triesAgain) = (simpler, again, true);
                        break;
                    }
                }

                // If even the failing program passes, other work may keep its threads apart. Then the pass has proved nothing.
                if (
                    !triesAgain
                    && effort == ShrinkEffort
                    && program.Count > FewCalls
                    && Stopwatch.GetElapsedTime(started) < options.ShrinkTimeout
                )
                {
                    triesAgain = await TryAsync(runner, program, effort: 1).ConfigureAwait(false) is null;
                }
            }
        }

        return (program, finding);
    }

    private async Task<Finding?> TryAsync(IProgramRunner<TInput, TOutput> runner, ConcurrentProgram<TInput> program, int effort)
    {
        var started = Stopwatch.GetTimestamp();
        var left = (long)(options.Runs ?? runner.Runs) * effort;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            var executions = await runner.RunAsync(program, (int)Math.Min(left, int.MaxValue)).ConfigureAwait(false);
            if (executions.Select(Judge).FirstOrDefault(static finding => finding is not null) is { } finding)
            {
                return finding;
            }

            left -= executions.Length;
        } while (left > 0 && (options.Runs is not null || Stopwatch.GetElapsedTime(started) < s_programTime * effort));
        return null;
    }

    private Finding? Judge(Execution<TInput, TOutput> execution)
    {
        var history = execution.History;
        if (execution.HasHung)
        {
            var waiting = history
                .Where(static one => one.Returned == 0)
                .Select(static one => $"\n  client {one.Client}: {ValueText.Of(one.Input)}");
            return new($"the program did not end within {options.RunTimeout:g}; calls in progress:{string.Concat(waiting)}");
        }

        if (execution.Bug is var (input, failure))
        {
            return new($"'{ValueText.Of(input)}' threw {failure.GetType().Name}: {failure.Message}", Exception: failure);
        }

        _hasOutcome |= Array.Exists(history, static one => one.IsKnown);
        var result = Checker.Check(_checker, history, default, options.Check, cancellationToken);
        return result.Verdict == Verdict.Linearizable ? null : new(null, result);
    }
}
