using FsCheck;
using Microsoft.FSharp.Collections;
using Microsoft.FSharp.Core;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Sequential;

/// <summary>Judges what an invariant returns.</summary>
internal static class Invariants
{
    /// <summary>The number of cases of a property that generates values.</summary>
    private const int Cases = 100;

    /// <exception cref="ArgumentException">Nothing says which values of the result mean that the invariant holds.</exception>
    public static void RequireVerdict(Delegate check, string? name)
    {
        var type = Awaitables.ResultTypeOf(check.Method.ReturnType, check.Method.Module.Assembly);
        if (type != typeof(void) && type != typeof(bool) && type != typeof(Property) && type != typeof(Unit))
        {
            throw new ArgumentException(
                $"the invariant '{name}' returns {TypeNames.Of(type)}, which is no verdict; return a bool, as in x => x.Errors().Count == 0, "
                    + "or an FsCheck Property. If it asserts, discard its result, as in x => { Assert.Single(x.Items); }",
                nameof(check)
            );
        }
    }

    /// <exception cref="BrokenInvariantException">It does not hold.</exception>
    public static void Judge(object? verdict, string name)
    {
        if (verdict is false)
        {
            throw new BrokenInvariantException(name);
        }

        if (verdict is Property property && Refute(property) is { } failed)
        {
            string[] details =
            [
                .. failed.Item1.Labels,
                .. failed.Item3.Select(static argument => $"for {ValueText.Of(argument)}"),
                .. failed.Item4 is Outcome.Failed { Item: { } thrown } ? [thrown.Message] : Array.Empty<string>(),
            ];
            throw new BrokenInvariantException(name, details);
        }
    }

    /// <summary>The seed is fixed, so that a run can be replayed. A property whose condition is false holds.</summary>
    private static TestResult.Failed? Refute(Property property)
    {
        var runner = new PropertyRunner();
        var config = Config.Quick.WithReplay(1, 11).WithRunner(runner);
        Check.One(config.WithMaxTest(1).WithMaxRejected(1), property);
        if (runner.HasArguments && runner.Failed is null)
        {
            Check.One(config.WithMaxTest(Cases), property);
        }

        return runner.Failed;
    }

    private sealed class PropertyRunner : IRunner
    {
        public bool HasArguments { get; private set; }

        public TestResult.Failed? Failed { get; private set; }

        public void OnStartFixture(Type t) { }

        public void OnArguments(int ntest, FSharpList<object> args, FSharpFunc<int, FSharpFunc<FSharpList<object>, string>> every) =>
            HasArguments |= !args.IsEmpty;

        public void OnShrink(FSharpList<object> args, FSharpFunc<FSharpList<object>, string> everyShrink) { }

        public void OnFinished(string name, TestResult result) => Failed = result as TestResult.Failed;
    }
}
