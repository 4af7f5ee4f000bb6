// Explores published concurrency bugs: Bugs [NAME...]. Each must be found and replay, and none in a build with -p:Fixed=true.
using System.Diagnostics;
using Wetware.Linearizability;

var options = new ExploreOptions
{
    Seed = (ulong)Random.Shared.NextInt64(),
    Programs = Scenario.IsFixed ? 100 : 1_500,
    ShrinkSchedules = 200,
    ReportFolder = null,
};
var wrong = 0;
Console.WriteLine($"seed {options.Seed}");
foreach (var bug in typeof(RealBugs).GetMethods().Concat(typeof(RecreatedBugs).GetMethods()))
{
    if (bug.IsStatic && (args.Length == 0 || args.Contains(bug.Name)))
    {
        var clock = Stopwatch.StartNew();
        var report = Explore(bug.CreateDelegate<Func<Task>>());
        var time = clock.Elapsed;
        var isRight = Scenario.IsFixed ? report is null : report is not null && report == Explore(bug.CreateDelegate<Func<Task>>());
        wrong += isRight ? 0 : 1;
        Console.WriteLine(
            $"{bug.Name}, {time.TotalSeconds:0.0} s: {(isRight ? report?.Split('\n')[0] ?? "passed" : $"WRONG: {report ?? "not found"}")}"
        );
    }
}

return Math.Sign(wrong);

string? Explore(Func<Task> scenario)
{
    try
    {
        Explorer.ExploreScenario(scenario, options);
        return null;
    }
    catch (LinearizabilityException failure)
    {
        return failure.Message;
    }
}
