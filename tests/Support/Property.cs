using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using FsCheck;
using FsCheck.Experimental;
using FsCheck.Fluent;
using Microsoft.FSharp.Collections;
using Microsoft.FSharp.Core;
using TestResult = FsCheck.TestResult;

namespace Wetware.Testing;

/// <summary>
/// Runs an FsCheck property with a seed, which is printed first. A failure prints the smallest counterexample and the command to replay it.
/// <c>WW_CASES</c> overrides the number of cases.
/// </summary>
internal static class Property
{
    public static void Check<T>(Arbitrary<T> values, Func<T, bool> holds, int cases = 200) => Run(Prop.ForAll(values, holds), cases);

    public static void Check<T>(Gen<T> values, Func<T, bool> holds, int cases = 200) => Check(Arb.From(values), holds, cases);

    /// <summary>For test bodies with assertions: every exception is a counterexample.</summary>
    public static void Check<T>(Arbitrary<T> values, Action<T> asserts, int cases = 200) => Run(Prop.ForAll(values, asserts), cases);

    public static void Check<T>(Gen<T> values, Action<T> asserts, int cases = 200) => Check(Arb.From(values), asserts, cases);

    /// <summary>
    /// Runs lists of up to <paramref name="steps"/> steps, for test bodies with assertions and no model. Failing lists are reduced to
    /// the necessary steps.
    /// </summary>
    public static void Check<T>(Gen<T> step, Action<T[]> run, int cases, int steps) =>
        Run(Prop.ForAll(Arb.From(Gen.ArrayOf(step), list => Shrinking.List(list)), run), cases, steps, list =>
            string.Join('\n', ((T[])list).Select(one => $"    {one}"))
        );

    /// <summary>Runs programs of up to <paramref name="steps"/> steps on the tested object and its model.</summary>
    public static void Check<TActual, TModel>(Machine<TActual, TModel> machine, int cases = 200, int steps = 100) =>
        Run(StateMachine.ToProperty(machine), cases, steps, Program<TActual, TModel>);

    /// <summary>
    /// For an FsCheck state machine with a planted bug: asserts that the bug is found, and that the reduced program has at most <paramref
    /// name="stepsMax"/> steps. Returns the report.
    /// </summary>
    public static string Finds<TActual, TModel>(Machine<TActual, TModel> machine, int stepsMax, int cases = 500, int steps = 100)
    {
        var seed = Seed();
        var failed = Try(StateMachine.ToProperty(machine), seed, cases, steps) as TestResult.Failed;
        Assert.True(failed is not null, $"{cases} programs have not found the planted fault; {Replay(seed)}");
        var text = Explain(failed, seed, Program<TActual, TModel>);
        TestContext.Current.TestOutputHelper?.WriteLine(text);
        Assert.True(((MachineRun<TActual, TModel>)failed.Item3.Head).Operations.Length <= stepsMax, $"more than {stepsMax} steps: {text}");
        return text;
    }

    /// <summary>A seed for tests with their own <see cref="Core.Prng"/>. It is printed, and taken from WW_SEED if set.</summary>
    public static ulong Seed()
    {
        var text = Environment.GetEnvironmentVariable("WW_SEED");
        var seed = string.IsNullOrEmpty(text) ? NewSeed() : ulong.Parse(text, CultureInfo.InvariantCulture);
        Announce(seed);
        return seed;
    }

    /// <summary>With <c>WW_RUN_SEED</c>, each test has its own seed, and the same one in each run.</summary>
    private static ulong NewSeed() =>
        Environment.GetEnvironmentVariable("WW_RUN_SEED") is { Length: > 0 } run
            ? BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes($"{run} {TestContext.Current.Test?.TestDisplayName}"))) >> 1
            : (ulong)Random.Shared.NextInt64();

    private static void Run(FsCheck.Property property, int cases, int size = 100, Func<object, string>? print = null)
    {
        var seed = Seed();
        switch (Try(property, seed, cases, size))
        {
            case TestResult.Failed failed:
                throw new InvalidOperationException(Explain(failed, seed, print), (failed.Item4 as Outcome.Failed)?.Item);
            case TestResult.Exhausted:
                throw new InvalidOperationException($"too few values meet the property's condition; {Replay(seed)}");
        }
    }

    private static TestResult Try(FsCheck.Property property, ulong seed, int cases, int size)
    {
        if (int.TryParse(Environment.GetEnvironmentVariable("WW_CASES"), out var wanted))
        {
            cases = wanted;
        }

        // FsCheck needs an odd gamma. Both halves are derived from one number, so that a replay needs only one variable.
        var replay = new Replay(new Rnd(seed, (seed * 2) | 1), FSharpOption<int>.None);
        var runner = new PropertyRunner();
        var config = Config.Quick.WithMaxTest(cases).WithEndSize(size).WithReplay(FSharpOption<Replay>.Some(replay)).WithRunner(runner);
        FsCheck.Check.One(config, property);
        return runner.Result!;
    }

    private static string Explain(TestResult.Failed failed, ulong seed, Func<object, string>? print)
    {
        var text = new StringBuilder();
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"fails after {failed.Item1.NumberOfTests} cases and {failed.Item1.NumberOfShrinks} shrinks:"
        );
        foreach (var argument in failed.Item3)
        {
            text.AppendLine(print?.Invoke(argument) ?? Runner.argumentsToString(ListModule.OfSeq([argument])).TrimEnd());
        }

        if (failed.Item4 is Outcome.Failed { Item: { } problem })
        {
            text.AppendLine(problem.Message);
        }

        return text.Append(Replay(seed)).ToString();
    }

    /// <summary>The start of a program, and each step with the model's answer if it is new.</summary>
    private static string Program<TActual, TModel>(object argument)
    {
        var run = (MachineRun<TActual, TModel>)argument;
        var said = $"{run.Setup.Item1}";
        var text = new StringBuilder();
        text.Append(said.Length == 0 ? "" : $"    {said}\n");
        foreach (var (step, model) in run.Operations)
        {
            var answer = $"{model}";
            text.Append("    ").AppendLine(answer == said ? $"{step}" : $"{step, -60} {answer}".TrimEnd());
            said = answer;
        }

        return text.ToString().TrimEnd();
    }

    private static string Replay(ulong seed)
    {
        var project = typeof(Property).Assembly.GetName().Name!["Wetware.".Length..];
        var method = TestContext.Current.TestMethod?.MethodName;
        return $"replay: WW_SEED={seed} dotnet test -p:Tests=all --project tests/{project} -- --filter-method '*.{method}'";
    }

    private static void Announce(ulong seed)
    {
        var name = TestContext.Current.Test?.TestDisplayName ?? "test";
        TestContext.Current.SendDiagnosticMessage($"{name}: WW_SEED={seed}");
        TestContext.Current.TestOutputHelper?.WriteLine($"WW_SEED={seed}");
    }
}
