using System.Runtime.ExceptionServices;
using Wetware.Core;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>
/// Runs one test, whose thread switches the scheduler chooses. Invariant: nothing in it depends on real time, except the timeouts after
/// which it gives up.
/// </summary>
internal sealed class Exploration<TInput, TOutput> : IDisposable
{
    /// <summary>
    /// The scheduler steps that a schedule may take on average; a program with longer schedules gets fewer of them. It is also the number
    /// of steps without progress after which the model is asked whether the calls may block.
    /// </summary>
    private const int UsualSteps = 5_000;

    /// <summary>The number of calls whose recording and checking cost as much as running one short schedule.</summary>
    private const int UsualCalls = 16;

    /// <summary>The factor by which the option <c>StepsMax</c>, the limit for a livelock, is raised while the object is created.</summary>
    private const int CreationFactor = 100;

    /// <summary>The minimum number of schedules for each program, however many steps they take.</summary>
    private const int SchedulesMin = 4;

    private static readonly DateTime s_start = new(2025, 1, 1, 0, 0, 0, DateTimeKind.Utc);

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
    private readonly Sandbox _sandbox;
    private readonly Scheduler _scheduler;

    /// <summary>Runs the sequential programs of a judge, while the other scheduler still has the trace of the judged run.</summary>
    private readonly Scheduler _alone;
    private readonly CapturedObjects _captured;
    private readonly RaceDetector _races;
    private readonly CodeGenerators _generators;
    private readonly Coverage _coverage;
    private readonly TimeAssumptions _time;
    private readonly Twins _twins = new();
    private readonly Subject _subject;
    private Prng _random;
    private FuzzSummary _summary;

    /// <summary>The kind of the failure that is being shrunk. Other failures are other bugs, and are ignored from then on.</summary>
    private FailureKind? _shrunk;
    private long _overheadSteps;
    private bool _isScenario;
    private bool _hasHung;
    private bool _wasConcurrent;

    /// <param name="judge">Creates the judge, which may use <see cref="RunAlone"/>.</param>
    /// <param name="subject">The code under test.</param>
    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    public Exploration(
        Func<Func<TInput[], int, TOutput[]>, IJudge<TInput, TOutput>> judge,
        Subject subject,
        ExploreOptions options,
        CancellationToken cancellationToken
    )
    {
        _options = options;
        _cancellation = cancellationToken;
        _summary = new(options.Begin(), 0, 0, default);
        _random = new(_summary.Seed);
        _judge = judge(RunAlone);
        _sandbox = new(subject.Entry.Method.Module.Assembly, s_libraries);
        _sandbox.Statics = options.Accepts.HasFlag(GapKinds.StaticFields) ? null : new(_sandbox.IsUsers, _sandbox.Contains);
        _generators = new(_sandbox.IsPackage);
        _races = new(_sandbox.Contains, options.Accepts, options.Strict);
        _coverage = new(_sandbox, _races, _generators, subject.Entry.Method);
        _scheduler = new(options.UncontrolledTimeout)
        {
            JumpMax = options.TimeJumpMax,
            AllowsIdleTime = options.TimeJumpMax > TimeSpan.Zero,
            Observer = _coverage,
            Detector = _races,
        };
        _time = new(options, _scheduler, _sandbox, _coverage.TestClass);
        var copies = (Delegate[])new ObjectCopier(_sandbox.Inward, _twins).Copy(new Delegate[] { subject.Create, subject.Execute })!;
        _subject = new(subject.Entry, (Func<object?>)copies[0], (Func<object?, object?, object?>)copies[1]);
        _captured = new(copies, _sandbox, keepsAll: options.Accepts.HasFlag(GapKinds.CapturedObject));
        _alone = new(options.UncontrolledTimeout) { Observer = _coverage, HasExactTimers = true };
        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
    }

    /// <summary>The work so far, in schedules of the usual length.</summary>
    public long Effort => _summary.Runs + ((_scheduler.Steps + _alone.Steps) / UsualSteps) + (_summary.Calls.Known / UsualCalls);

    /// <summary>Whether the test is one case of a property. It then writes no summary, and FsCheck says how to replay it.</summary>
    public bool IsSilent { get; init; }

    /// <summary>The work so far, for the <see cref="StepBudget"/>.</summary>
    private long Steps =>
        _scheduler.Steps
        + _alone.Steps
        + _overheadSteps
        + _generators.Steps
        + ((_captured.Restored + (_sandbox.Statics?.Restored ?? 0)) / 4);

