using System.Runtime.ExceptionServices;
using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>Owns the rewritten code of one test. Runs a program on fresh state under a given schedule, and judges that run.</summary>
internal sealed class ProgramRunner<TInput, TOutput> : IFeedback<TInput>, IDisposable
{
    /// <summary>The number of calls whose recording and checking cost as much as running one short schedule.</summary>
    private const int UsualCalls = 16;

    /// <summary>The factor by which the option <c>StepsMax</c>, the limit for a livelock, is raised while the object is created.</summary>
    private const int CreationFactor = 100;

    /// <summary>The number of first runs that are checked for missing barriers. After them, one in so many is, unless the test rejects them.</summary>
    private const int BarrierRunsMin = 400;
    private const int BarrierPeriod = 6;

    /// <summary>The most replays of one run, each with another stale read.</summary>
    private const int StaleReplaysMax = 3;

    private static readonly DateTime s_start = new(2025, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly DateTime s_otherStart = new(2026, 11, 17, 13, 27, 39, 561, 783, DateTimeKind.Utc);

    /// <summary>How long to wait in real time at the first apparent hang, in case its threads are only waiting for real I/O.</summary>
    private static readonly TimeSpan s_escapeTime = TimeSpan.FromMilliseconds(250);

    private static readonly string[] s_libraries =
    [
        "System.Collections.Concurrent",
        "System.Threading",
        "System.Threading.Channels",
        "System.Threading.Tasks.Dataflow",
        "System.Threading.Tasks.Parallel",
        "System.Threading.RateLimiting",
        "System.IO.Pipelines",
        "System.Linq.Parallel",
    ];

    private readonly ExploreOptions _options;
    private readonly CancellationToken _cancellation;
    private readonly IJudge<TInput, TOutput> _judge;

    /// <summary>Runs the sequential programs of a judge, while the other scheduler still has the trace of the judged run.</summary>
    private readonly Scheduler _alone;
    private readonly CapturedObjects _captured;
    private readonly RaceDetector _races;
    private readonly BarrierDetector _barriers;
    private readonly LostExceptions<TInput> _lost;
    private readonly CodeGenerators _generators;
    private readonly Boundaries<TInput> _boundaries = new();
    private readonly Twins _twins = new();
    private readonly Subject _subject;

    /// <summary>The ways in which disposing of the object has failed with one thread.</summary>
    private readonly HashSet<Disposal> _disposalsAlone = [];
    private Operation<TInput, TOutput>[] _lastHistory = [];
    private long _overheadSteps;
    private bool _hasHung;

    /// <summary>Whether a run fails for a missing barrier.</summary>
    private bool _rejectsBarriers;

    /// <summary>The first run that has passed with a missing barrier which the test does not accept; null for none.</summary>
    private Replay<TInput>? _firstWithoutBarrier;

    /// <param name="judge">Creates the judge, which may use <see cref="RunAlone"/>.</param>
    /// <param name="subject">The code under test.</param>
    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    public ProgramRunner(
        Func<RunAlone<TInput, TOutput>, IJudge<TInput, TOutput>> judge,
        Subject subject,
        ExploreOptions options,
        CancellationToken cancellationToken
    )
    {
        _options = options;
        _cancellation = cancellationToken;
        Summary = new(options.Begin(), 0, 0, default);
        _judge = judge(RunAlone);
        Sandbox = new(subject.Entry.Method.Module.Assembly, s_libraries);
        Sandbox.Statics = options.Accepts.HasFlag(GapKinds.StaticFields) ? null : new(Sandbox.IsUsers, Sandbox.Contains);
        _generators = new(Sandbox.IsPackage, hasBudget: options.ExplicitPrograms is null);
        _races = new(Sandbox.Contains, access => options.Accepts.Covers(GapOf(access)), site => options.Strict && Sandbox.IsUsers(site));
        _barriers = new(Sandbox.Find, options.Accepts);
        _lost = new(options.Accepts);
        _rejectsBarriers = options.Rejects.HasFlag(GapKinds.MissingBarrier);
        Coverage = new(Sandbox, _races, _generators, subject.Entry.Method);
        Scheduler = new(options.UncontrolledTimeout)
        {
            JumpMax = options.TimeJumpMax,
            AllowsIdleTime = options.TimeJumpMax > TimeSpan.Zero,
            Observer = Coverage,
            Detector = _races,
            Forked = () => Counters?.OnFork(),
            Stopping = _races.OnStop,
        };
        var copies = (Delegate[])
            new ObjectCopier(Sandbox.Inward, _twins).Copy(new Delegate[] { subject.Create, subject.Execute, subject.Check! })!;
        _subject = new(subject.Entry, (Func<object?>)copies[0], (Func<object?, object?, object?>)copies[1])
        {
            Check = (Action<object?>?)copies[2],
        };
        _captured = new(copies, Sandbox, keepsAll: options.Accepts.HasFlag(GapKinds.CapturedObject));
        _alone = new(options.UncontrolledTimeout) { Observer = Coverage, HasExactTimers = true };
        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
    }

    /// <summary>The work so far, in schedules of the usual length.</summary>
    public long Effort => Summary.Runs + ((Scheduler.Steps + _alone.Steps) / StepBudget.UsualSteps) + (Summary.Calls.Known / UsualCalls);

    public Sandbox Sandbox { get; }

    /// <summary>The scheduler of the judged runs, with the trace of the last.</summary>
    public Scheduler Scheduler { get; }

    public Coverage Coverage { get; }

    public FuzzSummary Summary { get; private set; }

    /// <summary>Whether the program is one call of a function that starts its own threads.</summary>
    public bool IsScenario { get; init; }

    /// <summary>Whether one thread makes all calls, so that they can overlap only with the object's own threads.</summary>
    public bool HasOneCaller { get; init; }

    /// <summary>Whether the class is its own model, so that whatever it does with one thread is right.</summary>
    public bool IsOwnModel { get; init; }

    /// <summary>Null if they always start anew. Instances that are compared with each other must be of one variant.</summary>
    public CapturedCounters? Counters => IsOwnModel ? null : _captured.Counters;

    /// <inheritdoc cref="FuzzSummary.Operations"/>
    public IReadOnlyList<OperationSummary> Operations => _judge.Operations;

    /// <summary>Whether any run had more than one possible schedule.</summary>
    public bool WasConcurrent { get; private set; }

    /// <inheritdoc cref="RaceDetector.Suspect"/>
    public Access? Suspect => _races.Suspect;

    /// <summary>The gaps that <see cref="Coverage"/> cannot observe.</summary>
    public IEnumerable<Gap> OtherGaps =>
        _captured
            .Kept.Select(static name => new Gap(GapKinds.CapturedObject, name))
            .Concat(_captured.Reset.Select(static name => new Gap(GapKinds.ResetVariable, name)))
            .Concat(_barriers.Gaps)
            .Concat(_judge.Gaps);

    public bool ReadsClock { get; private set; }

    public int FillCallsMax =>
        _options.ExplicitPrograms is not null
            ? _options.FillCallsMax
            : Math.Min(_options.FillCallsMax, StepBudget.CallsOfRunMax(Summary.Calls.Known, Scheduler.Steps - Scheduler.SetUp.Steps));

    /// <summary>The work so far, for the <see cref="StepBudget"/>.</summary>
    public long Steps =>
        StepBudget.Charge(
            Scheduler.Steps
                + _alone.Steps
                + _overheadSteps
                + _generators.Steps
                + ((_captured.Restored + (Sandbox.Statics?.Restored ?? 0)) / 4),
            Scheduler.SetUp.Steps + _alone.SetUp.Steps + _generators.Steps
        );

    /// <summary>Returns null if the run passes.</summary>
    public Failure<TInput>? Execute(ConcurrentProgram<PlannedCall<TInput>> program, IStrategy strategy, ulong seed)
    {
        Scheduler.Memory = _rejectsBarriers || Summary.Runs < BarrierRunsMin || seed % BarrierPeriod == 0 ? _barriers : null;
        var failure = Judge(program, strategy, seed, stale: null);
        if (failure is not null && Scheduler.Overtaking is { } overtaking)
        {
            // The second run leaves the scheduler with the failure's trace.
            return CountsOnTick(failure, overtaking) ? null : Judge(program, new ReplayStrategy(failure.Switches), seed, stale: null);
        }

        return failure
            ?? (
                _barriers.Candidates.Count > 0 || _barriers.FlagOfCollection is not null
                    ? FindMissingBarrier(new(program, [.. Scheduler.Switches], seed))
                    : null
            );
    }

    /// <summary>
    /// Ends the search. Returns a run that has passed, but fails from now on; null for none. A lost update also lacks a barrier, but its wrong
    /// result says more. So a barrier is reported only after the search.
    /// </summary>
    public Replay<TInput>? RejectDeferred()
    {
        if (_lost.Reject() is { } lost)
        {
            return lost;
        }

        _rejectsBarriers |= _options.Strict;
        return _options.Strict ? _firstWithoutBarrier : null;
    }

    public Boundary<TInput> FindBoundary(TInput[] calls)
    {
        var run = StartAlone(calls, variant: 0, preempts: false);
        var taken = new HashSet<(SiteId, int)>();
        Coverage.Listener = site =>
        {
            if (run.History is [.., { Returned: long.MaxValue }])
            {
                taken.Add((site, run.History.Count - 1));
            }
        };
        _ = Drive(_alone, run);
        Coverage.Listener = null;
        return _boundaries.Choose(calls, taken);
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.FirstChanceException -= OnThrown;
        Scheduler.Dispose();
        _alone.Dispose();
        Sandbox.Dispose();
    }

    private static ConcurrentProgram<PlannedCall<TInput>> Serial(IEnumerable<TInput> calls) =>
        new([.. calls.Select(static (call, id) => new PlannedCall<TInput>(call, id, 0))], [], []);

    /// <summary>
    /// Whether a failure in the middle of a tick shows only that the test counts on that tick, as <c>Assert.Equal(2, ticks)</c> does. The test
    /// then also fails if the tick has not begun at all. That may be at an earlier assertion, or at one whose read was the data race.
    /// </summary>
    private bool CountsOnTick(Failure<TInput> failure, Overtaking overtaking)
    {
        var strategy = new ReplayStrategy(failure.Switches[..overtaking.SwitchesBefore]) { LateTick = overtaking };
        return Judge(failure.Program, strategy, failure.Seed, stale: null) is { } late
            && (late.Kind == failure.Kind || failure.Kind.IsOfTest || failure.Kind.Type == typeof(DataRaceException));
    }

    /// <summary>Replays the run that has just passed with stale reads. A run that has skipped time is left out, because it may fail for that.</summary>
    private Failure<TInput>? FindMissingBarrier(Replay<TInput> passed)
    {
        if (_barriers.FlagOfCollection is { } flag && _barriers.Report(flag) is { } ofCollection)
        {
            var trace = new TraceWriter<TInput, TOutput>(Sandbox, [.. Scheduler.Trace], _lastHistory) { IsScenario = IsScenario };
            return Defer(ofCollection, () =>
                new Finding("the reader then uses a collection whose last change it may not see").With(trace.Write())
            );
        }

        var candidates = Scheduler.Skipped.Total + Scheduler.Host.Paused == TimeSpan.Zero ? _barriers.Candidates.ToArray() : [];
        for (var tried = 0; tried < Math.Min(candidates.Length, StaleReplaysMax); tried++)
        {
            var at = (int)(((passed.Seed / BarrierPeriod) + (ulong)tried) % (ulong)candidates.Length);
            if (
                (_rejectsBarriers || !_barriers.IsKnown(candidates[at]))
                && Judge(passed.Program, new ReplayStrategy(passed.Switches), passed.Seed, stale: at) is { MayBeChance: false } failure
                && Scheduler.Skipped.Total == TimeSpan.Zero
                && _barriers.Candidates.ElementAtOrDefault(at) == candidates[at]
                && _barriers.Report(candidates[at]) is { } gap
            )
            {
                return Defer(gap, () => failure.Describe().After("the read may give the old value, and then: "));
            }
        }

        return null;

        Failure<TInput>? Defer(Gap gap, Func<Finding> describe)
        {
            _firstWithoutBarrier ??= passed;
            return _rejectsBarriers
                ? new(passed.Program, passed.Switches, passed.Seed, FailureKind.MissingBarrier, () =>
                    describe().After($"{gap}\n{gap.Mend}\n{gap.Acceptance}\n")
                )
                : null;
        }
    }

    /// <summary>Runs the program once. <c>stale</c> is as for <see cref="BarrierDetector.BeginRun"/>.</summary>
    private Failure<TInput>? Judge(ConcurrentProgram<PlannedCall<TInput>> program, IStrategy strategy, ulong seed, int? stale)
    {
        Scheduler.Reset(strategy, new(s_start, seed));
        _races.Reset();
        _barriers.BeginRun(stale);
        var isCrossing = strategy is ReplayStrategy { HasCrossing: true };
        var run = Start(Scheduler, program, isCrossing ? SkippedTime.BeforeCrossing : TimeSpan.Zero);
        var hang = Drive(Scheduler, run);
        if (stale is not null && run.IsRestless)
        {
            return null;
        }

        RequireRest(run);
        ReadsClock |= Scheduler.Host.HasClockBeenRead;
        WasConcurrent |= Scheduler.WasConcurrent;
        var history = _lastHistory = [.. run.History];
        if (stale is null)
        {
            var counts = CallCounts.Of(history);
            Summary = Summary.Plus((IsScenario || HasOneCaller) && Scheduler.HasOverlap ? counts with { Overlapping = 1 } : counts);
        }

        var jumped = Scheduler.Skipped.Total;
        var caught = FindCaught();
        if (
            caught is null
            && jumped > TimeSpan.Zero
            && Scheduler.Failure?.GetBaseException() is TimeoutException or OperationCanceledException
        )
        {
            // Virtual time jumped while threads could run, so this timeout comes from a simulated stall and is no bug. Record it as a gap
            // in the coverage.
            Coverage.Add(GapKinds.EarlyTimeout, Scheduler.Failure.GetBaseException().GetType().Name);
            return null;
        }

        var rejected = Array.FindIndex(run.FailedTasks, one => one.Gap == _lost.Rejected);
        var unawaited = rejected < 0 ? run.Unawaited : run.FailedTasks[rejected];
        var lost = unawaited?.Failure;
        var thrown = caught ?? Scheduler.Failure ?? lost;
        hang = hang is not null && thrown is null && _judge.ExplainsHang(history) ? null : hang;
        var isOfDisposal =
            run.Disposal == Disposal.Threw
                ? IsOwnModel && thrown == Scheduler.Failure
                : run.Disposal == Disposal.Unfinished && thrown is null;

        // If the calls themselves take time, the new second may begin at another call than with one thread.
        var isComparable = !isCrossing || Scheduler.Host.Elapsed - Scheduler.Skipped.BetweenCalls < SkippedTime.Moment;
        var wrong = (thrown is null || isOfDisposal) && isComparable ? _judge.FindWrong(history, run.Waits, isCrossing) : null;
        if (isOfDisposal && (wrong is not null || FailsAlone(run.Disposal, history)))
        {
            Coverage.Add(Gap.OfDisposal);
            thrown = null;
            hang = null;
        }

        if (thrown is null && wrong is null && hang is null)
        {
            foreach (var (_, gap) in IsOwnModel && stale is null && jumped == TimeSpan.Zero ? run.FailedTasks : [])
            {
                _lost.Investigate(gap, new(program, [.. Scheduler.Switches], seed), trial => FindLostSerially(history, trial));
            }

            return null;
        }

        var thrower = run switch
        {
            { Thrower: { } at } => IsScenario ? "the scenario" : $"'{ValueText.Of(history[at].Input)}'",
            { IsChecking: true } => "the invariant",
            _ => $"code outside the calls, on {Scheduler.FailedThread},",
        };
        var trace = new TraceWriter<TInput, TOutput>(Sandbox, [.. Scheduler.Trace], history) { IsScenario = IsScenario };
        var kind =
            thrown?.GetBaseException() is { } cause ? FailureKind.Of(cause, trace.OriginOf(cause), Coverage.TestClass)
            : wrong is null ? new(typeof(Hang))
            : FailureKind.OfWrongResult(_judge.WrongException);

        kind = kind with { IsOfInvariant = run.IsChecking && thrown is not null && thrown == Scheduler.Failure && !kind.IsCrash };

        // An exception that no call has received ends a real process.
        var isUnhandled =
            thrown is not null
            && thrown == Scheduler.Failure
            && run.Thrower is null
            && !run.IsChecking
            && !FailedAssertions.IsAssertion(kind.Type);
        return new(program, [.. Scheduler.Switches], seed, isUnhandled ? kind with { IsCrash = true, MayFollowExpiry = false } : kind, () =>
            (IsScenario ? Describe() : Describe().With(program, history, run.Waits)).With(trace.Write()) with
            {
                Advice = AdviceOn(jumped),
            }
        )
        {
            MayBeChance = wrong is not null && _judge.MayBeChance,
            WrongOperation = kind.Type == typeof(CheckResult) ? _judge.WrongOperation : null,
        };

        Finding Describe() =>
            thrown switch
            {
                DataRaceException race => new($"{trace.Describe(race)}\n{GapOf(race.Accesses[0]).Acceptance}"),
                BrokenInvariantException => new(thrown.Message),
                not null when thrown == caught => new(
                    $"an assertion failed, and {thrown.GetType().Name} did not reach the test: {trace.Describe(thrown)}\n{Gap.OfCaught(thrown).Acceptance}",
                    Exception: run.Outside(thrown)
                ),
                not null when thrown == lost => new(
                    $"a task that nobody awaits threw {thrown.GetType().Name}: {trace.Describe(thrown)}\n{unawaited?.Gap.Acceptance}",
                    Exception: run.Outside(thrown)
                ),
                not null => new($"{thrower} threw {thrown.GetType().Name}: {trace.Describe(thrown)}", Exception: run.Outside(thrown)),
                _ => wrong is null ? new(trace.Describe(hang!)) : new(null, wrong),
            };
    }

    private Gap GapOf(Access access) => access.GapAt(Sandbox.Find(access.Site)?.Place ?? "unknown");

    private void RequireRest(ControlledRun<TInput, TOutput> run)
    {
        if (!run.IsRestless)
        {
            return;
        }

        var gap = Gap.OfRestlessWork;
        Coverage.Add(gap);
        if (!_options.Accepts.Covers(gap))
        {
            throw new LinearizabilityException(
                $"{gap}: a thread was still running after {_options.StepsMax} steps (StepsMax)\n"
                    + $"let it wait instead of spinning, or raise StepsMax; {gap.Acceptance}, and the invariant runs beside that work"
            )
            {
                Seed = Summary.Seed,
            };
        }
    }

    private TOutput[] RunAlone(TInput[] calls, int variant, bool preempts)
    {
        var run = StartAlone(calls, variant, preempts);
        _ = Drive(_alone, run);
        _disposalsAlone.Add(run.Disposal);
        return [.. run.History.TakeWhile(static one => one.IsKnown).Select(static one => one.Output!)];
    }

    /// <summary>The exceptions of discarded tasks if the calls run one at a time, with rest between them; null if a call blocks.</summary>
    private IEnumerable<Gap>? FindLostSerially(Operation<TInput, TOutput>[] history, int trial)
    {
        var calls = history.OrderBy(one => trial % 2 == 0 ? one.Returned : one.Invoked).Select(static one => one.Input);
        _alone.Reset(new ReplayStrategy([]), new(s_start, (ulong)trial));
        var run = Start(_alone, Serial(calls));
        run.SettlesEachCall = true;
        _ = Drive(_alone, run);
        return _alone.IsFinished ? run.FailedTasks.Select(static one => one.Gap) : null;
    }

    /// <summary>Whether the disposal has also failed like this with one thread, as that of a lock does which the calls have left taken.</summary>
    private bool FailsAlone(Disposal disposal, Operation<TInput, TOutput>[] history)
    {
        if (!_disposalsAlone.Contains(disposal))
        {
            _ = RunAlone([.. history.OrderBy(static one => one.Returned).Select(static one => one.Input)], variant: 0, preempts: false);
        }

        return _disposalsAlone.Contains(disposal);
    }

    private ControlledRun<TInput, TOutput> StartAlone(TInput[] calls, int variant, bool preempts)
    {
        IStrategy strategy = preempts ? new RandomStrategy((ulong)variant).Next() : new ReplayStrategy([]);
        VirtualHost host = variant switch
        {
            Variants.Reseeded => new(s_start, ulong.MaxValue),
            Variants.OtherDate => new(s_otherStart, 0),
            Variants.StoppedClock => new(s_start, 0) { HasStoppedClock = true },
            _ => new(s_start.AddMilliseconds(variant * 7), (ulong)variant) { TicksPerRead = variant },
        };
        _alone.Reset(strategy, host);
        return Start(_alone, Serial(calls));
    }

    private ControlledRun<TInput, TOutput> Start(
        Scheduler scheduler,
        ConcurrentProgram<PlannedCall<TInput>> program,
        TimeSpan firstWait = default
    )
    {
        _cancellation.ThrowIfCancellationRequested();
        _overheadSteps += StepBudget.RunSteps + (program.Count * StepBudget.CallSteps);
        _generators.BeginRun(Scheduler.Steps + _alone.Steps);
        scheduler.Host.GuidSalt = _generators.KeptRuns;
        Sandbox.Statics?.Restore(_generators.Keeps);
        _captured.Restore();
        Coverage.BeginRun();
        var run = new ControlledRun<TInput, TOutput>(
            scheduler,
            Sandbox,
            new(_twins),
            scheduler == _alone ? _subject with { Check = null } : _subject,
            _options
        )
        {
            FirstWait = firstWait,
        };
        run.Start(program);
        return run;
    }

    private string AdviceOn(TimeSpan jumped)
    {
        var lines = _captured.Kept.Select(static name => $"{new Gap(GapKinds.CapturedObject, name)}\n").ToList();
        lines.AddRange(Counters?.Variant is { } variant ? [$"the run began with the captured {variant}\n"] : []);
        if (jumped > TimeSpan.Zero)
        {
            lines.Add(
                $"{ValueText.Of(jumped.TotalMilliseconds)} ms passed while threads could run; a lower TimeJumpMax rules that out, but also hides each race that needs it\n"
            );
        }

        return string.Concat(lines);
    }

    private void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (ControlledThread.Current is { } thread && thread.Scheduler == Scheduler && !Scheduler.IsAborting && Scheduler.Failure is null)
        {
            _overheadSteps += StepBudget.ThrowSteps;
            Coverage.Assertions.Note(thrown.Exception);
            if (thread.AtomicDepth == 0)
            {
                Scheduler.Note(thread, StepKind.Throw, reference: thrown.Exception);
            }
        }
    }

