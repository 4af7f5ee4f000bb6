using FsCheck;
using FsCheck.Fluent;
using Wetware.Linearizability.Exploring;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Sequential;

/// <summary>Runs a test whose specification is the sequential behaviour of its own class.</summary>
internal sealed class SequentialTest
{
    /// <summary>The schedules of each program within a budget. With generated arguments, the right calls are rarer than the right schedule.</summary>
    private const int BudgetSchedules = 12;

    private readonly ResultReader _reader = new();
    private readonly OperationSpec[] _operations;
    private readonly Gen<Invocation>[] _calls;
    private readonly Subject _subject;

    public SequentialTest(Func<object?> create, OperationSpec[] operations)
    {
        _operations =
            operations.Length > 0 ? operations : throw new InvalidOperationException("the test has no operation; add one with Operation");
        _calls =
        [
            .. operations.Select(
                static (one, number) => one.Arguments.Generator.Select(arguments => new Invocation(number, one.Name, arguments))
            ),
        ];
        _subject = new(operations[0].Source, create, Bind(_reader, Array.ConvertAll(operations, static one => one.Execute)));
    }

    /// <param name="options">The options.</param>
    /// <param name="isPart">Whether this is one of many short tests, which together must cover programs of all shapes.</param>
    /// <param name="stop">Cancels the test.</param>
    public FuzzSummary Explore(ExploreOptions options, bool isPart, CancellationToken stop)
    {
        options = options is { ExplicitPrograms: null, ExplicitSchedules: null } ? options with { Schedules = BudgetSchedules } : options;
        using var runner = new ProgramRunner<Invocation, CallResult>(
            runAlone => new SequentialJudge(_reader, runAlone),
            _subject,
            options,
            stop
        );
        var programs = new ProgramGenerator(_calls, _operations, options, runner);
        var first = isPart ? ProgramGenerator.SmallPrograms + (int)(options.Seed.GetValueOrDefault() % 8) : 0;
        return new Exploration<Invocation, CallResult>(runner, options) { IsSilent = isPart }
            .Run((random, number) => programs.Draw(random, first + number), Shrink)
            .RequireCoverage(options.ClientsMax > 1 && !isPart ? 1 : 0, "the calls touch no shared memory in code that can be rewritten");
    }

    public FuzzSummary Fuzz(FuzzOptions options, CancellationToken stop)
    {
        using var runner = new ThreadRunner<object?, Invocation, CallResult>(_subject.Create, Execute, Fuzzer.Dispose, options, stop);
        var summary = new Campaign<Invocation, CallResult, object?>(
            new SequentialJudge(_reader, RunAlone),
            (random, progress) =>
                ConcurrentProgram<Invocation>.Draw(Gen.OneOf(_calls), random, options.ClientsMax, options.CallsMax, Math.Pow(progress, 3)),
            Shrink,
            runner,
            options,
            stop
        ).Run();
        options.OnPassed?.Invoke(summary);
        return summary;

        CallResult Execute(object? system, Invocation call) => (CallResult)_subject.Execute(system, call)!;

        CallResult[] RunAlone(Invocation[] calls, int _) =>
            [
                .. runner
                    .Run(new([], [calls], []), 1, static _ => false)[0]
                    .History.TakeWhile(static one => one.IsKnown)
                    .Select(static one => one.Output!),
            ];
    }

    /// <summary>It is static, because the sandbox copies all that the function captures.</summary>
    private static Func<object?, object?, object?> Bind(ResultReader reader, Func<object?, object?[], object?>[] operations) =>
        (system, input) =>
        {
            var call = (Invocation)input!;
            if (call.Pause is not { } time)
            {
                return reader.Call(operations[call.Operation], system, call.Arguments);
            }

            VirtualHost.Current!.Paused += time;
            return ResultReader.Done;
        };

    private IEnumerable<Invocation> Shrink(Invocation call)
    {
        if (call.Pause is { } time)
        {
            return time.TotalSeconds > 1 ? [Invocation.PauseOf(time / 2)] : [];
        }

        return _operations[call.Operation].Arguments.Shrinker(call.Arguments).Select(simpler => call with { Arguments = simpler });
    }
}