    /// <param name="draw">Generates the test program with the given sequence number.</param>
    /// <param name="shrinker">Returns simpler variants of a call; null if the program must not be shrunk.</param>
    public FuzzSummary Run(Func<Prng, int, ConcurrentProgram<TInput>> draw, Func<TInput, IEnumerable<TInput>>? shrinker)
    {
        _isScenario = shrinker is null;
        var budget = _options.ExplicitPrograms is null ? new StepBudget() : null;
        for (var number = 0; number < _options.Programs && budget?.IsSpent(Steps) != true; number++)
        {
            var id = 0;
            var program = draw(_random.Fork(), number).Select((call, client) => new PlannedCall<TInput>(call, id++, client));
            Failure<TInput>? first;
            do
            {
                first = Search(program, _options.Schedules, limitsSteps: !_isScenario || budget is not null);
            } while (first is null && budget?.Note(Steps, _coverage.Lines.Progress) == true && !budget.IsSpent(Steps));

            if (first is not null)
            {
                var runs = _summary.Runs;
                _shrunk = first.Kind;
                var least = new Shrinker<TInput, TOutput>(
                    this,
                    first,
                    _random.Next(),
                    _options.ShrinkSchedules,
                    _options.ClientsMax
                ).Shrink(shrinker);
                var finding = least.Describe();

                // Format the exception here: printing a stack trace may load assemblies, which the sandbox with the rewritten code cannot
                // do once it is unloaded.
                _ = finding.Exception?.ToString();
                var text = _isScenario
                    ? $"schedule {runs}, shrunk from {first.Switches.Length} switches to {least.Switches.Length}"
                    : $"schedule {runs}, shrunk from {program.Count} calls and {first.Switches.Length} switches to {least.Program.Count} and {least.Switches.Length}:\n{least.Program}";
                throw new LinearizabilityException(
                    finding.Report(text, IsSilent ? null : _summary.Seed, _options.ReportFolder),
                    finding.Exception
                )
                {
                    Result = finding.Result,
                    Seed = _summary.Seed,
                    Calls = least.Program.Count,
                    Interleaving = finding.Interleaving?.ToString(),
                };
            }
        }

        if (_isScenario && !_wasConcurrent)
        {
            Require(GapKinds.SingleThread, "the scenario", "so no race was checked");
        }
        else if (_isScenario && _summary.OverlappingRuns == 0)
        {
            _coverage.Add(GapKinds.SingleThread, "the scenario, at any one time,");
        }

        if (_sandbox.NotRewritten.FirstOrDefault(static one => one.Location.Length == 0) is { } inMemory)
        {
            Require(GapKinds.Assembly, inMemory.GetName().Name!, "because it has no file");
        }

        if (_coverage.StarvedTimer is { } timer)
        {
            Require(GapKinds.Timer, timer, "so its work was not checked (a shorter timer or wait may always come first)");
        }

        if (_sandbox.Statics?.FindUnrestored() is { } type)
        {
            Require(GapKinds.StaticFields, type, "because they reach too many objects, and a run has changed them");
        }

        if (_sandbox.Statics?.FindSignalled() is { } signal)
        {
            Require(GapKinds.StaticFields, signal, "so only the first run saw it before it was set or cancelled");
        }

        foreach (var gap in _captured.Kept.Select(static name => new Gap(GapKinds.CapturedObject, name)).Concat(_judge.Gaps))
        {
            _coverage.Add(gap.Kind, gap.Name);
        }

        var summary = _summary with
        {
            Unchecked = _coverage.Gaps,
            Unreached = _coverage.Lines.Unreached,
            NeverOverlapped = _coverage.Lines.NeverOverlapped,
        };
        var hasNews =
            summary.Unchecked.Any(gap => !_options.Accepts.HasFlag(gap.Kind))
            || summary.Unreached.Count + summary.NeverOverlapped.Count > 0;
        if (hasNews && !IsSilent)
        {
            TestOutput.WriteLine(summary.ToString());
        }

        return summary;
    }

    /// <summary>
    /// Tries random schedules of a program, and returns the first failure, or null. With <c>limitsSteps</c>, it tries fewer schedules if
    /// they are long.
    /// </summary>
    public Failure<TInput>? Search(ConcurrentProgram<PlannedCall<TInput>> program, int schedules, bool limitsSteps = true)
    {
        var (strategy, stepsEnd) = (new RandomStrategy(_random.Next()), _scheduler.Steps + ((long)schedules * UsualSteps));
        for (var tried = 0; tried < schedules && (!limitsSteps || tried < SchedulesMin || _scheduler.Steps < stepsEnd); tried++)
        {
            var next = strategy.Next();
            var seed = _random.Next();
            var failure = Try(program, next, seed);
            if (failure is null && _races.Suspect is { } suspect && tried + 1 < schedules)
            {
                tried++;
                failure = Try(program, new PostponingStrategy([.. _scheduler.Switches], suspect.Activity, suspect.Step), seed);
            }

            if (failure is not null)
            {
                return failure;
            }

            if (!_scheduler.WasConcurrent)
            {
                break;
            }
        }

        return null;
    }

