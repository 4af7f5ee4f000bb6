using Wetware.Core;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Exploring;

/// <summary>
/// Searches the programs and schedules of one test for a failure, and reports the outcome. Invariant: nothing in it depends on real time,
/// except the timeouts after which it gives up.
/// </summary>
internal sealed class Exploration<TInput, TOutput>(ProgramRunner<TInput, TOutput> runner, ExploreOptions options)
{
    /// <summary>The minimum number of schedules for each program, however many steps they take.</summary>
    private const int SchedulesMin = 4;

    /// <summary>If this many schedules of a variant all fail, its failure is no race. See <see cref="Weaving.CapturedCounters"/>.</summary>
    private const int VariantSchedules = 40;

    /// <summary>With so many other random numbers, a schedule must fail again if its failure may be chance.</summary>
    private const int ChanceReplays = 8;

    private readonly TimeAssumptions _time = new(options, runner.Scheduler, runner.Sandbox, runner.Coverage.TestClass, runner.IsOwnModel);

    /// <summary>Null if the test has set the number of its programs.</summary>
    private readonly StepBudget? _budget = options.ExplicitPrograms is null ? new() : null;
    private Prng _random = new(runner.Summary.Seed);

    /// <summary>The kind of the failure that is being shrunk. Other failures are other bugs, and are ignored from then on.</summary>
    private FailureKind? _shrunk;

    /// <summary>Whether the test is one case of a property. It then writes no summary, and FsCheck says how to replay it.</summary>
    public bool IsSilent { get; init; }

    /// <summary>Whether the test allows a program, which shrinking may have changed.</summary>
    public Func<ConcurrentProgram<TInput>, bool> Allows { get; init; } = static _ => true;

    /// <summary>Whether the test goes on after this number of programs, although the options ask for no more.</summary>
    public Predicate<int> WantsMore { get; init; } = static _ => false;

    /// <summary>The work so far, in schedules. Without explicit counts, a budget of steps is worth as much as <c>ShrinkSchedules</c>.</summary>
    public long Effort =>
        _budget is not null && options.ExplicitShrinkSchedules is null
            ? runner.Steps * options.ShrinkSchedules / StepBudget.ShrinkStepsMax
            : runner.Effort;

    private bool IsSpent => _shrunk is null && _budget?.IsSpent(runner.Steps) == true;

    /// <summary>The steps that limit the schedules of one program. A budget also counts what a run costs besides its schedule.</summary>
    private long SearchSteps => _budget is null ? StepBudget.Charge(runner.Scheduler.Steps, runner.Scheduler.SetUp.Steps) : runner.Steps;

    /// <param name="draw">Generates the test program with the given sequence number.</param>
    /// <param name="shrinker">Returns simpler variants of a call; null if the program must not be shrunk.</param>
    public FuzzSummary Run(Func<Prng, int, ConcurrentProgram<TInput>> draw, Func<TInput, IEnumerable<TInput>>? shrinker)
    {
        for (var number = 0; (number < options.Programs || WantsMore(number)) && !IsSpent; number++)
        {
            var id = 0;
            var program = draw(_random.Fork(), number).Select((call, client) => new PlannedCall<TInput>(call, id++, client));
            Failure<TInput>? first;
            do
            {
                first = Search(program, options.Schedules, limitsSteps: !runner.IsScenario || _budget is not null);
            } while (first is null && _budget?.Note(runner.Steps, runner.Coverage.Lines.Progress) == true && !IsSpent);

            if (first is not null)
            {
                throw Report(first, shrinker);
            }
        }

        if (runner.RejectDeferred() is { } run && Try(run.Program, new ReplayStrategy(run.Switches), run.Seed) is { } deferred)
        {
            throw Report(deferred, shrinker);
        }

        return Conclude();
    }

    /// <summary>
    /// Tries random schedules of a program, and returns the first failure, or null. With <c>limitsSteps</c>, it tries fewer schedules if
    /// they are long.
    /// </summary>
    public Failure<TInput>? Search(ConcurrentProgram<PlannedCall<TInput>> program, int schedules, bool limitsSteps = true)
    {
        var (strategy, stepsEnd) = (new RandomStrategy(_random.Next()), SearchSteps + ((long)schedules * StepBudget.UsualSteps));
        for (var tried = 0; tried < schedules && (!limitsSteps || tried < SchedulesMin || SearchSteps < stepsEnd); tried++)
        {
            var next = strategy.Next();
            var seed = _random.Next();
            var failure = Try(program, next, seed);
            if (failure is null && runner.Suspect is { } suspect && tried + 1 < schedules)
            {
                tried++;
                failure = Try(program, new PostponingStrategy([.. runner.Scheduler.Switches], suspect.Activity, suspect.Step), seed);
            }

            if (failure is not null && (_shrunk is not null || IsMeant(failure)))
            {
                return failure;
            }

            if (failure is null && _shrunk is null)
            {
                runner.Counters?.Advance();
            }

            if (!runner.Scheduler.WasConcurrent || IsSpent)
            {
                break;
            }
        }

        return null;
    }

