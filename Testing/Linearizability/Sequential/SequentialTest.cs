using FsCheck;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Linearizability.Exploring;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Sequential;

/// <summary>Runs a test whose specification is the sequential behaviour of its own class.</summary>
internal sealed class SequentialTest
{
    /// <summary>The schedules of each program within a budget. With generated arguments, the right calls are rarer than the right schedule.</summary>
    private const int BudgetSchedules = 12;

    /// <summary>A case of a property goes on up to this many programs, until calls have overlapped and each operation has returned.</summary>
    private const int CaseProgramsMax = 24;

    /// <summary>Likewise if it would otherwise fail for an operation that has never returned. One of 100 cases may be unlucky.</summary>
    private const int FailingCaseProgramsMax = 400;

    /// <summary>How long background work gets on real threads, where its end cannot be seen.</summary>
    private static readonly TimeSpan s_settleTime = TimeSpan.FromMilliseconds(1);

    private readonly ClassSpec _spec;
    private readonly ResultReader _reader;
    private readonly Arbitrary<object?[]>[] _arguments;
    private readonly Gen<Invocation>[] _calls;
    private readonly Subject _subject;

    /// <param name="spec">The test.</param>
    /// <param name="generators">The generators of FsCheck's configuration.</param>
    public SequentialTest(ClassSpec spec, IArbMap generators)
    {
        var entry = spec.Operations.FirstOrDefault()?.Source
            ?? throw new InvalidOperationException("the test has no operation; add one with Operation");
        var arguments = new Arguments(generators);
        _spec = spec;
        _reader = new(entry.Method.Module.Assembly);
        _arguments = Array.ConvertAll(spec.Operations, one => one.Arguments(arguments));
        _calls =
        [
            .. spec.Operations.Select((one, number) => _arguments[number].Generator.Select(all => new Invocation(number, one.Name, all))),
        ];
        _subject = new(entry, spec.Create, Bind(_reader, Finishing(spec.Operations)))
        {
            Check =
                spec.Invariants.Length == 0
                    ? null
                    : Checking(Finishing(spec.Invariants), [.. spec.Invariants.Select(static one => one.Name.ToString())]),
        };
    }

    /// <param name="options">The options.</param>
    /// <param name="isCase">Whether this is one of many short tests, which together must cover programs of all shapes.</param>
    /// <param name="stop">Cancels the test.</param>
    public FuzzSummary Explore(ExploreOptions options, bool isCase, CancellationToken stop)
    {
        if (options is { ExplicitPrograms: null, ExplicitSchedules: null })
        {
            options = options with { Schedules = BudgetSchedules };
        }

        SequentialJudge judge = null!;
        using var runner = new ProgramRunner<Invocation, CallResult>(
            runAlone => judge = new SequentialJudge(_spec, _reader, runAlone, options.Accepts),
            _subject,
            options,
            stop
        )
        {
            IsOwnModel = true,
            HasOneCaller = Array.TrueForAll(_spec.Operations, one => one.Group?.Equals(_spec.Operations[0].Group) == true),
        };
        var rules = new CallerRules(_spec.Operations, options.CallsMax);
        var programs = new ProgramGenerator(_calls, _spec.Operations, options, runner, rules);
        var first = isCase ? ProgramGenerator.SmallPrograms + (int)(options.Seed.GetValueOrDefault() % 8) : 0;
        var overlapsMin = options.ClientsMax > 1 ? 1 : 0;
        var exploration = new Exploration<Invocation, CallResult>(runner, options)
        {
            IsSilent = isCase,
            Allows = rules.Allows,
            WantsMore = count => isCase && IsIncomplete(count),
        };
        return exploration
            .Run((random, number) => Settled(Draw(random, rest => programs.Draw(rest, first + number))), Shrink)
            .RequireCoverage(overlapsMin, "the calls touch no shared memory in code that can be rewritten, or all have a single caller");

        bool IsIncomplete(int count) =>
            count < CaseProgramsMax
                ? runner.Summary.OverlappingRuns < overlapsMin || !judge.HasEachReturned
                : count < FailingCaseProgramsMax
                    && !judge.HasEachReturned
                    && options.Strict
                    && options.Accepts.FindFailing(judge.Gaps) is not null;

        ConcurrentProgram<Invocation> Settled(ConcurrentProgram<Invocation> program) =>
            judge.ShowsProgress ? program with { After = [Invocation.Settle, .. program.After] } : program;
    }