    public Failure<TInput>? Try(ConcurrentProgram<PlannedCall<TInput>> program, IStrategy strategy, ulong seed)
    {
        var failure = Execute(program, strategy, seed);
        if (failure is null || (_shrunk is { } kind && failure.Kind != kind))
        {
            return null;
        }

        if (!_time.Excuses(failure.Kind, seed, other => Execute(program, other, seed)?.Kind))
        {
            return failure;
        }

        // A loop that catches up on each skipped moment would make all further idle times as slow as this one.
        _scheduler.AllowsIdleTime &= failure.Kind.Type != typeof(Hang) || _shrunk is not null;
        _coverage.Add(GapKinds.TimeAssumption, failure.Kind.ToString());
        return null;
    }

    private Failure<TInput>? Execute(ConcurrentProgram<PlannedCall<TInput>> program, IStrategy strategy, ulong seed)
    {
        _scheduler.Reset(strategy, new(s_start, seed));
        _races.Reset();
        var run = Start(_scheduler, program);
        var hang = Drive(_scheduler, run);
        _wasConcurrent |= _scheduler.WasConcurrent;
        var history = run.History.ToArray();
        var counts = CallCounts.Of(history);
        _summary = _summary.Plus(_isScenario && _scheduler.HasOverlap ? counts with { Overlapping = 1 } : counts);
        var jumped = _scheduler.Skipped.Total;
        var caught = FindCaught();
        if (
            caught is null
            && jumped > TimeSpan.Zero
            && _scheduler.Failure?.GetBaseException() is TimeoutException or OperationCanceledException
        )
        {
            // Virtual time jumped while threads could run, so this timeout comes from a simulated stall and is no bug. Record it as a gap
            // in the coverage.
            _coverage.Add(GapKinds.EarlyTimeout, _scheduler.Failure.GetBaseException().GetType().Name);
            return null;
        }

        var lost = _options.Accepts.HasFlag(GapKinds.UnobservedWork) ? null : run.Unawaited;
        var thrown = caught ?? _scheduler.Failure ?? lost;
        hang = hang is not null && thrown is null && _judge.ExplainsHang(history) ? null : hang;
        var wrong = thrown is null ? _judge.FindWrong(history) : null;
        if (thrown is null && wrong is null && hang is null)
        {
            return null;
        }

        var thrower =
            run.Thrower is not { } at ? $"code outside the calls, on {_scheduler.FailedThread},"
            : _isScenario ? "the scenario"
            : $"'{ValueText.Of(history[at].Input)}'";
        var trace = new TraceWriter<TInput, TOutput>(_sandbox, [.. _scheduler.Trace], history);
        var kind = thrown?.GetBaseException() is { } cause
            ? FailureKind.Of(cause, trace.OriginOf(cause), _coverage.TestClass)
            : new(wrong is null ? typeof(Hang) : typeof(CheckResult));

        // An exception that no call has received ends a real process.
        var isUnhandled =
            thrown is not null && thrown == _scheduler.Failure && run.Thrower is null && !FailedAssertions.IsAssertion(kind.Type);
        return new(program, [.. _scheduler.Switches], seed, kind with { IsCrash = kind.IsCrash || isUnhandled }, () =>
            (_isScenario ? Describe() : Describe().With(program, history)).With(trace.Write()) with
            {
                Advice = AdviceOn(jumped),
            }
        );

        Finding Describe() =>
            thrown switch
            {
                DataRaceException race => new($"{trace.Describe(race)}\nif you know that this is safe: {Gap.Remedy(race.Gap)}"),
                not null when thrown == caught => new(
                    $"an assertion failed, and {thrown.GetType().Name} did not reach the test: {trace.Describe(thrown)}\n{Gap.Remedy(GapKinds.CaughtAssertion)}",
                    Exception: run.Outside(thrown)
                ),
                not null when thrown == lost => new(
                    $"a task that nobody awaits threw {thrown.GetType().Name}: {trace.Describe(thrown)}\n{Gap.Remedy(GapKinds.UnobservedWork)}",
                    Exception: run.Outside(thrown)
                ),
                not null => new($"{thrower} threw {thrown.GetType().Name}: {trace.Describe(thrown)}", Exception: run.Outside(thrown)),
                _ => wrong is null ? new(trace.Describe(hang!)) : new(null, wrong),
            };
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.FirstChanceException -= OnThrown;
        _scheduler.Dispose();
        _alone.Dispose();
        _sandbox.Dispose();
    }

