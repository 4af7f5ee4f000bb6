using FsCheck;
using Microsoft.FSharp.Collections;
using Microsoft.FSharp.Core;
using TestResult = FsCheck.TestResult;

namespace Wetware.Linearizability.Tests;

/// <summary>Checks a property, and returns what FsCheck would print.</summary>
internal sealed class PropertyOutput : IRunner
{
    private TestResult? _result;

    public static (bool HasFailed, string Text) Of(Property property, ulong seed, int cases, params Type[] generators)
    {
        var output = new PropertyOutput();
        property.Check(Config.Quick.WithReplay(seed, 11).WithMaxTest(cases).WithArbitrary(generators).WithRunner(output));
        return (output._result is not TestResult.Passed, Runner.onFinishedToString("", output._result));
    }

    public void OnStartFixture(Type t) { }

    public void OnArguments(int ntest, FSharpList<object> args, FSharpFunc<int, FSharpFunc<FSharpList<object>, string>> every) { }

    public void OnShrink(FSharpList<object> args, FSharpFunc<FSharpList<object>, string> everyShrink) { }

    public void OnFinished(string name, TestResult result) => _result = result;
}
