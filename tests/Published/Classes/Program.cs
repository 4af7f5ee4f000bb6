// Explores classes as a user would, with no model and no option: Classes correct|races|twins [NAME...].
// A correct class and the fixed twin of a race must pass. Each race must be found, and replay.
using System.Diagnostics;
using System.Reflection;
using Wetware.Linearizability;

if (args is not ["correct" or "races" or "twins", .. var names])
{
    Console.Error.WriteLine("usage: Classes correct|races|twins [NAME...]");
    return 2;
}

Fix.IsOn = args[0] == "twins";
Type[] suites = args[0] == "correct" ? [typeof(Services), typeof(MockedServices)] : [typeof(RacyStructures), typeof(RacyServices)];
var tests = suites
    .SelectMany(suite => suite.GetMethods())
    .Where(test => test.ReturnType == typeof(FuzzSummary) && (names.Length == 0 || names.Contains(test.Name)))
    .ToList();
var wrong = 0;
foreach (var test in tests)
{
    var seed = Environment.GetEnvironmentVariable("WW_SEED") ?? $"{Random.Shared.NextInt64()}";
    var clock = Stopwatch.StartNew();
    var outcome = Run(test, seed);
    var time = clock.Elapsed;
    if (args[0] == "races" && outcome is FuzzSummary)
    {
        wrong++;
        Console.WriteLine($"{test.Name}, {time.TotalSeconds:0.0} s: MISSED with WW_SEED={seed}");
        continue;
    }

    if (args[0] == "races" && outcome is LinearizabilityException && Run(test, seed) is var replay && ReportOf(replay) != ReportOf(outcome))
    {
        wrong++;
        Console.WriteLine($"{test.Name}: NOT REPLAYED with WW_SEED={seed}: {ReportOf(outcome)}\nthe replay: {ReportOf(replay) ?? replay}");
        continue;
    }

    var isRight = args[0] == "races" ? outcome is LinearizabilityException : outcome is FuzzSummary;
    wrong += isRight ? 0 : 1;
    var lines = ((outcome as Exception)?.Message ?? $"{outcome}").Split('\n');
    var headline = Array.Find(lines, line => line.Contains(", shrunk from")) ?? lines[0];
    Console.WriteLine($"{test.Name}, {time.TotalSeconds:0.0} s: {(isRight ? headline : $"WRONG with WW_SEED={seed}: {outcome}")}");
}

return wrong == 0 && tests.Count > 0 ? 0 : 1;

// Each timeline gets a file name of its own.
static string? ReportOf(object outcome) => (outcome as Exception)?.Message.Split("timeline:")[0];

static object Run(MethodInfo test, string seed)
{
    Environment.SetEnvironmentVariable("WW_SEED", seed);
    try
    {
        return test.Invoke(test.IsStatic ? null : Activator.CreateInstance(test.DeclaringType!), null)!;
    }
    catch (TargetInvocationException failure)
    {
        return failure.InnerException!;
    }
}