    public FuzzSummary Fuzz(FuzzOptions options, CancellationToken stop)
    {
        var (disposal, rules) = (new RealDisposal(), new CallerRules(_spec.Operations, options.CallsMax));
        using var runner = new ThreadRunner<object?, Invocation, CallResult>(_subject.Create, Execute, disposal.DisposeOf, options, stop)
        {
            Check = _subject.Check,
        };
        var campaign = new Campaign<Invocation, CallResult, object?>(
            new SequentialJudge(_spec, _reader, RunAlone, options.Accepts),
            (random, progress) =>
                Draw(random, rest =>
                    rules.Arrange(
                        ConcurrentProgram<Invocation>.Draw(
                            Gen.OneOf(_calls),
                            rest,
                            options.ClientsMax,
                            options.CallsMax,
                            Math.Pow(progress, 3)
                        )
                    )
                ),
            Shrink,
            runner,
            options,
            stop
        )
        {
            Allows = rules.Allows,
        };
        var summary = campaign.Run();
        if (disposal.Gap is { } gap)
        {
            summary = summary with { Unchecked = new ValueList<Gap>([.. summary.Unchecked, gap]) };
        }

        if (options.Strict)
        {
            summary.RequireChecked(options.Accepts);
        }

        TestOutput.WriteLine(summary.ToString());
        options.OnPassed?.Invoke(summary);
        return summary;

        CallResult Execute(object? system, Invocation call) => (CallResult)_subject.Execute(system, call)!;

        CallResult[] RunAlone(Invocation[] calls, int variant, bool preempts) =>
            [
                .. runner
                    .Run(new([], [calls], []), 1, static _ => false)[0]
                    .History.TakeWhile(static one => one.IsKnown)
                    .Select(static one => one.Output!),
            ];
    }

    // These functions are static, because the sandbox copies all that their lambdas capture.
    private static Func<object?, object?[], object?> Finishing(
        ResultReader reader,
        Func<object?, object?[], object?> execute,
        Type declared,
        Type owner
    ) => (system, arguments) => reader.Finish(execute(system, arguments), declared, owner.Assembly);

    private static Func<object?, object?, object?> Bind(ResultReader reader, Func<object?, object?[], object?>[] operations) =>
        (system, input) =>
        {
            var call = (Invocation)input!;
            if (call.IsOperation)
            {
                return reader.Call(() => operations[call.Operation](system, call.Arguments));
            }

            if (call.Pause is { } time)
            {
                VirtualHost.Current!.Paused += time;
            }
            else if (ControlledThread.Current is { } thread)
            {
                thread.Scheduler.Settle(thread);
            }
            else
            {
                Thread.Sleep(s_settleTime);
            }

            return CallResult.Done;
        };

    private static Action<object?> Checking(Func<object?, object?[], object?>[] invariants, string[] names) =>
        system =>
        {
            foreach (var (invariant, name) in invariants.Zip(names))
            {
                Invariants.Judge(invariant(system, []), name);
            }
        };

    private Func<object?, object?[], object?>[] Finishing(OperationSpec[] operations) =>
        Array.ConvertAll(operations, one =>
            Finishing(_reader, one.Execute, one.Source.Method.ReturnType, one.Source.Method.DeclaringType ?? typeof(SequentialTest))
        );

    /// <summary>
    /// The last calls of a program can repair what a race has broken, as a second <c>Rename</c> does to a stale cache. So with an invariant,
    /// half of the programs have none. No program checks it twice, because it may change the object, as one that drains a queue does.
    /// </summary>
    private ConcurrentProgram<Invocation> Draw(Prng random, Func<Prng, ConcurrentProgram<Invocation>> draw) =>
        _subject.Check is not null && random.Chance(0.5) ? draw(random) with { After = [] } : draw(random);

    private IEnumerable<Invocation> Shrink(Invocation call)
    {
        if (!call.IsOperation)
        {
            return call.Pause is { TotalSeconds: > 1 } time ? [Invocation.PauseOf(time / 2)] : [];
        }

        return _arguments[call.Operation].Shrinker(call.Arguments).Select(simpler => call with { Arguments = simpler });
    }
}
