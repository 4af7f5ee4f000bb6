using FsCheck;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Linearizability.Exploring;
using Wetware.Linearizability.Fuzzing;

namespace Wetware.Linearizability.Sequential;

/// <summary>Runs a test whose specification is the sequential behaviour of its own class.</summary>
internal sealed class SequentialTest
{
    /// <summary>The number of first programs that are kept small, so that a simple bug needs little shrinking.</summary>
    private const int SmallPrograms = 20;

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
        using var exploration = new Exploration<Invocation, CallResult>(
            runAlone => new SequentialJudge(_reader, runAlone),
            _subject,
            options,
            stop
        )
        {
            IsSilent = isPart,
        };
        return exploration
            .Run((random, number) => Draw(random, isPart ? SmallPrograms + number : number, options), Shrink)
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
        (system, call) => reader.Call(operations[((Invocation)call!).Operation], system, ((Invocation)call).Arguments);

    private IEnumerable<Invocation> Shrink(Invocation call) =>
        _operations[call.Operation].Arguments.Shrinker(call.Arguments).Select(simpler => call with { Arguments = simpler });

    /// <summary>
    /// Some programs have only a few distinct calls, which conflict more often. Others first repeat one operation, which may fill the
    /// object up to a resize or a limit, and at last another, which may empty it.
    /// </summary>
    private ConcurrentProgram<Invocation> Draw(Prng random, int number, ExploreOptions options)
    {
        var any = Gen.OneOf(_calls);
        var some = number % 4 == 1 ? Gen.Elements(any.Sample(random.Between(2, 5), new Rnd(random.Next()), 10)) : any;
        var callsMax = number < SmallPrograms || random.Chance(0.5) ? Math.Min(2, options.CallsMax) : options.CallsMax;
        var program = ConcurrentProgram<Invocation>.Draw(
            some,
            random.Fork(),
            options.ClientsMax,
            callsMax,
            Math.Pow(random.NextDouble(), 4)
        );
        if (number < SmallPrograms || number % 4 != 0)
        {
            return program;
        }

        var exponent = random.NextDouble() * Math.Log2(options.FillCallsMax + 1);
        var count = random.Chance(0.5) ? (int)Math.Pow(2, exponent) : (1 << (int)Math.Ceiling(exponent - 0.1)) - random.Between(0, 2);
        return program with { Before = Repeated(), After = [.. program.After, .. random.Chance(0.5) ? Repeated() : []] };

        Invocation[] Repeated() =>
            _calls[random.Between(0, _calls.Length - 1)]
                .Sample(Math.Clamp(count, 0, options.FillCallsMax), new Rnd(random.Next()), ConcurrentProgram<Invocation>.SizeMax);
    }
}
