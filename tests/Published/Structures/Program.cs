// Tests the concurrent classes of widely used packages without a model: Structures [NAME...].
// A class passes, unless RealThreads shows its race without the checker. Then the checker must find that race too.
using System.Diagnostics;
using Wetware.Linearizability;

var wrong = 0;
foreach (var test in typeof(Structures).GetMethods().Where(method => method.IsStatic && (args.Length == 0 || args.Contains(method.Name))))
{
    var clock = Stopwatch.StartNew();
    string? finding = null;
    try
    {
        test.CreateDelegate<Func<FuzzSummary>>()();
    }
    catch (LinearizabilityException failure)
    {
        finding = failure.Message;
    }

    var time = clock.Elapsed;
    var confirmation = typeof(RealThreads).GetMethod(test.Name)?.CreateDelegate<Func<string?>>();
    var (isRight, outcome) = (finding, confirmation) switch
    {
        (null, null) => (true, "passes"),
        (null, _) => (false, "MISSED"),
        (_, null) => (false, $"NEW FINDING: {finding}"),
        _ when confirmation() is { } evidence => (true, $"{finding.Split('\n')[0]}\n  on real threads: {evidence}"),
        _ => (false, $"NOT CONFIRMED on real threads: {finding}"),
    };
    wrong += isRight ? 0 : 1;
    Console.WriteLine($"{test.Name}, {time.TotalSeconds:0.0} s: {outcome}");
}

return Math.Sign(wrong);