    /// <summary>A failed assertion that has not ended the run, and that the test neither expects nor accepts.</summary>
    private Exception? FindCaught()
    {
        if (Coverage.Assertions.FindUnexpected(isStrict: true) is not { } any || any == Scheduler.Failure)
        {
            return null;
        }

        // A loop that gives up throws its last attempt's failure, which is the one to report.
        if (any.GetType() == Scheduler.Failure?.GetBaseException().GetType())
        {
            return null;
        }

        Coverage.Add(Gap.OfCaught(any));
        return Coverage.Assertions.FindUnexpected(_options.Strict, _options.Accepts);
    }

    /// <summary>Lets the threads run to the end, and unwinds those that remain. Returns a hang that the model does not allow.</summary>
    private Hang? Drive(Scheduler scheduler, ControlledRun<TInput, TOutput> run)
    {
        var (hang, isControlled) = (default(Hang), true);
        try
        {
            for (long patience = StepBudget.UsualSteps; hang is null; )
            {
                var halt = scheduler.Run(patience);
                if (halt == Halt.Stuck || scheduler.IsFinished || scheduler.Failure is not null || _judge.MayWait([.. run.History]))
                {
                    break;
                }

                var limit = (long)_options.StepsMax * (run.IsCreated ? 1 : CreationFactor);
                hang =
                    halt == Halt.Idle || patience >= limit
                        ? new(scheduler.Threads, halt == Halt.Idle ? null : limit, !IsScenario && !IsOwnModel)
                        : null;
                patience = Math.Min(limit, 8 * patience);
            }

            if (hang is not null && !_hasHung)
            {
                _hasHung = true;
                isControlled = !SpinWait.SpinUntil(() => scheduler.HasEscape || hang.HasResolved, s_escapeTime);
            }
        }
        finally
        {
            run.Unawaited = Coverage.EndRun(_options.Accepts);
            run.FailedTasks = Coverage.FailedTasks;
            isControlled &= scheduler.Abort(keepsStacks: hang is not null);
        }

        run.Mistake?.Throw();
        if (isControlled && !scheduler.HasEscape && (hang is null || Coverage.FSharpCall is null))
        {
            return hang;
        }

        if (Coverage.FSharpCall is { } call)
        {
            throw new NotSupportedException(
                $"F#'s {call} uses threads or timers that no schedule controls; use tasks and channels, or use Fuzz"
            );
        }

        var place = new TraceWriter<TInput, TOutput>(Sandbox, [.. scheduler.Trace], []).DescribeEscape(scheduler.Running.Site);
        throw new NotSupportedException(
            $"the object waits for something that no schedule controls, such as I/O or a thread that it has not started itself{place}; replace that with a fake, or use Fuzz"
        );
    }
}
