// Explores correct, concurrent uses of widely used packages: Packages [NAME...]. Each alarm is false, and fails this program.
using System.Diagnostics;
using Wetware.Linearizability;

var failed = 0;
foreach (var use in typeof(Uses).GetMethods().Where(method => method.IsStatic && (args.Length == 0 || args.Contains(method.Name))))
{
    var clock = Stopwatch.StartNew();
    try
    {
        var summary = Explorer.ExploreScenario(use.CreateDelegate<Func<Task>>(), new() { Programs = 5, ShrinkSchedules = 200 });
        Console.WriteLine($"{use.Name}, {clock.Elapsed.TotalSeconds:0.0} s: {summary}");
        if (use.Name == nameof(Uses.StaticFieldsOfGenerator) && !summary.Unchecked.Contains(new(GapKinds.StaticFields, "protobuf-net")))
        {
            failed++;
            Console.WriteLine($"{use.Name} FAILED: the pass does not say that later runs kept the package's static fields");
        }
    }
    catch (Exception failure) when (failure is LinearizabilityException or NotSupportedException)
    {
        failed++;
        Console.WriteLine($"{use.Name} FAILED: {failure.Message}\n{failure.InnerException}");
    }
}

return Math.Sign(failed);