    public Failure<TInput>? Try(ConcurrentProgram<PlannedCall<TInput>> program, IStrategy strategy, ulong seed)
    {
        var failure = runner.Execute(program, strategy, seed);
        if (failure is null || (_shrunk is { } kind && failure.Kind != kind))
        {
            return null;
        }

        if (!_time.Excuses(failure.Kind, seed, other => runner.Execute(program, other, seed)?.Kind))
        {
            return IsChance(failure) ? null : failure;
        }

        if (WithShortStalls(failure) is { } race)
        {
            return race;
        }

        // A loop that catches up on each skipped moment would make all further idle times as slow as this one.
        runner.Scheduler.AllowsIdleTime &= failure.Kind.Type != typeof(Hang) || _shrunk is not null;
        runner.Coverage.Add(failure.WrongOperation is { } name ? Gap.OfTimedResult(name) : TimeAssumptions.GapOf(failure.Kind));
        return null;
    }

    /// <summary>Two codes of four digits are equal in some run. Only a race makes them equal whatever is drawn.</summary>
    private bool IsChance(Failure<TInput> failure)
    {
        var seeds = new Prng(failure.Seed);
        for (var replay = 0; replay < ChanceReplays && failure.MayBeChance; replay++)
        {
            if (runner.Execute(failure.Program, new ReplayStrategy(failure.Switches), seeds.Next())?.Kind != failure.Kind)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The failure that remains if no call stands still for long; null for none.</summary>
    private Failure<TInput>? WithShortStalls(Failure<TInput> failure)
    {
        var race = Replay(SkippedTime.Moment);

        // Only a class that is its own model says what is right in a new second.
        var mayCross = runner.IsOwnModel && options.ExplicitTimeJumpMax is null && failure.Kind.Type == typeof(CheckResult);
        return race is null && mayCross && Replay(SkippedTime.Crossing) is { } crossed && crossed.Kind == failure.Kind ? crossed : race;

        Failure<TInput>? Replay(TimeSpan stall) =>
            TimeAssumptions.Shortened(failure.Switches, stall) is { } shorter
                ? Try(failure.Program, new ReplayStrategy(shorter), failure.Seed)
                : null;
    }

    /// <summary>The first lines of a report whose failure needs nothing but time; otherwise empty.</summary>
    private string DescribeTimeGap(Failure<TInput> failure)
    {
        var skipsTime = Array.Exists(failure.Switches, static one => one.Idle > TimeSpan.Zero || one.Target == Switch.Jump);
        var cause = failure.Kind.IsOfInvariant
            ? "the invariant fails after time has passed, by a race or by an expiry"
            : $"the passing of time causes {failure.Kind} even without a race";
        return
            (skipsTime || failure.Kind.IsOfInvariant)
            && Run(new ReplayStrategy(failure.Switches)) == failure.Kind
            && _time.RejectingOption(failure.Kind) is { } option
            && (_time.IsAssertionAfterPause(failure.Kind) || _time.NeedsOnlyTime(failure.Kind, failure.Seed, Run))
            ? $"{cause}, and {option} fails the test on the gap {GapKinds.TimeAssumption}\n"
                + $"{TimeAssumptions.GapOf(failure.Kind).Acceptance}; the search for races then goes on\n"
            : "";

        FailureKind? Run(IStrategy strategy) => runner.Execute(failure.Program, strategy, failure.Seed)?.Kind;
    }

    /// <summary>False if a failure is due only to the value of a captured counter. That value is then not used again.</summary>
    private bool IsMeant(Failure<TInput> failure)
    {
        var strategy = new RandomStrategy(failure.Seed);
        if (
            runner.Counters is not { Variant: { } variant } counters
            || Enumerable
                .Range(0, VariantSchedules)
                .Any(tried => runner.Execute(failure.Program, tried == 0 ? new ReplayStrategy([]) : strategy.Next(), failure.Seed) is null)
        )
        {
            return true;
        }

        runner.Coverage.Add(GapKinds.ResetVariable, $"counter, with which every schedule fails at {variant}");
        counters.Reject();
        return false;
    }

    /// <summary>Shrinks the first failure, and describes what remains.</summary>
    private LinearizabilityException Report(Failure<TInput> first, Func<TInput, IEnumerable<TInput>>? shrinker)
    {
        var runs = runner.Summary.Runs;
        _shrunk = first.Kind;
        var least = new Shrinker<TInput, TOutput>(this, first, _random.Next(), options.ShrinkSchedules, options.ClientsMax).Shrink(
            shrinker
        );
        var finding = least.Describe();

        // Format the exception here: printing a stack trace may load assemblies, which the sandbox with the rewritten code cannot
        // do once it is unloaded.
        _ = finding.Exception?.ToString();
        var calls = first.Program.Count == 1 ? "1 call" : $"{first.Program.Count} calls";
        var switches = first.Switches.Length == 1 ? "1 switch" : $"{first.Switches.Length} switches";
        var text =
            runner.IsScenario && first.Switches.Length == least.Switches.Length ? $"schedule {runs}, with {switches}"
            : runner.IsScenario ? $"schedule {runs}, shrunk from {switches} to {least.Switches.Length}"
            : $"schedule {runs}, shrunk from {calls} and {switches} to {least.Program.Count} and {least.Switches.Length}:\n{least.Program}";
        return new(
            DescribeTimeGap(least) + finding.Report(text, IsSilent ? null : runner.Summary.Seed, options.ReportFolder),
            finding.Exception
        )
        {
            Result = finding.Result,
            Seed = runner.Summary.Seed,
            Calls = least.Program.Count,
            Interleaving = finding.Interleaving?.ToString(),
        };
    }

    /// <summary>Ends a test that has found no failure, with what it has not checked.</summary>
    private FuzzSummary Conclude()
    {
        if (runner.IsScenario && !runner.WasConcurrent)
        {
            Require(GapKinds.SingleThread, "the scenario", "so no race was checked");
        }
        else if (runner.IsScenario && runner.Summary.OverlappingRuns == 0)
        {
            runner.Coverage.Add(GapKinds.SingleThread, "the scenario, at any one time,");
        }

        foreach (var inMemory in runner.Sandbox.NotRewritten.Where(static one => one.Location.Length == 0))
        {
            Require(GapKinds.Assembly, inMemory.GetName().Name!, "because it has no file");
        }

        foreach (var timer in runner.Coverage.StarvedTimers)
        {
            Require(GapKinds.Timer, timer, "so its work was not checked (a shorter timer or wait may always come first)");
        }

        foreach (var type in runner.Sandbox.Statics?.FindUnrestored() ?? [])
        {
            Require(GapKinds.StaticFields, type, "because they reach too many objects, and a run has changed them");
        }

        foreach (var signal in runner.Sandbox.Statics?.FindSignalled() ?? [])
        {
            Require(GapKinds.StaticFields, signal, "so only the first run saw it before it was set or cancelled");
        }

        foreach (var gap in runner.OtherGaps)
        {
            runner.Coverage.Add(gap);
        }

        var summary = runner.Summary with
        {
            Operations = runner.Operations,
            Unchecked = runner.Coverage.Gaps,
            Unreached = runner.Coverage.Lines.Unreached,
            NeverOverlapped = runner.Coverage.Lines.NeverOverlapped,
            ShortSearch = _budget?.DescribeShortSearch(runner.Steps, runner.Summary.Runs, options.Programs),
        };
        if (summary.Unchecked.FirstOrDefault(gap => options.Rejects.HasFlag(gap.Kind) && !options.Accepts.Covers(gap)) is { } rejected)
        {
            throw new LinearizabilityException($"{rejected}, and the options reject {rejected.Kind}\n{summary}") { Seed = summary.Seed };
        }

        if (options.Strict)
        {
            summary.RequireChecked(options.Accepts);
        }

        var hasNews =
            summary.Unchecked.Any(gap => !options.Accepts.Covers(gap))
            || summary.ShortSearch is not null
            || summary.Operations.Count + summary.Unreached.Count + summary.NeverOverlapped.Count > 0;
        if (hasNews && !IsSilent)
        {
            TestOutput.WriteLine(summary.ToString());
        }

        return summary;
    }

    private void Require(GapKinds kind, string name, string reason)
    {
        var gap = new Gap(kind, name);
        runner.Coverage.Add(gap);
        if (options.Strict && !options.Accepts.Covers(gap))
        {
            throw new LinearizabilityException($"{gap}, {reason}; {gap.Acceptance}") { Seed = runner.Summary.Seed };
        }
    }
}