    /// <summary>Makes calls one after another on a new object, and returns the outputs until one blocks or fails.</summary>
    /// <param name="calls">The calls.</param>
    /// <param name="variant">Decides the random numbers, the time, and the schedule of the object's own threads.</param>
    private TOutput[] RunAlone(TInput[] calls, int variant)
    {
        IStrategy strategy = variant == 0 ? new ReplayStrategy([]) : new RandomStrategy((ulong)variant).Next();
        _alone.Reset(strategy, new(s_start.AddMilliseconds(variant * 7), (ulong)variant));
        var run = Start(_alone, new([.. calls.Select(static (call, id) => new PlannedCall<TInput>(call, id, 0))], [], []));
        _ = Drive(_alone, run);
        return [.. run.History.TakeWhile(static one => one.IsKnown).Select(static one => one.Output!)];
    }

    private ControlledRun<TInput, TOutput> Start(Scheduler scheduler, ConcurrentProgram<PlannedCall<TInput>> program)
    {
        _cancellation.ThrowIfCancellationRequested();
        _overheadSteps += StepBudget.RunSteps + (program.Count * StepBudget.CallSteps);
        _generators.BeginRun(_scheduler.Steps + _alone.Steps);
        _sandbox.Statics?.Restore(_generators.Keeps);
        _captured.Restore();
        _coverage.BeginRun();
        var run = new ControlledRun<TInput, TOutput>(scheduler, _sandbox, new(_twins), _subject, _options);
        run.Start(program);
        return run;
    }

    private string AdviceOn(TimeSpan jumped)
    {
        var lines = _captured.Kept.Select(static name => $"{new Gap(GapKinds.CapturedObject, name)}\n").ToList();
        if (_captured.Mock is { } mock)
        {
            lines.Add(
                $"the setups of the captured mock {mock} do not apply to rewritten code, which may be the cause; create it inside the test's function\n"
            );
        }

        if (jumped > TimeSpan.Zero)
        {
            lines.Add(
                $"{ValueText.Of(jumped.TotalMilliseconds)} ms passed while threads could run; if the test may assume that they do not, lower TimeJumpMax\n"
            );
        }

        return string.Concat(lines);
    }

    private void Require(GapKinds kind, string name, string reason)
    {
        _coverage.Add(kind, name);
        if (_options.Strict && !_options.Accepts.HasFlag(kind))
        {
            throw new LinearizabilityException($"{new Gap(kind, name)}, {reason}; {Gap.Remedy(kind)}") { Seed = _summary.Seed };
        }
    }

    private void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (
            ControlledThread.Current is { } thread
            && thread.Scheduler == _scheduler
            && !_scheduler.IsAborting
            && _scheduler.Failure is null
        )
        {
            _overheadSteps += StepBudget.ThrowSteps;
            _coverage.Assertions.Note(thrown.Exception);
            if (thread.AtomicDepth == 0)
            {
                _scheduler.Note(thread, StepKind.Throw, reference: thrown.Exception);
            }
        }
    }

    /// <summary>A failed assertion that has not ended the run, and that the test neither expects nor accepts.</summary>
    private Exception? FindCaught()
    {
        if (_coverage.Assertions.FindUnexpected(isStrict: true) is not { } any || any == _scheduler.Failure)
        {
            return null;
        }

        // A loop that gives up throws its last attempt's failure, which is the one to report.
        if (any.GetType() == _scheduler.Failure?.GetBaseException().GetType())
        {
            return null;
        }

        _coverage.Add(GapKinds.CaughtAssertion, any.GetType().Name);
        return _options.Accepts.HasFlag(GapKinds.CaughtAssertion) ? null : _coverage.Assertions.FindUnexpected(_options.Strict);
    }

    /// <summary>Lets the threads run to the end, and unwinds those that remain. Returns a hang that the model does not allow.</summary>
    private Hang? Drive(Scheduler scheduler, ControlledRun<TInput, TOutput> run)
    {
        var (hang, isControlled) = (default(Hang), true);
        try
        {
            for (long patience = UsualSteps; hang is null; )
            {
                var halt = scheduler.Run(patience);
                if (halt == Halt.Stuck || scheduler.IsFinished || scheduler.Failure is not null || _judge.MayWait([.. run.History]))
                {
                    break;
                }

                var limit = (long)_options.StepsMax * (run.IsCreated ? 1 : CreationFactor);
                hang =
                    halt == Halt.Idle || patience >= limit ? new(scheduler.Threads, halt == Halt.Idle ? null : limit, !_isScenario) : null;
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
            run.Unawaited = _coverage.EndRun();
            isControlled &= scheduler.Abort(keepsStacks: hang is not null);
        }

        run.Mistake?.Throw();
        if (isControlled && !scheduler.HasEscape)
        {
            return hang;
        }

        var place = new TraceWriter<TInput, TOutput>(_sandbox, [.. scheduler.Trace], []).DescribeEscape(scheduler.Running.Site);
        throw new NotSupportedException(
            $"the object waits for something that no schedule controls, such as I/O or a thread that it has not started itself{place}; replace that with a fake, or use Fuzz"
        );
    }
}
